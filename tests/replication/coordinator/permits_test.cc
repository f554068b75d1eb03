#include "replication/coordinator/permits.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/environment/random.h"
#include "tests/replication/support/ring_samples.h"

namespace ringkv {
namespace {

using std::chrono::milliseconds;
using Wait = Permits::Wait;

// The three owners of one partition, in their order. Their messages wait until a test delivers them.
class OwnerPermits : public testing::Test {
 protected:
  static constexpr size_t kOwners = 3;

  struct Owner {
    Owner(NodeId self, const Ring& ring) : view(self, ring, &token_of), numbers(Boot{self.value}) {}

    RingView view;
    RequestNumbers numbers;
    Permits permits{view, numbers};
    Permits::Writes writes;
  };
  struct Letter {
    size_t from = 0;
    size_t to = 0;
    Message message;
  };

  OwnerPermits() {
    for (const uint16_t position : ring_.read_list(0))
      owners_.push_back(std::make_unique<Owner>(ring_.member(position).node, ring_));
    for (size_t owner = 0; owner < kOwners; ++owner) set_view(owner, {});
  }

  NodeId node(size_t owner) const { return owners_[owner]->view.self(); }

  template <class Step>
  void at(size_t owner, Step step) {
    MessageOutbox outbox;
    step(*owners_[owner], outbox);
    for (MessageOutbox::Envelope& envelope : outbox.envelopes()) {
      for (size_t to = 0; to < kOwners; ++to) {
        if (node(to) == envelope.to) mail_.push_back({owner, to, envelope.message});
      }
    }
  }

  void set_view(size_t owner, const ClusterView& view) {
    at(owner, [&](Owner& self, MessageOutbox& outbox) {
      self.view.set_view(view);
      self.permits.on_view(now_, outbox);
    });
  }

  // The write begins if it has nothing to wait for.
  Wait try_write(size_t owner) {
    Wait wait = Wait::kNothing;
    at(owner, [&](Owner& self, MessageOutbox& outbox) {
      wait = self.permits.ask_for(bucket_, 0, kNoSite, now_, outbox);
      if (wait == Wait::kNothing) self.writes.insert(self.permits.begin_write());
    });
    return wait;
  }
  Wait try_update(size_t owner) {
    owners_[owner]->permits.note_update(bucket_);
    return try_write(owner);
  }
  void begin_update(size_t owner) {
    try_update(owner);
    deliver_all();
    ASSERT_EQ(try_update(owner), Wait::kNothing);
  }
  void end_writes(size_t owner) {
    at(owner, [&](Owner& self, MessageOutbox& outbox) {
      for (const uint64_t write : std::exchange(self.writes, {})) self.permits.end_write(write, now_, outbox);
    });
  }

  void deliver(const Letter& letter) {
    at(letter.to, [&](Owner& self, MessageOutbox& outbox) {
      if (const auto* wanted = std::get_if<PermitWanted>(&letter.message))
        self.permits.on(node(letter.from), *wanted, self.writes, now_, outbox);
      if (const auto* reset = std::get_if<PermitsReset>(&letter.message))
        self.permits.on(node(letter.from), *reset, self.writes, now_, outbox);
      if (const auto* given = std::get_if<PermitGiven>(&letter.message))
        self.permits.on(*given, now_, outbox);
    });
  }
  void deliver_all() {
    while (!mail_.empty()) {
      const Letter letter = mail_.front();
      mail_.pop_front();
      deliver(letter);
    }
  }
  void pass(Duration duration) {
    for (const Time end = now_ + duration; now_ < end;) {
      now_ += milliseconds(10);
      for (size_t owner = 0; owner < kOwners; ++owner)
        at(owner, [&](Owner& self, MessageOutbox& outbox) { self.permits.tick(now_, outbox); });
    }
  }

