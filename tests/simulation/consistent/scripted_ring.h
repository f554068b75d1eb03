// Whole nodes that hold one key of a consistent bucket, for scenarios that stage a race message by message.
// The scenario chooses the key's owners, and groups of nodes are written as in ScriptedMail. Every call is
// recorded, so that the key's history can be checked at the end.
//
// The last node owns nothing. It forwards a write to an owner other than the first, as any node does that
// can't reach the earlier owners.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "base/text.h"
#include "replication/topology/ring_changes.h"
#include "tests/simulation/consistent/scripted_mail.h"
#include "tests/simulation/support/small_ring.h"
#include "tools/simulation/checkers/register_checker.h"

namespace ringkv::simulation {

inline constexpr uint64_t kIfAbsent = 0;

inline ClientPut put_of(const std::string& value, std::optional<uint64_t> if_revision = {}) {
  return {.change = PutValue{value}, .if_revision = if_revision};
}
inline ClientPut delete_of_key() { return {.change = Delete()}; }

class ScriptedRing : public SmallRing {
 public:
  struct Call : RegisterCall {
    Status status;

    bool has_ended() const { return completed != kNever; }
    bool is_ok() const { return outcome == Outcome::kOk; }
  };

  // All messages of a group that needs no other node have arrived within this time.
  static constexpr Duration kStep = std::chrono::milliseconds(300);
  static constexpr Duration kWholeScenario = std::chrono::minutes(10);

  // The ring has `nodes` members beside the forwarder.
  ScriptedRing(uint32_t nodes, const std::string& owners) : SmallRing(nodes + 1, nullptr, &adjust) {
    for (uint32_t number = 1; number <= nodes + 1; ++number) all_ += cat(number);
    found();
    at('1').ask(ClientCreateBucket{{.name = kBucket, .conflict = "consistent"}}, "creates the bucket");
    await("the bucket", [this] { return ring_at('1').description().has_consistent_bucket(); });
    partition_ = ring_at('1').partition(kBucket, kKey);
    change_ring('1', [&](RingDescription ring) {
      ring.owners = table_of(owners);
      ring.replicas = static_cast<uint32_t>(owners.size());
      return ring;
    });
    change_ring('1', opened());
    mail.watch(network());
  }

  ScriptedMail mail;

  SimulatedNode& at(char name) { return node(static_cast<uint32_t>(name - '0')); }
  const Ring& ring_at(char name) { return at(name).life()->ring(); }
  const RegisterStatistics& statistics_at(char name) { return at(name).life()->registers().statistics(); }
  const std::string& all() const { return all_; }

