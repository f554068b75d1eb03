// One page of a walk over all keys in token order, or over a range of one group, under way at its
// coordinator.
//
// It goes in rounds. Each asks, for a window of consecutive partitions, r owners of each partition for what
// they hold behind the present position, one message a node; merges key by key up to where all of them have
// looked; and moves the position there. Where owners hold different copies of a key the round is asked again
// with their floors: one that has dropped what another still holds may know so by its floor alone. What
// doesn't fit into the page is asked for again by the next one, so that little is held. A partition without r
// owners ends the page before it: never a short answer that looks whole.
//
// Each round with a far owner costs a long round trip. The window therefore doubles as long as such a round
// fills less than half a page.
//
// The scan of one group has only that group's partition, and goes through it in either direction. If the
// owners agree and the range has few tombstones, a page takes one round.
//
// An export with a ScanSelection may read all buckets, or only some tokens. A comparison takes one round a
// page, and returns the tokens that any of the owners has found changed.
//
// A count lists no keys. Without a prefix, its first round asks the owners for their counts of kWindowMax
// partitions, and the later rounds pass over those on which they agree (docs/internals/counts.md).
//
// Decides and sends nothing.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "replication/coordinator/owner_failures.h"
#include "replication/coordinator/reads/agreed_counts.h"
#include "replication/coordinator/reads/scan_owners.h"
#include "replication/coordinator/reads/scan_rows.h"
#include "replication/coordinator/reads/scanned_cut.h"
#include "replication/protocol/messages.h"
#include "replication/protocol/request_scope.h"
#include "replication/protocol/ring_view.h"
#include "ringkv/whole_key_types.h"

namespace ringkv {

class ScanRequest {
 public:
  static constexpr Partition kWindow = 64;  // of a page's first round
  static constexpr Partition kWindowMax = 4'096;
  static constexpr size_t kEntriesMax = 10'000;  // a page
  static constexpr size_t kPageBytesMax = size_t{1} << 20;
  // A page of few live keys isn't long under way either.
  static constexpr size_t kRecordsSeenMax = 20'000;
  static constexpr int kRoundsMax = 64;
  // Beyond those that a page of a group lacks. They show whether the range ends, or make up for a tombstone.
  static constexpr size_t kSpareRecordsOfGroup = 2;
  static constexpr size_t kGetsMax = 256;  // at once
  static constexpr Duration kPatience = std::chrono::milliseconds(500);

  struct Question {
    std::string bucket;
    std::string prefix;
    std::string after;  // storage key; empty: from the start
    size_t limit = kEntriesMax;
    bool values = false;
    Conflict conflict = Conflict::kSiblings;
    Time deadline;
    std::optional<ExportRange> exported = {};
    const RetiredBoots* retired = nullptr;
    std::optional<Token> group = {};  // The scan reads only this group, and `bounds` lie within it.
    ScanBounds bounds = {};
    RequestScope scope = {};
    bool lists_cursors = false;            // as in ClientScan
    std::shared_ptr<ScannedCut> cut = {};  // It is shared, because the keeper may drop it during the scan.
    std::optional<BucketDescription> quorums =
        {};               // In a scan of all buckets, it has their strictest r and w.
    bool counts = false;  // This and the next are as in ClientScan.
    bool packs_entries = false;
  };

  ScanRequest(Requester requester, Question question, Time started)
      : position_(question.after), question_(std::move(question)), requester_(requester), started_(started) {}

  // Begins a round from the present position: whom to ask for what, without request numbers. None: the
  // partition at the position has too few owners that can be asked; blocked() says why.
  std::vector<std::pair<NodeId, ReplicaScan>> begin_round(const RingView& view, Moment moment);
  const Status& blocked() const { return blocked_; }

  // True when the round must begin anew, without the owner: it has failed.
  bool on_reply(ReplicaScanReply reply, const RingView& view);
  // True when owners have been silent for too long and others can be asked: the round must begin anew.
  bool give_up_silent(const RingView& view, Time now);
  // How long the owners of this round may be silent.
  Duration patience() const { return kPatience + 2 * round_trip_; }

  std::vector<NodeId> awaited() const;
  bool round_complete() const;
  std::optional<ReplicaScan> unanswered(NodeId node) const;

  // A key with an intent needs a get, whose answer replaces its copies. Once the round is complete, this
  // returns the next such keys. The answers name them by their positions.
  std::vector<std::string> begin_gets();
  std::string bucket_of_get(size_t position) const {
    return std::string(bucket_in(awaited_gets_.at(position)));
  }
  void on_get(size_t position, Record chosen);
  // In a cut, begin_gets() returns the keys of the intents' slots instead.
  void on_slot(size_t position, const ScanPage& slot);
  bool awaits_gets() const { return !awaited_gets_.empty(); }

  // Merges what the round has brought into the page.
  Status finish_round(const RingView& view, uint64_t now_ms);
  bool page_complete() const { return at_end_ || full_; }
  bool has_progress() const { return position_ != question_.after || at_end_; }
  ClientReply::Body take_page();  // a ScanPage or an EncodedExport
  std::string take_packed_entries() { return std::move(packed_); }
  uint64_t counted_keys(const RingView& view) const;  // as in ClientReply

  size_t held_bytes() const { return held_bytes_; }  // of replies that wait for others
  const Question& question() const { return question_; }
  const Requester& requester() const { return requester_; }
  Time started() const { return started_; }

