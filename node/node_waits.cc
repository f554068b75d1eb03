#include "node/node_waits.h"

#include <variant>

#include "base/requests/wait_rules.h"
#include "node/replies.h"

namespace ringkv {

void NodeWaits::serve(const Requester& requester, const ClientRequest& request) {
  const auto* cancel = std::get_if<ClientCancelWait>(&request.body);
  if (cancel == nullptr) return life_.add_wait(requester, request);
  const WaitName name{request.wait_name.connection, cancel->number};
  life_.end_waits(name, name, wait_cancelled());
  Replies(doors_, life_).answer(requester, {});
}

void NodeWaits::read(WatchRead read) {
  auto done = [this, alive = alive_, query = read.query](ClientReply reply) {
    if (*alive) life_.on_watch_read(query, std::move(reply));
  };
  const Requester requester = doors_.add_call(read.read, life_.boot(), clock_.now(), std::move(done));
  route_(requester, std::move(read.read));
}

}  // namespace ringkv
