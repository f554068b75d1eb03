// Thin wrappers of the POSIX file calls. All of them block. If one returns false, errno says why.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace ringkv {

// Owns a file descriptor, or holds the -1 of a call that has failed.
class FileDescriptor {
 public:
  // Adds O_CLOEXEC to the flags. A new file gets mode 0600.
  static FileDescriptor open(const std::string& path, int flags);

  explicit FileDescriptor(int number = -1) : number_(number) {}
  FileDescriptor(FileDescriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  FileDescriptor& operator=(FileDescriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~FileDescriptor();  // Leaves errno as it is.

  explicit operator bool() const { return number_ >= 0; }
  int number() const { return number_; }
  int release() { return std::exchange(number_, -1); }

 private:
  int number_;
};

// Goes on after short and interrupted writes.
[[nodiscard]] bool write_fully(int descriptor, std::string_view bytes);

// A name that was made, changed or removed survives a power cut only after this call on its directory.
[[nodiscard]] bool sync_directory(const std::string& path);

// Whether this errno of sync_directory() means that the user, or the file system, can never sync it.
bool is_directory_sync_impossible(int error);

// Syncs the directory that holds `path`. Where that is impossible, it returns true.
[[nodiscard]] bool sync_directory_of(const std::string& path);

// Whether `path` still leads to this open file.
bool has_name(int descriptor, const std::string& path);

// The directory that holds `path`, or ".".
std::string directory_of(const std::string& path);

}  // namespace ringkv
