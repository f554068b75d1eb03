// Explores the rules of floors: three owners of one partition with two keys, and a stand-in that keeps hints.
// Everything is late, lost or doubled; owners lose tails that they had not synced, and one disk is put back
// to an old state. Rounds pull, floors rise behind their records, tombstones go by floor alone. In the end no
// acknowledged write is lost, nothing deleted comes back, and the owners are equal.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <bitset>
#include <limits>
#include <optional>

#include "base/environment/random.h"
#include "storage/record/record.h"
#include "tests/storage/support/sample_records.h"

namespace ringkv {
namespace {

using namespace sample;

constexpr size_t kOwners = 3;
constexpr size_t kStandIn = kOwners;
constexpr size_t kKeys = 2;
constexpr size_t kWriteQuorum = 2;
constexpr int kSteps = 100;
constexpr size_t kWritesMax = 128;
using Writes = std::bitset<kWritesMax>;
using Holders = std::bitset<kOwners + 1>;

// What really happened: a write, and all that its writer had seen of the key.
struct Write {
  Dot dot;
  size_t key = 0;
  bool deletes = false;
  Writes past;
  Holders acknowledged;
  bool acknowledged_before_restore = false;
};

// A record on its way, its context filled, and what it stands for.
struct Parcel {
  Record record;
  Writes seen;
};

// What an owner has on disk. Contexts are stripped there; a record without anything is an absent one.
struct State {
  std::array<Record, kKeys> records;
  std::array<Writes, kKeys> seen;
  Floor floor;
};

struct Owner {
  Actor self;
  uint64_t counter = 0;
  std::vector<State> history = {State{}};  // the last one is now
  size_t synced = 0;                       // what survives a crash

  const State& now() const { return history.back(); }
};

struct Message {
  size_t to = 0;
  size_t key = 0;
  Parcel parcel;
  std::optional<size_t> write;  // acknowledged on arrival; none: a repair
};

struct Hint {
  size_t owner = 0;
  size_t key = 0;
  Parcel parcel;
};

struct Round {
  size_t from = 0;
  size_t to = 0;
  Actor from_life, to_life;
  State sent;  // floor and leaves of the sender at the beginning
  std::optional<std::vector<size_t>> keys_left;
};

// How a lost tail is survived, and whether ended lives are closed in the end.
struct Rules {
  bool new_life_after_loss = true;
  bool close_ended_lives = true;
};

class Exploration {
 public:
  Exploration(uint64_t seed, const Rules& rules) : random_(seed), rules_(rules) {
    for (size_t i = 0; i < kOwners; ++i) owners_[i].self = actor(1 + i, 1);
  }

  // What went wrong, or "".
  std::string run() {
    for (int i = 0; i < kSteps; ++i) step();
    settle();
    return verdict();
  }

 private:
  void step() {
    const uint64_t what = random_.below(1000);
    if (what < 150) {
      put();
    } else if (what < 350) {
      deliver_one();
    } else if (what < 375) {
      deliver_hint();
    } else if (what < 450) {
      get();
    } else if (what < 525) {
      begin_round();
    } else if (what < 890) {
      if (!rounds_.empty()) advance_round(random_.below(rounds_.size()), random_.below(20) == 0);
    } else if (what < 975) {
      drop_tombstones(any_owner());
    } else if (what < 996) {
      crash();
    } else {
      restore_disk();
    }
  }

  size_t any_owner() { return random_.below(kOwners); }

  // --- states

  Parcel parcel_of(size_t owner, size_t key) const {
    const State& state = owners_[owner].now();
    Parcel parcel{state.records[key], state.seen[key]};
    fill(parcel.record.context, state.floor);
    return parcel;
  }

  void store(State& state, size_t owner, size_t key, Record record) {
    if (record.versions.empty() && is_droppable(record, state.floor, 0)) record = {};
    strip(record.context, state.floor, owners_[owner].self);
    state.records[key] = std::move(record);
  }

