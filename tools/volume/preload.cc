// A library for LD_PRELOAD that puts a directory on a modelled volume (volume_model.h).
// tools/lib/slow_volume.py builds it, sets it up and reads its counts.
//
// The data passes through unchanged. The library counts the device's requests by kind of file and by thread,
// and sleeps for as long as they would take. It leaves out real syncs, so use it only on data that you can
// lose. SLOW_VOLUME_DIR names the directory, and SLOW_VOLUME_STATE the file with the settings and the counts.
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <thread>

#include "tools/volume/volume_model.h"

#define REAL(name)                                                                         \
  ([] {                                                                                    \
    static const auto real = reinterpret_cast<decltype(&(name))>(dlsym(RTLD_NEXT, #name)); \
    return real;                                                                           \
  }())

using namespace slow_volume;

namespace {

constexpr int kDescriptors = 1 << 16;
constexpr Micros kHoldPause(10'000);

Volume* volume = nullptr;  // never destroyed, because threads may outlive main()
const char* directory = nullptr;
std::atomic<bool> watched[kDescriptors];

bool is_watched(int fd) { return fd >= 0 && fd < kDescriptors && watched[fd]; }
bool is_on_volume(const char* path) {
  return volume && std::strncmp(path, directory, std::strlen(directory)) == 0;
}

__attribute__((constructor)) void start() {
  directory = std::getenv("SLOW_VOLUME_DIR");
  const char* path = std::getenv("SLOW_VOLUME_STATE");
  if (directory == nullptr || path == nullptr) return;
  const int fd = REAL(open)(path, O_RDWR | O_CLOEXEC);
  void* state = mmap(nullptr, sizeof(State), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (state == MAP_FAILED) {
    std::perror(path);
    std::exit(2);
  }
  REAL(close)(fd);
  volume = new Volume(*static_cast<State*>(state));
}

// Runs `step` under the lock, and sleeps until the time that it returns. Returns false if there was none.
template <class Step>
bool wait_for(int fd, Step step) {
  const int error = errno;
  std::unique_lock lock(volume->mutex);
  const Time began = Clock::now(), until = step();
  if (until > began + Micros(20)) {
    Row& row = volume->row(fd);
    const uint64_t waited = std::chrono::duration_cast<Micros>(until - began).count();
    row.waited_us += waited;
    row.longest_us = std::max(row.longest_us, waited);
    lock.unlock();
    std::this_thread::sleep_until(until);
  }
  errno = error;
  return until != Time();
}

int opened(int fd, const char* path, int flags) {
  struct stat status{};
  if (fd < 0 || fd >= kDescriptors) return fd;
  watched[fd] = false;
  if (!is_on_volume(path) || fstat(fd, &status) != 0) return fd;
  const std::lock_guard lock(volume->mutex);
  volume->on_open(fd, path, flags, status);
  watched[fd] = true;
  return fd;
}

void closing(int fd) {
  if (!is_watched(fd)) return;
  watched[fd] = false;
  const std::lock_guard lock(volume->mutex);
  volume->on_close(fd);
}

// An offset below 0 means that the transfer has moved the descriptor's position.
ssize_t moved(int fd, ssize_t bytes, off_t offset, Time (Volume::*on_move)(int, uint64_t, uint64_t)) {
  if (bytes <= 0 || !is_watched(fd)) return bytes;
  while (wait_for(fd, [] { return volume->holds_this_thread() ? Clock::now() + kHoldPause : Time(); })) {
  }
  if (offset < 0) offset = lseek(fd, 0, SEEK_CUR) - bytes;
  if (offset >= 0) wait_for(fd, [&] { return (volume->*on_move)(fd, offset, bytes); });
  return bytes;
}

int synced(int fd, bool with_metadata) {
  for (int step = 0; wait_for(fd, [&] { return volume->on_sync(fd, step, with_metadata); });) ++step;
  return 0;
}

}  // namespace

extern "C" {

int open(const char* path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  const mode_t mode = va_arg(rest, mode_t);
  va_end(rest);
  return opened(REAL(open)(path, flags, mode), path, flags);
}
int open64(const char* path, int flags, ...) __attribute__((alias("open")));
// NOLINTBEGIN(bugprone-reserved-identifier)
int __open_2(const char* path, int flags) { return open(path, flags, 0); }
int __open64_2(const char* path, int flags) { return open(path, flags, 0); }
// NOLINTEND(bugprone-reserved-identifier)
int close(int fd) {
  closing(fd);
  return REAL(close)(fd);
}
int fclose(FILE* file) {
  closing(fileno(file));
  return REAL(fclose)(file);
}

int unlink(const char* path) {
  struct stat status{};
  if (is_on_volume(path) && lstat(path, &status) == 0 && status.st_nlink == 1) {
    const std::lock_guard lock(volume->mutex);
    volume->on_unlink(status.st_ino);
  }
  return REAL(unlink)(path);
}

ssize_t read(int fd, void* to, size_t size) {
  return moved(fd, REAL(read)(fd, to, size), -1, &Volume::on_read);
}
ssize_t pread(int fd, void* to, size_t size, off_t at) {
  return moved(fd, REAL(pread)(fd, to, size, at), at, &Volume::on_read);
}
ssize_t pread64(int fd, void* to, size_t size, off_t at) __attribute__((alias("pread")));
// RocksDB reads its logs with this.
size_t fread_unlocked(void* to, size_t size, size_t count, FILE* file) {
  const off_t at = is_watched(fileno(file)) ? ftello(file) : 0;
  const size_t got = REAL(fread_unlocked)(to, size, count, file);
  moved(fileno(file), got * size, at, &Volume::on_read);
  return got;
}
ssize_t write(int fd, const void* from, size_t size) {
  return moved(fd, REAL(write)(fd, from, size), -1, &Volume::on_write);
}
ssize_t pwrite(int fd, const void* from, size_t size, off_t at) {
  return moved(fd, REAL(pwrite)(fd, from, size, at), at, &Volume::on_write);
}
ssize_t pwrite64(int fd, const void* from, size_t size, off_t at) __attribute__((alias("pwrite")));

int fallocate(int fd, int mode, off_t at, off_t size) {
  if (is_watched(fd) && mode == 0) {
    const std::lock_guard lock(volume->mutex);
    volume->on_resize(fd, at + size);
  }
  return REAL(fallocate)(fd, mode, at, size);
}

int fdatasync(int fd) { return is_watched(fd) ? synced(fd, false) : REAL(fdatasync)(fd); }
int fsync(int fd) { return is_watched(fd) ? synced(fd, true) : REAL(fsync)(fd); }
int sync_file_range(int fd, off64_t at, off64_t size, unsigned flags) {
  if (!is_watched(fd)) return REAL(sync_file_range)(fd, at, size, flags);
  if (flags != 0) wait_for(fd, [&] { return volume->write_back(fd, size == 0 ? UINT64_MAX : at + size); });
  return 0;
}

ssize_t readahead(int fd, off64_t at, size_t size) {
  if (!is_watched(fd)) return REAL(readahead)(fd, at, size);
  wait_for(fd, [&] { return volume->on_readahead(fd, at, size); });
  return 0;
}
int posix_fadvise(int fd, off_t at, off_t size, int advice) {
  if (!is_watched(fd)) return REAL(posix_fadvise)(fd, at, size, advice);
  const std::lock_guard lock(volume->mutex);
  volume->on_advice(fd, advice);
  return 0;
}
int posix_fadvise64(int fd, off_t at, off_t size, int advice) __attribute__((alias("posix_fadvise")));

}  // extern "C"
