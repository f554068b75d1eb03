// Reads and writes keys, and builds the HTTP responses. All routes that read or write keys use this code.
//
// HTTP has no session: a write without a context reads first, so it follows every acknowledged write.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/environment/random.h"
#include "base/requests/client_message.h"
#include "base/requests/update_codec.h"
#include "client/api/calls/operation_ids.h"
#include "ports/http/http_call.h"
#include "ports/http/preconditions.h"
#include "ports/present_ring.h"
#include "ringkv/atomic.h"

namespace ringkv {

// Returns the key in the path, or the parameter key_b64 if the path has no key.
Result<std::string> key_of_call(HttpCall& call);

// Parses a context in the format that kvctl uses. The text "none" gives a context that replaces no version.
Result<std::string> context_from_text(std::string_view text);

// Reads the headers that a put, a delete and an update share. Ringkv-Operation-Id sets the operation id of
// `put`, and marks `put` as a retry unless the id begins with "new". If-Match or If-None-Match sets its
// condition.
Status read_shared_write_headers(const HttpRequest& request, ClientPut& put);

// Refuses a write whose headers ask for something that ringkv doesn't support.
Status check_unsupported_headers(const HttpRequest& request);

// Reads the parameters that all writes of a call share: bucket, w, durability, primary and scope.
ClientPut write_settings_of(Parameters& parameters);
// Reads bucket, r and scope.
ClientGet read_settings_of(Parameters& parameters);
// Reads the parameter scope. An HTTP client is always in the site of the node that it asks.
AskedScope asked_scope_of(Parameters& parameters);

// Builds the error response for a request about keys. A missing bucket gives 400, so that 404 always means
// "no such key".
HttpResponse key_error_response(const Status& status);

// Adds the header Server-Timing. It has the stage `queue`, and each other stage that took any time.
HttpResponse with_timing(const RequestTiming& timing, HttpResponse response);

// Estimates what a key's values, and the entries of its hash or set, add to an answer before base64.
size_t answer_bytes_of(const std::vector<std::string>& values, const std::vector<ValueEntry>& entries);

class KeyOperations {
 public:
  enum class Format : uint8_t { kRaw, kJson };
  using Respond = std::function<void(HttpResponse)>;
  // This callback may refuse a result before time is spent on encoding it.
  using Admit = std::function<Status(const GetResult&)>;

  KeyOperations(Random& random, PresentRing ring) : operation_ids_(random), ring_(std::move(ring)) {}

  // `preconditions` apply only in a consistent bucket. `value_bytes` truncates the values of Format::kJson.
  static void get(const HttpCall& call, ClientGet get, Duration timeout, Format format,
                  Preconditions preconditions, Respond respond, Admit admit = {},
                  std::optional<size_t> value_bytes = {});
  // Gives the write an operation id, unless it has one.
  void write(const HttpCall& call, ClientPut put, Duration timeout, Respond respond);
  // Like write(), for an update. `put` holds the update's key and settings.
  void update(const HttpCall& call, ClientPut put, const Update& update, Duration timeout, Respond respond);
  // Makes an atomic write, and answers the call. `bucket` is for the entries that name none.
  void atomic(const HttpCallPtr& call, std::vector<AtomicEntry> entries, std::string_view bucket,
              Duration timeout);

 private:
  void submit_write(const HttpCall& call, ClientPut put, size_t operations, Duration timeout,
                    Respond respond);

  OperationIds operation_ids_;
  const PresentRing ring_;
};

}  // namespace ringkv
