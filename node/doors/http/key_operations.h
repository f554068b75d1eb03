// Gets and writes of keys with their HTTP responses. All routes that read or write keys share them.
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
#include "node/doors/http/http_call.h"
#include "node/doors/http/preconditions.h"
#include "node/doors/present_ring.h"
#include "ringkv/atomic.h"

namespace ringkv {

// The key in the path, or in the parameter key_b64 if the path has none.
Result<std::string> key_of_call(HttpCall& call);

// A context in kvctl's spelling, or "none", which replaces nothing.
Result<std::string> context_from_text(std::string_view text);

// Reads the headers that a put, a delete and an update share. A Ringkv-Operation-Id gives `put` its id, and
// makes it a repetition unless it begins with "new". If-Match or If-None-Match gives it a condition.
Status read_shared_write_headers(const HttpRequest& request, ClientPut& put);

// Refuses the headers of a write that promise what ringkv can't do.
Status check_unsupported_headers(const HttpRequest& request);

// Reads the parameters that all writes of a call share: bucket, w, durability, primary and scope.
ClientPut write_settings_of(Parameters& parameters);
// Reads bucket, r and scope.
ClientGet read_settings_of(Parameters& parameters);
// Reads the parameter scope. An HTTP client is always in the site of the node that it asks.
AskedScope asked_scope_of(Parameters& parameters);

// For the requests about keys, a bucket that doesn't exist is a 400, so that 404 always means "no such key".
HttpResponse key_error_response(const Status& status);

// Adds the header Server-Timing. It has the stage `queue`, and each other stage that took any time.
HttpResponse with_timing(const RequestTiming& timing, HttpResponse response);

// Estimates what a key's values, and the entries of its hash or set, add to an answer before base64.
size_t answer_bytes_of(const std::vector<std::string>& values, const std::vector<ValueEntry>& entries);

class KeyOperations {
 public:
  enum class Format : uint8_t { kRaw, kJson };
  using Respond = std::function<void(HttpResponse)>;
  // May refuse a result before the time is spent to encode it.
  using Admit = std::function<Status(const GetResult&)>;

  KeyOperations(Random& random, PresentRing ring) : operation_ids_(random), ring_(std::move(ring)) {}

  // `preconditions` count only in a consistent bucket. `value_bytes` cuts the values of Format::kJson.
  static void get(const HttpCall& call, ClientGet get, Duration timeout, Format format,
                  Preconditions preconditions, Respond respond, Admit admit = {},
                  std::optional<size_t> value_bytes = {});
  // Gives the write an operation id, unless it has one.
  void write(const HttpCall& call, ClientPut put, Duration timeout, Respond respond);
  // The same for an update. `put` holds its key and its settings.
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
