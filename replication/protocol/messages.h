// What the coordinator, the replicas and the shell say to each other. A node's own replica is addressed like
// any other, through the outbox, so that a local and a remote copy have one path. Buckets are given by their
// stored names (base/ring/stored_bucket.h), except inside a client's request.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/byte_arena.h"
#include "base/ids.h"
#include "base/one_of.h"
#include "base/outbox.h"
#include "base/requests/client_message.h"
#include "base/requests/key_program.h"
#include "base/requests/update_codec.h"
#include "base/time.h"
#include "replication/protocol/cut_messages.h"
#include "replication/protocol/index_messages.h"
#include "replication/protocol/register_messages.h"
#include "replication/protocol/watch_messages.h"
#include "storage/buckets/partition_count.h"
#include "storage/expiry/due_queue.h"
#include "storage/floor_tail.h"
#include "storage/hint_store.h"
#include "storage/place.h"
#include "storage/range_walk.h"
#include "storage/record/record.h"
#include "storage/record/record_hash.h"
#include "storage/scan.h"

namespace ringkv {

struct WholeKey;

// The number of a request under way. It is never zero and never reused, not by another boot of its node
// either. Where several cores get answers of one type, its top three bits name the core. Other nodes only
// echo it.
using RequestNumber = uint64_t;

enum class AskingCore : uint8_t {
  kCoordinator,
  kRegisters,
  kAtomicWrites,
  kIndexScans,
  kConvergence,
  kScrubber
};

inline constexpr int kRequestSerialBits = 61;

inline AskingCore core_of(RequestNumber request) {
  return static_cast<AskingCore>(request >> kRequestSerialBits);
}

// Encoded records go to several nodes, and stay for those that are slow: shared, never copied.
using SharedBytes = std::shared_ptr<const std::string>;

// What a StampPut carries if it is an update. The replica then computes the kind, the value and the expiry.
struct StampUpdate {
  Update update;
  size_t bytes = 0;  // of the operations
  uint64_t doubt_ms = 0;
  uint64_t bucket_ttl_ms = 0;
  Record read = {};        // the merge of what r owners hold
  bool confirmed = false;  // So many owners hold that record that no later read goes back in time.
  ProgramRunner* programs = nullptr;
  // If several updates share this stamp, these are the numbers of their operations.
  std::vector<size_t> parts = {};
};

// To the OwnReplica, which owns the key: make a new version of it.
struct StampPut {
  RequestNumber request = 0;
  Place place;
  std::string bucket;
  std::string key;
  VersionKind kind = VersionKind::kValue;
  ValueBytes value;
  std::optional<CausalContext> context;  // nothing: blind
  CausalContext seen;                    // of a blind put: joined with what the record holds
  uint64_t expires_at_ms = 0;
  OperationId operation;
  Conflict conflict = Conflict::kSiblings;
  bool sync = true;
  Time deadline;
  std::shared_ptr<const StampUpdate> update = {};
  std::shared_ptr<const WholeKey> imported = {};  // It takes the place of the kind, the value and the expiry.
  // The stamp is not made if the key holds a counter, hash or set, because another owner stamps its updates.
  // That owner may be unable to ask this one for a permit.
  bool declines_typed = false;
  // The context is the client's own, so the stamp must pass check_hides_no_update().
  bool has_client_context = false;
  bool had_unknown_mark = false;  // set by the replica, which has dropped it from the context
  bool ignore_size_limit = false;
  uint64_t run = 0;           // If it is part of a StampRun, the replica sets this to its ticket for the run.
  bool imports_part = false;  // See is_part_of_import().
};

// To the OwnReplica: make these blind imports, which lie in one partition (docs/internals/runs.md). They are
// answered together like one StampPut. PutStamped::record then holds all their records (run_records.h).
struct StampRun {
  RequestNumber request = 0;
  std::vector<StampPut> stamps;  // at least one
};

// To its coordinator, ahead of the record on its way to the disk: what goes to the other owners.
struct PutStamped {
  RequestNumber request = 0;
  SharedBytes record;          // encoded, its context filled
  CausalContext context;       // of that record
  bool siblings_stay = false;  // beside the new version: its writer has not seen them
  std::string outcome = {};    // of an update
  // The update wrote nothing, and no StampPutAck follows. `record` is what it saw, which all owners are to be
  // sent, this one too. It is nullptr if that is confirmed already.
  bool unchanged = false;
  std::vector<std::string> outcomes = {};  // instead of `outcome`, one for each of StampUpdate::parts
};

struct StampPutAck {
  RequestNumber request = 0;
  NodeId replica;
  Status status;          // refused: nothing was stamped, unless the code is UNKNOWN_OUTCOME
  bool declined = false;  // for `declines_typed`; nothing was stamped
};

// To an owner: merge this record into yours. The one way in which a copy changes, but for a stamp. The record
// may have no versions, only a context that covers what is superseded.
struct ReplicaPut {
  RequestNumber request = 0;  // 0: nobody counts the acknowledgement
  Place place;                // never sent: computed by the node that it comes to
  std::string bucket;
  std::string key;
  SharedBytes record;  // encoded, its context filled
  Conflict conflict = Conflict::kSiblings;
  Source source = Source::kPut;
  bool sync = true;
  Time deadline;
  // Of a round: its source's floor at that moment, which belongs to the record's context too. Never sent.
  std::shared_ptr<const Floor> floor;
};

// To the own replica: merge the records that anti-entropy has brought in one message. One ReplicaPutAck
// follows the commit of the last one, with the first failure if there was any.
struct TransferPut {
  struct Entry {
    Place place;
    std::string key;
    SharedBytes record;
    Conflict conflict = Conflict::kSiblings;
    std::shared_ptr<const Floor> floor;  // as in ReplicaPut
  };

