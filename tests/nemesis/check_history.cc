// Gives the history of a run of tools/nemesis to the simulator's checkers. It reads the events that
// history.py describes from standard input. If a promise is broken, it prints which one and exits with 1.
#include <exception>
#include <iostream>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/text.h"
#include "tools/simulation/checkers/key_checker.h"
#include "tools/simulation/history/update_ledger.h"

namespace ringkv::simulation {
namespace {

using Event = nlohmann::json;

std::string context_in(const Event& event) {
  return from_base64(event.at("context").get<std::string>()).value();
}

// ranges_checker.py and watches_checker.py judge the other calls.
bool is_judged_here(const Event& call) { return call.at("type") != "ranged" && call.at("type") != "watched"; }

// A write with `primary` is on a quorum of owners. Any other may count a hint, and is owed only in the end.
PutReceipt receipt_for(const Event& call) {
  if (!call.at("primary").get<bool>())
    return {.acks = {{"a node", Acknowledgement::Kind::kHint, "an owner"}}};
  return {.acks = {{.node = "an owner"}, {.node = "another owner"}}};
}

class Replay {
 public:
  void take(const Event& event) {
    const std::string kind = event.at("event");
    if (kind == "healed") return history_.heal();
    if (kind == "call") return take_call(event);
    const Call& call = calls_.at(event.at("id"));
    if (!is_judged_here(call.event)) return;
    call.event.at("type") == "plain" ? take_plain_answer(call, event) : take_typed_answer(call, event);
  }

  std::optional<Violation> check() const {
    const DiskLosses losses(history_);
    const RingFacts ring{.copies = 3, .lww_bucket = "none is used"};
    for (const KeyHistory& key : key_histories(history_, ring, losses)) {
      if (auto violation = KeyChecker(key, ring, losses, history_.calendar()).check()) return violation;
    }
    return updates_.check(losses);
  }

 private:
  struct Call {
    Event event;
    Step invoked = 0;
    size_t update = 0;  // its number in the ledger
  };

  // Every call is an operation of the history, so that the checkers' messages name it by its id.
  void take_call(const Event& event) {
    const std::string key = event.at("key");
    const bool reads = event.at("verb") == "get";
    const bool is_plain = event.at("type") == "plain";
    Operation operation{.request = {ClientStatus{}}};
    if (is_plain && reads) operation.request.body = ClientGet{.key = key};
    if (is_plain && !reads) {
      operation.request.body = ClientPut{
          .key = key,
          .change = event.at("verb") == "delete" ? WriteChange(Delete()) : PutValue{event.value("value", "")},
          .context = context_in(event)};
      operation.context_source = event.at("after").get<size_t>();
    }
    Call call{event, history_.operations()[history_.invoke(std::move(operation), {})].invoked};
    if (!is_plain && !reads && is_judged_here(event)) {
      UpdateLedger::Asked asked{.primary = event.at("primary"), .invoked = call.invoked};
      if (event.contains("removes")) asked.removes = event.at("removes").get<size_t>();
      call.update = updates_.asked(key, asked);
    }
    calls_.push_back(std::move(call));
  }

  void take_plain_answer(const Call& call, const Event& answer) {
    ClientReply reply;
    if (answer.at("outcome") != "ok") {
      reply.status = answer.at("outcome") == "refused" ? unavailable("refused") : unknown_outcome("unknown");
    } else if (call.event.at("verb") == "get") {
      reply.body = GetResult{.values = answer.at("values"),
                             .context = Context(context_in(answer)),
                             .unconfirmed = answer.at("unconfirmed")};
    } else {
      reply.body = receipt_for(call.event);
    }
    history_.complete(answer.at("id"), std::move(reply), {});
  }

  void take_typed_answer(const Call& call, const Event& answer) {
    const std::string key = call.event.at("key");
    const bool reads = call.event.at("verb") == "get";
    if (!reads && answer.at("outcome") == "refused") updates_.refused(key, call.update);
    if (answer.at("outcome") != "ok") return;
    if (!reads) {
      return updates_.acknowledged(
          key, call.update,
          {.at = history_.mark(), .owners = 1, .has_removed = answer.value("removed", false)});
    }
    UpdateLedger::Sight sight{
        .invoked = call.invoked, .completed = history_.mark(), .converged = call.invoked > history_.healed()};
    // The ledger adds up the entries of a hash, so the value of a counter can be given as one.
    Value value{.type = call.event.at("type") == "set" ? ValueType::kSet : ValueType::kHash};
    for (const std::string text : answer.at("values")) value.entries.push_back({text, text});
    sight.value = std::move(value);
    updates_.saw(key, std::move(sight));
  }

  History history_;
  UpdateLedger updates_;
  std::vector<Call> calls_;  // by id
};

}  // namespace
}  // namespace ringkv::simulation

int main() {
  try {
    ringkv::simulation::Replay replay;
    for (std::string line; std::getline(std::cin, line);) replay.take(nlohmann::json::parse(line));
    const auto violation = replay.check();
    if (violation) std::cout << violation->invariant << ": " << violation->what << '\n';
    return violation ? 1 : 0;
  } catch (const std::exception& error) {
    std::cerr << "check_history: " << error.what() << '\n';
    return 2;
  }
}