  void apply(size_t owner, size_t key, const Parcel& arriving) {
    State state = owners_[owner].now();
    store(state, owner, key, merge_under_floor(state.records[key], arriving.record, state.floor));
    state.floor.highest_time = std::max(state.floor.highest_time, arriving.record.context.highest_time);
    state.seen[key] |= arriving.seen;
    owners_[owner].history.push_back(std::move(state));
  }

  void sync(size_t owner) { owners_[owner].synced = owners_[owner].history.size() - 1; }

  void acknowledge(size_t owner, size_t write) {
    if (random_.one_in(5)) return;
    sync(owner);
    writes_[write].acknowledged.set(owner);
  }

  // --- clients

  void put() {
    if (writes_.size() == kWritesMax) return;
    const size_t owner = any_owner();
    const size_t key = random_.below(kKeys);
    State state = owners_[owner].now();
    const Parcel current = parcel_of(owner, key);
    Stamp stamp;
    Writes past = current.seen;
    const std::vector<Parcel>& answers = answers_[key];
    if (!answers.empty() && random_.below(10) < 7) {
      const Parcel& answer = answers[random_.below(answers.size())];
      stamp.context = answer.record.context;
      past = answer.seen;
    }
    const Dot dot{owners_[owner].self, ++owners_[owner].counter};
    const bool deletes = random_.below(100) < 45;
    stamp.version = deletes ? tombstone(dot) : value(dot, std::to_string(writes_.size()));
    stamp.version.time = next_time(1, current.record.context, stamp.context ? &*stamp.context : nullptr, {});
    const size_t write = writes_.size();
    writes_.push_back({dot, key, deletes, past, {}, false});

    Record record = stamped(current.record, stamp, Conflict::kSiblings);
    state.seen[key] |= past;
    state.seen[key].set(write);
    state.floor.vector.raise(dot.actor, dot.counter);  // one's own stamps are merged here, trivially
    state.floor.highest_time = std::max(state.floor.highest_time, record.context.highest_time);
    const Parcel sent{record, state.seen[key]};
    store(state, owner, key, std::move(record));
    owners_[owner].history.push_back(std::move(state));
    if (!random_.one_in(10)) acknowledge(owner, write);
    for (size_t other = 0; other < kOwners; ++other) {
      if (other != owner) send(other, key, sent, write);
    }
  }

  void send(size_t to, size_t key, const Parcel& parcel, size_t write) {
    const uint64_t chance = random_.below(10);
    if (chance < 7) {
      messages_.push_back({to, key, parcel, write});
    } else if (chance < 9) {
      keep_hint(to, key, parcel);
      writes_[write].acknowledged.set(kStandIn);
    }
  }

  void keep_hint(size_t owner, size_t key, const Parcel& parcel) {
    for (Hint& hint : hints_) {
      if (hint.owner != owner || hint.key != key) continue;
      hint.parcel = {merge(hint.parcel.record, parcel.record), hint.parcel.seen | parcel.seen};
      return;
    }
    hints_.push_back({owner, key, parcel});
  }

  void get() {
    const size_t owner = any_owner();
    const size_t key = random_.below(kKeys);
    const Parcel answer = parcel_of(owner, key);
    answers_[key].push_back(answer);
    if (!random_.one_in(3)) return;
    const Parcel other = parcel_of(any_owner(), key);
    const Parcel repair{merge(answer.record, other.record), answer.seen | other.seen};
    messages_.push_back({any_owner(), key, repair, std::nullopt});
  }

  // --- the network

  void deliver_one() {
    if (messages_.empty()) return;
    const size_t at = random_.below(messages_.size());
    const Message message = messages_[at];
    const uint64_t chance = random_.below(10);  // lost, delivered, or delivered and still on its way
    if (chance < 8) messages_.erase(messages_.begin() + static_cast<std::ptrdiff_t>(at));
    if (chance > 0) arrive(message);
  }

  void arrive(const Message& message) {
    apply(message.to, message.key, message.parcel);
    if (message.write) acknowledge(message.to, *message.write);
  }

  void deliver_hint() {
    if (hints_.empty()) return;
    const size_t at = random_.below(hints_.size());
    apply(hints_[at].owner, hints_[at].key, hints_[at].parcel);
    sync(hints_[at].owner);
    hints_.erase(hints_.begin() + static_cast<std::ptrdiff_t>(at));
  }