  RequestNumber request = 0;
  std::vector<Entry> entries;  // at least one
  Time deadline;
};

// To an owner: merge the records of a stamped run. One ReplicaPutAck follows the sync of the last one. It is
// ok only if the owner is complete, and if each record has replaced all versions that the owner held.
struct RunPut {
  RequestNumber request = 0;
  std::string bucket;
  SharedBytes records;  // as in run_records.h
  Conflict conflict = Conflict::kSiblings;
  Time deadline;
};

struct ReplicaPutAck {
  RequestNumber request = 0;
  NodeId replica;
  Status status;
  NodeId hint_for;  // not zero: `replica` keeps it as a hint for that node
};

// To a stand-in, or the own node: keep this record for an owner that can't take it now. Answered like a
// ReplicaPut, with `hint_for`. Refused where the budget or the disk is full: it isn't kept then.
struct HintPut {
  RequestNumber request = 0;  // 0: nobody counts the acknowledgement
  NodeId intended;
  Place place;  // never sent: computed by the node that it comes to
  std::string bucket;
  std::string key;
  SharedBytes record;  // encoded, its context filled
  Conflict conflict = Conflict::kSiblings;
  bool sync = true;
  Time deadline;
  bool is_spare = false;  // Its acknowledgement can't count towards W, so no backup needs to wait for it.
};

// To who may keep a hint: the intended node has acknowledged a record with this context after all. What it
// covers needn't be delivered.
struct HintCovered {
  // Why: never sent, other nodes' are of writes that the intended node has acknowledged to them.
  enum class Reason : uint8_t { kAcknowledged, kDelivered, kRedirected };

