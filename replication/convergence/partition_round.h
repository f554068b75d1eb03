// One partition pulled from one source: from the source's leaves to the floor that is raised afterwards
// (docs/internals/anti-entropy.md).
//
// Where few leaves differ, it pauses: if a leaf here becomes what the source's was, the difference was only a
// write under way. Leaves that differ still are pulled some at a time, so that what is held stays small. Of
// small ones, and of those that are empty here, the source sends the records at once; else keys and dots come
// first, and then what is lacking. But first of all it is asked for whole keys that are lacking, which it can
// tell by the hashes of the leaves here; and where there is more here, this node tells by the source's hashes
// what the source hasn't. Often nothing differs afterwards, and nothing need be listed. What this node has
// and the source doesn't list is superseded as far as the source's floor covers it (round_difference.h
// decides).
//
// Leaves in which this node has many records are compared in windows (round_window.h). The source lists a
// window only if its hash differs there.
//
// With a far source it always pauses, and the pull resumes it when there is room for another walk (pull.h).
//
// The records of each slice go to the own replica in one TransferPut. When all of them are acknowledged, this
// node has all that the source had when its leaves were read, and its floor may say so.
//
// Each question has a number of its own, so that an answer that comes twice passes for no other's.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "replication/convergence/convergence_environment.h"
#include "replication/convergence/round_difference.h"
#include "replication/convergence/round_window.h"

namespace ringkv {

class PartitionRound {
 public:
  // The source's round trip is added to this.
  static constexpr Duration kSecondLook = std::chrono::milliseconds(100);
  static constexpr Duration kPatience = std::chrono::seconds(10);

  // The environment is borrowed. `wanted`: of a source that is only asked whether anything of its lives is
  // lacking here, up to these dots; empty: of an owner, which is asked for all that it has.
  PartitionRound(ConvergenceEnvironment& environment, NodeId source, Partition partition,
                 VersionVector wanted = {})
      : environment_(environment),
        source_(source),
        partition_(partition),
        wanted_(std::move(wanted)),
        window_(environment.view.ring().partitions()) {}

  void start(Moment moment, MessageOutbox& outbox);
  // Each false: another's.
  bool on(RoundLeaves& leaves, Moment moment, MessageOutbox& outbox);
  bool on(RoundSlice& slice, Moment moment, MessageOutbox& outbox);
  bool on(RangeRead& read, Moment moment, MessageOutbox& outbox);
  bool on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox);
  void on_committed(BatchNumber batch, MessageOutbox& outbox);
  // Asks again where the source was busy; gives up what has been silent for too long, but not before
  // `patient_until`: its answer may stand behind others.
  void tick(Moment moment, Time patient_until, MessageOutbox& outbox);
  // Of the source's leaves that differ: no record that comes is larger.
  uint64_t largest_leaf_bytes() const { return largest_leaf_bytes_; }
  // The most that one answer to a walk can hold. It doesn't change once the source's leaves have come.
  uint64_t answer_bytes_max() const;

  // Until resume(), which is due at pauses_until(): there is nothing to wait for from anybody.
  bool pauses() const { return pauses_until_.has_value(); }
  Time pauses_until() const { return *pauses_until_; }
  void resume(Moment moment, MessageOutbox& outbox);
  bool was_resumed() const { return was_resumed_; }

  bool ended() const { return ended_; }
  // Nobody waits for its answers any more.
  void give_up();
  const Status& status() const { return status_; }  // of one that has ended

  struct Counts {
    uint64_t differences = 0;  // keys of which something was lacking, or was gone there
    uint64_t keys = 0;         // records that came and were lacking
    uint64_t bytes = 0;
    uint64_t keys_ahead = 0;   // read here only because a source that isn't whole has yet to get them
    uint64_t bytes_ahead = 0;  // of their leaves
    uint64_t keys_in_windows = 0;
  };
  const Counts& counts() const { return counts_; }
  bool source_is_whole() const { return source_is_whole_; }  // there, when its leaves were read
  Partition partition() const { return partition_; }

