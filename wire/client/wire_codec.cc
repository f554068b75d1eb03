#include "wire/client/wire_codec.h"

#include <algorithm>
#include <type_traits>

#include "base/requests/atomic_step.h"
#include "base/text.h"
#include "wire/append_message.h"
#include "wire/client/admin_codec.h"
#include "wire/client/wire.pb.h"
#include "wire/client/wire_codec_parser.h"
#include "wire/client/wire_codec_reply.h"
#include "wire/status_reason.h"

namespace ringkv {
namespace {

// Longer than anybody waits, short enough that adding it to a time can't overflow.
constexpr uint64_t kTimeoutMaxUs = 24ULL * 3600 * 1'000'000;

// A request that grew beyond this is thrown away instead of kept for reuse.
constexpr size_t kKeptRequestBytesMax = size_t{256} << 10;

template <class Message>
Result<const Message*> parse(const Frame& frame, FrameType type, std::string_view what, BoundedParser& parser,
                             Message& reusable) {
  if (frame.type != type)
    return invalid_argument(
        cat("a frame of type ", static_cast<int>(frame.type), " where a ", what, " was expected"));
  return parser.parse(frame.message, what, reusable);
}

template <class Message>
void write_frame(const Message& message, FrameType type, uint64_t epoch, std::string& out) {
  FrameWriter frame(out, type, 0, epoch);
  append_message(message, out);
  frame.finish();
}

// ---- request bodies, one pair of functions each

template <class Message>
void fill_scope(const AskedScope& asked, Message& message) {
  if (asked.scope) message.set_is_local(*asked.scope == Scope::kLocal);
  message.set_site(asked.site);
}

template <class Message>
std::optional<Scope> scope_from(const Message& message) {
  if (!message.has_is_local()) return std::nullopt;
  return message.is_local() ? Scope::kLocal : Scope::kGlobal;
}

// Each kind of write needs a case, so that none travels as a plain put by mistake.
template <class Request>
struct FieldOfWrite {
  Request& request;
  wire::ClientRequest& outermost;

