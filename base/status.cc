#include "ringkv/status.h"

#include <cstdio>
#include <cstdlib>

namespace ringkv {

std::string_view name_of(StatusCode code) {
  switch (code) {
    case StatusCode::kOk:
      return "OK";
    case StatusCode::kNotFound:
      return "NOT_FOUND";
    case StatusCode::kInvalidArgument:
      return "INVALID_ARGUMENT";
    case StatusCode::kTooLarge:
      return "TOO_LARGE";
    case StatusCode::kUnavailable:
      return "UNAVAILABLE";
    case StatusCode::kUnknownOutcome:
      return "UNKNOWN_OUTCOME";
    case StatusCode::kOverloaded:
      return "OVERLOADED";
    case StatusCode::kTooManySiblings:
      return "TOO_MANY_SIBLINGS";
    case StatusCode::kStaleEpoch:
      return "STALE_EPOCH";
    case StatusCode::kForbidden:
      return "FORBIDDEN";
    case StatusCode::kCorruption:
      return "CORRUPTION";
    case StatusCode::kOutOfSpace:
      return "OUT_OF_SPACE";
    case StatusCode::kConditionFailed:
      return "CONDITION_FAILED";
  }
  return "UNKNOWN_CODE";
}

Status not_found(std::string message) { return {StatusCode::kNotFound, std::move(message)}; }
Status invalid_argument(std::string message) { return {StatusCode::kInvalidArgument, std::move(message)}; }
Status too_large(std::string message) { return {StatusCode::kTooLarge, std::move(message)}; }
Status unavailable(std::string message) { return {StatusCode::kUnavailable, std::move(message)}; }
Status unknown_outcome(std::string message) { return {StatusCode::kUnknownOutcome, std::move(message)}; }
Status overloaded(std::string message) { return {StatusCode::kOverloaded, std::move(message)}; }
Status too_many_siblings(std::string message) { return {StatusCode::kTooManySiblings, std::move(message)}; }
Status forbidden(std::string message) { return {StatusCode::kForbidden, std::move(message)}; }
Status corruption(std::string message) { return {StatusCode::kCorruption, std::move(message)}; }
Status out_of_space(std::string message) { return {StatusCode::kOutOfSpace, std::move(message)}; }
Status condition_failed(std::string message, uint64_t revision) {
  return Status(StatusCode::kConditionFailed, std::move(message)).with_revision(revision);
}

void abort_on_failed_result(const Status& why) {
  std::fprintf(stderr, "ringkv: the value of a failed Result was read; check ok() first. Its status: %s\n",
               why.to_string().c_str());
  std::abort();
}

struct Status::Details {
  std::string message;
  std::string operation_id = {};
  StatusReason reason = StatusReason::kNone;
  uint64_t revision = 0;
  std::optional<size_t> index = {};
};

Status::Status(StatusCode code, std::string message) : code_(code) {
  if (!message.empty()) details_ = std::make_shared<const Details>(Details{std::move(message)});
}

const std::string& Status::message() const {
  static const std::string none;
  return details_ == nullptr ? none : details_->message;
}

Status Status::with_message(std::string message) const {
  Status reworded = *this;
  reworded.details_ = std::make_shared<const Details>(
      Details{std::move(message), operation_id(), reason(), revision(), index()});
  return reworded;
}

StatusReason Status::reason() const { return details_ == nullptr ? StatusReason::kNone : details_->reason; }

Status Status::with_reason(StatusReason reason) const {
  if (ok() || reason == this->reason()) return *this;
  Status explained = *this;
  explained.details_ =
      std::make_shared<const Details>(Details{message(), operation_id(), reason, revision(), index()});
  return explained;
}

const std::string& Status::operation_id() const {
  static const std::string none;
  return details_ == nullptr ? none : details_->operation_id;
}

Status Status::with_operation_id(std::string operation_id) const {
  Status named = *this;
  named.details_ = std::make_shared<const Details>(
      Details{message(), std::move(operation_id), reason(), revision(), index()});
  return named;
}

uint64_t Status::revision() const { return details_ == nullptr ? 0 : details_->revision; }

Status Status::with_revision(uint64_t revision) const {
  if (revision == this->revision()) return *this;
  Status revised = *this;
  revised.details_ =
      std::make_shared<const Details>(Details{message(), operation_id(), reason(), revision, index()});
  return revised;
}

std::optional<size_t> Status::index() const { return details_ == nullptr ? std::nullopt : details_->index; }

Status Status::with_index(size_t index) const {
  Status indexed = *this;
  indexed.details_ =
      std::make_shared<const Details>(Details{message(), operation_id(), reason(), revision(), index});
  return indexed;
}

std::string Status::to_string() const {
  if (ok()) return "OK";
  return std::string(name_of(code_)) + ": " + message();
}

}  // namespace ringkv