 private:
  enum class Walk : uint8_t { kNone, kLacking, kWithRecords, kKeysOnly, kFetch };

  Leaf own_leaf(uint32_t leaf) const;
  void compare(const std::vector<RoundLeaves::LeafDigest>& digests);
  void begin_pull(Moment moment, MessageOutbox& outbox);
  void pull_leaves(Moment moment, MessageOutbox& outbox);
  void list_own(MessageOutbox& outbox);
  RangeStep own_step() const;
  void read_own(MessageOutbox& outbox);
  size_t window_records() const { return environment_.settings.leaf_limits.window_records; }
  void begin_window();
  LeafSet& walked_leaves() { return walk_ == Walk::kWithRecords ? with_records_ : keys_only_; }
  void advance(Moment moment, MessageOutbox& outbox);
  void begin(Walk walk, MessageOutbox& outbox);
  bool must_wait(Time now);
  void charge_for(const LeafSet& leaves);
  void ask(MessageOutbox& outbox);
  void settle(const RoundSlice& slice);
  void take(RoundSlice& slice, Moment moment, MessageOutbox& outbox);
  void take(RoundSlice::Entry& entry, const std::shared_ptr<const Floor>& floor, const SourceClaims& claims);
  void take_bare(RoundSlice::Entry& entry, const OwnKey* own, const std::shared_ptr<const Floor>& floor,
                 const SourceClaims& claims);
  void count_difference();
  void note_missing();
  void count_received(size_t bytes);
  void go_behind(RoundSlice& slice);
  void note_answered(const RoundSlice& slice);
  void keep_own(RangeSlice& slice);
  void drop_equal_leaves();
  void drop_unlisted(Moment moment, MessageOutbox& outbox);
  void put(std::string_view storage_key, SharedBytes record, std::shared_ptr<const Floor> floor);
  void send_puts(Moment moment, MessageOutbox& outbox);
  void claim_only_wanted();
  void finish();
  void fail(Status why);

  ConvergenceEnvironment& environment_;
  const NodeId source_;
  const Partition partition_;
  const VersionVector wanted_;

  RequestNumber question_ = 0;  // under way; 0: none
  uint64_t reserved_ = 0;       // of the pace, for its answer
  std::optional<Time> ask_again_at_;
  SourceClaims claims_;  // when its leaves were read
  bool source_is_whole_ = false;
  CausalContext erased_;              // then
  FloorTail tail_;                    // then
  std::map<uint32_t, Leaf> to_pull_;  // leaves that differ, as they were there
  uint64_t largest_leaf_bytes_ = 0;
  std::optional<Time> pauses_until_;
  bool was_resumed_ = false;
  LeafSet lacking_;                   // leaves to ask for lacking keys
  LeafSet surplus_;                   // leaves of which more is here, to look for what the source hasn't
  std::vector<LeafAnswer> answered_;  // of leaves that were asked for

  // Of the leaves that are being pulled.
  LeafSet pulled_;
  LeafSet pulled_with_records_;
  RoundWindow window_;
  LeafSet with_records_;  // These two are the leaves that have yet to be walked in this window.
  LeafSet keys_only_;
  std::string own_position_;
  uint64_t own_ticket_ = 0;        // of the read under way
  BatchNumber own_waits_for_ = 0;  // commit before it is read
  bool own_listed_ = true;
  Walk walk_ = Walk::kNone;  // under way
  std::string walk_position_;
  std::deque<std::string> to_fetch_;
  size_t fetching_ = 0;  // the first so many of them

  std::vector<TransferPut::Entry> to_put_;
  RequestNumber put_ = 0;  // of the TransferPut that isn't acknowledged yet
  Time heard_at_;
  bool ended_ = false;
  Status status_;
  Counts counts_;
};

}  // namespace ringkv
