// Copies the slices that a manifest lacks, several at a time, and keeps its checkpoint.
//
// Each slice is copied by a thread of this class. The caller's thread reports the progress and writes the
// checkpoints.
#pragma once

#include <array>
#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

#include "backup/slice_merge.h"

namespace ringkv::backup {

// Does nothing if the manifest has this warning already, or too many.
void add_warning(const std::string& warning, Manifest& manifest);

class CopyRun {
 public:
  CopyRun(PageReader& pages, const CopyPlan& plan, Manifest& manifest);

  // Adds the finished slices to the manifest, even if it fails.
  Status run(const Directory& directory, const BackupProgressCallback& on_progress);

 private:
  void copy_slices();
  void fail(Status why);
  BackupProgress progress() const;

  PageReader& pages_;
  const CopyPlan& plan_;
  std::array<std::atomic<double>, kSlices> shares_done_{};

  std::mutex mutex_;  // guards the rest
  std::condition_variable thread_ended_;
  Manifest& manifest_;
  std::vector<uint32_t> slices_left_;  // the next one is at the back
  size_t threads_running_ = 0;
  Status status_;
};

}  // namespace ringkv::backup
