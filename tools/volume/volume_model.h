// Works out which requests Linux would send to a device for a program's reads and writes, and when they would
// end.
//
// - The cache has pages of 4 KiB, in an inactive and an active list. A new process starts with it empty.
// - Missing neighbours are merged into requests of up to 256 KiB. readahead(2) works in the background. So
//   does the kernel's own readahead, which POSIX_FADV_RANDOM turns off.
// - Written pages reach the device at a sync, at sync_file_range, or once a fifth of the cache is dirty.
// - A sync of a file that has grown adds ext4's journal commit: two requests in a row, with 12 KiB.
// - The device serves requests in order of arrival. Each uses max(1 / iops, bytes / rate) of its time, and
//   takes at least its latency. The device saves up `burst_us` of idle time. Background requests wait for
//   one of `queue` places.
//
// Not modelled: mmap, O_DIRECT, reads of metadata, discards, I/O schedulers, and the commit after a first
// write to a preallocated block. Linux merges a compaction's reads about twice as well.
#pragma once

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "tools/volume/page_cache.h"

namespace slow_volume {

inline constexpr int kRows = 128;

// The file of settings and counts. tools/lib/slow_volume.py has the same layout.
struct Row {
  char name[48];  // "kind thread"
  uint64_t calls, reads, read_bytes, writes, written_bytes, syncs, waited_us, longest_us;
};
struct State {
  uint64_t cache, iops, rate, read_us, write_us, burst_us, queue, readahead, drops;
  uint64_t holds_compaction;  // While it is not zero, no transfer of a compaction thread ends.
  Row rows[kRows];
};

struct Descriptor {
  std::shared_ptr<File> file;
  bool is_random = false;
  uint64_t window = 0, marker = UINT64_MAX, ahead_end = 0;  // of the kernel's readahead
};

// All methods need `mutex`. Those that return a time say until when the caller must sleep.
class Volume {
 public:
  explicit Volume(State& state) : state_(state), drops_(state.drops) {}

  std::mutex mutex;

  void on_open(int fd, const char* path, int flags, const struct stat& status) {
    std::shared_ptr<File>& file = files_[status.st_ino];
    if (!file) file = std::make_shared<File>();
    if (flags & O_TRUNC) cache_.forget(*file);
    const char* ending = std::strrchr(std::strrchr(path, '/'), '.');
    file->kind = S_ISDIR(status.st_mode) ? "dir" : ending != nullptr ? ending + 1 : "other";
    if (std::strstr(path, "/MANIFEST") != nullptr) file->kind = "manifest";
    file->size = status.st_size;
    descriptors_[fd] = {file};
  }
  void on_close(int fd) { descriptors_.erase(fd); }
  void on_unlink(ino_t inode) {
    const auto found = files_.find(inode);
    if (found == files_.end()) return;
    cache_.forget(*found->second);
    files_.erase(found);
  }
  void on_resize(int fd, uint64_t end) {
    File& file = *descriptors_[fd].file;
    file.has_grown |= end > file.size;
    file.size = std::max(file.size, end);
  }
  void on_advice(int fd, int advice) {
    if (advice == POSIX_FADV_RANDOM) descriptors_[fd].is_random = true;
    if (advice == POSIX_FADV_NORMAL || advice == POSIX_FADV_SEQUENTIAL) descriptors_[fd].is_random = false;
  }

  Time on_read(int fd, uint64_t offset, uint64_t bytes) {
    if (std::exchange(drops_, state_.drops) != state_.drops) cache_.drop();
    Descriptor& descriptor = descriptors_[fd];
    File& file = *descriptor.file;
    file.size = std::max(file.size, offset + bytes);
    const uint64_t first = offset / kPage, end = (offset + bytes + kPage - 1) / kPage;
    ++row(fd).calls;
    if (!descriptor.is_random) read_ahead(fd, first, end);
    Time until = fetch(fd, first, end);
    for (const File::Flight& flight : file.flights) {
      if (flight.first < end && first < flight.end) until = std::max(until, flight.arrives);
    }
    // Like Linux, this counts a page that two consecutive blocks share as used once.
    for (uint64_t page = first; page < end; ++page) {
      const bool continues = page == first && offset == last_end_;
      if (file.has(page) && !continues)
        file.pages[page] = file.pages[page] == kUnused ? kUsedOnce : kUsedAgain;
    }
    last_end_ = offset + bytes;
    return until;
  }

  Time on_readahead(int fd, uint64_t offset, uint64_t bytes) {
    const uint64_t first = offset / kPage, end = (offset + bytes + kPage - 1) / kPage;
    fetch(fd, first, std::min(end, first + std::max(kRequestPagesMax, state_.readahead / kPage)));
    return place_in_queue();
  }

  Time on_write(int fd, uint64_t offset, uint64_t bytes) {
    const std::shared_ptr<File>& file = descriptors_[fd].file;
    const uint64_t first = offset / kPage, end = (offset + bytes + kPage - 1) / kPage;
    ++row(fd).calls;
    file->has_grown |= offset + bytes > file->size;
    file->size = std::max(file->size, offset + bytes);
    const bool was_dirty = file->dirty_first < file->dirty_end;
    file->dirty_first = was_dirty ? std::min(file->dirty_first, first) : first;
    file->dirty_end = was_dirty ? std::max(file->dirty_end, end) : end;
    for (uint64_t page = first; page < end; ++page) cache_.add(file, page, state_.cache / kPage);
    const bool too_dirty = (file->dirty_end - file->dirty_first) * kPage > state_.cache / 5;
    return too_dirty ? write_back(fd, UINT64_MAX) : Time();
  }

