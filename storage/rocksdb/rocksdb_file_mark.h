// Remembers which file or directory a name stood for. RocksDB uses its files by name, so after a restore that
// swaps the directory, it would write into another store.
#pragma once

#include <sys/stat.h>

#include <atomic>
#include <cerrno>
#include <string>
#include <utility>

namespace ringkv {

// Any thread may use it. The file must stay open, so that its inode is not used again.
class FileMark {
 public:
  // If the file doesn't exist yet, the first one that is seen under this name counts.
  explicit FileMark(std::string name) : name_(std::move(name)) { (void)is_displaced(); }

  // It is never true of a file in memory, or if the file system can't tell.
  bool is_displaced() const {
    struct stat file{};
    if (::stat(name_.c_str(), &file) != 0) return inode_ != 0 && (errno == ENOENT || errno == ENOTDIR);
    ino_t known = 0;
    return !inode_.compare_exchange_strong(known, file.st_ino) && known != file.st_ino;
  }
  std::string complaint() const { return name_ + " was deleted, moved or replaced while the store was open"; }

 private:
  const std::string name_;
  mutable std::atomic<ino_t> inode_ = 0;
};

}  // namespace ringkv