  wire::Put* operator()(const PutValue&) const { return request.mutable_put(); }
  wire::Put* operator()(const Delete&) const { return request.mutable_put(); }
  wire::Put* operator()(const EncodedUpdate&) const { return request.mutable_update(); }
  wire::Put* operator()(const EncodedImport&) const { return request.mutable_import_put(); }
  wire::Put* operator()(const EncodedAtomic&) const { return outermost.mutable_atomic(); }
  wire::Put* operator()(const EncodedRun&) const { return outermost.mutable_run(); }
};

wire::Put& message_for(const ClientPut& put, wire::ClientRequest& request) {
  if (put.step) {
    wire::AtomicStep& step = *request.mutable_atomic_step();
    step.set_step(encode_step(*put.step));
    if (put.if_revision) step.set_if_revision(*put.if_revision);
    return *std::visit(FieldOfWrite<wire::AtomicStep>{step, request}, put.change);
  }
  if (!put.if_revision) return *std::visit(FieldOfWrite<wire::ClientRequest>{request, request}, put.change);
  wire::ConditionalWrite& conditional = *request.mutable_conditional_write();
  conditional.set_if_revision(*put.if_revision);
  return *std::visit(FieldOfWrite<wire::ConditionalWrite>{conditional, request}, put.change);
}

void fill(const ClientPut& put, wire::ClientRequest& request) {
  wire::Put& message = message_for(put, request);
  if (!put.bucket.empty()) message.set_bucket(put.bucket);
  message.set_key(put.key);
  message.set_tombstone(put.is_delete());
  if (put.context) message.set_context(*put.context);
  message.set_w(put.w);
  if (put.durability) message.set_durability(static_cast<uint32_t>(*put.durability));
  message.set_primary(put.primary);
  if (put.ttl_ms) message.set_ttl_ms(*put.ttl_ms);
  message.set_default_expires_at_ms(put.default_expires_at_ms);
  message.set_client(put.operation.client);
  message.set_sequence(put.operation.sequence);
  message.set_first_tried(put.first_tried.value);
  message.set_read_first(put.read_first);
  if (!put.seen.empty()) message.set_seen(put.seen);
  message.set_token(put.token);
  message.set_ignore_size_limit(put.ignore_size_limit);
  fill_scope(put.scope, message);
}

Result<ClientRequest::Body> body_from(const wire::Put& message, WriteChange&& change,
                                      std::optional<uint64_t> if_revision) {
  ClientPut put;
  put.bucket = message.bucket();
  put.key = message.key();
  put.change = std::move(change);
  if (message.has_context()) put.context = message.context();
  put.w = message.w();
  if (message.has_durability()) {
    if (message.durability() > static_cast<uint32_t>(Durability::kBuffered))
      return invalid_argument(cat("a put with unknown durability ", message.durability()));
    put.durability = static_cast<Durability>(message.durability());
  }
  put.primary = message.primary();
  if (message.has_ttl_ms()) put.ttl_ms = message.ttl_ms();
  put.default_expires_at_ms = message.default_expires_at_ms();
  put.operation = {message.client(), message.sequence()};
  put.first_tried.value = message.first_tried();
  put.read_first = message.read_first();
  put.seen = message.seen();
  put.token = message.token();
  put.ignore_size_limit = message.ignore_size_limit();
  put.if_revision = if_revision;
  put.scope = {scope_from(message), message.site()};
  return ClientRequest::Body(std::move(put));
}

template <class Request>
bool has_write(const Request& request) {
  return request.has_put() || request.has_update() || request.has_import_put();
}

template <class Request>
Result<ClientRequest::Body> write_from(const Request& request, std::string_view value,
                                       std::optional<uint64_t> if_revision) {
  if (request.has_put() && request.put().tombstone()) return body_from(request.put(), Delete(), if_revision);
  if (request.has_put()) return body_from(request.put(), PutValue{std::string(value)}, if_revision);
  if (request.has_update())
    return body_from(request.update(), EncodedUpdate{std::string(value)}, if_revision);
  if (request.has_import_put())
    return body_from(request.import_put(), EncodedImport{std::string(value)}, if_revision);
  return invalid_argument("a conditional write of a kind that this version doesn't know");
}

Result<ClientRequest::Body> step_from(const wire::AtomicStep& message, std::string_view value) {
  const std::optional<AtomicStep> step = decode_step(message.step());
  if (!step) return invalid_argument("a malformed step of an atomic write");
  Result<ClientRequest::Body> body = write_from(
      message, value, message.has_if_revision() ? std::optional(message.if_revision()) : std::nullopt);
  if (body.ok()) std::get<ClientPut>(*body).step = std::make_shared<const AtomicStep>(*step);
  return body;
}

void fill(const ClientGet& get, wire::ClientRequest& request) {
  wire::Get& message = *request.mutable_get();
  if (!get.bucket.empty()) message.set_bucket(get.bucket);
  message.set_key(get.key);
  message.set_r(get.r);
  message.set_without_values(!get.values);
  if (!get.seen.empty()) message.set_seen(get.seen);
  message.set_is_of_restore(get.is_of_restore);
  for (const std::string& name : get.entries) message.add_entries(name);
  fill_scope(get.scope, message);
}

ClientGet body_from(const wire::Get& message) {
  return {.bucket = message.bucket(),
          .key = message.key(),
          .r = message.r(),
          .values = !message.without_values(),
          .seen = message.seen(),
          .scope = {scope_from(message), message.site()},
          .is_of_restore = message.is_of_restore(),
          .entries = {message.entries().begin(), message.entries().end()}};
}

void fill_scan(const ClientScan& scan, wire::Scan& message) {
  message.set_bucket(scan.bucket);
  message.set_prefix(scan.prefix);
  message.set_after(scan.after);
  message.set_limit(scan.limit);
  message.set_values(scan.values);
  message.set_from(scan.from);
  message.set_until(scan.until);
  message.set_reverse(scan.reverse);
  message.set_index(scan.index.name);
  message.set_counts(scan.counts);
  for (const std::string& value : scan.index.equal) message.add_equal(value);
  fill_scope(scan.scope, message);
  if (!scan.exported) return;
  wire::ExportRange& range = *message.mutable_exported();
  range.set_first_token(scan.exported->first_token);
  range.set_last_token(scan.exported->last_token);
  range.set_all_acknowledged(scan.exported->all_acknowledged);
  range.set_first_key(scan.exported->first_key);
  range.set_cut(scan.exported->cut);
  range.set_keeper(scan.exported->keeper);
  range.set_salvage(scan.exported->salvage);
  if (scan.selection() != nullptr) range.set_selection(encode_selection(*scan.selection()));
}

void fill(const ClientScan& scan, wire::ClientRequest& request) {
  fill_scan(scan, scan.selection() != nullptr ? *request.mutable_selected_export() : *request.mutable_scan());
}

ClientScan body_from(const wire::Scan& message) {
  ClientScan scan{message.bucket(), message.prefix(), message.after(), message.limit(), message.values()};
  if (message.has_exported()) {
    const wire::ExportRange& range = message.exported();
    scan.exported = ExportRange{.first_token = range.first_token(),
                                .last_token = range.last_token(),
                                .all_acknowledged = range.all_acknowledged(),
                                .first_key = range.first_key(),
                                .cut = range.cut(),
                                .keeper = range.keeper(),
                                .salvage = range.salvage()};
  }
  scan.from = message.from();
  scan.until = message.until();
  scan.reverse = message.reverse();
  scan.index = {message.index(), {message.equal().begin(), message.equal().end()}};
  scan.scope = {scope_from(message), message.site()};
  return scan;
}

ClientScan scan_or_count_from(const wire::Scan& message) {
  ClientScan scan = body_from(message);
  scan.counts = message.counts();
  return scan;
}

Result<ClientRequest::Body> selected_export_from(const wire::Scan& message) {
  SharedSelection selection = decode_selection(message.exported().selection());
  if (!selection) return invalid_argument("an export with a malformed list of tokens");
  ClientScan scan = body_from(message);
  scan.exported->selection = std::move(selection);  // A message without a range has no selection either.
  return ClientRequest::Body(std::move(scan));
}

void fill(const ClientWatch& watch, wire::ClientRequest& request) {
  wire::Watch& message = *request.mutable_watch();
  message.set_bucket(watch.bucket);
  message.set_key(watch.key);
  message.set_after(watch.after);
  message.set_wait_ms(watch.wait_ms);
  message.set_site(watch.site);
}

ClientWatch body_from(const wire::Watch& message) {
  return {message.bucket(), message.key(), message.after(), message.wait_ms(), message.site()};
}

void fill(const ClientWaitingScan& waiting, wire::ClientRequest& request) {
  wire::WaitingScan& message =
      waiting.watches_group ? *request.mutable_watch_group() : *request.mutable_waiting_scan();
  fill_scan(waiting.scan, *message.mutable_scan());
  message.set_wait_ms(waiting.wait_ms);
}

ClientWaitingScan body_from(const wire::WaitingScan& message, bool watches_group) {
  return {body_from(message.scan()), message.wait_ms(), watches_group};
}

void fill(const ClientCancelWait& cancel, wire::ClientRequest& request) {
  request.set_cancel_wait(cancel.number);
}

Result<ClientRequest::Body> body_from(const wire::ClientRequest& request, const Frame& frame) {
  const std::string_view value = frame.values;
  using Body = ClientRequest::Body;
  if (request.has_conditional_write())
    return write_from(request.conditional_write(), value, request.conditional_write().if_revision());
  if (has_write(request)) return write_from(request, value, std::nullopt);
  if (request.has_atomic())
    return body_from(request.atomic(), EncodedAtomic{std::string(value)}, std::nullopt);
  if (request.has_run()) return body_from(request.run(), EncodedRun{std::string(value)}, std::nullopt);
  if (request.has_atomic_step()) return step_from(request.atomic_step(), value);
  if (!value.empty()) return invalid_argument("a request with values that isn't a put");
  if (request.has_get()) return Body(body_from(request.get()));
  if (request.has_scan()) return Body(scan_or_count_from(request.scan()));
  if (request.has_selected_export()) return selected_export_from(request.selected_export());
  if (request.has_watch()) return Body(body_from(request.watch()));
  if (request.has_waiting_scan()) return Body(body_from(request.waiting_scan(), /*watches_group=*/false));
  if (request.has_watch_group()) return Body(body_from(request.watch_group(), /*watches_group=*/true));
  if (request.has_cancel_wait()) return Body(ClientCancelWait{request.cancel_wait()});
  return decode_admin_request(frame.message);
}

}  // namespace

struct WireCodec::Messages {
  wire::Hello hello;
  wire::Welcome welcome;
  wire::Status refusal;
  wire::ClientRequest request;
  WireReplyCodec reply;
};

WireCodec::WireCodec() : messages_(std::make_unique<Messages>()) {}
WireCodec::~WireCodec() = default;

void WireCodec::encode(const Hello& hello, std::string& out) {
  messages_->hello.set_protocol(hello.protocol);
  messages_->hello.set_client(hello.client);
  messages_->hello.set_token(hello.token);
  messages_->hello.set_release(hello.release);
  write_frame(messages_->hello, FrameType::kHello, 0, out);
}

void WireCodec::encode(const Welcome& welcome, uint64_t epoch, std::string& out) {
  wire::Welcome& message = messages_->welcome;
  message.set_protocol(welcome.protocol);
  message.set_cluster(welcome.cluster.value);
  message.set_node(welcome.node.value);
  message.set_name(welcome.name);
  message.set_boot(welcome.boot.value);
  message.set_site(welcome.site);
  message.set_takes_runs(welcome.takes_runs);
  message.set_release(welcome.release);
  write_frame(message, FrameType::kWelcome, epoch, out);
}

void WireCodec::encode_refusal(const Status& why, std::string& out) {
  fill_code_and_reason(why, messages_->refusal);
  messages_->refusal.set_message(why.message());
  write_frame(messages_->refusal, FrameType::kRefused, 0, out);
}

Status WireCodec::encode(const ClientRequest& request, uint64_t request_number, uint64_t epoch,
                         std::string& out) {
  wire::ClientRequest& message = messages_->request;
  message.Clear();
  message.set_timeout_us(static_cast<uint64_t>(std::max<Duration::rep>(request.timeout.count(), 0)));
  std::string admin_fields;  // Their numbers are above that of the timeout, so they follow it.
  std::visit(
      [&]<class Body>(const Body& body) {
        if constexpr (std::is_same_v<Body, AdminRequest>) {
          admin_fields = encode_admin_request(body);
        } else {
          fill(body, message);
        }
      },
      request.body);

  const auto* put = std::get_if<ClientPut>(&request.body);
  const std::string_view value = put != nullptr ? payload_of(put->change) : std::string_view();
  const size_t message_bytes = message.ByteSizeLong() + admin_fields.size();
  const size_t bytes = kFrameHeaderBytes + message_bytes + value.size();
  if (bytes > kFrameBytesMax)
    return too_large(cat("a request of ", bytes, " bytes; at most ", kFrameBytesMax, " are allowed"));

  FrameWriter frame(out, FrameType::kClientRequest, request_number, epoch);
  append_message(message, out);
  out.append(admin_fields);
  frame.begin_values();
  out.append(value);
  frame.finish();
  if (message_bytes > kKeptRequestBytesMax) message = wire::ClientRequest();
  return {};
}

void WireCodec::encode(const ClientReply& reply, uint64_t request_number, std::string& out) {
  messages_->reply.encode(reply, request_number, out);
}

Result<Hello> WireCodec::decode_hello(const Frame& frame) {
  if (frame.type == FrameType::kPeerHello || frame.type == FrameType::kJoinRequest)
    return invalid_argument(
        "a node connected to the client port; --join and --advertise-peer need the peer port");
  BoundedParser parser(kParsedRequestBytesMax);
  const auto parsed = parse(frame, FrameType::kHello, "greeting", parser, messages_->hello);
  if (!parsed.ok()) return parsed.status();
  const wire::Hello& message = **parsed;
  return Hello{message.protocol(), message.client(), message.token(), message.release()};
}

Result<Welcome> WireCodec::decode_welcome(const Frame& frame) {
  if (frame.type == FrameType::kPeerRefused)
    return invalid_argument("this is a peer port; clients need the node's client port (default 7401)")
        .with_reason(StatusReason::kDialedPeerPort);
  BoundedParser parser(kParsedReplyBytesMax);
  if (frame.type == FrameType::kRefused) {
    const auto parsed = parse(frame, FrameType::kRefused, "refusal", parser, messages_->refusal);
    if (!parsed.ok()) return parsed.status();
    const wire::Status& refusal = **parsed;
    const bool known = refusal.code() > 0 && refusal.code() <= static_cast<uint32_t>(StatusCode::kOutOfSpace);
    return with_details_from(
        refusal,
        {known ? static_cast<StatusCode>(refusal.code()) : StatusCode::kForbidden, refusal.message()});
  }
  const auto parsed = parse(frame, FrameType::kWelcome, "welcome", parser, messages_->welcome);
  if (!parsed.ok()) return parsed.status();
  const wire::Welcome& message = **parsed;
  return Welcome{.protocol = message.protocol(),
                 .cluster = {message.cluster()},
                 .node = {message.node()},
                 .name = message.name(),
                 .boot = {message.boot()},
                 .site = message.has_site() ? message.site() : kFirstSite,
                 .takes_runs = message.takes_runs(),
                 .release = message.release()};
}

Result<ClientRequest> WireCodec::decode_client_request(const Frame& frame) {
  BoundedParser parser(kParsedRequestBytesMax);
  const auto parsed = parse(frame, FrameType::kClientRequest, "request", parser, messages_->request);
  if (!parsed.ok()) return parsed.status();
  const wire::ClientRequest& message = **parsed;
  Result<ClientRequest::Body> body = body_from(message, frame);
  if (!body.ok()) return body.status();
  return ClientRequest{std::move(*body), Duration(std::min(message.timeout_us(), kTimeoutMaxUs))};
}

Result<ClientReply> WireCodec::decode_client_reply(const Frame& frame, std::string_view earlier_values) {
  return messages_->reply.decode(frame, earlier_values);
}

}  // namespace ringkv
