// Scripted nodes whose key is in a consistent bucket. Every call is recorded, so that the key's history can
// be checked at the end.
//
// The last node owns nothing. It forwards a write to an owner other than the first, as any node does that
// can't reach the earlier owners.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "base/text.h"
#include "tests/simulation/support/scripted_nodes.h"
#include "tools/simulation/checkers/register_checker.h"

namespace ringkv::simulation {

inline constexpr uint64_t kIfAbsent = 0;

inline ClientPut put_of(const std::string& value, std::optional<uint64_t> if_revision = {}) {
  return {.change = PutValue{value}, .if_revision = if_revision};
}
inline ClientPut delete_of_key() { return {.change = Delete()}; }

class ScriptedRing : public ScriptedNodes {
 public:
  struct Call : RegisterCall {
    Status status;

    bool has_ended() const { return completed != kNever; }
    bool is_ok() const { return outcome == Outcome::kOk; }
  };

  static constexpr Duration kWholeScenario = std::chrono::minutes(10);

  // There are `nodes` nodes beside the forwarder. Those in `waiting` are not members yet.
  ScriptedRing(uint32_t nodes, const std::string& owners, const std::string& waiting = {})
      : ScriptedNodes({.members = members_of(nodes + 1, waiting),
                       .owners = owners,
                       .bucket = {.name = kBucket, .conflict = "consistent"},
                       .waiting = waiting}) {}

  const RegisterStatistics& statistics_at(char name) { return at(name).life()->registers().statistics(); }

  // ---- Calls. None of their messages passes until a group is let flow.

  const Call& submit(char asked, ClientPut put, Duration timeout = kWholeScenario) {
    Call& call = begin_call(put.is_delete() ? Call::Kind::kDelete : Call::Kind::kPut);
    if (const auto* value = std::get_if<PutValue>(&put.change)) call.value = value->bytes;
    call.if_revision = put.if_revision;
    if (put.ttl_ms) call.may_expire = call.invoked;
    put.bucket = kBucket;
    put.key = kKey;
    put.operation = {call.id, 1};
    submit(asked, put, timeout, call);
    return call;
  }
  // That owner proposes the write.
  const Call& begin(char proposer, const ClientPut& put, Duration timeout = kWholeScenario) {
    if (first_reachable_owner(proposer) == proposer) return submit(proposer, put, timeout);
    aim_forwarder_at(proposer);
    mail.unprobed = nullptr;
    return submit(all().back(), put, timeout);
  }
  // This takes seconds, so a scenario calls it ahead of a step that has little time.
  void aim_forwarder_at(char proposer) {
    const std::string owners = owners_at(proposer);
    mail.unprobed = [this, earlier = owners.substr(0, owners.find(proposer))](const Letter& letter) {
      return letter.type == FrameType::kProbe && letter.from == all().back() && is_in(earlier, letter.to);
    };
    await("the forwarder", [&] { return first_reachable_owner(all().back()) == proposer; });
  }

  void flow(const std::string& group, const LetterFilter& hold = nullptr) {
    run({.rounds = group, .hold = hold});
  }
  // If a message of the call was lost, this includes the wait for its next round.
  void flow_until_end_of(const Call& call, const std::string& group) {
    mail.open({.rounds = group});
    await("the end of a call", [&call] { return call.has_ended(); });
    mail.close();
  }

  // In these three, the first node of the group proposes the write or coordinates the get. The call has ended
  // afterwards, and its messages to other nodes are lost. The letters of earlier calls stay held.
  const Call& write(const std::string& group, const ClientPut& put, const LetterFilter& hold = nullptr) {
    Letters earlier = mail.take_held();
    return finish(begin(group.front(), put, kStep), group, hold, std::move(earlier));
  }
  // The group promises, but the version stays on the proposer alone.
  const Call& stamp_alone(const std::string& group, const ClientPut& put) {
    const Call& call = write(group, put, of_type(FrameType::kRegisterAccept));
    EXPECT_EQ(call.status.code(), StatusCode::kUnknownOutcome) << call.status.to_string();
    return call;
  }
  const Call& get(const std::string& group) {
    Letters earlier = mail.take_held();
    Call& call = begin_call(Call::Kind::kGet);
    submit(group.front(), ClientGet{.bucket = kBucket, .key = kKey}, kStep, call);
    return finish(call, group, nullptr, std::move(earlier));
  }

  // Returns what is wrong with the history, or an empty text.
  std::string violation() const { return check_register({calls_.begin(), calls_.end()}).value_or(""); }

  // ---- The sweeper

  void sweep(const std::string& group) {
    for (const char name : group) at(name).ask(ClientPurge(), "sweeps");
  }
  // The group retires the marker and erases the tombstone, as far as it may. Returns whether nothing is left.
  bool collect(const std::string& group) {
    const auto holds = [this](char name) { return holds_record(name); };
    for (int i = 0; i < kTriesMax && std::any_of(group.begin(), group.end(), holds); ++i) {
      sweep(group);
      flow(group);
      pull(group, group);
    }
    mail.lose_held();
    return std::none_of(group.begin(), group.end(), holds);
  }

 private:
  static constexpr const char* kBucket = "locks";

  static std::string members_of(uint32_t nodes, const std::string& waiting) {
    std::string members;
    for (uint32_t number = 1; number <= nodes; ++number) members += cat(number);
    std::erase_if(members, [&waiting](char name) { return is_in(waiting, name); });
    return members;
  }

  std::string owners_at(char name) {
    const RingView& view = at(name).life()->ring_view();
    std::string owners;
    for (const NodeId owner : view.owners_of(partition())) owners += view.name_of(owner).back();
    return owners;
  }
  char first_reachable_owner(char name) {
    for (const char owner : owners_at(name)) {
      if (reaches(name, owner)) return owner;
    }
    return 0;
  }

  Call& begin_call(Call::Kind kind) {
    Call& call = calls_.emplace_back();
    call.id = calls_.size();
    call.kind = kind;
    call.invoked = ++events_;
    return call;
  }
  void submit(char asked, const ClientRequest::Body& request, Duration timeout, Call& call) {
    const auto on_reply = [this, &call](const ClientReply& reply) {
      call.completed = ++events_;
      call.status = reply.status;
      call.outcome = register_outcome(reply.status);
      call.revision = reply.status.revision();
      if (const auto* receipt = std::get_if<PutReceipt>(&reply.body)) call.revision = receipt->revision;
      if (const auto* found = std::get_if<GetResult>(&reply.body)) {
        call.revision = found->revision;
        if (!found->values.empty()) call.value = found->values.front();
      }
    };
    at(asked).submit(request, cat("gets call ", call.id), on_reply, timeout);
  }
  const Call& finish(const Call& call, const std::string& group, const LetterFilter& hold, Letters earlier) {
    flow(group, hold);
    await("the end of a call", [&call] { return call.has_ended(); });
    mail.replace_held(std::move(earlier));
    return call;
  }

  std::deque<Call> calls_;
  uint64_t events_ = 0;  // It is the clock of the history.
};

}  // namespace ringkv::simulation