  // --- rounds

  void begin_round() {
    const size_t from = any_owner();
    const size_t to = (from + 1 + random_.below(kOwners - 1)) % kOwners;
    rounds_.push_back(new_round(from, to));
  }

  Round new_round(size_t from, size_t to) const {
    return {from, to, owners_[from].self, owners_[to].self, owners_[from].now(), std::nullopt};
  }

  void advance_round(size_t at, bool breaks) {
    if (breaks || !advance(rounds_[at])) rounds_.erase(rounds_.begin() + static_cast<std::ptrdiff_t>(at));
  }

  // False when it has ended.
  bool advance(Round& round) {
    const bool void_now =
        owners_[round.from].self != round.from_life || owners_[round.to].self != round.to_life;
    if (void_now) return false;
    if (!round.keys_left) {
      round.keys_left.emplace();
      for (size_t key = 0; key < kKeys; ++key) {
        const bool equal_leaf =
            dots_of(owners_[round.to].now().records[key]) == dots_of(round.sent.records[key]);
        if (!equal_leaf) round.keys_left->push_back(key);
      }
      return true;
    }
    if (!round.keys_left->empty()) {
      const size_t key = round.keys_left->back();
      round.keys_left->pop_back();
      apply(round.to, key, parcel_of(round.from, key));  // carries the sender's floor of this moment
      return true;
    }
    raise_floor(round.to, round.sent.floor);
    for (size_t key = 0; key < kKeys; ++key) {
      owners_[round.to].history.back().seen[key] |= round.sent.seen[key];
    }
    return false;
  }

  void raise_floor(size_t owner, const Floor& floor) {
    State state = owners_[owner].now();
    fill(state.floor, floor);
    for (Record& record : state.records) strip(record.context, state.floor, owners_[owner].self);
    owners_[owner].history.push_back(std::move(state));
  }

  void drop_tombstones(size_t owner) {
    State state = owners_[owner].now();
    for (Record& record : state.records) {
      if (is_droppable(record, state.floor, 0)) record = {};
    }
    owners_[owner].history.push_back(std::move(state));
  }

  // --- losses

  void crash() {
    const size_t owner = any_owner();
    const size_t tail = owners_[owner].history.size() - owners_[owner].synced;
    go_back_to(owner, owners_[owner].synced + random_.below(tail));
  }

  // Once, since a write is acknowledged by two: the disk is put back to any earlier state, or is empty.
  void restore_disk() {
    if (restored_) return;
    restored_ = true;
    const size_t owner = any_owner();
    for (Write& write : writes_) {
      write.acknowledged_before_restore = write.acknowledged.count() >= kWriteQuorum;
      write.acknowledged.reset(owner);
    }
    go_back_to(owner, random_.one_in(3) ? 0 : random_.below(owners_[owner].history.size()));
  }

  void go_back_to(size_t owner, size_t state) {
    Owner& restarted = owners_[owner];
    restarted.history.resize(state + 1);
    restarted.synced = state;
    if (rules_.new_life_after_loss) {
      ended_lives_.push_back(restarted.self);
      restarted.self = actor(1 + owner, 1 + ended_lives_.size());
      restarted.counter = 0;
    } else {
      restarted.counter += 1000;  // goes on after a lease of counters
    }
  }

  // --- the end: faults have stopped

  void settle() {
    if (random_.one_in(2)) deliver_all_hints();
    if (rules_.close_ended_lives) close_ended_lives();
    all_rounds();
    for (size_t i = 0; i < kOwners; ++i) drop_tombstones(i);
    deliver_all_hints();
    for (const Message& message : messages_) arrive(message);
    all_rounds();
    for (size_t i = 0; i < kOwners; ++i) drop_tombstones(i);
    all_rounds();
  }

  void deliver_all_hints() {
    while (!hints_.empty()) deliver_hint();
  }

  void all_rounds() {
    rounds_.clear();
    for (int again = 0; again < 3; ++again) {
      for (size_t to = 0; to < kOwners; ++to) {
        for (size_t from = 0; from < kOwners; ++from) {
          if (from == to) continue;
          Round round = new_round(from, to);
          while (advance(round)) {
          }
        }
      }
    }
  }

