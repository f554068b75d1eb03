#include "c_api/errors.h"

#include <exception>
#include <new>
#include <string>

#include "base/option_names.h"
#include "ringkv/store.h"

namespace ringkv::c_api {
namespace {

// The C codes below 100 are the numbers of StatusCode.
static_assert(static_cast<int>(StatusCode::kUnknownOutcome) == RINGKV_UNKNOWN_OUTCOME);
static_assert(static_cast<int>(StatusCode::kOutOfSpace) == RINGKV_OUT_OF_SPACE);
static_assert(static_cast<int>(StatusCode::kConditionFailed) == RINGKV_CONDITION_FAILED);
static_assert(static_cast<int>(StatusReason::kOutOfBounds) == RINGKV_REASON_OUT_OF_BOUNDS);
static_assert(static_cast<int>(StatusReason::kAtomicUnsupported) == RINGKV_REASON_ATOMIC_UNSUPPORTED);
static_assert(static_cast<int>(StatusReason::kIndexBuilding) == RINGKV_REASON_INDEX_BUILDING);
static_assert(static_cast<int>(StatusReason::kDropUnconfirmed) == RINGKV_REASON_DROP_UNCONFIRMED);

// These are handed out when there is no memory for a new error. The message is short enough to need none.
ringkv_error_t* static_error(ringkv_code_t code) {
  static ringkv_error_t failed{.code = RINGKV_INTERNAL, .message = "out of memory"};
  static ringkv_error_t unknown{.code = RINGKV_UNKNOWN_OUTCOME, .message = "out of memory"};
  return code == RINGKV_UNKNOWN_OUTCOME ? &unknown : &failed;
}

ringkv_error_t caught_error(ringkv_code_t unexpected) {
  try {
    throw;
  } catch (ringkv_error_t& refusal) {
    return std::move(refusal);
  } catch (const std::exception& exception) {
    return {.code = unexpected, .message = std::string("a C++ exception was caught: ") + exception.what()};
  } catch (...) {
    return {.code = unexpected, .message = "a C++ exception of an unknown type was caught"};
  }
}

}  // namespace

ringkv_error_t error_from(const Status& status) {
  return {.code = static_cast<ringkv_code_t>(status.code()),
          .message = status.message(),
          .operation_id = status.operation_id(),
          .revision = status.revision(),
          .reason = status.reason(),
          .index = status.index()};
}

void refuse(ringkv_code_t code, std::string message) {
  const StatusReason reason = code == RINGKV_CLOSED ? StatusReason::kStoreClosed : StatusReason::kNone;
  throw ringkv_error_t{.code = code, .message = std::move(message), .reason = reason};
}

void refuse_cancelled_wait(std::string message) {
  throw ringkv_error_t{
      .code = RINGKV_CANCELLED, .message = std::move(message), .reason = StatusReason::kWaitCancelled};
}

void require_ok(const Status& status) {
  if (!status.ok()) throw error_from(status);
}

std::string_view text_from(const char* text, std::string_view name) { return &required(text, name); }

std::string_view bytes_from(const char* data, size_t size, std::string_view name) {
  if (size == 0) return "";
  return {&required(data, name), size};
}

ringkv_code_t report_exception(ringkv_error_t** error, ringkv_code_t unexpected) noexcept {
  try {
    ringkv_error_t caught = caught_error(unexpected);
    const ringkv_code_t code = caught.code;
    if (error != nullptr) *error = new ringkv_error_t(std::move(caught));
    return code;
  } catch (...) {
    if (error != nullptr) *error = static_error(unexpected);
    return unexpected;
  }
}

}  // namespace ringkv::c_api

const char* ringkv_code_name(ringkv_code_t code) {
  if (code == RINGKV_CLOSED) return "CLOSED";
  if (code == RINGKV_CANCELLED) return "CANCELLED";
  if (code == RINGKV_INTERNAL) return "INTERNAL";
  if (code < RINGKV_OK || code > RINGKV_CONDITION_FAILED) return "?";
  return ringkv::name_of(static_cast<ringkv::StatusCode>(code)).data();  // a string literal
}

ringkv_code_t ringkv_error_code(const ringkv_error_t* error) { return error ? error->code : RINGKV_OK; }

int ringkv_error_outcome(const ringkv_error_t* error) {
  if (error == nullptr) return RINGKV_OUTCOME_OK;
  return error->code == RINGKV_UNKNOWN_OUTCOME ? RINGKV_OUTCOME_UNKNOWN : RINGKV_OUTCOME_FAILED;
}

const char* ringkv_error_message(const ringkv_error_t* error) {
  return error ? error->message.c_str() : nullptr;
}

const char* ringkv_error_operation_id(const ringkv_error_t* error) {
  return error ? error->operation_id.c_str() : nullptr;
}

uint64_t ringkv_error_revision(const ringkv_error_t* error) { return error ? error->revision : 0; }

int ringkv_error_reason(const ringkv_error_t* error) { return error ? static_cast<int>(error->reason) : 0; }

int64_t ringkv_error_index(const ringkv_error_t* error) {
  return error && error->index ? static_cast<int64_t>(*error->index) : -1;
}

size_t ringkv_message_for_python(const char* message, char* text, size_t capacity) {
  try {
    const std::string reworded = ringkv::with_python_names(message == nullptr ? "" : message);
    if (text != nullptr && reworded.size() <= capacity) reworded.copy(text, reworded.size());
    return reworded.size();
  } catch (const std::bad_alloc&) {
    return 0;
  }
}

void ringkv_error_free(ringkv_error_t* error) {
  if (error != nullptr && error != ringkv::c_api::static_error(error->code)) delete error;
}
