// A fixture for scenarios about the writes of one key while its first owner changes. Requests go straight to
// a node, and a scenario can hold messages back.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

class OwnersOfKey : public testing::Test {
 protected:
  using Values = std::vector<std::string>;
  using Answer = std::shared_ptr<std::optional<ClientReply>>;

  // The fourth machine doesn't run.
  OwnersOfKey() {
    for (const uint32_t number : {1, 2, 3}) ring_.node(number).start();
    CHECK(ring_.pass_until([this] { return ring_.knows(1, 3) && ring_.knows(2, 3) && ring_.knows(3, 3); }));
    EXPECT_EQ(ask(1, ClientPut{.key = "first", .change = PutValue{"v"}}).status, Status());
    ring_.pass(std::chrono::seconds(5));
    use_key("k");
  }

  const Ring& ring() { return ring_.node(1).life()->ring(); }
  static uint32_t number_of(const Member& member) { return static_cast<uint32_t>(member.name.back() - '0'); }
  void use_key(const std::string& key) {
    key_ = key;
    owners_.clear();
    for (const uint16_t position : ring().preference_list(ring().partition("", key)))
      owners_.push_back(number_of(ring().member(position)));
  }

  ClientPut update(const ringkv::Operation& operation) const {
    return {.key = key_, .change = EncodedUpdate{encode_update({operation}, false)}};
  }
  ClientPut append(const std::string& text) const { return update(ringkv::Operation::append(text)); }

  Answer send(uint32_t node, const ClientRequest::Body& request) {
    Answer answer = std::make_shared<std::optional<ClientReply>>();
    ring_.node(node).submit(
        request, "is asked", [answer](const ClientReply& reply) { *answer = reply; },
        std::chrono::seconds(30));
    return answer;
  }
  ClientReply await(const Answer& answer) {
    CHECK(ring_.pass_until([&answer] { return answer->has_value(); }));
    return **answer;
  }
  ClientReply ask(uint32_t node, const ClientRequest::Body& request) { return await(send(node, request)); }
  GetResult get_at(uint32_t node, uint32_t r = 3) {
    const ClientReply reply = ask(node, ClientGet{.key = key_, .r = r});
    EXPECT_EQ(reply.status, Status());
    return reply.status.ok() ? std::get<GetResult>(reply.body) : GetResult();
  }

  // Holds back the messages that `is_held` chooses, until release().
  void hold(std::function<bool(const SimulatedNetwork::Way&, FrameType)> is_held) {
    ring_.network().set_interceptor([this, is_held = std::move(is_held)](const SimulatedNetwork::Way& way,
                                                                         const Frame& frame,
                                                                         const std::function<void()>& send) {
      if (!is_held(way, frame.type)) return false;
      held_.push_back(send);
      return true;
    });
  }
  void hold_from(uint32_t node, FrameType held) {
    hold([name = cat("n", node), held](const SimulatedNetwork::Way& way, FrameType type) {
      return way.from == name && type == held;
    });
  }
  void release() {
    ring_.network().set_interceptor(nullptr);
    for (const std::function<void()>& send : std::exchange(held_, {})) send();
  }

  // A start would wait for the fourth machine if that were a seed.
  static void leave_out_n4(SimulatedNode::Settings& settings) {
    if (settings.name == "n4") return;
    settings.others = [all = settings.others] {
      std::vector<Address> seeds = all();
      seeds.pop_back();
      return seeds;
    };
  }

  SmallRing ring_{4, nullptr, &leave_out_n4};
  std::string key_;
  std::vector<uint32_t> owners_;  // in their order
  std::vector<std::function<void()>> held_;
};

}  // namespace ringkv::simulation