  // Messages of ended lives are refused, no hint holds their dots, each owner has pulled from each other: the
  // floor then covers all that those lives may ever have stamped.
  void close_ended_lives() {
    std::erase_if(messages_, [this](const Message& message) {
      return message.write && has_ended(writes_[*message.write].dot.actor);
    });
    deliver_all_hints();
    all_rounds();
    Floor closed;
    for (const Actor& life : ended_lives_) {
      closed.vector.raise(life, std::numeric_limits<uint64_t>::max());
    }
    for (size_t i = 0; i < kOwners; ++i) raise_floor(i, closed);
  }

  bool has_ended(const Actor& life) const {
    return std::find(ended_lives_.begin(), ended_lives_.end(), life) != ended_lives_.end();
  }

  std::string verdict() const {
    for (size_t key = 0; key < kKeys; ++key) {
      const Record& first = owners_[0].now().records[key];
      for (const Owner& owner : owners_) {
        if (live_dots(owner.now().records[key]) != live_dots(first)) return "owners differ";
        const bool holds_tombstone =
            live_dots(owner.now().records[key]).size() < owner.now().records[key].versions.size();
        if (rules_.close_ended_lives && live_dots(first).empty() && holds_tombstone)
          return "a tombstone is left";
      }
    }
    for (size_t i = 0; i < writes_.size(); ++i) {
      if (writes_[i].deletes) continue;
      const bool alive = is_alive(writes_[i]);
      const bool superseded = is_superseded(i, false);
      if (!alive && !superseded && was_acknowledged(writes_[i])) return "an acknowledged write is lost";
      if (alive && is_superseded(i, true)) return "a superseded value came back";
    }
    return "";
  }

  static std::vector<Dot> live_dots(const Record& record) {
    std::vector<Dot> dots;
    for (const Version& version : record.versions) {
      if (is_live(version, 0)) dots.push_back(version.dot);
    }
    return dots;
  }

  bool is_alive(const Write& write) const {
    const std::vector<Dot> dots = live_dots(owners_[0].now().records[write.key]);
    return std::find(dots.begin(), dots.end(), write.dot) != dots.end();
  }

  static bool was_acknowledged(const Write& write) {
    return write.acknowledged.count() >= kWriteQuorum || write.acknowledged_before_restore;
  }

  bool is_superseded(size_t write, bool only_by_acknowledged) const {
    return std::any_of(writes_.begin(), writes_.end(), [&](const Write& later) {
      return later.past[write] && (!only_by_acknowledged || was_acknowledged(later));
    });
  }

  SeededRandom random_;
  const Rules rules_;
  std::array<Owner, kOwners> owners_;
  std::vector<Write> writes_;
  std::array<std::vector<Parcel>, kKeys> answers_;
  std::vector<Message> messages_;
  std::vector<Hint> hints_;
  std::vector<Round> rounds_;
  std::vector<Actor> ended_lives_;
  bool restored_ = false;
};

TEST(RecordFloor, LosesNothingAcknowledgedRevivesNothingAndLeavesNoTombstone) {
  for (uint64_t seed = 0; seed < 6000; ++seed) {
    ASSERT_EQ(Exploration(seed, {}).run(), "") << "seed " << seed;
  }
}

// Only the last tombstones wait for the closing of ended lives; safety doesn't.
TEST(RecordFloor, IsSafeAlsoWhileNoEndedLifeIsClosed) {
  for (uint64_t seed = 0; seed < 3000; ++seed) {
    ASSERT_EQ(Exploration(seed, {.close_ended_lives = false}).run(), "") << "seed " << seed;
  }
}

// The exploration is worth something: it breaks the rule that looks simpler.
TEST(RecordFloor, CountersThatSurviveALostTailLoseWrites) {
  int broken = 0;
  for (uint64_t seed = 0; seed < 1000; ++seed) {
    if (!Exploration(seed, {.new_life_after_loss = false}).run().empty()) ++broken;
  }
  EXPECT_GT(broken, 0);
}

}  // namespace
}  // namespace ringkv
