#include "runtime/handshake_queue.h"

#include <gtest/gtest.h>

#include <vector>

#include "base/environment/listeners.h"

namespace ringkv {
namespace {

class HandshakeQueueTest : public testing::Test {
 protected:
  static Time at_ms(int milliseconds) { return Time(std::chrono::milliseconds(milliseconds)); }

  void arrive(size_t count, ListenerId port = kPeerListener.id) {
    for (size_t i = 0; i < count; ++i) queue.add(++last, port);
  }
  std::vector<ConnectionId> take_all(Time now = {}) {
    std::vector<ConnectionId> taken;
    while (queue.has_ready()) taken.push_back(queue.take_ready(now));
    return taken;
  }

  HandshakeQueue queue;
  ConnectionId last = 0;
};

TEST_F(HandshakeQueueTest, FurtherConnectionsWaitUntilAPlaceIsFree) {
  arrive(258);
  EXPECT_EQ(take_all().size(), 256U);

  queue.remove(7);
  EXPECT_EQ(take_all(), std::vector<ConnectionId>{257});
}

TEST_F(HandshakeQueueTest, EachPortHasItsOwnPlaces) {
  arrive(300, kClientListener.id);
  take_all();

  arrive(1, kPeerListener.id);
  EXPECT_EQ(take_all(), std::vector<ConnectionId>{301});
}

TEST_F(HandshakeQueueTest, NobodyIsEvictedWhileNobodyWaits) {
  arrive(256);
  take_all();
  EXPECT_TRUE(queue.evict_stalled(at_ms(9000)).empty());
}

TEST_F(HandshakeQueueTest, TheOldestSilentHandshakeMakesRoomAfterASecond) {
  arrive(257);
  take_all();
  ASSERT_TRUE(queue.mark_ready(1));

  EXPECT_TRUE(queue.evict_stalled(at_ms(900)).empty());
  EXPECT_EQ(queue.evict_stalled(at_ms(1000)), std::vector<ConnectionId>{2});
  EXPECT_EQ(take_all(), (std::vector<ConnectionId>{1, 257}));
  EXPECT_FALSE(queue.mark_ready(2));
}

TEST_F(HandshakeQueueTest, TheLastOfTenThousandBeginsWithinFiveSeconds) {
  arrive(10'000);
  ConnectionId latest = 0;
  for (int milliseconds = 0; milliseconds <= 5000; milliseconds += 10) {
    queue.evict_stalled(at_ms(milliseconds));
    for (const ConnectionId connection : take_all(at_ms(milliseconds))) latest = connection;
  }
  EXPECT_EQ(latest, 10'000U);
}

TEST_F(HandshakeQueueTest, AConnectionThatIsGoneIsNotReady) {
  arrive(2);
  queue.remove(1);
  EXPECT_EQ(take_all(), std::vector<ConnectionId>{2});
}

}  // namespace
}  // namespace ringkv