 private:
  bool salvages() const { return question_.exported && question_.exported->salvage; }
  const ScanSelection* selection() const {
    return question_.exported ? question_.exported->selection.get() : nullptr;
  }
  bool reads_all_buckets() const { return question_.quorums.has_value(); }
  Conflict conflict_at(std::string_view storage_key, const RingView& view) const;
  struct Part {
    NodeId node;
    ReplicaScan asked;
    std::optional<ReplicaScanReply> reply;
  };
  struct Failure {
    NodeId node;
    std::string why;
    bool is_too_large = false;  // The owner has a record that it can't send.
  };

  struct OwnerListOrder {
    bool operator()(std::span<const uint16_t> a, std::span<const uint16_t> b) const;
  };
  // Most partitions share their list of owners with others, so a round chooses only once for each list.
  using OwnerChoices = std::map<std::span<const uint16_t>, ScanOwners, OwnerListOrder>;

  bool with_floors(const RingView& view) const { return present_partition(view) < with_floors_until_; }
  Partition present_partition(const RingView& view) const;
  Partition last_partition(const RingView& view) const;
  static Partition partition_at(std::string_view storage_key, const RingView& view);
  ScanOwners choose_owners(const RingView& view, Partition partition) const;
  const ScanOwners& owners_for(const RingView& view, Partition partition, OwnerChoices& choices) const;
  size_t owners_asked(Partition partition) const;
  size_t records_needed() const;
  size_t records_wanted() const;
  bool is_in_order(const ReplicaScanReply& reply) const;
  bool is_past_range(std::string_view position) const;
  Status check_readable(const RingView& view) const;
  bool awaits_counts() const { return !parts_.empty() && parts_.front().asked.counts_at_ms != 0; }
  AgreedCounts window_of_counts(const RingView& view) const;
  void plan_counts(const RingView& view, uint64_t now_ms);
  void take_counts(const RingView& view);
  void pass_agreed(const RingView& view);
  uint64_t agreed_keys(const RingView& view) const;  // up to the position
  void plan_window(const RingView& view);
  Status plan(const RingView& view, Partition partition, OwnerChoices& choices);
  Part& part_of(NodeId node);
  const Part* find(NodeId node) const;
  std::string horizon() const;  // how far all have looked
  std::vector<std::string> begin_slot_reads();
  using Copy = ScanCopy;
  using Rows = std::vector<ScanRow>;
  ScanRows rows_of(const RingView& view) const { return {view, question_.bounds, question_.retired}; }
  Result<Rows> rows_up_to(const std::string& horizon, const RingView& view) const;
  bool has_pinned_intent(const std::vector<Copy>& copies) const;
  Record chosen(Partition partition, std::vector<Copy> copies, Conflict conflict, uint64_t now_ms) const;
  bool are_equal(Partition partition, const std::vector<Copy>& copies) const;
  bool differ(Partition partition, const std::vector<Copy>& copies, uint64_t now_ms) const;
  // The partitions in which the owners hold different copies, in order.
  std::vector<Partition> differing(const Rows& found, const RingView& view, uint64_t now_ms) const;
  Status take_from_far(Rows found, const std::string& horizon, const std::vector<Partition>& to_ask_again,
                       const RingView& view, uint64_t now_ms);
  std::vector<ReplicaGetReply> replies_of(Partition partition, std::vector<Copy> copies) const;
  bool must_audit(const Rows& found, const RingView& view, uint64_t now_ms) const;
  Record resolved(Partition partition, std::vector<Copy> copies) const;
  Status take(Rows found, const std::string& horizon, const RingView& view, uint64_t now_ms);
  Status take_row(ScanRow row, const RingView& view, uint64_t now_ms);
  void take_changes(const std::string& horizon);
  Status take_key(std::string_view storage_key, std::vector<Copy> copies, const RingView& view,
                  uint64_t now_ms);
  void list_cursor(std::string_view storage_key, std::vector<Copy> copies, const RingView& view,
                   uint64_t now_ms);
  Status add(const StorageKeyParts& parts, Record record, uint64_t now_ms);
  bool has_values() const { return parts_.front().asked.values; }  // in this round
  void add(ScanEntry entry);
  void add_plain(std::string_view key, std::string_view value);
  Status add_exported(const StorageKeyParts& parts, const Result<std::optional<ExportedKey>>& exported);

  std::string position_;  // storage key up to which the page is complete
  Question question_;
  Requester requester_;
  Time started_;

  std::vector<Failure> failed_;  // of this page
  std::vector<Part> parts_;      // of this round
  std::string window_end_;       // storage keys of the round are below; empty: to the end of the ring
  Time round_started_;
  Duration round_trip_{};  // to the farthest owner of this round
  Partition window_ = kWindow;
  Status blocked_;
  size_t held_bytes_ = 0;
  Partition with_floors_until_ = 0;             // partitions below are asked with floors
  bool audits_ = false;                         // The owners of the next round must check even large leaves.
  std::map<size_t, std::string> awaited_gets_;  // storage keys, or keys of slots
  std::map<std::string, Record, std::less<>> got_;  // by storage key, for the whole page

  std::optional<AgreedCounts> agreed_;  // Nothing: the owners have yet to be asked.
  uint64_t agreed_earlier_ = 0;         // keys that were passed before the owners were asked again
  std::string values_until_;            // Rounds ask for values until this storage key is taken.

  std::string packed_;  // These entries come before `entries_`.
  size_t packed_keys_ = 0;
  std::vector<ScanEntry> entries_;
  std::string exported_;        // the encoded keys of an export, in place of `entries_`
  std::vector<Token> changed_;  // of a comparison
  std::string degraded_;
  size_t page_keys_ = 0;
  size_t page_bytes_ = 0;
  size_t records_seen_ = 0;
  int rounds_ = 0;
  bool full_ = false;
  bool at_end_ = false;
};

}  // namespace ringkv
