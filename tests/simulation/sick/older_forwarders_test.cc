#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/ring/features.h"
#include "tests/simulation/support/small_ring.h"
#include "wire/peer/peer_codec.h"

namespace ringkv::simulation {
namespace {

// n1 begins to stop while updates from n2 and n3 are on their way to it. Only n3 runs an older release.
TEST(OlderForwarders, GetTheRefusalAfterWhichTheyTryTheNextOwner) {
  SmallRing ring(3);
  ring.node(3).install({kBucketDropFeature, kRunsFeature, kTlsFeature, kTypedValuesFeature});
  ring.found();
  ring.pass(std::chrono::seconds(5));
  const RingView& view = ring.node(1).life()->ring_view();
  std::string key = "k";
  while (view.owners_of(view.ring().partition("", key)).front() != view.self()) key += "k";

  std::vector<Status> answers;
  const auto increment_at = [&](uint32_t number) {
    const EncodedUpdate update{encode_update({ringkv::Operation::increment(1)}, false)};
    ring.node(number).submit(ClientPut{.key = key, .change = update}, "increments",
                             [&answers](const ClientReply& reply) { answers.push_back(reply.status); });
  };
  increment_at(1);
  ring.pass(std::chrono::seconds(5));

  std::vector<std::function<void()>> held;
  std::map<std::string, StatusCode> refusals;
  ring.network().set_interceptor(
      [&](const SimulatedNetwork::Way& way, const Frame& frame, const std::function<void()>& send) {
        if (frame.type == FrameType::kForwardedReply && way.from == "n1") {
          const Result<ReceivedPeerMessage> received = PeerCodec().decode(frame, "", Time());
          refusals[way.to] = std::get<ForwardedReply>(received->message).reply.status.code();
        }
        if (frame.type != FrameType::kForwardedRequest || way.to != "n1") return false;
        held.push_back(send);
        return true;
      });
  increment_at(2);
  increment_at(3);
  ring.pass(std::chrono::milliseconds(100));
  ring.node(1).stop();
  ring.pass(std::chrono::milliseconds(100));
  for (const auto& send : held) send();
  ring.pass(std::chrono::seconds(5));
  ring.network().set_interceptor(nullptr);

  EXPECT_EQ(refusals["n2"], StatusCode::kUnavailable);
  EXPECT_EQ(refusals["n3"], StatusCode::kOutOfSpace);
  EXPECT_EQ(answers, std::vector<Status>(3));
}

}  // namespace
}  // namespace ringkv::simulation
