#include "ports/http/keys/key_operations.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "base/plants.h"
#include "base/requests/atomic_codec.h"
#include "base/requests/revision_context.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "client/api/calls/client_wording.h"
#include "client/api/json/json_document.h"
#include "client/api/keys/atomic_reply.h"
#include "client/api/keys/update_reply.h"
#include "ports/http/keys/value_cut.h"
#include "ports/slow/finished_request.h"
#include "ringkv/json.h"
#include "util/base64.h"
#include "util/value_entries.h"

namespace ringkv {
namespace {

// A longer context could not be sent back within the limit of the request's header.
constexpr size_t kContextInHeaderBytesMax = size_t{16} << 10;

void add_context_headers(const Context& context, HttpResponse& response) {
  if (const std::optional<uint64_t> revision = revision_in(context.bytes()))
    response.headers.push_back(entity_tag_header(*revision));
  if (!context.empty() && context.bytes().size() <= kContextInHeaderBytesMax)
    response.headers.push_back({"Ringkv-Context", base64(context.bytes())});
}

HttpResponse siblings_response(std::string_view key, const GetResult& got) {
  HttpResponse response = error_response(
      409, "SIBLINGS",
      cat("key ", display_key(key), " has ", got.values.size(),
          " concurrent values: merge them, and PUT the result with this context in Ringkv-Context"));
  Json body = Json::parse(response.body);
  for (const std::string& value : got.values) body["values"].push_back(base64(value));
  body["context"] = base64(got.context.bytes());
  response.body = one_line(body);
  return response;
}

// A browser must never show a stored value as a page of this origin.
HttpResponse raw_response(std::string value) {
  HttpResponse response{.content_type = "application/octet-stream", .body = std::move(value)};
  response.headers.reserve(8);
  response.headers.push_back({"Content-Disposition", "attachment"});
  response.headers.push_back({"Content-Security-Policy", "sandbox"});
  return response;
}

std::string cut_get_json(const NamedKey& key, GetResult& got, size_t value_bytes) {
  const ValueCut cut = cut_values(got.values, got.entries, value_bytes);
  JsonWriter out;
  out.begin_object();
  out.fields_of(to_json(key, got));
  cut.write_to(out);
  out.end_object();
  return out.take();
}

HttpResponse get_response(const NamedKey& key, KeyOperations::Format format,
                          std::optional<size_t> value_bytes, GetResult got) {
  if (format == KeyOperations::Format::kRaw && !has_only_utf8(got.entries)) {
    return error_response(invalid_argument(
        cat("key ", display_key(key.key), " is a ", name_of(got.type),
            " with bytes that are not UTF-8: add format=json to get its entries in base64")));
  }
  HttpResponse response;
  if (!got.found()) {
    response = error_response(not_found(cat("key ", display_key(key.key), " was not found")));
  } else if (format == KeyOperations::Format::kJson) {
    response.body = value_bytes ? cut_get_json(key, got, *value_bytes) : to_json(key, got);
  } else {
    response =
        got.values.size() > 1 ? siblings_response(key.key, got) : raw_response(std::move(got.values[0]));
    if (got.type != ValueType::kString) response.content_type = "application/json";
  }
  add_context_headers(got.context, response);
  response.headers.push_back({"Ringkv-Epoch", std::to_string(got.epoch)});
  if (got.found()) response.headers.push_back({"Ringkv-Type", std::string(name_of(got.type))});
  if (got.expires_at_ms != 0)
    response.headers.push_back({"Ringkv-Expires-At", std::to_string(got.expires_at_ms)});
  if (got.last_expires_at_ms != 0)
    response.headers.push_back({"Ringkv-Last-Expires-At", std::to_string(got.last_expires_at_ms)});
  if (got.unconfirmed) response.headers.push_back({"Ringkv-Unconfirmed", "true"});
  return response;
}

// Returns nothing if the get is to be answered as usual. A request that would get 404 ignores its conditions
// (RFC 9110, section 13.2.1).
std::optional<HttpResponse> precondition_response(const Preconditions& preconditions, const GetResult& got) {
  const std::optional<uint64_t> revision = revision_in(got.context.bytes());
  if (!revision || !got.found()) return std::nullopt;
  const Result<Preconditions::ReadVerdict> verdict = preconditions.judge_read(*revision);
  if (!verdict.ok()) return error_response(verdict.status());
  if (*verdict == Preconditions::ReadVerdict::kProceed) return std::nullopt;
  return HttpResponse{.status = kHttpNotModified, .headers = {entity_tag_header(*revision)}};
}

HttpResponse receipt_response(const PutReceipt& receipt, std::string body) {
  HttpResponse response{.body = std::move(body)};
  add_context_headers(receipt.context, response);
  response.headers.push_back({"Ringkv-Epoch", std::to_string(receipt.epoch)});
  response.headers.push_back({"Ringkv-Operation-Id", receipt.operation_id});
  return response;
}

HttpResponse wrong_type_response(const Status& status) {
  Json body = Json::parse(error_json(status));
  body["error"]["code"] = "WRONG_TYPE";
  return {.status = 409, .body = one_line(body)};
}

HttpResponse failed_write_response(const ClientPut& named, const Status& status, Boot answered_by) {
  HttpResponse response = key_error_response(status);
  if (!status.operation_id().empty()) {
    response.headers.push_back({"Ringkv-Operation-Id", status.operation_id()});
  } else if (const Boot boot = named.first_tried ? named.first_tried : answered_by) {
    response.headers.push_back({"Ringkv-Operation-Id", to_text(OperationName{named.operation, boot})});
  }
  return response;
}

void name_outcome(const ClientPut& named, ClientReply& reply) {
  if (planted(Plant::kFailHttpRepetition)) return name_operation(reply, named.operation, named.first_tried);
  if (named.first_tried) keep_repetition_unknown(named, reply);
  name_operation(reply, named.operation, named.first_tried);
}

// `operations` is how many an update has.
HttpResponse write_response(const ClientPut& named, size_t operations, ClientReply reply) {
  name_outcome(named, reply);
  const Boot answered_by = reply.boot;
  const auto* receipt = std::get_if<PutReceipt>(&reply.body);
  if (receipt == nullptr) return failed_write_response(named, reply.status, answered_by);
  if (!named.traits().has_results()) return receipt_response(*receipt, to_json(*receipt));
  const Result<UpdateResult> result = update_result_from(std::move(reply), operations);
  if (!result.ok()) return failed_write_response(named, result.status(), answered_by);
  return receipt_response(result->receipt, to_json(*result));
}

HttpResponse atomic_response(const ClientPut& named, const std::vector<AtomicEntry>& entries,
                             ClientReply reply) {
  name_outcome(named, reply);
  const Boot answered_by = reply.boot;
  const Result<AtomicResult> result = atomic_result_from(std::move(reply), entries.size());
  if (!result.ok()) return failed_write_response(named, result.status(), answered_by);
  HttpResponse response{.body = to_json(entries, *result)};
  response.headers.push_back({"Ringkv-Operation-Id", result->operation_id});
  return response;
}

// Reads "new ID", which a client sends with the first try of a write.
std::optional<OperationName> chosen_operation_of(const HttpRequest& request) {
  constexpr std::string_view kNew = "new ";
  const std::string* text = request.header("ringkv-operation-id");
  if (text == nullptr || !text->starts_with(kNew)) return std::nullopt;
  return operation_name_from(std::string_view(*text).substr(kNew.size()));
}

Status read_operation_id(const HttpRequest& request, ClientPut& put) {
  const std::string* text = request.header("ringkv-operation-id");
  if (text == nullptr) return {};
  const std::optional<OperationName> chosen = chosen_operation_of(request);
  const std::optional<OperationName> name = chosen ? chosen : operation_name_from(*text);
  if (!name) {
    return invalid_argument(
        cat("Ringkv-Operation-Id: ", display_key(*text),
            " isn't an id from an earlier answer, or of the form [new ]CLIENT.SEQUENCE@BOOT"));
  }
  put.operation = name->operation;
  if (!chosen) put.first_tried = name->boot;
  return {};
}

// The boot that an id names applies a repetition whose first try it has not seen. Therefore no other boot may
// take that first try.
std::optional<HttpResponse> wrong_boot_response(const HttpCall& call) {
  if (planted(Plant::kTakeForeignFirstTry)) return std::nullopt;
  const std::optional<OperationName> chosen = chosen_operation_of(call.request);
  if (!chosen || chosen->boot == kAnyBoot || chosen->boot == call.service->latest_boot()) return std::nullopt;
  return error_response(
      409, "WRONG_BOOT",
      "the operation id names another node, or an earlier start of this one: begin again with a new id that "
      "ends in @ffffffffffffffff");
}

uint32_t replica_count(Parameters& parameters, std::string_view name) {
  return static_cast<uint32_t>(parameters.number(name, 1, std::numeric_limits<uint8_t>::max()).value_or(0));
}

}  // namespace

Result<std::string> key_of_call(HttpCall& call) {
  std::optional<std::string> key = call.parameters.base64("key_b64");
  if (!call.parameters.status().ok()) return call.parameters.status();
  if (key && !call.tail.empty())
    return invalid_argument("give the key either in the path or as key_b64, not both");
  if (!key && call.tail.empty())
    return invalid_argument("the key is missing: add it to the path, or give key_b64");
  return key ? *std::move(key) : call.tail;
}

Result<std::string> context_from_text(std::string_view text) {
  if (text == "none") return std::string();
  std::optional<std::string> context = from_any_base64(text);
  if (!context)
    return invalid_argument(
        cat(display_key(text), " isn't a context: send it back as a get gave it, or send none"));
  return *std::move(context);
}

Status read_shared_write_headers(const HttpRequest& request, ClientPut& put) {
  if (Status status = read_operation_id(request, put); !status.ok()) return status;
  const Result<std::optional<uint64_t>> revision = Preconditions(request).revision_for_write();
  if (!revision.ok()) return revision.status();
  put.if_revision = *revision;
  return check_unsupported_headers(request);
}

// To ignore one of these headers would do something else than the client has asked for.
Status check_unsupported_headers(const HttpRequest& request) {
  if (request.header("if-unmodified-since") != nullptr) {
    return invalid_argument(
        "If-Unmodified-Since isn't supported, because a key has no date: send If-Match in a consistent "
        "bucket, or the Ringkv-Context of a get");
  }
  if (request.header("content-range") != nullptr)
    return invalid_argument("Content-Range isn't supported: a value is written whole");
  return {};
}

AskedScope asked_scope_of(Parameters& parameters) {
  const std::optional<size_t> scope = parameters.choice("scope", {"global", "local"});
  if (!scope) return {};
  return {.scope = *scope == 0 ? Scope::kGlobal : Scope::kLocal};
}

ClientPut write_settings_of(Parameters& parameters) {
  ClientPut put{.bucket = parameters.text("bucket").value_or(""),
                .w = replica_count(parameters, "w"),
                .primary = parameters.flag("primary"),
                .scope = asked_scope_of(parameters)};
  if (const std::optional<size_t> durability = parameters.choice("durability", {"synced", "buffered"}))
    put.durability = *durability == 0 ? Durability::kSynced : Durability::kBuffered;
  return put;
}

ClientGet read_settings_of(Parameters& parameters) {
  return {.bucket = parameters.text("bucket").value_or(""),
          .r = replica_count(parameters, "r"),
          .scope = asked_scope_of(parameters)};
}

HttpResponse key_error_response(const Status& status) {
  if (status.reason() == StatusReason::kWrongType) return wrong_type_response(status);
  if (status.code() != StatusCode::kNotFound) return error_response(status);
  const Status invalid = invalid_argument(status.message()).with_reason(status.reason());
  return error_response(status.index() ? invalid.with_index(*status.index()) : invalid);
}

HttpResponse with_timing(const RequestTiming& timing, HttpResponse response) {
  std::string text;
  text.reserve(80);
  for (const auto& [name, stage] : kRequestStages) {
    const int64_t micros = std::max(timing.*stage, Duration()).count();
    if (micros == 0 && !text.empty()) continue;
    text.append(text.empty() ? "" : ", ").append(name).append(";dur=").append(std::to_string(micros / 1000));
    text.append(".").append(std::to_string(1000 + micros % 1000), 1);  // three digits
  }
  response.headers.push_back({"Server-Timing", std::move(text)});
  return response;
}

size_t answer_bytes_of(const std::vector<std::string>& values, const std::vector<ValueEntry>& entries) {
  size_t bytes = 0;
  for (const std::string& value : values) bytes += value.size();
  // Each entry also has quotes, separators and padding.
  for (const ValueEntry& entry : entries) bytes += entry.name.size() + entry.value.size() + 8;
  return bytes;
}

void KeyOperations::get(const HttpCall& call, ClientGet get, Duration timeout, Format format,
                        Preconditions preconditions, Respond respond, Admit admit,
                        std::optional<size_t> value_bytes) {
  auto done = [key = get.key, bucket = get.bucket, format, value_bytes,
               preconditions = std::move(preconditions), respond = std::move(respond),
               admit = std::move(admit)](ClientReply reply) {
    const auto answer = [&](HttpResponse response) {
      respond(with_timing(reply.timing, std::move(response)));
    };
    auto* got = std::get_if<GetResult>(&reply.body);
    if (got == nullptr) return answer(key_error_response(reply.status));
    if (std::optional<HttpResponse> response = precondition_response(preconditions, *got))
      return answer(*std::move(response));
    if (const Status status = admit ? admit(*got) : Status(); !status.ok())
      return answer(error_response(status));
    answer(get_response({key, bucket}, format, value_bytes, std::move(*got)));
  };
  call.submit({std::move(get), timeout}, std::move(done));
}

void KeyOperations::write(const HttpCall& call, ClientPut put, Duration timeout, Respond respond) {
  put.read_first = !put.context;
  submit_write(call, std::move(put), /*operations=*/0, timeout, std::move(respond));
}

void KeyOperations::update(const HttpCall& call, ClientPut put, const Update& update, Duration timeout,
                           Respond respond) {
  put.change = EncodedUpdate{encode_update(update.operations, update.keep_going)};
  submit_write(call, std::move(put), update.operations.size(), timeout, std::move(respond));
}

void KeyOperations::atomic(const HttpCallPtr& call, std::vector<AtomicEntry> entries, std::string_view bucket,
                           Duration timeout) {
  Result<ClientPut> put = atomic_put(entries, bucket);
  if (call->failed(put.status()) || call->failed(read_operation_id(call->request, *put))) return;
  if (const std::optional<HttpResponse> refusal = wrong_boot_response(*call)) return call->respond(*refusal);
  if (!put->operation) put->operation = operation_ids_.next();
  // The answer needs only the keys, so the values are not kept while the write runs.
  std::vector<AtomicEntry> keys;
  for (AtomicEntry& entry : entries) keys.push_back({entry.kind, std::move(entry.key)});
  auto done = [call, named = name_of_write(*put), keys = std::move(keys)](ClientReply reply) {
    const RequestTiming timing = reply.timing;
    call->respond(with_timing(timing, atomic_response(named, keys, std::move(reply))));
  };
  call->submit({*std::move(put), timeout}, std::move(done));
}

void KeyOperations::submit_write(const HttpCall& call, ClientPut put, size_t operations, Duration timeout,
                                 Respond respond) {
  // The node would refuse it too, but not in the terms of HTTP.
  if (put.if_revision && is_known_to_refuse_conditions(ring_, put.bucket)) {
    return respond(error_response(
        invalid_argument("If-Match, If-None-Match and if_revision need a consistent bucket. In this bucket, "
                         "send the Ringkv-Context of a get to replace exactly what you have seen")));
  }
  if (std::optional<HttpResponse> refusal = wrong_boot_response(call)) return respond(*std::move(refusal));
  if (!put.operation) put.operation = operation_ids_.next();
  auto done = [named = name_of_write(put), operations, respond = std::move(respond)](ClientReply reply) {
    const RequestTiming timing = reply.timing;
    respond(with_timing(timing, write_response(named, operations, std::move(reply))));
  };
  call.submit({std::move(put), timeout}, std::move(done));
}

}  // namespace ringkv
