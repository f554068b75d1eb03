#include "replication/convergence/boot_closing.h"

#include <gtest/gtest.h>

#include "tests/replication/support/cluster_fixture.h"

namespace ringkv {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

constexpr NodeId kSelf{1};
constexpr NodeId kSecond{2};
constexpr NodeId kThird{3};
constexpr Actor kEnded{kSecond, Boot{20}};
constexpr uint64_t kDigest = 77;

// Of three nodes, one of three owners of everything.
struct Fixture {
  explicit Fixture(uint32_t copies = 3) : ring(ClusterFixture::description(3, copies)) {}

  BootClosing::Boots boots(bool all_met, bool all_without_hints, uint64_t digest = kDigest) const {
    return {.latest = {store.store->actor(), {kSecond, Boot{21}}, {kThird, Boot{30}}},
            .digest = digest,
            .all_met = all_met,
            .all_without_hints = all_without_hints,
            .missing = {}};
  }
  void keep_hint(const std::string& key, const Actor& stamper, NodeId intended = kThird) {
    Record record;
    record.context.vector.raise(stamper, 3);
    record.versions = {{.dot = {stamper, 3}, .value = "kept"}};
    const Place place = StoreFixture::place(key);
    hints.stage(intended, place.storage_key, *store.store->encoded(place, key, record).bytes, "");
  }
  void drop_hint(const std::string& key, NodeId intended = kThird) {
    const Place place = StoreFixture::place(key);
    hints.erase(intended, place.storage_key, *read_hint(*store.engine, intended, place.storage_key));
  }
  void commit() {
    const Commit commit = store.store->take();
    ASSERT_TRUE(store.engine->write(*commit.batch, true).ok());
    store.store->committed(commit);
    hints.committed(commit.number);
  }

  // Time passes, and the disk answers.
  void pass(Duration duration) {
    for (const Time until = moment.now + duration; moment.now < until;) {
      moment.now += milliseconds(100);
      closing.tick(moment, last_complete, outbox);
      answer_reads();
    }
  }
  void answer_reads() {
    while (!outbox.envelopes().empty()) {
      std::vector<MessageOutbox::Envelope> sent = std::move(outbox.envelopes());
      outbox.clear();
      for (const auto& envelope : sent) {
        const auto& read = std::get<ReadHints>(envelope.message);
        ++reads;
        HintStep step = read.step;
        step.hints_max = 2;
        EXPECT_TRUE(closing.on({read.ticket, {}, *hint_slice(*store.engine, step)}, moment, outbox));
      }
    }
  }
  void pull_from_both() {
    for (auto& [node, begun] : pulled) begun = moment.now;
  }
  bool may_close() const { return closing.may_close(Time::min(), last_complete); }

  using milliseconds = std::chrono::milliseconds;

