// What the library needs in order to survive a fork() by the program that embeds it.
//
// A child process has copies of its parent's memory and descriptors, but only the thread that called fork().
// Any thread may use these classes. They rely on pthread_atfork, which vfork() and posix_spawn() don't run.
#pragma once

#include <cstdint>
#include <mutex>
#include <optional>
#include <string>

#include "util/file_io.h"

namespace ringkv {

// Remembers in which process it was created.
class ProcessMark {
 public:
  ProcessMark();

  // True in a child of that process, and in the child's descendants. It makes no system call.
  bool is_inherited() const;

 private:
  uint64_t generation_;
};

// While this object lives, fork() closes the child's copy of a descriptor. Otherwise the child would keep a
// lock held, a port bound or a connection open. The object does not own the descriptor, and must be destroyed
// before the descriptor is closed.
class CloseOnFork {
 public:
  explicit CloseOnFork(int descriptor);
  ~CloseOnFork();
  CloseOnFork(const CloseOnFork&) = delete;
  CloseOnFork& operator=(const CloseOnFork&) = delete;

 private:
  const int descriptor_;
};

// An open file that no child of fork() keeps, even if another thread forks while it is being opened. A lock
// on it therefore ends with this process.
class UninheritedFile {
 public:
  // Takes the arguments of FileDescriptor::open. If it has failed, errno says why.
  UninheritedFile(const std::string& path, int flags);

  explicit operator bool() const { return static_cast<bool>(file_); }
  int number() const { return file_.number(); }

 private:
  FileDescriptor file_;
  std::optional<CloseOnFork> close_on_fork_;
};

// A mutex that is free in the child, because fork() waits until no other thread holds it. Its holder must not
// fork, lock another mutex of this kind, or create or destroy an object of this header.
class ForkSafeMutex {
 public:
  ForkSafeMutex();
  ~ForkSafeMutex();
  ForkSafeMutex(const ForkSafeMutex&) = delete;
  ForkSafeMutex& operator=(const ForkSafeMutex&) = delete;

  void lock() { mutex_.lock(); }
  void unlock() { mutex_.unlock(); }

 private:
  std::mutex mutex_;
};

}  // namespace ringkv