  NodeId intended;
  Place place;  // never sent
  std::string bucket;
  std::string key;
  CausalContext context;
  Reason reason = Reason::kAcknowledged;
};

struct ReplicaGet {
  RequestNumber request = 0;
  Place place;  // never sent: computed by the node that it comes to
  std::string bucket;
  std::string key;
  bool digest = false;   // no values
  bool inspect = false;  // for people, not for a quorum: a replica that isn't whole answers too
  // The floor belongs to the context of the answer: of what one owner has dropped and another still holds,
  // the floor alone knows. (Always of one moment: record and floor. Only asked for where digests differ.)
  bool with_floor = false;
  Time deadline;
  // The coordinator asks again without this flag before it lets an unaudited floor overrule a version.
  bool may_skip_audit = false;
  // If these are set, the asker needs only their results, as of that time. The owner may answer with an
  // excerpt.
  std::string reads = {};  // encoded like an update
  uint64_t now_ms = 0;
};

// Larger reads or results don't travel with a ReplicaGet or its reply. The record does instead.
inline constexpr size_t kExcerptBytesMax = size_t{256} << 10;

struct ReplicaGetReply {
  RequestNumber request = 0;
  NodeId replica;
  Status status;
  bool digest = false;  // the record has its context and no versions; the hash stands for them
  Record record;        // committed, its context filled; without versions: nothing is there
  Hash128 hash;         // of the record's versions; zero: it has none
  // As asked: all that the floor covers and the record doesn't hold is superseded there.
  bool with_floor = false;
  VersionVector floor;
  std::vector<Actor> closed;  // in order
  // Of an inspection:
  struct HeldHint {
    NodeId intended;
    Record record;
  };
  std::vector<HeldHint> hints;  // that this node keeps of the key
  std::vector<Dot> blocked_by;  // of a tombstone that stays: what of its context the floor doesn't cover yet
  bool whole = true;
  bool typed = false;      // Only in a digest: one of the versions is typed.
  Mark mark = {};          // of the partition's floor, from before the record was read
  bool unaudited = false;  // The replica has not checked the key's leaf, so an absence may be a loss.
  bool voted = false;      // Only in a digest: this is RecordHead::voted.
  // If this is set, it is the encoded outcome of the get's reads, and the versions lack their values. Such a
  // record must never be merged or stored.
  std::string excerpt = {};
};

// Of so many partitions an answer carries floors: each names all lives that were ever met.
inline constexpr size_t kFlooredPartitionsMax = 8;

// To an owner of some partitions: the records of one walk that fall into them, in the walk's order.
struct ReplicaScan {
  RequestNumber request = 0;
  std::string bucket;
  std::string prefix;
  std::string after;                  // storage key of the last record seen; empty: from the start
  std::vector<Partition> partitions;  // in order; records of others aren't wanted
  uint32_t records_max = 0;
  bool values = false;  // false: values may be left out of the records, as long as it can be told who lives
  bool with_floors = false;
  Time deadline;
  // Only for an ordered bucket, or with a selection. A release that would skip this field has neither.
  ScanBounds bounds = {};
  bool may_skip_audit = false;  // as in ReplicaGet
  uint64_t cut = 0;             // If not zero, the owner reads its pin of this cut, whatever its ring is now.
  uint32_t records_needed = 0;  // as in ScanStep
  SharedSelection selection = {};
  // If not zero, the owner answers with the counts of the keys that live at this time, in ms since 1970.
  // `records_max` is then zero.
  uint64_t counts_at_ms = 0;
};

struct ReplicaScanReply {
  // The views point into `arena`.
  struct Entry {
    std::string_view storage_key;
    std::string_view record;  // encoded, its context filled
  };

  RequestNumber request = 0;
  struct PartitionFloor {
    Partition partition = 0;
    VersionVector floor;
  };

