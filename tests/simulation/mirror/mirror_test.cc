// Mirrors of a group on whole nodes. Times are those of the simulated clock.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/simulation/distance/distant_ring.h"
#include "tools/simulation/workload/mirrored_group.h"

namespace ringkv::simulation {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr const char* kMirroredBucket = "flags";
constexpr const char* kMirroredPrefix = "app/";
// The first renewal of a subscription would make up for a lost notice. It comes after at least 5 s.
constexpr Duration kMirroredWithin = seconds(2);

// The group begins with "a=1". There are neither hints nor anti-entropy, so only a get repairs a copy.
class MirroredRing : public DistantRing {
 public:
  using Filter = std::function<bool(const std::string& to, FrameType type)>;

  explicit MirroredRing(uint32_t nodes = 4, const Adjust& adjust = keep_no_hints, BucketInfo bucket = {})
      : DistantRing(nodes, adjust) {
    bucket.name = kMirroredBucket;
    bucket.separator = "/";
    ask_at(1, ClientCreateBucket{bucket});
    // The first wait records a feature, and that new ring would renew every subscription.
    const ClientReply seen = ask_at(1, ClientWatch{.key = "first"}).reply;
    ask_at(1, ClientWatch{"", "first", std::get<WatchResult>(seen.body).after, 500});
    owners_ = owners_of(kMirroredBucket, kMirroredPrefix);
    put(1, "a", "1");
    settle();
    network().set_interceptor(
        [this](const SimulatedNetwork::Way& way, const Frame& frame, const std::function<void()>& send) {
          if (frame.type >= FrameType::kRoundCompare && frame.type <= FrameType::kRangesTaken) return true;
          if (!is_held_ || !is_held_(way.to, frame.type)) return false;
          held_.push_back(send);
          return true;
        });
  }

  uint32_t owner(size_t index) const { return owners_.at(index); }
  // The ring must have four nodes.
  uint32_t outsider() const { return 1 + 2 + 3 + 4 - owner(0) - owner(1) - owner(2); }

  static ClientPut write_of(const std::string& name, WriteChange change) {
    return {.bucket = kMirroredBucket, .key = kMirroredPrefix + name, .change = std::move(change)};
  }
  void put(uint32_t number, const std::string& name, const std::string& value) {
    ask_at(number, write_of(name, PutValue{value}));
  }
  void remove(uint32_t number, const std::string& name) { ask_at(number, write_of(name, Delete())); }
  // No other owner gets the write.
  void write_alone(uint32_t number, ClientPut write) {
    hold([](const std::string&, FrameType type) { return type == FrameType::kReplicaPut; });
    write.w = 1;
    ask_at(number, write);
    settle();
    hold(nullptr);
    settle();
  }

  // These frames are lost, unless release() comes before the next call.
  void hold(Filter is_held) {
    is_held_ = std::move(is_held);
    held_.clear();
  }
  void release() {
    is_held_ = nullptr;
    for (const auto& send : std::exchange(held_, {})) send();
  }
  void lose_notices() {
    hold([](const std::string&, FrameType type) { return type == FrameType::kChanged; });
  }

 private:
  std::vector<uint32_t> owners_;
  Filter is_held_;
  std::vector<std::function<void()>> held_;
};

// It always has a call under way, but takes answers only within its own functions.
class ScriptedMirror {
 public:
  ScriptedMirror(MirroredRing& ring, uint32_t node) : ring_(ring) { move_to(node); }

  // Takes one answer from that node, and stays there.
  void move_to(uint32_t node) {
    node_ = node;
    EXPECT_EQ(group_.apply(ring_.ask(ring_.client(node), group_.request(1))), Status());
    call();
  }
  void follow_for(Duration duration) {
    follow_until([] { return false; }, duration);
  }
  testing::AssertionResult comes_to_show(const std::string& expected, Duration patience = kMirroredWithin) {
    follow_until([&] { return text() == expected; }, patience);
    return testing::AssertionResult(text() == expected)
           << "the mirror shows '" << text() << "'; " << status_.to_string();
  }

  // Returns a text such as "a=1 b=2".
  std::string text() const {
    std::string text;
    for (const ScanEntry& entry : group_.contents().entries) {
      text += cat(text.empty() ? "" : " ", entry.key.substr(entry.key.find('/') + 1));
      for (const std::string& value : entry.values) text += "=" + value;
    }
    return text;
  }
  const Status& status() const { return status_; }
  size_t successes() const { return successes_; }

