// A key's record: a dotted version vector set (Almeida, Gonçalves, Baquero, Fonte, "Scalable and accurate
// causality tracking for eventually consistent stores", 2014): sibling versions with their dots, and the
// context that covers everything that was ever seen of the key here.
//
// Pure functions on values. Invariants: the context covers the dot and the hybrid time of each version (a
// stripped one only together with its floor); versions are in order of dot, no dot twice. A floor ("all dots
// up to here in this partition have been merged here", "Floors" in docs/internals/versions.md) belongs to the
// context of every record of its partition, an absent one too.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "storage/record/value_bytes.h"
#include "storage/record/version_vector.h"

namespace ringkv {

// Microseconds since 1970, and later than the hybrid time of everything that it covers.
using HybridTime = uint64_t;

// The last three are typed: their value is a state that merges by itself (storage/typed/typed_state.h).
enum class VersionKind : uint8_t { kValue = 0, kTombstone = 1, kCell = 2, kHash = 3, kSet = 4 };
constexpr bool is_typed(VersionKind kind) { return kind >= VersionKind::kCell; }

// How a copy arrived here; shown by `explain`, outside the record's hash.
enum class Source : uint8_t { kPut = 0, kReadRepair = 1, kHint = 2, kAntiEntropy = 3, kTransfer = 4 };

enum class Conflict : uint8_t { kSiblings = 0, kLastWriterWins = 1 };

struct Version {
  Dot dot;
  VersionKind kind = VersionKind::kValue;
  HybridTime time = 0;
  uint64_t expires_at_ms = 0;  // since 1970; 0: never
  ValueBytes value;            // empty for a tombstone
  OperationId operation;       // outside the hash
  Source source = Source::kPut;
  // These two are set only in a consistent bucket, and there in every version but a tombstone.
  uint64_t revision = 0;
  uint64_t owner_mark = 0;  // a hash of the owner lists for which the version was proposed
  // The steps of an atomic write raise `revision` too (docs/internals/atomic.md). They keep the revision that
  // clients see in this field. It is 0 if the two are the same.
  uint64_t value_revision = 0;
  std::string intent = {};  // replication/atomic/intent.h; empty: the key is not locked

  friend bool operator==(const Version&, const Version&) = default;
};

// A delete in a consistent bucket writes a marker, which is an empty value that has always been expired.
inline constexpr uint64_t kMarkerExpiryMs = 1;

// Whether the version is a proposal of a register (docs/internals/registers.md). Its time is then its ballot.
inline bool is_proposal(const Version& version) { return version.owner_mark != 0; }
inline bool is_marker(const Version& version) {
  return is_proposal(version) && version.expires_at_ms == kMarkerExpiryMs;
}
inline bool has_intent(const Version& version) { return !version.intent.empty(); }
// Returns the revision that clients see. It is 0 for a key that is absent.
inline uint64_t visible_revision(const Version& version) {
  if (version.expires_at_ms == kMarkerExpiryMs || version.kind == VersionKind::kTombstone) return 0;
  return version.value_revision != 0 ? version.value_revision : version.revision;
}
// A copy from anti-entropy is no vote.
inline bool is_vote(const Version& version) { return is_proposal(version) && version.source == Source::kPut; }

// Everything that somebody has seen, and the highest hybrid time among it: a bound, so that raising it is
// always safe. Floors have the same shape.
struct CausalContext {
  VersionVector vector;
  HybridTime highest_time = 0;
  bool stripped = false;  // entries that the floor beside it covers were left out: fill before it leaves

  bool covers(const Dot& dot) const { return vector.covers(dot); }
  void join(const CausalContext& other);

  friend bool operator==(const CausalContext&, const CausalContext&) = default;
};
using Floor = CausalContext;

struct Record {
  CausalContext context;
  std::vector<Version> versions;

  bool has_live_value(uint64_t now_ms) const;

  friend bool operator==(const Record&, const Record&) = default;
};

// Whether the sweeper must look at the record. Each version is then a tombstone, will expire or has an
// intent.
bool is_transient(const std::vector<Version>& versions);

// The sweeper has one queue for each kind. Intents, delete markers and records without a version are due at
// once.
enum class DueKind : uint8_t { kTombstone, kExpiry, kAtOnce };
inline constexpr std::array kDueKinds = {DueKind::kTombstone, DueKind::kExpiry, DueKind::kAtOnce};
inline constexpr uint64_t kDueTimeMax = (uint64_t{1} << 56) - 2;

// Says where a transient record stands in those queues. It is the largest that one of its versions has.
struct Due {
  DueKind kind = DueKind::kTombstone;
  uint64_t time_ms = 0;  // This is the expiry for kExpiry, and otherwise the time of the write.

  friend auto operator<=>(const Due&, const Due&) = default;
};
Due due_of(const Version& version);
Due due_of(const CausalContext& context, const std::vector<Version>& versions);

// True for a value whose time has not run out.
bool is_live(const Version& version, uint64_t now_ms);

// Drops the entries of the context that one of its marks covers, except those of these versions. Whoever gets
// the context can then replace the versions without knowing the mark.
void shorten(CausalContext& context, const std::vector<Version>& versions);

// Both records in one: a version is dropped only where the other side's context covers it and the other side
// does not hold it. Commutative, associative, idempotent. Of what lies outside the hash the smaller source
// and the operation that is known stay. Contexts must be filled.
Record merge(const Record& a, const Record& b);

// What a replica with `floor` holds after `arriving` came in: a dot under the floor that is not in `own` is
// superseded and dropped. `own` may be stripped, `arriving` may not; the result's context is filled with the
// floor. It is worth storing unless it is droppable.
Record merge_under_floor(const Record& own, const Record& arriving, const Floor& floor);

// In a last-writer-wins bucket, the one version that wins: the latest; of equal times the one without expiry,
// then the later expiry, then the greater dot. The context stays.
void keep_winner(Record& record);
bool beats(const Version& a, const Version& b);

// A new version for a record: `version` carries dot, kind, time, expiry, value, operation.
struct Stamp {
  Version version;
  // What the writer has seen; nothing: it takes all that this record holds (a blind put).
  std::optional<CausalContext> context;
};

// The record that results: the stamp replaces exactly what its context covers; the rest stay as siblings.
// `current` is filled with the floor, also where it is absent.
// With kLastWriterWins only the winner stays. The caller has chosen a dot that no context covers, and a time
// by next_time().
Record stamped(Record current, Stamp stamp, Conflict conflict);

// The hybrid time of a new version: later than the wall clock and everything that it may cover.
HybridTime next_time(WallMicros wall_now, const CausalContext& record, const CausalContext* writer,
                     const Floor& floor);

// Leaves out context entries of actors other than `keep` that the floor covers; put back by `fill`. Only for
// records at rest beside that floor.
void strip(CausalContext& context, const Floor& floor, const Actor& keep);
void fill(CausalContext& context, const Floor& floor);

// True when nothing of the record is live (only tombstones and values expired by `expired_before_ms`) and its
// whole context, its highest time too, lies under the floor: it may go, since the floor says all that it
// said. True for an absent record. (Who closes an actor's floor raises the floor's time by the records it
// has.)
bool is_droppable(const Record& record, const Floor& floor, uint64_t expired_before_ms);

}  // namespace ringkv