  void await(const std::string& what, const std::function<bool()>& is_so) {
    EXPECT_TRUE(pass_until(is_so)) << "the scenario has waited in vain for " << what;
  }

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
    return submit(all_.back(), put, timeout);
  }
  // This takes seconds, so a scenario calls it ahead of a step that has little time.
  void aim_forwarder_at(char proposer) {
    const std::string owners = owners_at(proposer);
    mail.unprobed = [this, earlier = owners.substr(0, owners.find(proposer))](const Letter& letter) {
      return letter.type == FrameType::kProbe && letter.from == all_.back() && is_in(earlier, letter.to);
    };
    await("the forwarder", [&] { return first_reachable_owner(all_.back()) == proposer; });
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

  // ---- Anti-entropy and the sweeper

  void pull(const std::string& pullers, const std::string& sources, const LetterFilter& hold = nullptr) {
    for (const char puller : pullers) {
      at(puller).submit(
          ClientRepair{.partition = partition_}, "pulls", [](const ClientReply&) {}, kStep);
      run({.anti_entropy = puller + sources, .hold = hold});
    }
  }
  bool is_complete(char name) { return at(name).life()->wholeness().is_whole(partition_); }
  void catch_up(char name, const std::string& sources) {
    for (int i = 0; i < kTriesMax && !is_complete(name); ++i) pull({name}, sources);
    EXPECT_TRUE(is_complete(name));
  }
  // The owners pull what this former owner has, and it drops its copy.
  void hand_over(char former) {
    mail.open({.anti_entropy = all_});
    await("the handover", [&] { return at(former).life()->convergence().former().partitions() == 0; });
    mail.close();
  }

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
  bool holds_record(char name) {
    const auto answer = std::make_shared<std::optional<ClientReply>>();
    at(name).submit(ClientLocalGet{cat("n", name), kBucket, kKey}, "shows its record",
                    [answer](const ClientReply& reply) { *answer = reply; });
    CHECK(pass_until([&] { return answer->has_value(); }));
    return !std::get<LocalRecord>((*answer)->body).versions.empty();
  }

  // ---- The ring

  void begin_move(const std::string& owners) {
    change_ring(owners.front(), [&](const RingDescription& ring) {
      return with_begun(ring, {ring.members, table_of(owners), static_cast<uint32_t>(owners.size())});
    });
  }
  void await_end_of_move() {
    await_everywhere("the end of the move",
                     [this](char name) { return !ring_at(name).description().change; });
  }
  // The former owners keep their copies.
  void move_to(const std::string& owners) {
    begin_move(owners);
    mail.open({.anti_entropy = all_, .hold = of_type(FrameType::kRangesOffered)});
    await_end_of_move();
    mail.close();
    mail.lose_held(of_type(FrameType::kRangesOffered));
  }

  // ---- Faults. Each function returns when the other nodes have noticed the change.

  void isolate(char name) {
    mail.isolated = name;
    await_views();
  }
  void reconnect() {
    mail.isolated.clear();
    await_views();
  }
  // The node is killed, and `meanwhile` may change its disk.
  void restart(char name, const std::function<void(SimulatedNode&)>& meanwhile = nullptr) {
    at(name).kill();
    if (meanwhile) meanwhile(at(name));
    at(name).start();
    await_views();
    await_same_ring();
  }
  void replace_disk(char name) { restart(name, &SimulatedNode::wipe); }
  SimulatedNode::DiskCopy copy_disk(char name) {
    SimulatedNode::DiskCopy copy;
    restart(name, [&copy](SimulatedNode& stopped) { copy = stopped.copy_disk(); });
    return copy;
  }
  // One wrong clock would be corrected by the others.
  void set_all_clocks_wrong_by(Duration offset) {
    for (const char name : all_) at(name).clock().set_wrong_by(offset);
    pass(std::chrono::seconds(3));
  }

 private:
  static constexpr const char* kBucket = "locks";
  static constexpr const char* kKey = "k";
  static constexpr uint32_t kPartitions = 8;
  static constexpr int kTriesMax = 12;

  static void adjust(SimulatedNode::Settings& settings) {
    settings.partitions = kPartitions;
    settings.cache_bytes = uint64_t{256} << 10;
    settings.round_interval = Duration::zero();
  }

  // Every partition gets these owners, and that of the key gets them in this order.
  OwnerTable table_of(const std::string& owners) const {
    OwnerTable table(kPartitions);
    for (uint32_t i = 0; i < kPartitions; ++i)
      table[(partition_ + i) % kPartitions] = static_cast<uint16_t>(owners[i % owners.size()] - '1');
    return table;
  }

  std::string owners_at(char name) {
    const RingView& view = at(name).life()->ring_view();
    std::string owners;
    for (const NodeId owner : view.owners_of(partition_)) owners += view.name_of(owner).back();
    return owners;
  }
  bool reaches(char from, char to) { return from == to || at(from).can_reach(at(to).node()); }
  char first_reachable_owner(char name) {
    for (const char owner : owners_at(name)) {
      if (reaches(name, owner)) return owner;
    }
    return 0;
  }

  void await_everywhere(const std::string& what, const std::function<bool(char)>& is_so) {
    await(what, [&] {
      return std::all_of(all_.begin(), all_.end(), [&](char name) {
        return is_in(mail.isolated, name) || (at(name).serving() && is_so(name));
      });
    });
  }
  void await_same_ring() {
    await_everywhere("the ring", [this](char name) {
      return std::all_of(all_.begin(), all_.end(), [&](char other) {
        return at(other).serving() && ring_at(other).epoch() <= ring_at(name).epoch();
      });
    });
  }
  // A node that has just started takes all others for reachable, so one look is not enough.
  void await_views() {
    const auto has_true_view = [this](char name) {
      return std::all_of(all_.begin(), all_.end(),
                         [&](char other) { return reaches(name, other) != is_in(mail.isolated, other); });
    };
    await_everywhere("true views", has_true_view);
    pass(std::chrono::seconds(2));
    await_everywhere("true views", has_true_view);
  }
  void change_ring(char proposer, const RingEdit& edit) {
    const auto status = std::make_shared<std::optional<Status>>();
    at(proposer).change_ring(edit, [status](const Status& result) { *status = result; });
    CHECK(pass_until([&] { return status->has_value(); }));
    EXPECT_EQ(**status, Status());
    await_same_ring();
  }

  void run(const ScriptedMail::Openings& openings) {
    mail.open(openings);
    pass(kStep);
    mail.close();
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

  std::string all_;
  Partition partition_ = 0;
  std::deque<Call> calls_;
  uint64_t events_ = 0;  // It is the clock of the history.
};

}  // namespace ringkv::simulation
