// What a keyring needs around it: a directory, a clock that the test sets, and a record of its reports.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "runtime/private_files.h"
#include "runtime/tls/tls_keyring.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {

inline constexpr uint64_t kHourMs = 3'600'000;

class KeptLog final : public Log {
 public:
  bool wants(LogLevel) const override { return true; }
  void write(LogLevel, std::string_view, std::string_view message) override {
    const std::lock_guard lock(mutex_);
    text_.append(message).push_back('\n');
  }
  bool has(std::string_view words) {
    const std::lock_guard lock(mutex_);
    return text_.find(words) != std::string::npos;
  }

 private:
  std::mutex mutex_;
  std::string text_;
};

// The clock starts at the real time, which clients go by. Work for the executor runs at once.
class KeyringBench final : public Clock, public Executor {
 public:
  Time now() const override { return Time(std::chrono::milliseconds(now_ms)); }
  WallMicros wall_now() const override { return now_ms * 1000; }
  void run(Lane, std::function<void()> work, std::function<void()> then) override {
    work();
    then();
  }

  KeyringHost host() {
    return {directory.path(),
            "n1",
            *this,
            *this,
            log,
            [this](AuditEvent event) { events.push_back(std::move(event)); }};
  }
  Result<std::unique_ptr<TlsKeyring>> open(std::vector<std::string> hosts = {}) {
    return open_own_ca_keyring(host(), {std::move(hosts), std::chrono::hours(3)});
  }
  // A keyring that has made a CA and uses it.
  std::unique_ptr<TlsKeyring> found() {
    std::unique_ptr<TlsKeyring> keyring = *open();
    CHECK(keyring->use_authorities({*keyring->make_authority(ClusterId{1}, now_ms)}).ok());
    return keyring;
  }

  std::filesystem::path path(const std::string& file) const { return directory.path() / file; }
  std::string read(const std::string& file) const { return *read_small_file(path(file)); }
  void write(const std::string& file, std::string_view text) const {
    CHECK(write_private_file(path(file), text).ok());
  }

  TempDirectory directory;
  KeptLog log;
  std::vector<AuditEvent> events;
  uint64_t now_ms =
      static_cast<uint64_t>(std::chrono::system_clock::to_time_t(std::chrono::system_clock::now())) * 1000;
};

inline bool mentions(const Status& status, std::string_view words) {
  return status.message().find(words) != std::string::npos;
}

}  // namespace ringkv