  Time write_back(int fd, uint64_t end_offset) {
    File& file = *descriptors_[fd].file;
    const uint64_t end = std::min(file.dirty_end, end_offset / kPage);
    while (file.dirty_first < end) {
      const uint64_t pages = std::min(end - file.dirty_first, kRequestPagesMax);
      file.written = request(row(fd), pages, /*is_write=*/true);
      file.dirty_first += pages;
    }
    return place_in_queue();
  }

  // Step 0 writes the data. Steps 1 and 2 are the journal commit. Returns nothing if the sync is done.
  Time on_sync(int fd, int step, bool with_metadata) {
    File& file = *descriptors_[fd].file;
    if (step == 0) {
      ++row(fd).syncs;
      write_back(fd, UINT64_MAX);
      return std::max(file.written, Clock::now());
    }
    if (step == 1 && !std::exchange(file.has_grown, false) && !with_metadata) return Time();
    return step > 2 ? Time() : request(row("journal"), step == 1 ? 2 : 1, /*is_write=*/true);
  }

  bool holds_this_thread() const {
    if (state_.holds_compaction == 0) return false;
    char thread[17] = "";
    prctl(PR_GET_NAME, thread);
    return std::strstr(thread, "rocksdb:low") != nullptr;
  }

  Row& row(int fd) { return row(descriptors_[fd].file->kind); }

 private:
  Row& row(const std::string& kind) {
    thread_local char thread[17] = "";
    if (thread[0] == 0) {
      prctl(PR_GET_NAME, thread);
      // The threads of a pool share a row.
      *std::remove_if(thread, thread + std::strlen(thread), ::isdigit) = 0;
    }
    const std::string name = kind.substr(0, 16) + " " + thread;
    Row* found = std::find_if(state_.rows, state_.rows + kRows - 1,
                              [&](const Row& each) { return each.name[0] == 0 || name == each.name; });
    if (found->name[0] == 0) std::snprintf(found->name, sizeof found->name, "%s", name.c_str());
    return *found;
  }

  Time request(Row& counts, uint64_t pages, bool is_write) {
    ++(is_write ? counts.writes : counts.reads);
    (is_write ? counts.written_bytes : counts.read_bytes) += pages * kPage;
    const uint64_t by_count = state_.iops ? 1'000'000'000 / state_.iops : 0;
    const uint64_t by_size = state_.rate ? pages * kPage * 1'000'000'000 / state_.rate : 0;
    const Time now = Clock::now();
    const Time start = std::max(free_at_, now - Micros(state_.burst_us));
    free_at_ = start + std::chrono::nanoseconds(std::max(by_count, by_size));
    const Time ends = std::max(start, now) + Micros(is_write ? state_.write_us : state_.read_us);
    queue_.push_back(std::max(ends, free_at_));
    while (queue_.size() > std::max<uint64_t>(state_.queue, 1)) queue_.pop_front();
    return queue_.back();
  }
  Time place_in_queue() const {
    return queue_.empty() || queue_.size() < state_.queue ? Time() : queue_.front();
  }

  // Requests the missing pages. Returns when the last one arrives.
  Time fetch(int fd, uint64_t first, uint64_t end) {
    const std::shared_ptr<File>& file = descriptors_[fd].file;
    end = std::min(end, file->page_count());
    Time arrives{};
    for (uint64_t page = first; page < end; ++page) {
      if (file->has(page)) continue;
      uint64_t run = 1;
      while (page + run < end && run < kRequestPagesMax && !file->has(page + run)) ++run;
      arrives = request(row(fd), run, /*is_write=*/false);
      file->flights.push_back({page, page + run, arrives});
      if (file->flights.size() > 64) file->flights.pop_front();
      for (uint64_t each = page; each < page + run; ++each) cache_.add(file, each, state_.cache / kPage);
      page += run - 1;
    }
    return arrives;
  }

  // A miss behind two cached pages opens a window. Reaching its marker requests the next, larger one.
  void read_ahead(int fd, uint64_t first, uint64_t end) {
    Descriptor& d = descriptors_[fd];
    const File& file = *d.file;
    const uint64_t most = state_.readahead / kPage;
    uint64_t missing = first;
    while (missing < end && file.has(missing)) ++missing;
    if (first <= d.marker && d.marker < end) {
      d.window = std::min(most, d.window * 2);
      d.marker = d.ahead_end;
      d.ahead_end += d.window;
      fetch(fd, d.marker, d.ahead_end);
    } else if (missing < end &&
               (missing == 0 || (missing > 1 && file.has(missing - 1) && file.has(missing - 2)))) {
      d.window = std::min(most, 4 * (end - first));
      d.marker = end;
      d.ahead_end = std::max(end, missing + d.window);
      fetch(fd, missing, d.ahead_end);
    }
  }

  static inline thread_local uint64_t last_end_ = 0;
  State& state_;
  uint64_t drops_;
  Cache cache_;
  std::map<ino_t, std::shared_ptr<File>> files_;
  std::map<int, Descriptor> descriptors_;
  Time free_at_{};
  std::deque<Time> queue_;  // when the latest requests end
};

}  // namespace slow_volume
