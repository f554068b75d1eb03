// These helpers report the C API's errors, check its arguments, and keep exceptions from reaching the caller.
//
// Inside this folder, a refusal is thrown as a ringkv_error_t. Each exported function that can fail runs its
// body through guarded(), which turns whatever was thrown into a code.
#pragma once

#include <cxxabi.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "ringkv/c.h"
#include "ringkv/status.h"

struct ringkv_error_t {
  ringkv_code_t code = RINGKV_OK;
  std::string message;
  std::string operation_id;
  uint64_t revision = 0;  // the key's revision, if a condition was false
  ringkv::StatusReason reason = ringkv::StatusReason::kNone;
  std::optional<size_t> index = {};  // the entry of an atomic write that caused the error
};

namespace ringkv::c_api {

ringkv_error_t error_from(const Status& status);

[[noreturn]] void refuse(ringkv_code_t code, std::string message);
[[noreturn]] void refuse_cancelled_wait(std::string message = "the wait was cancelled");
// Throws unless the status is OK.
void require_ok(const Status& status);

template <class T>
T value_of(Result<T> result) {
  require_ok(result.status());
  return *std::move(result);
}

// `name` is the name of the parameter in ringkv/c.h.
template <class T>
T& required(T* pointer, std::string_view name) {
  if (pointer == nullptr) refuse(RINGKV_INVALID_ARGUMENT, std::string(name) + " must not be NULL");
  return *pointer;
}
std::string_view text_from(const char* text, std::string_view name);
std::string_view bytes_from(const char* data, size_t size, std::string_view name);

// Resets an output parameter, if the caller gave one.
template <class T>
void clear_output(T* output) {
  if (output != nullptr) *output = {};
}

// Must be called in a catch block. `unexpected` is the code for an exception that is not a refusal.
ringkv_code_t report_exception(ringkv_error_t** error, ringkv_code_t unexpected) noexcept;

// A write passes RINGKV_UNKNOWN_OUTCOME as `unexpected`, because memory may run out after it was sent.
// A forced unwind has no exception object, so the sanitizer would report its handler for a null reference.
template <class Body>
__attribute__((no_sanitize("undefined"))) ringkv_code_t guarded(ringkv_error_t** error, const Body& body,
                                                                ringkv_code_t unexpected = RINGKV_INTERNAL) {
  clear_output(error);
  try {
    body();
    return RINGKV_OK;
#ifdef __GLIBCXX__
  } catch (const abi::__forced_unwind&) {
    // The thread is ending, for example by pthread_exit() in a callback. Swallowing this exception would
    // abort the process.
    throw;
#endif
  } catch (...) {
    return report_exception(error, unexpected);
  }
}

// Calls `function` before a write is sent. Nothing is written yet, so an exception from a C++ caller's
// function must not count as an unknown outcome.
template <class Function>
void call_before_write(const Function& function) {
  ringkv_error_t* thrown = nullptr;
  if (guarded(&thrown, function) == RINGKV_OK) return;
  const std::unique_ptr<ringkv_error_t, void (*)(ringkv_error_t*)> owned(thrown, ringkv_error_free);
  refuse(RINGKV_INTERNAL, owned->message);
}

// Returns a new handle, or NULL if memory ran out.
template <class Handle>
Handle* create() {
  Handle* handle = nullptr;
  guarded(nullptr, [&] { handle = new Handle(); });
  return handle;
}

}  // namespace ringkv::c_api
