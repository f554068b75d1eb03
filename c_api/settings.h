// The handles that a C caller fills in step by step: options and batches.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/limits.h"
#include "base/text.h"
#include "c_api/cancellation.h"
#include "c_api/errors.h"
#include "ringkv/atomic.h"
#include "ringkv/c.h"
#include "ringkv/client.h"
#include "ringkv/options.h"
#include "ringkv/store.h"
#include "ringkv/wait.h"

namespace ringkv::c_api {

// A value that setters change. It remembers the first setter that failed, so that no call can run with only
// a part of what its caller asked for.
template <class T>
class Settings {
 public:
  Settings() = default;
  Settings(const Settings&) = delete;
  Settings& operator=(const Settings&) = delete;
  ~Settings() { ringkv_error_free(failure_); }

  // `setter` is the name of the exported function.
  template <class Change>
  ringkv_code_t change(const char* setter, const Change& change) {
    if (failure_ != nullptr) return failure_->code;
    last_setter_ = setter;
    return guarded(&failure_, [&] { change(value_); });
  }

  void fail_for_lack_of_memory() {
    last_setter_ = "creating the options";
    failure_ = new ringkv_error_t{.code = RINGKV_INTERNAL, .message = "out of memory"};
  }

  // Throws if a setter has failed.
  const T& checked() const {
    if (failure_ == nullptr) return value_;
    throw ringkv_error_t{.code = failure_->code,
                         .message = cat(last_setter_, ": ", failure_->message),
                         .index = failure_->index};
  }

 private:
  T value_;
  ringkv_error_t* failure_ = nullptr;  // owned
  const char* last_setter_ = "";
};

// The handle that callers get when memory runs out. It is made when the library is loaded, and never freed.
template <class Handle>
[[gnu::visibility("hidden")]] inline Handle* const kFailedOptions = [] {
  auto* options = new Handle();
  options->fail_for_lack_of_memory();
  return options;
}();

// It doesn't return NULL, because a call would take that for the defaults and ignore all setters.
template <class Handle>
Handle* create_options() {
  auto* options = create<Handle>();
  return options != nullptr ? options : kFailedOptions<Handle>;
}

template <class Handle>
void free_options(Handle* options) {
  if (options != kFailedOptions<Handle>) delete options;
}

template <class T, class Change>
ringkv_code_t set(Settings<T>* settings, const char* setter, const Change& change) {
  return settings == nullptr ? RINGKV_INVALID_ARGUMENT : settings->change(setter, change);
}

template <class T>
const T& or_defaults(const Settings<T>* settings) {
  // The defaults are never destroyed, because other threads may still make calls while the process exits.
  static const T* const defaults = new T();
  return settings == nullptr ? *defaults : settings->checked();
}

// The limit keeps the duration from overflowing when it is converted to nanoseconds.
inline std::chrono::milliseconds duration_from(uint64_t ms) {
  if (ms > kTtlMillisecondsMax) refuse(RINGKV_INVALID_ARGUMENT, cat(ms, " ms is longer than 100 years"));
  return std::chrono::milliseconds(ms);
}

// The constants of ringkv/c.h have the numbers of the C++ enumerators, from 0 to `last`.
template <class Enum>
Enum enum_from(int number, Enum last) {
  if (number < 0 || number > static_cast<int>(last))
    refuse(RINGKV_INVALID_ARGUMENT, cat(number, " is not one of the constants for this option"));
  return static_cast<Enum>(number);
}

// NULL means no context, which differs from an empty one.
inline std::optional<Context> context_from(const char* data, size_t size) {
  if (data == nullptr && size == 0) return std::nullopt;
  return Context(std::string(bytes_from(data, size, "context")));
}

// The options of all kinds of request together.
struct RequestOptions {
  GetOptions for_get() const {
    return {.bucket = put.bucket, .r = r, .timeout = put.timeout, .scope = put.scope, .entries = entries};
  }

  ScanOptions for_scan(std::string_view prefix) const {
    if (!after.empty() && wait && wait->count() > 0)
      refuse(RINGKV_INVALID_ARGUMENT, "a scan with a wait takes no cursor; give it a range instead");
    return {.bucket = put.bucket,
            .prefix = std::string(prefix),
            .after = after,
            .limit = page_size,
            .values = !keys_only,
            .timeout = put.timeout,
            .from = from,
            .until = until,
            .reverse = reverse,
            .wait = wait.value_or(std::chrono::milliseconds(0)),
            .scope = put.scope,
            .index = index};
  }

