#include "ringkv/store.h"

#include "base/requests/atomic_codec.h"
#include "base/requests/client_message.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "client/api/calls/awaited_store.h"
#include "client/api/calls/reply_result.h"
#include "client/api/calls/request_timeout.h"
#include "client/api/keys/atomic_reply.h"
#include "client/api/keys/batch.h"
#include "client/api/keys/modify.h"
#include "client/api/keys/scan_call.h"
#include "client/api/keys/update_reply.h"
#include "ringkv/bucket.h"

namespace ringkv {
namespace {

Result<ClientRequest> write_request(std::string_view key, WriteChange change, const PutOptions& options) {
  ClientPut put;
  put.bucket = options.bucket;
  put.key = key;
  put.change = std::move(change);
  if (options.context) put.context = options.context->bytes();
  put.w = options.w;
  put.durability = options.durability;
  put.primary = options.primary;
  put.read_first = options.read_first;
  put.if_revision = options.if_revision;
  put.scope.scope = options.scope;
  if (!put.is_delete()) put.default_expires_at_ms = options.default_expires_at_ms;
  if (options.ttl) {
    if (options.ttl->count() <= 0)
      return invalid_argument(cat("key ", display_key(key), ": the ttl must be longer than 0"));
    put.ttl_ms = static_cast<uint64_t>(options.ttl->count());
  }
  if (!options.operation_id.empty()) {
    const auto name = operation_name_from(options.operation_id);
    if (!name) {
      return invalid_argument(cat("'", escaped(options.operation_id),
                                  "' isn't an operation id; it has the form CLIENT.NUMBER@BOOT, as in the "
                                  "error message of the original write"));
    }
    put.operation = name->operation;
    put.first_tried = name->boot;
  }
  return ClientRequest{std::move(put), timeout_from(options.timeout)};
}

Result<ClientRequest> put_request(std::string_view key, std::string_view value, const PutOptions& options) {
  return write_request(key, PutValue{std::string(value)}, options);
}

Result<ClientRequest> remove_request(std::string_view key, const PutOptions& options) {
  return write_request(key, Delete(), options);
}

Result<ClientRequest> update_request(std::string_view key, const std::vector<Operation>& operations,
                                     const UpdateOptions& options) {
  return write_request(key, EncodedUpdate{encode_update(operations, options.keep_going)},
                       {.bucket = options.bucket,
                        .w = options.w,
                        .durability = options.durability,
                        .primary = options.primary,
                        .operation_id = options.operation_id,
                        .timeout = options.timeout,
                        .if_revision = options.if_revision,
                        .scope = options.scope});
}

Result<ClientRequest> atomic_request(const std::vector<AtomicEntry>& entries, const AtomicOptions& options) {
  Result<ClientPut> put = atomic_put(entries, options.bucket);
  if (!put.ok()) return put.status();
  return write_request(
      put->key, std::move(put->change),
      {.bucket = put->bucket, .operation_id = options.operation_id, .timeout = options.timeout});
}

Result<ClientRequest> get_request(std::string_view key, const GetOptions& options, bool values) {
  ClientGet get{.bucket = options.bucket,
                .key = std::string(key),
                .r = options.r,
                .values = values,
                .scope = {options.scope},
                .entries = options.entries};
  if (Status status = check_entry_names(get); !status.ok()) return status;
  return ClientRequest{std::move(get), timeout_from(options.timeout)};
}

Result<bool> existence_from(ClientReply reply) {
  const Result<ExistsAnswer> answer = result_from<ExistsAnswer>(std::move(reply));
  if (!answer.ok()) return answer.status();
  return answer->found;
}

ClientRequest awaited(ClientRequest request) {
  request.caller_waits = true;
  return request;
}

}  // namespace

// Only users' programs call this function. It takes the last id, because the message begins with the key,
// which may look like anything.
std::string operation_id_in(const Status& status) {
  if (!status.operation_id().empty()) return status.operation_id();
  constexpr std::string_view kMark = "operation id ";
  const std::string& message = status.message();
  const size_t mark = message.rfind(kMark);
  if (status.code() != StatusCode::kUnknownOutcome || mark == std::string::npos) return "";
  const size_t start = mark + kMark.size();
  const std::string id =
      message.substr(start, message.find_first_not_of("0123456789abcdef.@", start) - start);
  return operation_name_from(id) ? id : "";
}

Bucket Store::bucket(std::string name) { return {*this, std::move(name)}; }

void Store::put(std::string_view key, std::string_view value, const PutOptions& options,
                Callback<PutReceipt> done) {
  Result<ClientRequest> request = put_request(key, value, options);
  if (!request.ok()) return done(request.status());
  submit(std::move(*request),
         [done = std::move(done)](ClientReply reply) { done(result_from<PutReceipt>(std::move(reply))); });
}

void Store::remove(std::string_view key, const PutOptions& options, Callback<PutReceipt> done) {
  Result<ClientRequest> request = remove_request(key, options);
  if (!request.ok()) return done(request.status());
  submit(std::move(*request),
         [done = std::move(done)](ClientReply reply) { done(result_from<PutReceipt>(std::move(reply))); });
}

void Store::get(std::string_view key, const GetOptions& options, Callback<GetResult> done) {
  Result<ClientRequest> request = get_request(key, options, true);
  if (!request.ok()) return done(request.status());
  submit(*std::move(request),
         [done = std::move(done)](ClientReply reply) { done(result_from<GetResult>(std::move(reply))); });
}

void Store::update(std::string_view key, const std::vector<Operation>& operations,
                   const UpdateOptions& options, Callback<UpdateResult> done) {
  Result<ClientRequest> request = update_request(key, operations, options);
  if (!request.ok()) return done(request.status());
  submit(std::move(*request), [count = operations.size(), done = std::move(done)](ClientReply reply) {
    done(update_result_from(std::move(reply), count));
  });
}

Result<UpdateResult> Store::update(std::string_view key, const std::vector<Operation>& operations,
                                   const UpdateOptions& options) {
  Result<ClientRequest> request = update_request(key, operations, options);
  if (!request.ok()) return request.status();
  return update_result_from(
      await_reply(*this, [&](auto done) { submit(awaited(*std::move(request)), std::move(done)); }),
      operations.size());
}

void Store::atomic(const std::vector<AtomicEntry>& entries, const AtomicOptions& options,
                   Callback<AtomicResult> done) {
  Result<ClientRequest> request = atomic_request(entries, options);
  if (!request.ok()) return done(request.status());
  submit(std::move(*request), [count = entries.size(), done = std::move(done)](ClientReply reply) {
    done(atomic_result_from(std::move(reply), count));
  });
}

Result<AtomicResult> Store::atomic(const std::vector<AtomicEntry>& entries, const AtomicOptions& options) {
  Result<ClientRequest> request = atomic_request(entries, options);
  if (!request.ok()) return request.status();
  return atomic_result_from(
      await_reply(*this, [&](auto done) { submit(awaited(*std::move(request)), std::move(done)); }),
      entries.size());
}

Result<int64_t> Store::increment(std::string_view key, int64_t amount, const UpdateOptions& options) {
  return AwaitedStore(*this).increment(key, amount, options).run();
}

Result<PutReceipt> Store::put(std::string_view key, std::string_view value, const PutOptions& options) {
  Result<ClientRequest> request = put_request(key, value, options);
  if (!request.ok()) return request.status();
  return result_from<PutReceipt>(
      await_reply(*this, [&](auto done) { submit(awaited(*std::move(request)), std::move(done)); }));
}

Result<PutReceipt> Store::remove(std::string_view key, const PutOptions& options) {
  Result<ClientRequest> request = remove_request(key, options);
  if (!request.ok()) return request.status();
  return result_from<PutReceipt>(
      await_reply(*this, [&](auto done) { submit(awaited(*std::move(request)), std::move(done)); }));
}

Result<GetResult> Store::get(std::string_view key, const GetOptions& options) {
  Result<ClientRequest> request = get_request(key, options, true);
  if (!request.ok()) return request.status();
  return result_from<GetResult>(
      await_reply(*this, [&](auto done) { submit(awaited(*std::move(request)), std::move(done)); }));
}

Result<bool> Store::exists(std::string_view key, const GetOptions& options) {
  Result<ClientRequest> request = get_request(key, options, false);
  if (!request.ok()) return request.status();
  return existence_from(
      await_reply(*this, [&](auto done) { submit(awaited(*std::move(request)), std::move(done)); }));
}

void Store::start_exists(std::string_view key, const GetOptions& options, Callback<bool> done) {
  Result<ClientRequest> request = get_request(key, options, false);
  if (!request.ok()) return done(request.status());
  submit(*std::move(request),
         [done = std::move(done)](ClientReply reply) { done(existence_from(std::move(reply))); });
}

Result<ScanPage> Store::scan(const ScanOptions& options) {
  return result_from<ScanPage>(
      await_reply(*this, [&](auto done) { submit(scan_request(options), std::move(done)); }));
}

WaitHandle Store::scan(const ScanOptions& options, Callback<ScanPage> done) {
  auto on_reply = [done = std::move(done)](ClientReply reply) {
    done(result_from<ScanPage>(std::move(reply)));
  };
  if (options.wait.count() != 0) return submit_wait(scan_request(options), std::move(on_reply));
  submit(scan_request(options), std::move(on_reply));
  return {};
}

std::vector<Result<GetResult>> Store::get_many(const std::vector<std::string>& keys,
                                               const GetOptions& options) {
  return get_batch(AwaitedStore(*this), keys, options).run();
}

std::vector<Result<PutReceipt>> Store::put_many(const std::vector<PutEntry>& entries,
                                                const PutOptions& options) {
  return put_batch(AwaitedStore(*this), entries, options).run();
}

Result<PutReceipt> Store::modify(std::string_view key, const Modifier& function,
                                 const ModifyOptions& options) {
  return read_and_modify(AwaitedStore(*this), key, function, options).run();
}

}  // namespace ringkv