  NodeId replica;
  Status status;
  std::vector<Entry> entries;
  std::string last;     // storage key up to which it has looked
  bool at_end = false;  // nothing is left of the partitions asked for
  // As asked: what a partition's floor covers and a record there doesn't hold is superseded at this owner.
  std::vector<PartitionFloor> floors;       // as of before the walk; in order
  std::vector<Actor> closed;                // in order
  bool unaudited = false;                   // as in ReplicaGetReply
  uint64_t cut = 0;                         // The reply is from the pin of this cut.
  std::vector<Token> changed = {};          // as in ScanSlice
  std::vector<PartitionCount> counts = {};  // in order; only of the partitions that need no scan
  ByteArena arena = {};
};

// To the best owner of its key, once: serve it as its coordinator.
struct ForwardedRequest {
  RequestNumber request = 0;
  ClientRequest body;  // its timeout is not sent: the deadline is
  Time deadline;
  // If this is set, the receiver relays the write to that owner, which the sender can't reach.
  NodeId relay_to = {};
};

struct ForwardedReply {
  RequestNumber request = 0;
  ClientReply reply;
};

// To an owner that has left forwarded writes unanswered. It returns the probe at once, as an answer.
struct ForwardProbe {
  bool is_answer = false;
};

// ---- The handover between the owners of a key (replication/coordinator/permits.h)

// The bucket takes updates, and the sender wants to stamp its keys.
struct PermitWanted {
  RequestNumber request = 0;
  std::string bucket;
  // The permit covers the keys for which the sender is a later owner than the receiver. A member of release
  // 0.8.0 knows no permits. It only learns of the bucket, and waits for its earlier writes once.
  bool is_later_owner = false;
};

// The sender has been away, or has adopted other owners. It needs kThisReleaseFeature.
struct PermitsReset {
  RequestNumber request = 0;
};

// Answers both requests. If it is ok, the sender's earlier writes have been answered, and it needs a permit
// for its next one. An error means that the sender is there, and can't say so yet.
struct PermitGiven {
  RequestNumber request = 0;
  NodeId replica;
  Status status;
};

// To the own disk, off the loop; each comes back as its answer.
struct ReadRecord {
  uint64_t ticket = 0;
  Place place;
  Time deadline;    // not read when its turn comes later than this
  NodeId hint_for;  // not zero: no record, but the hint that is kept for that node
  SumLeaf sum_leaf = SumLeaf::kNever;
  uint32_t ring_partitions = 0;  // needed to add up the leaf
};
struct RecordRead {
  uint64_t ticket = 0;
  Status status;
  std::string bytes;  // empty: absent
  LeafSums sums;
};

struct ReadSlice {
  uint64_t ticket = 0;
  ScanStep step;
  Time deadline;
};
struct SliceRead {
  uint64_t ticket = 0;
  Status status;
  ScanSlice slice;
};

// ---- Rounds: one node pulls from another what it lacks of the partitions that both own, and then raises its
// floors (docs/internals/anti-entropy.md). `round` is the puller's number of it.

enum class DigestLevel : uint8_t {
  kPair = 0,        // one digest of all partitions that both own, in one epoch
  kGroups = 1,      // one of each 64 neighbouring partitions, those of them that both own
  kPartitions = 2,  // one of each partition
};
inline constexpr uint32_t kPartitionsPerGroup = 64;

// Puller to source.
struct RoundCompare {
  RequestNumber round = 0;
  DigestLevel level = DigestLevel::kPair;
  std::vector<uint32_t> ids;  // groups or partitions, in order; none at kPair
};

// Source to puller; digests and lives of one moment, uncommitted writes included. Where digests are equal,
// the puller holds all that the source has stamped up to `lives`.
struct RoundDigests {
  RequestNumber round = 0;
  NodeId source;
  Status status;
  DigestLevel level = DigestLevel::kPair;
  std::vector<uint32_t> ids;          // as asked; those that the source doesn't own are left out
  std::vector<Hash128> digests;       // one of each; at kPair one
  Floor lives;                        // the source's own: this one at its present counter, earlier ones
  uint64_t epoch = 0;                 // by which it knows what both own
  std::vector<Partition> incomplete;  // of what both own, what the source isn't whole for; in order
  // These two are set only in a ring with several sites (replication/convergence/site_refill.h).
  std::vector<Partition> filled = {};  // the incomplete partitions whose data the source has, in order
  uint64_t fill_progress = 0;          // It grows while the source gets the data that it lacks.
  // These two are explained in replication/convergence/hints_first.h.
  bool has_hints = false;
  bool awaits_hints = false;
};

struct RoundOpen {
  RequestNumber round = 0;
  Partition partition = 0;
  Hash128 hash;          // of all that the puller holds of it
  bool limited = false;  // it is limited there, or being filled: name closed lives even if all is equal
};

// Of one moment, uncommitted writes included.
struct RoundLeaves {
  struct LeafDigest {
    uint8_t leaf = 0;
    Leaf value;
  };

  RequestNumber round = 0;
  NodeId source;
  Status status;
  Partition partition = 0;
  Floor floor;  // of the source, its own lives included
  CausalContext erased;
  std::vector<Actor> closed;       // its closed lives; where it isn't equal
  bool equal = false;              // to what the puller held when it asked: then without leaves
  std::vector<LeafDigest> leaves;  // those that aren't empty, in order
  bool whole = true;               // the source, there
  FloorTail tail;                  // what it claims beside its floor, where it is limited
  // Who doesn't own the partition has nothing of it, and says so: equal, not whole, and up to where its own
  // lives have stamped nothing that others could lack.
};

// A former owner to a present one: these partitions lie here still, and go when all their owners have pulled
// them. And back: that has been done, and is on disk.
struct RangesOffered {
  uint64_t epoch = 0;                 // of the former owner; comes back with the answer
  std::vector<Partition> partitions;  // in order
};
struct RangesTaken {
  uint64_t epoch = 0;
  std::vector<Partition> partitions;  // in order; those that failed aren't named
};

// ---- Retired boots (replication/convergence/boot_retirement.h). Both need the feature retired-boots.

// To the member that appends to the list: these boots have ended, and the list doesn't name them.
struct BootsEnded {
  std::vector<Actor> boots;  // in order; at most as many as a batch holds
};

// Batches of the list, each behind the one that it follows. They arrive before any message with their marks.
struct RetiredBatches {
  static constexpr size_t kBatchesMax = 32;  // The largest ones then fit into one frame.

