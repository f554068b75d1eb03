// Gives the history of a run of tools/nemesis to the simulator's checkers. It reads the events that
// history.py describes from standard input. If a promise is broken, it prints which one and exits with 1.
#include <exception>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "base/requests/admin_requests.h"
#include "ringkv/text.h"
#include "tools/simulation/checkers/key_checker.h"
#include "tools/simulation/checkers/register_checker.h"
#include "tools/simulation/history/update_ledger.h"

namespace ringkv::simulation {
namespace {

using Event = nlohmann::json;

std::string context_in(const Event& event) {
  return from_base64(event.at("context").get<std::string>()).value();
}

// RegisterReplay and the checkers in Python judge the other calls.
bool is_judged_here(const Event& call) {
  return call.at("type") == "plain" || call.at("type") == "counter" || call.at("type") == "set";
}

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

// Collects the calls of the type "register". Their times are the numbers of their events.
class RegisterReplay {
 public:
  void take(const Event& event) {
    ++events_;
    if (event.at("event") == "call" && event.at("type") == "register") take_call(event);
    if (event.at("event") == "answer") take_answer(event);
  }

  std::optional<Violation> check() const {
    std::map<std::string, std::vector<RegisterCall>> by_key;
    for (const auto& [id, call] : calls_) by_key[call.key].push_back(call.call);
    for (const auto& [key, calls] : by_key) {
      if (const auto wrong = check_register(calls)) return Violation{"I15", key + ": " + *wrong};
    }
    return std::nullopt;
  }

 private:
  using Kind = RegisterCall::Kind;
  using Outcome = RegisterCall::Outcome;

  struct CallOfKey {
    std::string key;
    RegisterCall call;
  };

  void take_call(const Event& event) {
    static const std::map<std::string, Kind> kKinds = {
        {"get", Kind::kGet}, {"put", Kind::kPut}, {"delete", Kind::kDelete}, {"add", Kind::kIncrement}};
    RegisterCall call{.id = event.at("id").get<uint64_t>(),
                      .kind = kKinds.at(event.at("verb").get<std::string>()),
                      .value = event.value("value", ""),
                      .invoked = events_};
    if (event.contains("if_revision")) call.if_revision = event.at("if_revision").get<uint64_t>();
    if (event.contains("ttl_ms")) call.may_expire = events_;  // Clocks jump, so it may expire at once.
    calls_[call.id] = {event.at("key").get<std::string>(), call};
  }

  void take_answer(const Event& answer) {
    const auto found = calls_.find(answer.at("id").get<uint64_t>());
    if (found == calls_.end()) return;
    RegisterCall& call = found->second.call;
    call.completed = events_;
    if (answer.at("outcome") == "refused") call.outcome = Outcome::kFailed;
    if (answer.at("outcome") != "ok") return;
    call.outcome = answer.value("condition_failed", false) ? Outcome::kConditionFailed : Outcome::kOk;
    call.revision = answer.at("revision").get<uint64_t>();
    if (answer.contains("values") && !answer.at("values").empty())
      call.value = answer.at("values").front().get<std::string>();
  }

  uint64_t events_ = 0;
  std::map<uint64_t, CallOfKey> calls_;  // by id
};

}  // namespace
}  // namespace ringkv::simulation

int main() {
  try {
    ringkv::simulation::Replay replay;
    ringkv::simulation::RegisterReplay registers;
    for (std::string line; std::getline(std::cin, line);) {
      const nlohmann::json event = nlohmann::json::parse(line);
      replay.take(event);
      registers.take(event);
    }
    auto violation = replay.check();
    if (!violation) violation = registers.check();
    if (violation) std::cout << violation->invariant << ": " << violation->what << '\n';
    return violation ? 1 : 0;
  } catch (const std::exception& error) {
    std::cerr << "check_history: " << error.what() << '\n';
    return 2;
  }
}
