// Whole nodes for scenarios that hold back single steps of atomic writes. n1 to n3 own all keys and slots.
// n4 and n5 coordinate, so each of their steps is a message.
//
// A message has a label such as "n4 apply g/b", "n5 get g/a" or "reply to n4". A scenario holds messages by
// the start of their labels, and all others pass.
#pragma once

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/atomic_codec.h"
#include "base/requests/atomic_step.h"
#include "client/api/keys/atomic_reply.h"
#include "tests/simulation/support/scripted_nodes.h"
#include "wire/peer/peer_codec.h"

namespace ringkv::simulation {

class AtomicRing : public testing::Test, public ScriptedNodes {
 protected:
  using Entry = AtomicEntry;
  using Entries = std::vector<AtomicEntry>;
  using Operation = ringkv::Operation;
  using Call = std::shared_ptr<std::optional<ClientReply>>;

  static constexpr Duration kSecond = std::chrono::seconds(1);
  // A request that meets no intent ends within this time, and nobody's patience does.
  static constexpr Duration kMoment = std::chrono::milliseconds(200);
  static constexpr int kGroupKeysMax = 5;

  // The bucket "bank" is ordered, and its keys g/a and g/b begin with the value 10. "plain" is not ordered.
  explicit AtomicRing(const std::string& owners = "123")
      : ScriptedNodes(
            {.members = "12345",
             .owners = owners,
             .bucket = {.name = "plain", .conflict = "consistent"},
             .adjust = [](SimulatedNode::Settings& node) { node.group_keys_max = kGroupKeysMax; }}) {
    network().set_interceptor(std::bind_front(&AtomicRing::intercept, this));
    EXPECT_EQ(
        ask_at('1', ClientCreateBucket{{.name = "bank", .conflict = "consistent", .separator = "/"}}).status,
        Status());
    pass(5 * kSecond);
    EXPECT_EQ(write({Entry::put("g/a", "10"), Entry::put("g/b", "10")}), Status());
  }
  ~AtomicRing() override { network().set_interceptor(nullptr); }

  // ---- Messages

  void hold(const std::string& label) { held_[label]; }
  void release(const std::string& label) {
    for (const auto& send : take_held(label)) send();
    pass(kMoment);
  }
  // Later messages with the label pass. The held ones are lost, unless the caller sends them.
  std::vector<std::function<void()>> take_held(const std::string& label) {
    EXPECT_FALSE(held_[label].empty()) << "no message has the label " << label;
    return std::move(held_.extract(label).mapped());
  }

  // No label is held from now on. Resetting `mail.also_lost` ends the loss.
  void lose_rounds_of_slots() {
    mail.watch(network());
    mail.open({.rounds = all()});
    mail.also_lost = [](const Letter& letter) { return letter.bytes.find(kSlotBucket) != std::string::npos; };
  }
  // Returns the attempt of the last step that was sent while any label was held.
  const AtomicAttempt& last_attempt() const { return last_attempt_; }

  // ---- Requests

  static Entry add(const std::string& key, int64_t amount) {
    return Entry::update(key, {Operation::increment(amount)});
  }
  static Entries transfer() { return {add("g/a", -1), add("g/b", 1)}; }
  static Entry false_check() { return Entry::check("x/absent", {.if_revision = 1}); }
  ClientPut atomic(const Entries& entries) {
    ClientPut put = *atomic_put(entries, "bank");
    put.operation = {++operations_, 1};
    return put;
  }

  Call submit(char node, const ClientRequest::Body& request, Duration timeout = 50 * kSecond) {
    Call call = std::make_shared<Call::element_type>();
    at(node).submit_as(this_process(), {request, timeout},
                       [call](ClientReply reply) { *call = std::move(reply); });
    return call;
  }
  // The request gets as far as it can without waiting.
  Call begin(char node, const ClientRequest::Body& request) {
    Call call = submit(node, request);
    pass(kMoment);
    return call;
  }
  // The same, through the client port of n5.
  Call begin_as_client(const ClientRequest::Body& request) {
    Call call = std::make_shared<Call::element_type>();
    client_.submit({request, 50 * kSecond}, [call](ClientReply reply) { *call = std::move(reply); });
    client_.end_turn();
    pass(kMoment);
    return call;
  }
  ClientReply reply_to(const Call& call) {
    await("a reply", [&call] { return call->has_value(); });
    return call->value_or(ClientReply{.status = unavailable("no reply")});
  }
  template <class Body>
  Body body_of(const Call& call) {
    const ClientReply reply = reply_to(call);
    EXPECT_EQ(reply.status, Status());
    return reply.status.ok() ? std::get<Body>(reply.body) : Body();
  }
  Status write(const Entries& entries, char node = '4') {
    return reply_to(begin(node, atomic(entries))).status;
  }

  // ---- Values. An absent key is shown as "-".

  static std::string shown(const GetResult& result) {
    return result.values.empty() ? "-" : result.values.front();
  }
  GetResult get(const std::string& key, const std::string& bucket = "bank") {
    return body_of<GetResult>(submit('5', ClientGet{bucket, key}));
  }
  std::string value(const std::string& key, const std::string& bucket = "bank") {
    return shown(get(key, bucket));
  }
  std::string balances() {
    const std::string first = value("g/a");
    return cat(first, " ", value("g/b"));
  }
  bool is_locked(const std::string& key) { return !ask_at('5', ClientGet{"bank", key}, kMoment).status.ok(); }

  // Returns the first owner of the group g.
  SimulatedNode& proposer() {
    const RingView& view = at('5').life()->ring_view();
    const Place place = view.place(view.ring().description().find_bucket("bank")->stored_name(), "g/a");
    return at(view.name_of(view.owners_of(place.partition).front()).back());
  }

  virtual std::string label_of(const SimulatedNetwork::Way& way, const Frame& frame) {
    constexpr std::array kSteps = {"place", "check", "commit", "abort", "apply", "remove"};
    if (frame.type == FrameType::kForwardedReply) return cat("reply to ", way.to);
    if (frame.type != FrameType::kForwardedRequest && frame.type != FrameType::kReplicaGet) return "";
    const Result<ReceivedPeerMessage> received = codec_.decode(frame, "", Time());
    if (const auto* read = std::get_if<ReplicaGet>(&received->message))
      return cat(way.from, " get ", read->key);
    const auto* put = std::get_if<ClientPut>(&std::get<ForwardedRequest>(received->message).body.body);
    if (put == nullptr || !put->step) return "";
    last_attempt_ = put->step->attempt;
    return cat(way.from, " ", kSteps.at(static_cast<size_t>(put->step->kind)), " ", put->key);
  }

 private:
  bool intercept(const SimulatedNetwork::Way& way, const Frame& frame, const std::function<void()>& send) {
    for (auto& [label, messages] : held_) {
      if (!label_of(way, frame).starts_with(label)) continue;
      messages.push_back(send);
      return true;
    }
    return false;
  }

  PeerCodec codec_;
  AtomicAttempt last_attempt_;
  std::map<std::string, std::vector<std::function<void()>>> held_;
  SimulatedClient client_{world(), network(), {"client", at('5').client_addresses(), false, 1, 1}};
  uint64_t operations_ = 0;
};

}  // namespace ringkv::simulation