 private:
  void call() {
    reply_ = std::make_shared<std::optional<ClientReply>>();
    ring_.client(node_).submit({group_.request(10'000), seconds(5)},
                               [reply = reply_](ClientReply answer) { *reply = std::move(answer); });
    ring_.client(node_).end_turn();
  }
  void take_answer() {
    if (!reply_->has_value()) return;
    status_ = group_.apply(reply_->value());
    if (status_.ok()) ++successes_;
    call();
  }
  void follow_until(const std::function<bool()>& is_so, Duration patience) {
    ring_.pass_until(
        [&] {
          take_answer();
          return is_so();
        },
        patience);
  }

  MirroredRing& ring_;
  MirroredGroup group_{kMirroredBucket, kMirroredPrefix};
  uint32_t node_ = 0;
  std::shared_ptr<std::optional<ClientReply>> reply_;
  Status status_;
  size_t successes_ = 0;
};

void expect_writes_mirrored(MirroredRing& ring, ScriptedMirror& mirror, uint32_t writer) {
  for (const char* value : {"1", "2"}) {
    ring.put(writer, "b", value);
    EXPECT_TRUE(mirror.comes_to_show(cat("a=1 b=", value)));
  }
  ring.remove(writer, "b");
  EXPECT_TRUE(mirror.comes_to_show("a=1"));
}

TEST(Mirroring, HearsOfWritesAtEveryNodeInEveryKindOfBucket) {
  for (const char* conflict : {"siblings", "lww", "consistent"}) {
    MirroredRing ring(4, nullptr, {.conflict = conflict});
    for (uint32_t node = 1; node <= 4; ++node) {
      SCOPED_TRACE(cat(conflict, " at n", node));
      ScriptedMirror mirror(ring, node);
      EXPECT_EQ(mirror.text(), "a=1");
      expect_writes_mirrored(ring, mirror, 1);
    }
  }
}

TEST(Mirroring, NeedsNoComparisonForWrites) {
  MirroredRing ring;
  ScriptedMirror mirror(ring, ring.outsider());
  const auto comparisons = [&] { return ring.sum_of("watch.comparisons"); };
  mirror.follow_for(seconds(2));
  const double before_renewal = comparisons();
  for (int second = 0; second < 10 && comparisons() == before_renewal; ++second)
    mirror.follow_for(seconds(1));

  for (const Time end = ring.world().events.now() + seconds(8); ring.world().events.now() < end;)
    expect_writes_mirrored(ring, mirror, 1);

  EXPECT_EQ(comparisons(), before_renewal + 1);
}

TEST(Mirroring, DropsAKeyWhenItExpires) {
  MirroredRing ring;
  ScriptedMirror mirror(ring, ring.outsider());
  ClientPut put = MirroredRing::write_of("b", PutValue{"1"});
  put.ttl_ms = 2000;
  ring.ask_at(1, put);

  mirror.follow_for(milliseconds(1900));

  EXPECT_EQ(mirror.text(), "a=1 b=1");
  EXPECT_TRUE(mirror.comes_to_show("a=1", milliseconds(200)));
}

TEST(Mirroring, ReadsAKeyThatIsNamedDuringARound) {
  MirroredRing ring;
  ScriptedMirror mirror(ring, ring.outsider());
  mirror.follow_for(milliseconds(1200));
  ring.hold([name = ring.node(ring.outsider()).name()](const std::string& to, FrameType type) {
    return to == name && type != FrameType::kChanged;
  });
  for (const char* name : {"b", "c"}) {
    ring.put(ring.owner(0), name, "1");
    mirror.follow_for(milliseconds(150));
  }
  ASSERT_EQ(mirror.text(), "a=1");

  ring.release();

  EXPECT_TRUE(mirror.comes_to_show("a=1 b=1 c=1"));
}

TEST(Mirroring, MakesUpForLostNotices) {
  MirroredRing ring;
  ring.put(1, "b", "1");
  ScriptedMirror mirror(ring, ring.outsider());
  mirror.follow_for(milliseconds(1200));
  ring.lose_notices();

  ring.put(1, "a", "2");
  ring.remove(1, "b");
  ring.put(1, "c", "1");

  mirror.follow_for(seconds(1));
  ASSERT_EQ(mirror.text(), "a=1 b=1");
  EXPECT_TRUE(mirror.comes_to_show("a=2 c=1", seconds(10)));
}

TEST(Mirroring, DoesNotGoBackAtANodeWhoseViewIsBehind) {
  MirroredRing ring;
  ScriptedMirror behind(ring, ring.outsider());
  behind.follow_for(milliseconds(1200));
  ring.lose_notices();
  ring.put(1, "a", "2");
  ScriptedMirror mirror(ring, ring.owner(0));
  behind.follow_for(milliseconds(500));
  ASSERT_EQ(mirror.text(), "a=2");
  ASSERT_EQ(behind.text(), "a=1");

  mirror.move_to(ring.outsider());

  EXPECT_EQ(mirror.text(), "a=2");
}

TEST(Mirroring, DropsAKeyThatItsNextViewNeverHad) {
  MirroredRing ring;
  ScriptedMirror mirror(ring, 1);
  ring.remove(1, "a");
  ring.put(1, "b", "1");
  ASSERT_EQ(mirror.text(), "a=1");

  mirror.move_to(2);

  EXPECT_EQ(mirror.text(), "b=1");
}

// What a mirror has shown must outlast the only owner that had it before.
void expect_mirror_confirms(const WriteChange& change, const std::string& shown) {
  MirroredRing ring(3);
  ring.write_alone(ring.owner(0), MirroredRing::write_of("a", change));
  ScriptedMirror mirror(ring, ring.owner(0));
  ASSERT_EQ(mirror.text(), shown);

  ring.node(ring.owner(0)).kill();
  mirror.move_to(ring.owner(1));

  EXPECT_EQ(mirror.text(), shown);
}

TEST(Mirroring, ConfirmsAPutThatOneOwnerHas) { expect_mirror_confirms(PutValue{"2"}, "a=2"); }

TEST(Mirroring, ConfirmsADeleteThatOneOwnerHas) { expect_mirror_confirms(Delete(), ""); }

// The writes span the time in which the others notice the fault, and two comparisons.
void expect_mirrors_go_on(const std::function<void(SimulatedNode&)>& strike) {
  MirroredRing ring(4, nullptr);
  ScriptedMirror mirror(ring, ring.outsider());
  strike(ring.node(ring.owner(0)));
  for (int turn = 0; turn < 20; ++turn) {
    SCOPED_TRACE(turn);
    expect_writes_mirrored(ring, mirror, ring.owner(1));
    mirror.follow_for(seconds(1));
  }
  EXPECT_EQ(ScriptedMirror(ring, ring.owner(2)).text(), "a=1");
}

TEST(Mirroring, GoesOnBesideADeadOwner) { expect_mirrors_go_on(&SimulatedNode::kill); }

TEST(Mirroring, GoesOnBesideAFrozenOwner) {
  expect_mirrors_go_on([](SimulatedNode& node) { node.freeze(hours(1)); });
}

TEST(Mirroring, GoesOnBesideAFullDisk) {
  expect_mirrors_go_on([](SimulatedNode& node) { node.set_space({.free_bytes = 1 << 20}); });
}

TEST(Mirroring, GoesOnBesideAHangingDisk) {
  expect_mirrors_go_on([](SimulatedNode& node) { node.stall_disk(hours(1)); });
}

TEST(Mirroring, GoesOnInASiteThatIsCutOff) {
  const auto in_two_sites = [](SimulatedNode::Settings& settings) {
    settings.site = settings.name <= "n3" ? "eu" : "us";
    settings.partitions = 8;
  };
  MirroredRing ring(6, in_two_sites, {.scope = Scope::kLocal});
  ScriptedMirror older(ring, 4);
  for (const char* eu : {"n1", "n2", "n3"}) {
    for (const char* us : {"n4", "n5", "n6"}) {
      ring.network().cut({eu, us});
      ring.network().cut({us, eu});
    }
  }
  older.follow_for(seconds(20));

  ScriptedMirror newer(ring, 1);

  expect_writes_mirrored(ring, older, 5);
  expect_writes_mirrored(ring, newer, 2);
}

// A get of this bucket needs only one owner. The view learns of the loss by its next comparison.
TEST(Mirroring, DoesNotHearUnchangedWithoutAMajority) {
  MirroredRing ring(3, nullptr, {.r = 1});
  ScriptedMirror mirror(ring, 1);
  ring.node(2).kill();
  ring.node(3).kill();
  mirror.follow_for(seconds(15));
  const size_t successes = mirror.successes();

  mirror.follow_for(seconds(40));

  EXPECT_EQ(mirror.successes(), successes);
  EXPECT_EQ(mirror.status().code(), StatusCode::kUnavailable);
  ring.node(2).start();
  mirror.follow_for(seconds(10));
  expect_writes_mirrored(ring, mirror, 1);
}

TEST(Mirroring, LeavesItsViewForThirtySeconds) {
  MirroredRing ring;
  ring.ask_at(1, MirroredGroup(kMirroredBucket, kMirroredPrefix).request(1));

  ring.pass(seconds(29));
  EXPECT_EQ(ring.sum_of("watch.views"), 1);
  ring.pass(seconds(2));
  EXPECT_EQ(ring.sum_of("watch.views"), 0);
  EXPECT_EQ(ring.sum_of("watch.view_bytes"), 0);
  ring.pass(seconds(3));
  EXPECT_EQ(ring.sum_of("watch.subscriptions"), 0);
}

}  // namespace
}  // namespace ringkv::simulation
