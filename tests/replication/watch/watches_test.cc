#include "replication/watch/watches.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "replication/watch/subscribers.h"

namespace ringkv {
namespace {

// One node, which owns everything. The test gives the replies to its reads.
class WatchesOfOneNode : public testing::Test {
 protected:
  static constexpr NodeId kSelf{1};

  static RingDescription description() {
    RingDescription ring;
    ring.replicas = 1;
    ring.secret = std::string(32, 's');
    ring.members = {{.node = kSelf, .name = "n1"}};
    ring.owners = {0};
    ring.buckets = {{.name = ""}, {.name = "log", .separator = '/'}};
    return ring;
  }

  void add(uint64_t number, ClientRequest::Body body) {
    watches_.add({.request = number}, {std::move(body), std::chrono::seconds(5)}, now_, outbox_);
    deliver();
  }
  void reply(ClientReply::Body body) {
    const WatchRead read = std::move(reads_.at(0));
    reads_.erase(reads_.begin());
    watches_.on_read(read.query, {.body = std::move(body)}, {now_, 0}, outbox_);
    deliver();
  }
  void deliver() {
    while (!outbox_.empty()) {
      auto envelopes = std::exchange(outbox_.envelopes(), {});
      for (auto& envelope : envelopes) take(envelope.message);
    }
  }
  void take(const Message& message) {
    if (const auto* subscribe = std::get_if<Subscribe>(&message))
      subscribers_.on_subscribe(kSelf, *subscribe, now_, outbox_);
    if (const auto* ack = std::get_if<SubscribeAck>(&message)) watches_.on(kSelf, *ack, {now_}, outbox_);
    if (const auto* read = std::get_if<WatchRead>(&message)) reads_.push_back(*read);
    if (const auto* answer = std::get_if<WatchAnswer>(&message)) {
      for (const Requester& requester : answer->requesters) answered_.push_back(requester.request);
    }
  }

  const Time now_{std::chrono::seconds(100)};
  const Ring ring_{description(), &token_of};
  const RingView view_{kSelf, ring_, &token_of};
  Watches watches_{view_};
  Subscribers subscribers_;
  MessageOutbox outbox_;
  std::vector<WatchRead> reads_;
  std::vector<uint64_t> answered_;
};

class ManyWatchers : public WatchesOfOneNode {
 protected:
  // The waits 1 to `count` wait for the same, and one read ends all of them.
  void wake(uint64_t count, const ClientRequest::Body& wait, ClientReply::Body no_news,
            ClientReply::Body news) {
    for (uint64_t number = 1; number <= count; ++number) add(number, wait);
    reply(std::move(no_news));
    reply(std::move(news));
  }
  void wake(uint64_t count, size_t value_bytes) {
    wake(count, watch_of("k"), WatchResult{.after = cursor_}, state_of(value_bytes));
  }
  ClientWatch watch_of(const std::string& key) const { return {"", key, cursor_, 1000}; }
  static WatchResult state_of(size_t value_bytes) {
    return {.state = {.values = {std::string(value_bytes, 'v')}}};
  }
  void tick(Duration later = {}) {
    watches_.tick({now_ + later}, outbox_);
    deliver();
  }