  std::vector<RetiredBatch> batches;
};

// To the own disk: what was erased of the records in [lower, upper) is given back. Without an answer.
struct ReclaimDisk {
  std::string lower;
  std::string upper;
  bool is_small = false;  // The range is one leaf or part of an index, so it is no rewrite of the store.
  Family family = Family::kData;
};

// The keys and versions of some leaves, or of some keys; or what the puller lacks of some leaves, told by
// their hashes at the puller (RangeStep::leaves_elsewhere).
struct RoundWalk {
  RequestNumber round = 0;
  Partition partition = 0;
  LeafSet leaves;
  std::string after;                      // storage key; empty: from the start
  std::vector<std::string> storage_keys;  // not empty: these, and no walk
  bool records = false;                   // whole records, not only their dots
  std::vector<LeafHash> lacking;          // not empty: in order; records, and neither leaves nor keys
  // These two are as in RangeStep.
  std::string through = {};
  WindowDigest known = {};
};

struct RoundSlice {
  struct Entry {
    std::string storage_key;
    Hash128 hash;
    std::vector<Dot> dots;
    SharedBytes record;  // encoded, its context filled; nullptr: only dots were asked for, and there are some
  };

  RequestNumber round = 0;
  NodeId source;
  Status status;
  Partition partition = 0;
  Floor floor;  // of a moment before all that is listed was read; closed lives as in RoundLeaves
  std::vector<Actor> closed;
  std::vector<Entry> entries;
  std::string last;
  bool at_end = false;
  std::vector<LeafAnswer> answered;  // of `lacking`, as they are at the source
  bool equal = false;  // The source has just what the walk's `known` stands for, and lists nothing.
};

// To the own disk; each comes back as its answer.
struct ReadRange {
  uint64_t ticket = 0;
  RangeStep step;
};
struct RangeRead {
  uint64_t ticket = 0;
  Status status;
  RangeSlice slice;
};
struct ReadHint {
  uint64_t ticket = 0;
  NodeId intended;
  std::string storage_key;
};
struct HintRead {
  uint64_t ticket = 0;
  Status status;
  std::string record;  // "": there is none
};
struct ReadHints {
  uint64_t ticket = 0;
  HintStep step;
};
struct HintsRead {
  uint64_t ticket = 0;
  Status status;
  HintSlice slice;
};
struct ReadTransient {
  uint64_t ticket = 0;
  DueStep step;
};
struct TransientRead {
  uint64_t ticket = 0;
  Status status;
  DuePage slice;
};

// To the own replica: let the record go, if that is still right when its turn at the key's latch comes.
struct EraseRecord {
  Place place;
  std::string storage_key;
  RequestNumber request = 0;  // set for a record of a dropped bucket, which is answered by a ReplicaPutAck
};

struct MessageKinds;

// To the own disk. A worker calls `work`, which may only read. The loop then calls `then` with its result, or
// with a failure if the deadline has passed first. Without a deadline, the job runs in the background.
struct DiskJob {
  std::optional<Time> deadline;
  std::function<Status(Engine&)> work;
  std::function<void(const Status&, Moment, Outbox<OneOf<MessageKinds>>&)> then;
};

// To the door that the request came through.
struct ClientAnswer {
  Requester requester;
  ClientReply reply;
};

struct MessageKinds {
  using Variant = std::variant<
      PutStamped, StampPutAck, ReplicaPut, ReplicaPutAck, ReplicaGet, ReplicaGetReply, ReplicaScan,
      ReplicaScanReply, ForwardedRequest, ForwardedReply, ReadRecord, ReadSlice, ClientAnswer, HintPut,
      HintCovered, RoundCompare, RoundDigests, RoundOpen, RoundLeaves, RoundWalk, RoundSlice, RangesOffered,
      RangesTaken, ReadRange, ReadHint, ReadHints, ReadTransient, ReclaimDisk, EraseRecord, BootsEnded,
      RetiredBatches, Subscribe, SubscribeAck, Changed, WatchRead, WatchAnswer, RegisterPrepare,
      RegisterPromise, RegisterAccept, RegisterVote, RegisterRead, RegisterReadReply, RegisterStamp,
      RegisterStamped, RegisterRetire, RegisterBury, IntentOverdue, PinRequest, PinReply, IndexRead,
      IndexReadReply, DiskJob, TransferPut, RunPut, ForwardProbe, PermitWanted, PermitsReset, PermitGiven>;
};
using Message = OneOf<MessageKinds>;
extern template struct OneOf<MessageKinds>;
using MessageOutbox = Outbox<Message>;

}  // namespace ringkv
