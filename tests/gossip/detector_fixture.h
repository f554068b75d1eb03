// What the tests of one failure detector share.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "gossip/failure_detector.h"

namespace ringkv::detector_fixture {

using std::chrono::milliseconds;
using std::chrono::seconds;
using Way = FailureDetector::Way;

inline constexpr NodeId kSelf{1};
inline constexpr NodeId kA{2};
inline constexpr NodeId kB{3};
inline constexpr NodeId kC{4};
inline constexpr NodeId kStranger{99};

inline std::vector<NodeId> nodes(size_t count) {
  std::vector<NodeId> all;
  for (size_t i = 0; i < count; ++i) all.push_back({kA.value + i});
  return all;
}

struct Sent {
  NodeId to;
  GossipMessage message;
};

// One detector whose ticks are as regular as a loop's, and the messages that it sends.
class FailureDetectorTest : public ::testing::Test {
 protected:
  void begin(const std::vector<NodeId>& members) {
    detector_.set_members(members, now_);
    while (sent<Probe>().empty()) tick();
  }

  void tick() {
    now_ += milliseconds(10);
    detector_.tick(moment(), outbox_);
    take_outbox();
  }
  bool hears(NodeId node) const { return detector_.way_to(node) == Way::kOpen; }
  FailureDetector::Moment moment() const { return {now_, wall_}; }
  void run(Duration duration) {
    for (const Time until = now_ + duration; now_ < until;) tick();
  }

  template <class Message>
  void receive(NodeId from, const Message& message) {
    detector_.on(from, message, moment(), outbox_);
    take_outbox();
  }

  // Whoever was probed since the last call answers, but for `silent`.
  void answer_all(const std::set<NodeId>& silent = {}) {
    for (const auto& [to, probe] : take<Probe>()) {
      if (!silent.contains(to)) receive(to, ProbeAck{probe.sequence, to, {}});
    }
  }
  // A whole round in which all but `silent` answer; it ends as the next one begins.
  void round(const std::set<NodeId>& silent = {}) {
    answer_all(silent);
    while (sent<Probe>().empty()) tick();
  }

  template <class Message>
  std::vector<std::pair<NodeId, Message>> sent() const {
    std::vector<std::pair<NodeId, Message>> found;
    for (const Sent& sent : sent_) {
      if (const auto* message = std::get_if<Message>(&sent.message)) found.emplace_back(sent.to, *message);
    }
    return found;
  }
  template <class Message>
  std::vector<std::pair<NodeId, Message>> take() {
    auto found = sent<Message>();
    std::erase_if(sent_, [](const Sent& sent) { return std::holds_alternative<Message>(sent.message); });
    return found;
  }

  SeededRandom random_{42};
  FailureDetector detector_{kSelf, 7, {}, random_};
  Time now_{seconds(1000)};
  WallMicros wall_ = 0;

 private:
  void take_outbox() {
    for (auto& envelope : outbox_.envelopes()) sent_.push_back({envelope.to, std::move(envelope.message)});
    outbox_.clear();
  }

  GossipOutbox outbox_;
  std::vector<Sent> sent_;
};

template <class Message>
std::set<NodeId> receivers(const std::vector<std::pair<NodeId, Message>>& sent) {
  std::set<NodeId> to;
  for (const auto& [node, message] : sent) to.insert(node);
  return to;
}

}  // namespace ringkv::detector_fixture
