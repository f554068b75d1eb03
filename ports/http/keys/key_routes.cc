#include "ports/http/keys/key_routes.h"

#include <charconv>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "client/api/json/json_entries.h"
#include "client/api/json/json_writer.h"
#include "ports/http/keys/index_parameters.h"
#include "ports/http/keys/value_cut.h"
#include "ringkv/json.h"
#include "util/base64.h"

namespace ringkv {
namespace {

constexpr uint64_t kScanLimitDefault = 1'000;
constexpr uint64_t kScanLimitMax = 10'000;

KeyOperations::Respond responder_of(const HttpCallPtr& call) {
  return [call](const HttpResponse& response) { call->respond(response); };
}

void handle_get(const HttpCallPtr& call) {
  Result<std::string> key = key_of_call(*call);
  ClientGet get = read_settings_of(call->parameters);
  get.entries = call->parameters.list_of_bytes("entry");
  const bool as_json = call->parameters.choice("format", {"raw", "json"}) == 1;
  const std::optional<size_t> value_bytes = value_bytes_of(call->parameters);
  const Duration timeout = call->timeout();
  if (call->failed(key.status()) || call->failed(call->parameters.status())) return;
  if (value_bytes && !as_json)
    return call->fail(invalid_argument("value_bytes needs format=json, which can say that a value was cut"));
  get.key = *std::move(key);
  KeyOperations::get(*call, std::move(get), timeout,
                     as_json ? KeyOperations::Format::kJson : KeyOperations::Format::kRaw,
                     Preconditions(call->request), responder_of(call), /*admit=*/{}, value_bytes);
}

Status read_write_headers(const HttpRequest& request, ClientPut& put) {
  if (const std::string* text = request.header("ringkv-context")) {
    Result<std::string> context = context_from_text(*text);
    if (!context.ok()) return invalid_argument(cat("Ringkv-Context: ", context.status().message()));
    put.context = *std::move(context);
  }
  if (const std::string* text = request.header("ringkv-default-expires-at")) {
    const char* const end = text->data() + text->size();
    const std::from_chars_result parsed = std::from_chars(text->data(), end, put.default_expires_at_ms);
    if (parsed.ec != std::errc() || parsed.ptr != end) {
      return invalid_argument(cat("Ringkv-Default-Expires-At: ", display_key(*text),
                                  " isn't a number of milliseconds since 1970"));
    }
  }
  return read_shared_write_headers(request, put);
}

void handle_write(KeyOperations& operations, const HttpCallPtr& call) {
  Result<std::string> key = key_of_call(*call);
  ClientPut put = write_settings_of(call->parameters);
  if (const auto ttl = call->parameters.duration("ttl")) put.ttl_ms = ttl->count();
  const Duration timeout = call->timeout();
  if (call->failed(key.status()) || call->failed(call->parameters.status()) ||
      call->failed(read_write_headers(call->request, put)))
    return;
  put.key = *std::move(key);
  put.change =
      call->request.method == "DELETE" ? WriteChange(Delete()) : PutValue{std::move(call->request.body)};
  operations.write(*call, std::move(put), timeout, responder_of(call));
}

// These options of the request shape the answer.
struct PageForm {
  bool with_values = false;
  bool reads_index = false;
  bool reverse = false;
};

// `cuts` is empty, or has one element for each entry.
std::string page_json(const ScanPage& page, PageForm form, const std::vector<ValueCut>& cuts) {
  JsonWriter out;
  out.begin_object();
  out.field("entries").begin_array();
  for (size_t i = 0; i < page.entries.size(); ++i) {
    out.begin_object();
    write_scan_fields(out, page.entries[i], form.with_values);
    if (form.reads_index)
      out.field("cursor").text(index_cursor_for_url(page.entries[i].cursor, form.reverse));
    if (!cuts.empty()) cuts[i].write_to(out);
    out.end_object();
  }
  out.end_array();
  if (page.after.empty()) {
    out.field("after").null();
  } else {
    out.field("after").text(form.reads_index ? index_cursor_for_url(page.after, form.reverse)
                                             : cursor_for_url(page.after));
  }
  out.end_object();
  return out.take();
}

HttpResponse page_response(const ScanPage& page, PageForm form, const std::vector<ValueCut>& cuts,
                           DoorBudget& budget) {
  // One write can end thousands of waits, so no time is spent on encoding pages that can't be sent.
  size_t bytes = 0;
  for (const ScanEntry& entry : page.entries)
    bytes += entry.key.size() + entry.cursor.size() + answer_bytes_of(entry.values, entry.entries);
  if (!budget.has_room_for_answer(bytes)) return error_response(budget.no_room_for_answer());
  return {.body = page_json(page, form, cuts)};
}

HttpResponse cut_page_response(ScanPage page, PageForm form, size_t value_bytes, DoorBudget& budget) {
  std::vector<ValueCut> cuts;
  cuts.reserve(page.entries.size());
  for (ScanEntry& entry : page.entries) cuts.push_back(cut_values(entry.values, entry.entries, value_bytes));
  return page_response(page, form, cuts, budget);
}

void handle_scan(const HttpCallPtr& call, DoorBudget& budget) {
  Parameters& parameters = call->parameters;
  const Result<IndexQuery> index = index_query_of(parameters);
  if (call->failed(index.status())) return;
  const bool reads_index = !index->name.empty();
  // The node chooses the default size of an index's page, and decodes its cursor.
  ClientScan scan{
      .bucket = parameters.text("bucket").value_or(""),
      .prefix = parameters.bytes("prefix").value_or(""),
      .after = (reads_index ? parameters.text("after") : parameters.base64("after")).value_or(""),
      .limit = static_cast<uint32_t>(
          parameters.number("limit", 1, kScanLimitMax).value_or(reads_index ? 0 : kScanLimitDefault)),
      .values = parameters.flag("values"),
      .from = parameters.bytes("from").value_or(""),
      .until = parameters.bytes("until").value_or(""),
      .reverse = parameters.flag("reverse"),
      .scope = asked_scope_of(parameters),
      .index = *index};
  const std::optional<size_t> value_bytes = value_bytes_of(parameters);
  const uint64_t wait_ms = call->wait_ms(std::chrono::milliseconds(0));
  const Duration timeout = call->timeout();
  if (call->failed(parameters.status())) return;
  if (value_bytes && !scan.values) return call->fail(invalid_argument("value_bytes needs values=true"));
  const PageForm form{.with_values = scan.values, .reads_index = reads_index, .reverse = scan.reverse};
  const auto done = [call, form, value_bytes, &budget](const ClientReply& reply) {
    const auto* page = std::get_if<ScanPage>(&reply.body);
    if (page == nullptr) return call->respond(with_timing(reply.timing, key_error_response(reply.status)));
    call->respond(with_timing(reply.timing, value_bytes ? cut_page_response(*page, form, *value_bytes, budget)
                                                        : page_response(*page, form, {}, budget)));
  };
  if (wait_ms == 0) return call->submit({std::move(scan), timeout}, done);
  call->submit_wait({ClientWaitingScan{.scan = std::move(scan), .wait_ms = wait_ms}, timeout}, done);
}

}  // namespace

// A cursor is a position in the order of tokens, and ends with a key that may be too long for a URL. The
// shorter position lies just behind that key. It passes another key only if both have the same 64-bit token.
std::string cursor_for_url(const std::string& cursor) {
  constexpr size_t kPositionBytesMax = size_t{2} << 10;
  std::string position = from_base64(cursor).value_or("");
  if (position.size() <= kPositionBytesMax) return url_safe_base64(cursor);
  // The search ends at the zero byte in front of the key, if not before.
  position.resize(position.find_last_not_of('\xff', kPositionBytesMax - 1) + 1);
  position.back() = static_cast<char>(position.back() + 1);
  return url_safe_base64(base64(position));
}

void add_key_routes(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations,
                    DoorBudget& budget) {
  const auto write = [operations](const HttpCallPtr& call) { handle_write(*operations, call); };
  for (const std::string_view path : {"/v1/kv/{key}", "/v1/kv", "/v1/buckets/{bucket}/kv/{key}"}) {
    const auto with = [path](std::vector<std::string> own) {
      if (path.starts_with("/v1/kv")) own.emplace_back("bucket");
      own.insert(own.end(), {"scope", "timeout"});
      if (path == "/v1/kv") own.emplace_back("key_b64");
      return own;
    };
    routes.add({.method = "GET",
                .path = path,
                .role = Role::kRead,
                .parameters = with({"r", "format", "value_bytes", "entry", "entry_b64"}),
                .handle = handle_get});
    routes.add({.method = "PUT",
                .path = path,
                .role = Role::kWrite,
                .parameters = with({"w", "ttl", "durability", "primary"}),
                .body = HttpRoute::Body::kRaw,
                .body_bytes_max = kValueBytesMax,
                .handle = write});
    routes.add({.method = "DELETE",
                .path = path,
                .role = Role::kWrite,
                .parameters = with({"w", "durability", "primary"}),
                .handle = write});
  }
  routes.add({.method = "GET",
              .path = "/v1/keys",
              .role = Role::kRead,
              .parameters = {"prefix", "prefix_b64", "from", "from_b64", "until", "until_b64", "reverse",
                             "limit", "after", "values", "value_bytes", "wait", "index", "equal", "bucket",
                             "scope", "timeout"},
              .handle = [&budget](const HttpCallPtr& call) { handle_scan(call, budget); }});
}

}  // namespace ringkv
