// What an operation came to. The code says what the caller can do next, and the reason tells failures with
// the same code apart. The message is for people, and names the key, node or file and what to do.
//
// Three answers are never mixed up: ok, failed (nothing was written), unknown (it may have been).
#pragma once

#include <cstdint>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#pragma GCC visibility push(default)
namespace ringkv {

enum class StatusCode : uint8_t {
  kOk = 0,
  kNotFound,
  kInvalidArgument,
  kTooLarge,
  kUnavailable,     // nothing was written; try again, or elsewhere
  kUnknownOutcome,  // it may have been written; a retry with the same operation id tells
  kOverloaded,      // nothing was written; slow down
  kTooManySiblings,
  kStaleEpoch,
  kForbidden,
  kCorruption,
  kOutOfSpace,
  kConditionFailed,  // nothing was written; Status::revision() is the key's present revision
};

// "UNAVAILABLE" and so on: the names that people and JSON see.
std::string_view name_of(StatusCode code);

// Tells failures with the same code apart, so that no program has to read a message. Most failures have no
// reason. A later release may add reasons, and give one to a failure that has none now. The numbers are part
// of the client and peer protocols.
enum class StatusReason : uint8_t {
  kNone = 0,
  kWrongType = 1,           // An update, or a get of entries, does not fit the type of the key's value.
  kNoSuchBucket = 2,        // The request names a bucket that does not exist.
  kUpdatesUnsupported = 3,  // No error has this reason. The number is reserved.
  kMemberNotProved = 4,     // A cluster with TLS refuses a node that has not proved which member it is.
  kJoinToken = 5,           // The join token is missing, malformed, misplaced or refused.
  kStoreClosed = 6,         // The Db has been closed, so trying again can't help.
  kDialedPeerPort = 7,      // A client has connected to a node's peer port.
  kDialedHttpPort = 8,      // A client or a node has connected to an HTTP port.
  kHttpListenFailed = 9,    // Db::open can't listen on Options::http_address.
  kRespListenFailed = 10,   // Db::open can't listen on Options::resp_address.
  kConnectionFailed = 11,   // A node got no answer from another, because its connection failed.
  kWaitCancelled = 12,      // The caller has cancelled a wait or an asynchronous call.
  kCannotPropose = 13,  // This owner can't reach or join a majority for a consistent key. Another owner may.
  kOtherSite = 14,      // The request is local, and this node is not in the client's site.
  kOtherCluster = 15,   // The addresses that a Client knows now belong to another cluster.
  kBucketExists = 16,   // A bucket with that name, conflict rule and separator exists already.
  kNodeStopping = 17,   // The node is stopping, and takes no further request.
  kBucketFull = 18,     // The bucket has reached its size limit.
  kOutOfBounds = 19,    // An update's at_least or at_most is false. The code is CONDITION_FAILED.
  kAtomicUnsupported = 20,  // No supported release gives this reason.
  kAtomicTooLarge = 21,     // An atomic write has too many entries, or too many bytes in all.
  kCutLost = 22,            // The moment that an export reads is gone, so trying again can't help.
  kCutsUnsupported = 23,    // No error has this reason. The number is reserved.
  kNoSuchIndex = 24,        // The scan names an index that its bucket doesn't have.
  kIndexBuilding = 25,      // Too few members have finished building the index. Try again later.
  kNeedsPeerAddress = 26,   // Db::open has no peer address for a store whose cluster has other members.
  kCutBusy = 27,            // Other clients are taking or keeping moments. Try again in a second.
  kRecordTooLarge = 28,   // A scan has met a key whose siblings are too large to send. Replace or delete it.
  kOutcomeLost = 29,      // No repetition can tell whether the write was applied. Get the key to see.
  kNodeLeft = 30,         // The Db has left its cluster, or is about to, so trying again can't help.
  kDropUnconfirmed = 31,  // A bucket's name can't be reused yet, because a member may not know of its drop.
};

class [[nodiscard]] Status {
 public:
  Status() = default;  // ok
  Status(StatusCode code, std::string message);

  bool ok() const { return code_ == StatusCode::kOk; }
  StatusCode code() const { return code_; }
  const std::string& message() const;
  // Returns a copy that has this message, and the same code, reason, operation id, revision and index.
  Status with_message(std::string message) const;

  StatusReason reason() const;
  // Returns a copy that has this reason. An ok status stays as it is.
  Status with_reason(StatusReason reason) const;

  // Set when a put or delete ends with UNKNOWN_OUTCOME: the id by which the write can be repeated, for
  // PutOptions::operation_id. Otherwise it is empty.
  const std::string& operation_id() const;
  // Returns a copy that has this operation id.
  Status with_operation_id(std::string operation_id) const;

  // With CONDITION_FAILED, this is the revision that the key had. It is 0 for an absent key.
  uint64_t revision() const;
  // Returns a copy that has this revision.
  Status with_revision(uint64_t revision) const;

  // If one entry has made an atomic write fail, this is its position, counted from 0.
  std::optional<size_t> index() const;
  // Returns a copy that has this index.
  Status with_index(size_t index) const;

  // "UNAVAILABLE: key 'a': …", or "OK".
  std::string to_string() const;

  // Compares only the code and the message.
  friend bool operator==(const Status& a, const Status& b) {
    return a.code_ == b.code_ && a.message() == b.message();
  }

 private:
  struct Details;

  StatusCode code_ = StatusCode::kOk;
  // Nothing: empty. A request makes, moves and drops dozens that are ok.
  std::shared_ptr<const Details> details_;
};

// Cold: the compiler moves what leads to them out of the way of what goes well.
[[gnu::cold]] Status not_found(std::string message);
[[gnu::cold]] Status invalid_argument(std::string message);
[[gnu::cold]] Status too_large(std::string message);
[[gnu::cold]] Status unavailable(std::string message);
[[gnu::cold]] Status unknown_outcome(std::string message);
[[gnu::cold]] Status overloaded(std::string message);
[[gnu::cold]] Status too_many_siblings(std::string message);
[[gnu::cold]] Status forbidden(std::string message);
[[gnu::cold]] Status corruption(std::string message);
[[gnu::cold]] Status out_of_space(std::string message);
[[gnu::cold]] Status condition_failed(std::string message, uint64_t revision);

// For Result: prints `why` on standard error and aborts.
[[noreturn, gnu::cold]] void abort_on_failed_result(const Status& why);

// A value, or why there is none. Reading the value of a failed result prints its status and ends the process.
template <class T>
class [[nodiscard]] Result {
 public:
  Result(T&& value) : value_(std::move(value)) {}       // NOLINT: a value is a result
  Result(const T& value) : value_(value) {}             // NOLINT
  Result(Status status) : status_(std::move(status)) {  // NOLINT: an error is a result
    if (status_.ok()) std::abort();
  }

  bool ok() const { return value_.has_value(); }
  const Status& status() const { return status_; }

  T& operator*() & { return checked(); }
  const T& operator*() const& { return const_cast<Result*>(this)->checked(); }
  T operator*() && { return std::move(checked()); }
  T* operator->() { return &checked(); }
  const T* operator->() const { return &const_cast<Result*>(this)->checked(); }

 private:
  T& checked() {
    if (!value_) abort_on_failed_result(status_);
    return *value_;
  }

  Status status_;
  std::optional<T> value_;
};

}  // namespace ringkv
#pragma GCC visibility pop