  const std::string cursor_ = std::string(kWatchCursorBytes, 'a');
};

TEST_F(ManyWatchers, GetASmallValueAtOnce) {
  wake(1000, 100);
  EXPECT_EQ(answered_.size(), 1000U);
}

TEST_F(ManyWatchers, GetTwoMebibytesInEachTick) {
  wake(150, 1 << 20);
  for (size_t sent = 2; sent < 150; sent += 2) {
    ASSERT_EQ(answered_.size(), sent);
    EXPECT_LE(watches_.tick_due_at(), now_);
    tick();
  }
  EXPECT_EQ(answered_.size(), 150U);
  EXPECT_GT(watches_.tick_due_at(), now_);
}

TEST_F(ManyWatchers, GetAPageOfManyKeysOneByOne) {
  wake(3, ClientWaitingScan{{.bucket = "log", .prefix = "a/"}, 1000}, ScanPage(),
       ScanPage{std::vector<ScanEntry>(10'000, {"a/1"}), ""});
  EXPECT_EQ(answered_.size(), 1U);
}

TEST_F(ManyWatchers, DoNotHoldUpTheWatcherOfAnotherKey) {
  wake(150, 1 << 20);
  add(999, watch_of("other"));
  reply(state_of(1));
  tick();
  tick();
  EXPECT_EQ(answered_, (std::vector<uint64_t>{1, 2, 3, 4, 999, 5, 6}));
}

TEST_F(ManyWatchers, AreAnsweredOnceIfTheyEndInTheQueue) {
  wake(5, 1 << 20);
  watches_.end_all(unavailable("the node stops"), now_, outbox_);
  tick();
  EXPECT_EQ(answered_, (std::vector<uint64_t>{1, 2, 3, 4, 5}));
  EXPECT_GT(watches_.tick_due_at(), now_);
}

TEST_F(ManyWatchers, StayInTheQueueUntilTheirDeadline) {
  wake(150, 1 << 20);
  tick(std::chrono::seconds(5));
  EXPECT_EQ(answered_.size(), 4U);
  tick(std::chrono::seconds(6));
  EXPECT_EQ(answered_.size(), 150U);
}

TEST_F(ManyWatchers, DelayFurtherReadsWhileTheQueueIsFull) {
  wake(2, Watches::kQueuedReplyBytesMax);
  add(999, watch_of("other"));
  EXPECT_TRUE(reads_.empty());
  tick();
  EXPECT_EQ(reads_.size(), 1U);
}

TEST_F(WatchesOfOneNode, AScanGoesOnBehindAnEmptyPageWithACursor) {
  add(1, ClientWaitingScan{{.bucket = "log", .prefix = "a/"}, 1000});

  reply(ScanPage{{}, "behind the tombstones"});
  EXPECT_TRUE(answered_.empty());
  EXPECT_EQ(std::get<ClientScan>(reads_.at(0).read.body).after, "behind the tombstones");

  reply(ScanPage{{{"a/2"}}, ""});
  EXPECT_EQ(answered_, std::vector<uint64_t>{1});
}

// The second client has seen state b at another node, which is newer than the result of the first read.
TEST_F(WatchesOfOneNode, AWaitIsNotAnsweredByAReadThatBeganBeforeIt) {
  const std::string a(kWatchCursorBytes, 'a');
  const std::string b(kWatchCursorBytes, 'b');
  add(1, ClientWatch{"", "k", a, 1000});
  add(2, ClientWatch{"", "k", b, 1000});

  reply(WatchResult{.after = a});
  EXPECT_TRUE(answered_.empty());

  reply(WatchResult{.after = b});
  EXPECT_EQ(answered_, std::vector<uint64_t>{1});
  EXPECT_TRUE(reads_.empty());
}

TEST_F(WatchesOfOneNode, ReadsQueueBeyondTheirLimit) {
  for (uint64_t number = 0; number <= Watches::kReadsMax; ++number)
    add(number, ClientWatch{.key = std::to_string(number)});
  EXPECT_EQ(reads_.size(), Watches::kReadsMax);

  reply(WatchResult{.after = std::string(kWatchCursorBytes, 'a')});

  EXPECT_EQ(std::get<ClientGet>(reads_.back().read.body).key, std::to_string(Watches::kReadsMax));
}

TEST_F(WatchesOfOneNode, AnOwnerRefusesSubscriptionsBeyondItsLimitAndForgetsThemAfterTheirLease) {
  for (Token token = 0; token <= Subscribers::kSubscriptionsMax; ++token) {
    outbox_.clear();
    subscribers_.on_subscribe(kSelf, {.topic = WatchTopic::of_group(token)}, now_, outbox_);
  }
  EXPECT_TRUE(std::get<SubscribeAck>(outbox_.envelopes().at(0).message).is_full);

  subscribers_.tick({now_ + Subscribe::kLease - Duration(1)}, outbox_);
  EXPECT_EQ(subscribers_.size(), Subscribers::kSubscriptionsMax);
  for (int tick = 0; tick < 100; ++tick) subscribers_.tick({now_ + Subscribe::kLease}, outbox_);
  EXPECT_EQ(subscribers_.size(), 0U);
}

}  // namespace
}  // namespace ringkv
