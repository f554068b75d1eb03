#include "ringkv/cut.h"

#include <algorithm>
#include <random>
#include <utility>

#include "backup/moment.h"
#include "client/api/calls/reply_result.h"
#include "client/api/calls/request_timeout.h"
#include "client/api/calls/start_thread.h"

namespace ringkv {

Cut::Cut(Store& store, CutId id, Survey survey)
    : store_(store), id_(std::move(id)), survey_(std::move(survey)) {}

Result<std::unique_ptr<Cut>> Cut::take(Store& store, std::chrono::milliseconds timeout) {
  std::unique_ptr<Cut> cut;  // A degraded cut stays until a later one has at least as many pins.
  const auto pins = [](const Cut& one) {
    return std::ranges::count(one.survey_.members, true, &SurveyedMember::up);
  };
  const auto turn_awaited_until = std::chrono::steady_clock::now() + backup::kCutTurnAwaitedFor;
  for (int tries = 0;;) {
    const Result<CutReport> report = result_from<CutReport>(await_reply(
        store, [&](auto done) { store.submit({ClientCut{}, timeout_from(timeout)}, std::move(done)); }));
    if (report.ok()) {
      std::unique_ptr<Cut> next(new Cut(store, {report->id, report->keeper}, report->survey));
      const auto renew = [taken = next.get()] { taken->renew_until_ended(); };
      if (Status status = start_thread(next->renewer_, "the cut ", renew); !status.ok()) return status;
      if (!cut || pins(*next) >= pins(*cut)) cut = std::move(next);
    }
    // A degraded cut of its own may be the pin that it would wait for.
    const bool awaits_turn = !cut && report.status().reason() == StatusReason::kCutBusy &&
                             std::chrono::steady_clock::now() < turn_awaited_until;
    if (!awaits_turn && !backup::wants_another_cut(report, ++tries)) {
      if (cut) return cut;
      return report.status();
    }
    // Two clients that have begun together would otherwise split the members between them again.
    std::this_thread::sleep_for(
        backup::kCutTryPause + std::chrono::milliseconds(std::random_device()() % (awaits_turn ? 500 : 200)));
  }
}

// The lease outlasts five failed renewals. If it ends, the next export reports that.
void Cut::renew_until_ended() {
  const ClientCut renewal{ClientCut::Action::kRenew, id_.keeper, id_.number};
  while (ended_.wait_for(backup::kCutRenewalEvery) == std::future_status::timeout)
    store_.submit({renewal, timeout_from(kRequestTimeoutDefault)}, [](const ClientReply&) {});
}

// If the drop fails, the pins go when their lease ends.
Cut::~Cut() {
  end_.set_value();
  if (renewer_.joinable()) renewer_.join();
  const ClientCut drop{ClientCut::Action::kDrop, id_.keeper, id_.number};
  await_reply(store_, [&](auto done) {
    store_.submit({drop, timeout_from(kRequestTimeoutDefault)}, std::move(done));
  });
}

}  // namespace ringkv
