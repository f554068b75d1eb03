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
#include "ringkv/whole_key_types.h"

#pragma GCC visibility push(default)
namespace ringkv {

struct SurveyOptions {
  std::string node = {};  // empty: the node asked
  // The caller needs the right to read all buckets, or else this one.
  bool all_buckets = true;
  std::string bucket = {};
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
};

// Tells the cluster's time on a machine whose own clock may be wrong. A program that computes or judges
// expiry times should use it. It runs on by monotonic time, so setting this machine's clock doesn't move it.
class SurveyedClock {
 public:
  // Starts at the time of this machine.
  SurveyedClock();
  // Starts at the time of a survey that has just arrived, or at that of this machine if the survey is empty.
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
  // owners. If the bucket is ordered and the prefix contains its separator, only that group is read.
  Result<ExportPage> export_page(const ExportOptions& options);
  void export_page(const ExportOptions& options, Store::Callback<ExportPage> done);

  // Replaces what r owners hold of the key by `whole`, with new versions. W owners must sync it, and hints
  // don't count. The bucket's ttl is not applied. Repeating the call gives the same state, so it also settles
  // an unknown outcome. Siblings or entries of more than 16 MiB in all are written in several steps, which
  // readers can see. A consistent bucket keeps only the last sibling.
  Result<PutReceipt> import_key(WholeKey whole, const ImportOptions& options = {});
  void import_key(WholeKey whole, const ImportOptions& options, Store::Callback<PutReceipt> done);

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