  CountOptions for_count(std::string_view prefix) const {
    if (!from.empty() || !until.empty() || !index.name.empty() || !after.empty())
      refuse(RINGKV_INVALID_ARGUMENT, "a count takes no range, index or cursor; scan the keys instead");
    return {.bucket = put.bucket, .prefix = std::string(prefix), .timeout = put.timeout, .scope = put.scope};
  }

  WatchOptions for_watch(std::string_view cursor) const {
    WatchOptions watch{.bucket = put.bucket, .after = std::string(cursor), .timeout = put.timeout};
    if (wait) watch.wait = *wait;
    return watch;
  }

  ModifyOptions for_modify() const {
    // Other options that don't apply are ignored. Ignoring a condition could overwrite what the caller meant
    // to protect.
    if (put.if_revision)
      refuse(RINGKV_INVALID_ARGUMENT,
             "modify takes no if_revision; its condition is the revision that it reads");
    return {.bucket = put.bucket,
            .r = r,
            .w = put.w,
            .durability = put.durability,
            .primary = put.primary,
            .ttl = put.ttl,
            .timeout = put.timeout,
            .attempts = attempts,
            .scope = put.scope};
  }

  UpdateOptions for_update() const {
    return {.bucket = put.bucket,
            .w = put.w,
            .durability = put.durability,
            .primary = put.primary,
            .operation_id = put.operation_id,
            .keep_going = keep_going,
            .timeout = put.timeout,
            .if_revision = put.if_revision,
            .scope = put.scope};
  }

  AtomicOptions for_atomic() const {
    if (put.if_revision || put.context)
      refuse(
          RINGKV_INVALID_ARGUMENT,
          "the options of an atomic write take no if_revision or context; use ringkv_atomic_set_if_revision");
    return {.bucket = put.bucket, .operation_id = put.operation_id, .timeout = put.timeout};
  }

  TransactOptions for_transact() const {
    const AtomicOptions atomic = for_atomic();
    if (!atomic.operation_id.empty())
      refuse(RINGKV_INVALID_ARGUMENT,
             "transact takes no operation id, because its function would make a new write");
    return {.bucket = atomic.bucket, .timeout = atomic.timeout};
  }

  PutOptions put;
  uint32_t r = 0;
  uint32_t page_size = 0;
  uint32_t attempts = ModifyOptions().attempts;
  bool keys_only = false;
  bool keep_going = false;
  std::string from;
  std::string until;
  bool reverse = false;
  std::optional<std::chrono::milliseconds> wait;  // Watches and scans have different defaults.
  IndexQuery index;
  std::string after;                 // for scans
  std::vector<std::string> entries;  // for gets
};

// Unlike the C++ options, these have no default node.
struct ConnectOptions : ClientOptions {
  ConnectOptions() { nodes.clear(); }
};

}  // namespace ringkv::c_api

struct ringkv_options_t : ringkv::c_api::Settings<ringkv::Options> {
  std::atomic<bool> cancelled = false;
};
struct ringkv_client_options_t : ringkv::c_api::Settings<ringkv::c_api::ConnectOptions> {};
struct ringkv_request_options_t : ringkv::c_api::Settings<ringkv::c_api::RequestOptions> {
  // Scans share the cancellation, because they may outlive their options.
  const std::shared_ptr<ringkv::c_api::Cancellation> cancellation =
      std::make_shared<ringkv::c_api::Cancellation>();
};
struct ringkv_batch_t : ringkv::c_api::Settings<std::vector<ringkv::PutEntry>> {};
struct ringkv_operations_t : ringkv::c_api::Settings<std::vector<ringkv::Operation>> {};
struct ringkv_atomic_t : ringkv::c_api::Settings<std::vector<ringkv::AtomicEntry>> {};
struct ringkv_wait_options_t : ringkv::c_api::Settings<ringkv::WaitOptions> {
  std::atomic<bool> cancelled = false;
};

namespace ringkv::c_api {

// A call without options gets a cancellation that nobody else has.
inline std::shared_ptr<Cancellation> cancellation_of(const ringkv_request_options_t* options) {
  return options == nullptr ? std::make_shared<Cancellation>() : options->cancellation;
}

}  // namespace ringkv::c_api