  Ring ring;
  StoreFixture store{kSelf};
  HintStore hints{*store.engine, *store.store, {}};
  Wholeness wholeness{kTestPartitions};
  ConvergenceEnvironment environment{{.self = kSelf, .boot = Boot{1}}, ring, *store.store, hints, wholeness};
  BootClosing closing{environment};
  Moment moment{Time(minutes(10)), 0};
  MessageOutbox outbox;
  std::map<NodeId, std::optional<Time>> pulled{{kSecond, std::nullopt}, {kThird, std::nullopt}};
  BootClosing::LastComplete last_complete = [this](NodeId node) { return pulled.at(node); };
  int reads = 0;
};

TEST(BootClosing, MayCloseALifeOnceAllRefuseItNobodyHasHintsAndARoundFromEachOtherHasEnded) {
  Fixture fixture;
  fixture.closing.set_boots(fixture.boots(true, false), fixture.moment);
  fixture.pass(seconds(6));
  EXPECT_EQ(fixture.closing.boots_without_hints(), kDigest);

  fixture.closing.set_boots(fixture.boots(true, true), fixture.moment);
  fixture.pass(seconds(6));
  EXPECT_FALSE(fixture.may_close());
  fixture.pull_from_both();
  fixture.pass(seconds(1));
  EXPECT_TRUE(fixture.may_close());
}

void expect_closed_only_where_owned(const Fixture& fixture) {
  for (Partition partition = 0; partition < kTestPartitions; ++partition)
    EXPECT_EQ(fixture.store.store->floor_covers(partition, {kEnded, 1}),
              fixture.ring.is_owner(kSelf, partition));
}

TEST(BootClosing, TakesBackWhatAnEarlierBuildHasClaimedOfThem) {
  Fixture fixture(2);
  fixture.store.store->close_lives({kEnded});
  const BootClosing at_a_start(fixture.environment);
  expect_closed_only_where_owned(fixture);
}

TEST(BootClosing, LetsAClosedLifeCountInAGainedPartitionOnlyAfterTheRounds) {
  Fixture fixture;
  fixture.store.store->leave_out_of_closing(3);
  fixture.store.store->close_lives({kEnded});
  fixture.commit();
  fixture.closing.set_boots(fixture.boots(true, true), fixture.moment);
  fixture.pass(seconds(12));
  EXPECT_FALSE(fixture.store.store->floor_covers(3, {kEnded, 1}));

  fixture.pull_from_both();
  fixture.pass(seconds(1));

  EXPECT_TRUE(fixture.store.store->floor_covers(3, {kEnded, 1}));
  EXPECT_TRUE(fixture.environment.floors_raised) << "the sweeper looks again";
}

TEST(BootClosing, WaitsForEachMemberToMeetALaterLife) {
  Fixture fixture;
  fixture.closing.set_boots(fixture.boots(false, false), fixture.moment);
  fixture.pass(minutes(1));
  EXPECT_EQ(fixture.closing.boots_without_hints(), 0U);
  fixture.pull_from_both();
  fixture.pass(seconds(1));
  EXPECT_FALSE(fixture.may_close());
}

// What was admitted before the refusal may not have come to the hints yet.
TEST(BootClosing, LooksThroughItsHintsAWhileAfterAllHaveMet) {
  Fixture fixture;
  fixture.closing.set_boots(fixture.boots(true, false), fixture.moment);
  fixture.pass(seconds(4));
  fixture.keep_hint("k", kEnded);
  fixture.commit();
  fixture.pass(seconds(2));
  EXPECT_EQ(fixture.closing.boots_without_hints(), 0U);
}

TEST(BootClosing, AHintOfALifeThatIsOverHasToGoFirst) {
  Fixture fixture;
  fixture.keep_hint("k", {kSecond, Boot{21}});
  for (const char* key : {"a", "b", "c", "d"}) fixture.keep_hint(key, {kThird, Boot{30}}, kSecond);
  fixture.keep_hint("last", kEnded);
  fixture.commit();
  fixture.closing.set_boots(fixture.boots(true, false), fixture.moment);
  fixture.pass(seconds(20));
  EXPECT_EQ(fixture.closing.boots_without_hints(), 0U);

  fixture.drop_hint("last");
  fixture.commit();
  fixture.pass(seconds(6));
  EXPECT_EQ(fixture.closing.boots_without_hints(), kDigest) << "hints of lives that go on may stay";
}

TEST(BootClosing, AHintThatIsNotOnTheDiskYetIsSeenToo) {
  Fixture fixture;
  fixture.keep_hint("k", kEnded);
  fixture.closing.set_boots(fixture.boots(true, false), fixture.moment);
  fixture.pass(seconds(10));
  EXPECT_EQ(fixture.reads, 0);
  fixture.commit();
  fixture.pass(seconds(1));
  EXPECT_GT(fixture.reads, 0);
  EXPECT_EQ(fixture.closing.boots_without_hints(), 0U);
}

TEST(BootClosing, WhatItsNodeRemovedHasStampedIsOverToo) {
  Fixture fixture;
  fixture.keep_hint("k", {NodeId{4}, Boot{40}});
  fixture.commit();
  fixture.closing.set_boots(fixture.boots(true, false), fixture.moment);
  fixture.pass(seconds(6));
  EXPECT_EQ(fixture.closing.boots_without_hints(), 0U);
}

// What the source had admitted before it refused the life may not have been merged there yet.
TEST(BootClosing, ARoundHasToBeginAWhileAfterAllIsClear) {
  Fixture fixture;
  fixture.closing.set_boots(fixture.boots(true, false), fixture.moment);
  fixture.pass(seconds(6));
  fixture.closing.set_boots(fixture.boots(true, true), fixture.moment);
  fixture.pass(seconds(3));
  fixture.pull_from_both();
  fixture.pass(seconds(6));
  EXPECT_FALSE(fixture.may_close());
}

TEST(BootClosing, ARoundThatHadBegunBeforeProvesNothing) {
  Fixture fixture;
  fixture.closing.set_boots(fixture.boots(true, false), fixture.moment);
  fixture.pass(seconds(6));
  fixture.closing.set_boots(fixture.boots(true, true), fixture.moment);
  fixture.pull_from_both();
  fixture.pass(seconds(6));
  EXPECT_FALSE(fixture.may_close());

  fixture.pulled[kSecond] = fixture.moment.now;
  fixture.pass(seconds(1));
  EXPECT_FALSE(fixture.may_close()) << "n3 may hold what n2 doesn't";
  fixture.pulled[kThird] = fixture.moment.now;
  fixture.pass(seconds(1));
  EXPECT_TRUE(fixture.may_close());
}

TEST(BootClosing, AnotherLifeOrAnotherRingStartsOver) {
  Fixture fixture;
  const auto all_clear = [&](uint64_t digest) {
    fixture.closing.set_boots(fixture.boots(true, false, digest), fixture.moment);
    fixture.pass(seconds(6));
    EXPECT_EQ(fixture.closing.boots_without_hints(), digest);
    fixture.closing.set_boots(fixture.boots(true, true, digest), fixture.moment);
    fixture.pass(seconds(6));
  };
  all_clear(1);
  fixture.closing.set_boots(fixture.boots(false, false, 2), fixture.moment);
  EXPECT_EQ(fixture.closing.boots_without_hints(), 0U);
  fixture.pull_from_both();
  fixture.pass(seconds(1));
  EXPECT_FALSE(fixture.may_close());

  all_clear(2);
  RingDescription next = fixture.ring.description();
  ++next.epoch;
  const Ring later(std::move(next));
  fixture.environment.view.set_ring(later);
  fixture.pull_from_both();
  fixture.pass(seconds(1));
  EXPECT_FALSE(fixture.may_close()) << "rounds of the ring before";
}

TEST(BootClosing, AnotherLifeOfAMemberVoidsWhatIsKnownOfAll) {
  Fixture fixture;
  fixture.closing.set_boots(fixture.boots(true, false), fixture.moment);
  fixture.pass(seconds(6));
  fixture.closing.set_boots(fixture.boots(true, true), fixture.moment);
  fixture.pass(seconds(6));
  fixture.closing.on_boot(fixture.moment);
  EXPECT_EQ(fixture.closing.boots_without_hints(), 0U);
  fixture.pull_from_both();
  fixture.pass(seconds(1));
  EXPECT_FALSE(fixture.may_close());
}

}  // namespace
}  // namespace ringkv
