#include "backup/page_reader.h"

#include <algorithm>

#include "backup/chain.h"
#include "base/text.h"

namespace ringkv::backup {
namespace {

constexpr size_t kExportedPartOverhead = 48;
// A node serves no client while it builds a page, so pages are small.
constexpr size_t kBackupPageBytes = size_t{64} << 10;
constexpr size_t kBackupPageKeysMax = 128;
// Time without reading earns the right to read faster, but only for this long.
constexpr std::chrono::milliseconds kRateCreditMax{100};
// A cut counts as lost if it stays unavailable for this long after a first failure.
constexpr std::chrono::seconds kCutUnavailableMax{10};

}  // namespace

size_t bytes_of(const ExportedKey& exported) {
  const WholeKey& whole = exported.whole;
  size_t bytes = whole.key.size() + kExportedPartOverhead * (1 + whole.entries.size());
  for (const Sibling& sibling : whole.siblings) bytes += sibling.value.size();
  for (const ValueEntry& entry : whole.entries) bytes += entry.name.size() + entry.value.size();
  return bytes;
}

uint32_t page_keys_after(size_t keys, size_t bytes, size_t page_bytes_max) {
  const size_t fitting = std::min(kBackupPageBytes, page_bytes_max) * keys / bytes;
  return static_cast<uint32_t>(std::clamp<size_t>(fitting, 1, kBackupPageKeysMax));
}

Status refuse_degraded(const std::string& reason) {
  return unavailable(cat("no backup was made, because it would be degraded: ", reason));
}

Result<SelectedPage> PageReader::read(ExportOptions request, const SharedSelection& selection) {
  request.all_acknowledged = true;
  request.timeout = options_.timeout;
  std::unique_lock lock(mutex_);
  request.cut = cut_ ? cut_->id() : CutId();
  sources_.cuts.insert(request.cut.number);
  lock.unlock();
  Result<SelectedPage> page = read_patiently(request, selection);
  if (Status status = page.ok() ? count(*page) : Status(); !status.ok()) return status;
  if (page.ok() || request.cut.number == 0 || options_.moment == BackupMoment::kRequire) return page;
  lock.lock();
  std::unique_ptr<Cut> lost = std::move(cut_);
  if (lost) cut_loss_ = page.status();
  lock.unlock();
  lost.reset();  // This waits for the keeper.
  return read(std::move(request), selection);
}

Result<SelectedPage> PageReader::read_once(const ExportOptions& request, const SharedSelection& selection) {
  if (selection)
    return selected_page_from(
        BackupRequests::ask(store_, selected_export(request, selection), request.timeout));
  Result<ExportPage> page = WholeKeys(store_).export_page(request);
  if (!page.ok()) return page.status();
  return SelectedPage{*std::move(page)};
}

Result<SelectedPage> PageReader::read_patiently(const ExportOptions& request,
                                                const SharedSelection& selection) {
  RequestRetry retry(retry_rule_of(options_));
  Clock::time_point cut_deadline = Clock::time_point::max();
  while (true) {
    if (Status status = check(); !status.ok()) return status;
    Result<SelectedPage> page = read_once(request, selection);
    if (page.ok()) return page;
    if (request.cut.number != 0 && page.status().code() != StatusCode::kOverloaded)
      cut_deadline = std::min(cut_deadline, Clock::now() + kCutUnavailableMax);
    const auto next_try = retry.after(page.status(), Clock::now());
    if (!next_try || Clock::now() >= cut_deadline) {
      std::string bucket =
          request.bucket.empty() ? "the default bucket" : cat("the bucket ", display_key(request.bucket));
      if (selection && selection->all_buckets) bucket = "the buckets";
      // The fault lies with the cluster and not with the caller, even if it is a key that is too large.
      const bool keeps_code =
          page.status().code() == StatusCode::kForbidden || page.status().code() == StatusCode::kCorruption;
      return Status(keeps_code ? page.status().code() : StatusCode::kUnavailable,
                    cat("can't read ", bucket, ": ", page.status().message()));
    }
    pause_until(*next_try);
  }
}

Status PageReader::count(const ExportPage& page) {
  if (options_.strict && !page.degraded.empty()) return refuse_degraded(page.degraded);
  size_t bytes = 0;
  for (const ExportedKey& exported : page.keys) bytes += bytes_of(exported);
  keys_read_ += page.keys.size();
  bytes_read_ += bytes;
  std::unique_lock lock(mutex_);
  if (degraded_.empty()) degraded_ = page.degraded;
  if (options_.bytes_per_second == 0 || bytes == 0) return {};
  const std::chrono::duration<double> cost(static_cast<double>(bytes) /
                                           static_cast<double>(options_.bytes_per_second));
  const Clock::time_point until = paid_until_ = std::max(paid_until_, Clock::now() - kRateCreditMax) +
                                                std::chrono::duration_cast<Clock::duration>(cost);
  lock.unlock();
  pause_until(until);
  return {};
}

void PageReader::pause_until(Clock::time_point time) {
  std::unique_lock lock(mutex_);
  stopping_.wait_until(lock, time, [this] { return is_stopped_.load(); });
}

void PageReader::stop() {
  const std::lock_guard lock(mutex_);
  is_stopped_ = true;
  stopping_.notify_all();
}

Status PageReader::check() const { return is_stopped_ ? stopped_by_caller() : Status(); }

std::string PageReader::degraded() const {
  const std::lock_guard lock(mutex_);
  return degraded_;
}

}  // namespace ringkv::backup