  const Ring ring_{ring_of({"n3", "n4"})};
  const std::string bucket_ = ring_.description().buckets.front().stored_name();
  std::vector<std::unique_ptr<Owner>> owners_;
  std::deque<Letter> mail_;
  Time now_{std::chrono::hours(1)};
};

TEST_F(OwnerPermits, AreNotNeededInABucketWithoutUpdates) {
  for (size_t owner = 0; owner < kOwners; ++owner) EXPECT_EQ(try_write(owner), Wait::kNothing);
  EXPECT_TRUE(mail_.empty());
}

TEST_F(OwnerPermits, CostNoMessageWhileOneOwnerWrites) {
  begin_update(0);

  EXPECT_EQ(try_update(0), Wait::kNothing);
  EXPECT_TRUE(mail_.empty());
}

TEST_F(OwnerPermits, AreGivenOnceTheEarlierWritesHaveEnded) {
  begin_update(0);

  EXPECT_EQ(try_write(1), Wait::kSilentOwner);
  deliver_all();
  EXPECT_EQ(try_write(1), Wait::kEarlierWrites);
  EXPECT_NE(try_write(0), Wait::kNothing);

  end_writes(0);
  deliver(mail_.front());
  EXPECT_EQ(try_write(1), Wait::kNothing);
}

TEST_F(OwnerPermits, ThatTwoOwnersWantAtOnceGoToBothInTurn) {
  try_update(0);
  try_update(1);
  std::vector<size_t> writers;

  while (!mail_.empty()) {
    const Letter letter = mail_.front();
    mail_.pop_front();
    deliver(letter);
    const bool waits = letter.to < 2 && !std::ranges::contains(writers, letter.to);
    if (waits && try_update(letter.to) == Wait::kNothing) writers.push_back(letter.to);
    end_writes(letter.to);
    ASSERT_LT(mail_.size(), 100U);
  }

  EXPECT_EQ(writers.size(), 2U);
}

TEST_F(OwnerPermits, OfASilentOwnerAreAwaitedOnlyForASecond) {
  try_update(0);

  pass(milliseconds(990));
  EXPECT_EQ(try_update(0), Wait::kSilentOwner);
  pass(milliseconds(10));
  EXPECT_EQ(try_update(0), Wait::kNothing);
}

TEST_F(OwnerPermits, OfAnOwnerWhoseWritesHangAreAwaitedLongerButNotForEver) {
  begin_update(0);
  try_update(1);
  deliver_all();

  pass(milliseconds(2490));
  EXPECT_EQ(try_update(1), Wait::kEarlierWrites);
  pass(milliseconds(10));
  EXPECT_EQ(try_update(1), Wait::kNothing);
}

TEST_F(OwnerPermits, AreAskedForAgainIfTheRequestIsLost) {
  try_update(0);
  mail_.clear();

  pass(milliseconds(200));
  deliver_all();

  EXPECT_EQ(try_update(0), Wait::kNothing);
}

TEST_F(OwnerPermits, AreAskedForAgainAfterAnOwnersRestart) {
  begin_update(0);

  owners_[0]->permits.on_boot(node(1));

  EXPECT_EQ(try_update(0), Wait::kSilentOwner);
}

TEST_F(OwnerPermits, AreAskedForAgainAfterThisNodeHasStoodStill) {
  begin_update(0);

  now_ += std::chrono::seconds(1);

  EXPECT_EQ(try_update(0), Wait::kSilentOwner);
}

TEST_F(OwnerPermits, OutlastANewRingOnlyIfItHasTheSameOwners) {
  const auto adopt = [this](const Ring& ring) {
    at(0, [&](Owner& self, MessageOutbox& outbox) {
      self.view.set_ring(ring);
      self.permits.on_ring(now_, outbox);
    });
  };
  const Ring unmoved(stepped(ring_.description()));
  RingDescription next = stepped(unmoved.description());
  next.owners[8] = static_cast<uint16_t>((next.owners[8] + 1) % kOwners);
  const Ring moved(next);
  begin_update(0);

  adopt(unmoved);
  EXPECT_EQ(try_update(0), Wait::kNothing);
  adopt(moved);
  EXPECT_EQ(try_update(0), Wait::kSilentOwner);
}

TEST_F(OwnerPermits, AreAwaitedFromAnOwnerThatHasAskedWhateverTheViewSays) {
  set_view(1, {.unreachable = {node(0)}});
  begin_update(1);
  end_writes(1);

  begin_update(0);

  EXPECT_NE(try_update(1), Wait::kNothing);
}

TEST_F(OwnerPermits, AreTakenFromAnOwnerThatOnlyItsSubstituteMisses) {
  begin_update(0);
  end_writes(0);
  set_view(1, {.unreachable = {node(0)}, .silent = {node(0)}});

  begin_update(1);

  EXPECT_NE(try_update(0), Wait::kNothing);
}

TEST_F(OwnerPermits, AreAskedForAgainFromAnOwnerThatWasGivenUp) {
  try_update(0);
  pass(milliseconds(1000));
  mail_.clear();
  pass(milliseconds(1000));

  EXPECT_EQ(try_update(0), Wait::kNothing);
  deliver_all();

  EXPECT_TRUE(owners_[1]->permits.takes_updates(bucket_));
}

TEST_F(OwnerPermits, AreNotResetWithAMemberOfThePreviousRelease) {
  owners_[0]->permits.reset();
  set_view(0, {.not_upgraded = {node(1)}});

  ASSERT_EQ(mail_.size(), 1U);
  EXPECT_EQ(mail_.front().to, 2U);
  EXPECT_EQ(try_write(0), Wait::kSilentOwner);
  deliver_all();
  EXPECT_EQ(try_write(0), Wait::kNothing);
}

// Messages overtake each other, come twice or get lost. No time passes, so no owner is given up.
TEST_F(OwnerPermits, NeverLetTwoOwnersWriteAtOnce) {
  constexpr size_t kMailMax = 12;
  SeededRandom random(1);
  int writes = 0;
  for (int step = 0; step < 200'000; ++step) {
    const size_t owner = random.below(kOwners);
    const NodeId other = node((owner + 1 + random.below(kOwners - 1)) % kOwners);
    const uint64_t roll = random.below(100);
    if (roll < 10) {
      writes += try_update(owner) == Wait::kNothing ? 1 : 0;
    } else if (roll < 20) {
      end_writes(owner);
    } else if (roll < 22) {
      at(owner,
         [&](Owner& self, MessageOutbox& outbox) { self.permits.on_link_restored(other, now_, outbox); });
    } else if (!mail_.empty()) {
      const auto drawn = mail_.begin() + static_cast<std::ptrdiff_t>(random.below(mail_.size()));
      const Letter letter = std::move(*drawn);
      mail_.erase(drawn);
      if (random.one_in(8)) mail_.push_back(letter);
      if (mail_.size() < kMailMax && !random.one_in(32)) deliver(letter);
    }

    const auto is_writing = [](const auto& one) { return !one->writes.empty(); };
    ASSERT_LE(std::ranges::count_if(owners_, is_writing), 1) << "step " << step;
  }
  EXPECT_GT(writes, 1000);
}

}  // namespace
}  // namespace ringkv
