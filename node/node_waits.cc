#include "node/node_waits.h"

#include <chrono>
#include <variant>

#include "base/requests/wait_rules.h"
#include "base/text.h"
#include "node/replies.h"

namespace ringkv {
namespace {

constexpr Duration kWatchFeatureWithin = std::chrono::seconds(5);

}  // namespace

void NodeWaits::serve(const Requester& requester, const ClientRequest& request) {
  const auto* cancel = std::get_if<ClientCancelWait>(&request.body);
  if (cancel == nullptr) return life_.add_wait(requester, request);
  const WaitName name{request.wait_name.connection, cancel->number};
  life_.end_waits(name, name, wait_cancelled());
  Replies(doors_, life_).answer(requester, {});
}

void NodeWaits::read(WatchRead read) {
  auto done = [this, alive = alive_, query = read.query](ClientReply reply) {
    if (*alive && life_.on_watch_read(query, std::move(reply))) record_feature();
  };
  const Requester requester = doors_.add_call(read.read, life_.boot(), clock_.now(), std::move(done));
  route_(requester, std::move(read.read));
}

// The waits go on polling while members are down. They fail only if a member's release lacks the feature.
void NodeWaits::record_feature() {
  if (clock_.now() < record_not_before_ || !member_.check_voters_reachable().ok()) return;
  record_not_before_ = Time::max();
  member_.use_feature(
      kWatchFeature, clock_.now() + kWatchFeatureWithin, [this, alive = alive_](const Status& recorded) {
        if (!*alive) return;
        const bool is_refused = recorded.code() == StatusCode::kForbidden;
        record_not_before_ = is_refused ? clock_.now() : clock_.now() + Watches::kPollEvery;
        if (is_refused)
          life_.end_polling_waits(forbidden(cat("the cluster can't wait for changes: ", recorded.message())));
      });
}

}  // namespace ringkv
