// Fetches pages of keys for the threads of one backup. It keeps to the rate, and repeats failed requests.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>

#include "backup/backup_requests.h"
#include "backup/moment.h"
#include "ringkv/backup.h"
#include "ringkv/cut.h"
#include "util/request_retry.h"

namespace ringkv::backup {

// About what the key takes on the network and in memory.
size_t bytes_of(const ExportedKey& exported);

// The limit for the next page, from the size of the last one's keys.
uint32_t page_keys_after(size_t keys, size_t bytes, size_t page_bytes_max = SIZE_MAX);
inline constexpr uint32_t kFirstPageKeys = 32;

// The rule for all requests of a backup.
inline RetryRule retry_rule_of(const BackupOptions& options) {
  return RetryRule::for_timeout(options.timeout, /*timeouts=*/3);
}

// What a strict backup fails with.
Status refuse_degraded(const std::string& reason);

class PageReader {
 public:
  // If the cut is lost, it goes on with live reads, unless the options require a moment.
  PageReader(Store& store, const BackupOptions& options, std::unique_ptr<Cut> cut = nullptr)
      : store_(store), options_(options), cut_(std::move(cut)), sources_{{cut_ ? cut_->id().number : 0}} {}

  // Without a selection, the page has neither buckets nor changed tokens.
  Result<SelectedPage> read(ExportOptions request, const SharedSelection& selection = nullptr);

  // From now on, check() and read() fail, and a read that is pausing returns at once.
  void stop();
  Status check() const;

  uint64_t keys_read() const { return keys_read_; }
  uint64_t bytes_read() const { return bytes_read_; }
  // Why the first degraded page was degraded. It is empty if none was.
  std::string degraded() const;
  // No read may be under way during these two calls.
  const PageSources& sources() const { return sources_; }
  const Status& cut_loss() const { return cut_loss_; }

 private:
  using Clock = std::chrono::steady_clock;

  Result<SelectedPage> read_once(const ExportOptions& request, const SharedSelection& selection);
  Result<SelectedPage> read_patiently(const ExportOptions& request, const SharedSelection& selection);
  Status count(const ExportPage& page);
  void pause_until(Clock::time_point time);

  Store& store_;
  const BackupOptions& options_;

  mutable std::mutex mutex_;
  std::condition_variable stopping_;
  std::atomic<bool> is_stopped_ = false;
  Clock::time_point paid_until_ = Clock::now();  // when the rate allows the bytes that have been read
  std::string degraded_;
  std::unique_ptr<Cut> cut_;
  PageSources sources_;
  Status cut_loss_;

  std::atomic<uint64_t> keys_read_ = 0;
  std::atomic<uint64_t> bytes_read_ = 0;
};

}  // namespace ringkv::backup
