#include "backup/copy_run.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "backup/checkpoint.h"
#include "backup/compared_copy.h"
#include "backup/listed_copy.h"
#include "client/api/calls/start_thread.h"

namespace ringkv::backup {
namespace {

// Each thread has one request in flight, and may hold a few copies of a 16 MiB value.
constexpr size_t kCopyThreads = 3;
constexpr std::chrono::milliseconds kCopyProgressEvery{50};
constexpr std::chrono::milliseconds kCheckpointEvery{500};
constexpr size_t kManifestWarningsMax = 100;

}  // namespace

void add_warning(const std::string& warning, Manifest& manifest) {
  std::vector<std::string>& warnings = manifest.warnings;
  if (warning.empty() || warnings.size() >= kManifestWarningsMax) return;
  if (!std::ranges::contains(warnings, warning)) warnings.push_back(warning);
}

CopyRun::CopyRun(PageReader& pages, const CopyPlan& plan, Manifest& manifest)
    : pages_(pages), plan_(plan), manifest_(manifest) {
  for (uint32_t slice = kSlices; slice-- > 0;) {
    shares_done_[slice] = manifest.slices.contains(slice) ? 1 : 0;
    if (!manifest.slices.contains(slice)) slices_left_.push_back(slice);
  }
}

Status CopyRun::run(const Directory& directory, const BackupProgressCallback& on_progress) {
  // The threads must end even if the callback throws.
  struct Threads {
    PageReader& pages;
    std::vector<std::thread> running = {};
    ~Threads() {
      pages.stop();
      for (std::thread& thread : running) thread.join();
    }
  } threads{pages_};
  std::unique_lock lock(mutex_);
  for (; threads_running_ < kCopyThreads; ++threads_running_) {
    std::thread thread;
    const Status started = start_thread(thread, "the backup ", [this] { copy_slices(); });
    if (!started.ok() && threads_running_ == 0) return started;
    if (!started.ok()) break;
    threads.running.push_back(std::move(thread));
  }
  size_t slices_saved = manifest_.slices.size();
  auto saved_at = std::chrono::steady_clock::now();
  for (bool has_ended = false; !has_ended;) {
    has_ended = thread_ended_.wait_for(lock, kCopyProgressEvery, [this] { return threads_running_ == 0; });
    const bool is_due = has_ended || std::chrono::steady_clock::now() - saved_at >= kCheckpointEvery;
    const bool saves = is_due && manifest_.slices.size() > slices_saved;
    const Manifest done = saves ? manifest_ : Manifest();
    const bool reports = on_progress && status_.ok();
    lock.unlock();
    Status status = saves ? write_checkpoint(directory, done) : Status();
    if (status.ok() && reports && !on_progress(progress())) status = stopped_by_caller();
    if (saves) {
      slices_saved = done.slices.size();
      saved_at = std::chrono::steady_clock::now();
    }
    lock.lock();
    if (!status.ok()) fail(std::move(status));
  }
  return status_;
}

void CopyRun::copy_slices() {
  std::unique_lock lock(mutex_);
  while (status_.ok() && !slices_left_.empty()) {
    const uint32_t index = slices_left_.back();
    slices_left_.pop_back();
    lock.unlock();
    SliceMerge merge(pages_, plan_, index, shares_done_[index]);
    Result<Slice> slice = plan_.format < kThirdFormat ? copy_by_listing(pages_, plan_, merge)
                                                      : copy_by_fingerprints(pages_, plan_, merge);
    lock.lock();
    if (!slice.ok()) {
      fail(slice.status());
      break;
    }
    shares_done_[index] = 1;
    manifest_.slices.emplace(index, *std::move(slice));
    const std::string degraded = pages_.degraded();
    manifest_.degraded = manifest_.degraded || !degraded.empty();
    add_warning(degraded, manifest_);
    add_warning(merge.warning(), manifest_);
  }
  --threads_running_;
  thread_ended_.notify_one();
}

// The caller holds the mutex. The first failure is the cause of the later ones.
void CopyRun::fail(Status why) {
  if (status_.ok()) status_ = std::move(why);
  pages_.stop();
}

BackupProgress CopyRun::progress() const {
  double slices = 0;
  for (const std::atomic<double>& share : shares_done_) slices += share.load(std::memory_order_relaxed);
  return {"backing up", pages_.keys_read(), pages_.bytes_read(), slices / kSlices};
}

}  // namespace ringkv::backup
