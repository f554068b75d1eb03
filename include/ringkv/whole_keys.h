// Reads and writes keys with all that they hold: every sibling with its expiry, or a hash or set. Backups,
// dumps and loads are built on these calls (docs/internals/backup.md). They work on any Store.
//
// The calls with a callback behave like those of Store: they return at once, and call back once on the
// store's own thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/admin.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

// The limits of one imported key. They are higher than those of a put or an update, because concurrent writes
// can make a key larger than any single write may.
inline constexpr size_t kImportSiblingsMax = 1000;
inline constexpr size_t kImportBytesMax = size_t{71} << 20;  // of all siblings together
inline constexpr size_t kImportEntriesMax = 100'000;
inline constexpr size_t kImportEntriesBytesMax = size_t{10} << 20;

struct Sibling {
  std::string value;
  uint64_t expires_at_ms = 0;  // since 1970; 0: never

  friend bool operator==(const Sibling&, const Sibling&) = default;
};

// A counter is a string with one sibling, its decimal value. A hash or set has one sibling with an empty
// value, which carries the expiry.
struct WholeKey {
  std::string key;
  std::vector<Sibling> siblings = {};  // oldest first
  ValueType type = ValueType::kString;
  std::vector<ValueEntry> entries = {};  // of a hash or set, in order of name

  friend bool operator==(const WholeKey&, const WholeKey&) = default;
};

// INVALID_ARGUMENT or TOO_LARGE, naming the key, if it can't be imported.
Status check_import(const WholeKey& whole);

// The line of `kvctl dump`, without a line end. With `plain`, the key and a single value are written as text
// if they are valid UTF-8.
std::string dump_line(const WholeKey& whole, bool plain = false);

struct ExportOptions {
  std::string bucket = {};
  std::string prefix = {};
  uint64_t first_token = 0;  // The range includes both ends.
  uint64_t last_token = std::numeric_limits<uint64_t>::max();
  std::string after = {};  // the cursor of an earlier page of the same range
  uint32_t limit = 0;      // the most keys of a page; 0: as many as fit into about 1 MiB
  bool values = true;      // If false, only the keys, their tokens and their hashes come back.
  // Reads N - w + 1 owners instead of r, so that every write which w owners have acknowledged is seen.
  bool all_acknowledged = false;
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
};

struct ExportedKey {
  uint64_t token = 0;
  // 32 hex digits that stand for the key's live versions. Every write changes them, and so does the expiry of
  // a sibling. They mean nothing in another cluster.
  std::string hash;
  WholeKey whole;

  friend bool operator==(const ExportedKey&, const ExportedKey&) = default;
};

struct ExportPage {
  std::vector<ExportedKey> keys;  // in order of token and key; may be empty before the end
  std::string after;              // the cursor of the next page; empty on the last page
  std::string degraded;           // Says why, if `all_acknowledged` was asked for and only r owners answered.

  friend bool operator==(const ExportPage&, const ExportPage&) = default;
};

struct ImportOptions {
  std::string bucket = {};
  uint32_t w = 0;                                              // 0: the bucket's default
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;  // for each 16 MiB of the key
};

struct SurveyOptions {
  std::string node = {};  // empty: the node asked
  // The caller needs the right to read all buckets, or else this one.
  bool all_buckets = true;
  std::string bucket = {};
  bool digests = false;
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
};

struct SurveyedBucket {
  BucketInfo settings;
  uint64_t generation = 0;  // differs from that of a dropped bucket with the same name
};

struct SurveyedMember {
  std::string name;
  bool up = false;         // The surveyed node can reach it.
  uint64_t hints_for = 0;  // that the surveyed node holds for it
};

// What a backup must know of the cluster, as one node sees it.
struct Survey {
  uint64_t cluster_id = 0;
  uint64_t epoch = 0;
  bool ring_is_changing = false;
  uint32_t owners = 0;  // of each partition: N, or the number of members if that is less
  uint32_t partitions = 0;
  std::vector<SurveyedBucket> buckets = {};
  std::vector<SurveyedMember> members = {};
  // The partitions of which the node is an owner with a complete copy, in order, and 16 bytes for each. A
  // digest covers all buckets, and changes with every write to its partition.
  std::vector<uint32_t> digested_partitions = {};
  std::string digests = {};
  // The cluster's time, by which values expire, in ms since 1970. 0: the node is too old to tell.
  uint64_t now_ms = 0;
};
inline constexpr size_t kPartitionDigestBytes = 16;

// Tells the cluster's time on a machine whose own clock may be wrong. A program that computes or judges
// expiry times should use it. It runs on by monotonic time, so setting this machine's clock doesn't move it.
class SurveyedClock {
 public:
  // Starts at the time of this machine.
  SurveyedClock();
  // Starts at the time of a survey that has just arrived, or at that of this machine if the survey has none.
  explicit SurveyedClock(const Survey& survey);

  uint64_t now_ms() const;  // since 1970

 private:
  uint64_t start_ms_;
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

class WholeKeys {
 public:
  explicit WholeKeys(Store& store) : store_(store) {}

  // One page of the live keys of a bucket. It fails like a scan if a partition has fewer than r complete
  // owners. A node of the first release answers INVALID_ARGUMENT.
  Result<ExportPage> export_page(const ExportOptions& options);
  void export_page(const ExportOptions& options, Store::Callback<ExportPage> done);

  // Replaces what r owners hold of the key by `whole`, with new versions. W owners must sync it, and hints
  // don't count. The bucket's ttl is not applied. Repeating the call gives the same state, so it also settles
  // an unknown outcome. Siblings of more than 16 MiB in all are written in several steps, which readers can
  // see. The first import of a cluster needs a release with this call on every member, and prevents a
  // downgrade.
  Result<PutReceipt> import_key(WholeKey whole, const ImportOptions& options = {});
  void import_key(WholeKey whole, const ImportOptions& options, Store::Callback<PutReceipt> done);

  // FORBIDDEN also if the member runs the first release.
  Result<Survey> survey(const SurveyOptions& options = {});
  // Tells the cluster that a backup of all buckets has finished, for its status and its metrics.
  Status note_backup(uint64_t started_at_ms, std::chrono::milliseconds timeout = kRequestTimeoutDefault);

 private:
  struct ImportRun;
  static void import_next(const std::shared_ptr<ImportRun>& run);

  Store& store_;
};

}  // namespace ringkv
#pragma GCC visibility pop
