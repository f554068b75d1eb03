#include "wire/client/wire_codec_reply.h"

#include <algorithm>
#include <forward_list>

#include "base/bytes.h"
#include "base/requests/admin_requests.h"
#include "base/requests/security_requests.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "ringkv/whole_key_types.h"
#include "wire/append_message.h"
#include "wire/client/wire.pb.h"
#include "wire/client/wire_codec.h"
#include "wire/client/wire_codec_parser.h"
#include "wire/client/wire_codec_reports.h"
#include "wire/status_reason.h"

namespace ringkv {
namespace {

// A message that grew beyond this is thrown away instead of kept for reuse.
constexpr size_t kKeptMessageBytesMax = size_t{256} << 10;
// Of a whole reply. The largest hash or set has more entries than a page of 1 MiB has values.
constexpr size_t kValuesMax = kImportEntriesMax + 20'000;
constexpr size_t kPartBytes = size_t{8} << 20;

// The raw values of a reply, in order, where they lie.
class ValueList {
 public:
  void add(std::string_view value) {
    values_.push_back(value);
    bytes_ += value.size();
  }
  void add_own(std::string value) { add(own_.emplace_front(std::move(value))); }
  size_t bytes() const { return bytes_; }

  // Appends the next `bytes` of them.
  void append_next(size_t bytes, std::string& out) {
    while (bytes > 0) {
      std::string_view& value = values_[next_];
      const size_t part = std::min(bytes, value.size());
      out.append(value.substr(0, part));
      value.remove_prefix(part);
      bytes -= part;
      bytes_ -= part;
      if (value.empty()) ++next_;
    }
  }

 private:
  std::forward_list<std::string> own_;
  std::vector<std::string_view> values_;
  size_t next_ = 0;
  size_t bytes_ = 0;
};

// Takes raw values off in order: of the earlier frames first, then of the last one. No value's length is
// trusted.
class ValueReader {
 public:
  ValueReader(std::string_view earlier, std::string_view last) : earlier_(earlier), last_(last) {}

  std::string take(uint64_t bytes) {
    if (bytes > earlier_.size() + last_.size()) return fail(), std::string();
    const size_t from_earlier = std::min<size_t>(bytes, earlier_.size());
    const size_t from_last = bytes - from_earlier;
    std::string value;
    value.reserve(bytes);
    value.append(earlier_.substr(0, from_earlier));
    value.append(last_.substr(0, from_last));
    earlier_.remove_prefix(from_earlier);
    last_.remove_prefix(from_last);
    return value;
  }
  // Returns false, and fails, if the reply would have too many values with these.
  bool admit(size_t count) {
    admitted_ += count;
    if (admitted_ > kValuesMax) fail();
    return ok_;
  }
  void fail() { ok_ = false; }
  bool finished() const { return ok_ && earlier_.empty() && last_.empty(); }

 private:
  std::string_view earlier_;
  std::string_view last_;
  size_t admitted_ = 0;
  bool ok_ = true;
};

template <class Repeated>
std::vector<std::string> strings_from(const Repeated& from) {
  return {from.begin(), from.end()};
}

template <class Lengths>
std::vector<std::string> values_from(const Lengths& lengths, ValueReader& values) {
  std::vector<std::string> taken;
  if (!values.admit(static_cast<size_t>(lengths.size()))) return taken;
  taken.reserve(static_cast<size_t>(lengths.size()));
  for (const uint64_t bytes : lengths) taken.push_back(values.take(bytes));
  return taken;
}

template <class Holder, class Message>
void fill_values(const Holder& holder, Message& message, ValueList& values) {
  // The rest of a frame is left for the other keys of a page.
  constexpr size_t kEntriesInMessageBytesMax = size_t{14} << 20;
  for (const std::string& value : holder.values) {
    message.add_value_bytes(value.size());
    values.add(value);
  }
  if (holder.type == ValueType::kString) return;
  message.set_type(static_cast<uint32_t>(holder.type));
  std::string entries = encode_entries(holder.entries);
  if (entries.size() <= kEntriesInMessageBytesMax) return message.set_entries(std::move(entries));
  message.set_entries_bytes(entries.size());
  values.add_own(std::move(entries));
}

// A type of a later release is shown as the string that stands for it.
template <class Holder, class Message>
Holder with_type(Holder holder, const Message& message, ValueReader& values) {
  if (message.type() == 0 || message.type() > static_cast<uint32_t>(ValueType::kSet)) return holder;
  holder.type = static_cast<ValueType>(message.type());
  Result<std::vector<ValueEntry>> entries = message.entries_bytes() == 0
                                                ? decode_entries(message.entries())
                                                : decode_entries(values.take(message.entries_bytes()));
  if (!entries.ok()) values.fail();
  if (entries.ok() && values.admit(entries->size())) holder.entries = *std::move(entries);
  return holder;
}

// ---- reply bodies, one pair of functions each

void fill(const std::monostate&, wire::ClientReply&, ValueList&) {}

void fill(const PutReceipt& receipt, wire::ClientReply& reply, ValueList&) {
  wire::Receipt& message = *reply.mutable_receipt();
  message.set_epoch(receipt.epoch);
  message.set_context(receipt.context.bytes());
  if (!receipt.operation_id.empty()) message.set_operation_id(receipt.operation_id);
  message.set_revision(receipt.revision);
  message.set_unconfirmed(receipt.unconfirmed);
  for (const Acknowledgement& ack : receipt.acks) {
    wire::Acknowledgement& item = *message.add_acks();
    item.set_node(ack.node);
    item.set_kind(static_cast<uint32_t>(ack.kind));
    if (!ack.hint_for.empty()) item.set_hint_for(ack.hint_for);
  }
}

Result<ClientReply::Body> body_from(const wire::Receipt& message) {
  PutReceipt receipt{
      message.epoch(), Context(message.context()), {}, message.operation_id(), message.revision()};
  receipt.unconfirmed = message.unconfirmed();
  receipt.acks.reserve(static_cast<size_t>(message.acks_size()));
  for (const wire::Acknowledgement& item : message.acks()) {
    if (item.kind() > static_cast<uint32_t>(Acknowledgement::Kind::kHint))
      return invalid_argument(cat("an acknowledgement of unknown kind ", item.kind()));
    receipt.acks.push_back({item.node(), static_cast<Acknowledgement::Kind>(item.kind()), item.hint_for()});
  }
  return ClientReply::Body(std::move(receipt));
}

void fill(const GetResult& result, wire::ClientReply& reply, ValueList& values) {
  wire::Values& message = *reply.mutable_values();
  message.set_context(result.context.bytes());
  message.set_epoch(result.epoch);
  message.set_unconfirmed(result.unconfirmed);
  message.set_expires_at_ms(result.expires_at_ms);
  message.set_last_expires_at_ms(result.last_expires_at_ms);
  message.set_revision(result.revision);
  if (result.group_token) message.set_group_token(*result.group_token);
  fill_values(result, message, values);
}

GetResult body_from(const wire::Values& message, ValueReader& values) {
  GetResult result{values_from(message.value_bytes(), values), Context(message.context()), message.epoch(),
                   message.unconfirmed(), message.expires_at_ms()};
  if (message.has_group_token()) result.group_token = message.group_token();
  result.revision = message.revision();
  result.last_expires_at_ms = message.last_expires_at_ms();
  return with_type(std::move(result), message, values);
}

void fill(const WatchResult& result, wire::ClientReply& reply, ValueList& values) {
  fill(result.state, reply, values);
  reply.mutable_watched()->set_changed(result.changed);
  reply.mutable_watched()->set_after(result.after);
}

void fill(const ExistsAnswer& answer, wire::ClientReply& reply, ValueList&) {
  reply.mutable_exists()->set_found(answer.found);
}

void fill(const ScanPage& page, wire::ClientReply& reply, ValueList& values) {
  wire::Page& message = *reply.mutable_page();
  message.set_after(page.after);
  for (const ScanEntry& entry : page.entries) {
    wire::Entry& item = *message.add_entries();
    item.set_key(entry.key);
    item.set_expires_at_ms(entry.expires_at_ms);
    if (!entry.context.empty()) item.set_context(entry.context.bytes());
    item.set_revision(entry.revision);
    if (!entry.cursor.empty()) item.set_cursor(entry.cursor);
    fill_values(entry, item, values);
  }
}

void fill(const EncodedExport& page, wire::ClientReply& reply, ValueList& values) {
  reply.set_export_bytes(page.bytes.size());
  values.add(page.bytes);
  if (page.cut != 0) reply.mutable_export_cut()->set_id(page.cut);
}

ScanPage body_from(const wire::Page& message, ValueReader& values) {
  ScanPage page;
  page.after = message.after();
  page.entries.reserve(static_cast<size_t>(message.entries_size()));
  for (const wire::Entry& item : message.entries()) {
    ScanEntry entry{.key = item.key(),
                    .values = values_from(item.value_bytes(), values),
                    .expires_at_ms = item.expires_at_ms(),
                    .context = Context(item.context()),
                    .revision = item.revision(),
                    .cursor = item.cursor()};
    page.entries.push_back(with_type(std::move(entry), item, values));
  }
  return page;
}

template <class Message>
void fill_versions(const std::vector<VersionInfo>& versions, Message& message, ValueList& values) {
  for (const VersionInfo& version : versions) {
    wire::Version& item = *message.add_versions();
    item.set_value_bytes(version.value.size());
    item.set_dot(version.dot);
    item.set_tombstone(version.tombstone);
    item.set_time_us(version.time_us);
    if (version.expires_at_ms) item.set_expires_at_ms(*version.expires_at_ms);
    item.set_source(version.source);
    item.set_type(version.type);
    for (const std::string& line : version.state) item.add_state(line);
    values.add(version.value);
  }
}

template <class Message>
std::vector<VersionInfo> versions_from(const Message& message, ValueReader& values) {
  std::vector<VersionInfo> versions;
  for (const wire::Version& item : message.versions()) {
    VersionInfo version{values.take(item.value_bytes()),
                        item.dot(),
                        item.tombstone(),
                        item.time_us(),
                        std::nullopt,
                        item.source(),
                        item.type(),
                        strings_from(item.state())};
    if (item.has_expires_at_ms()) version.expires_at_ms = item.expires_at_ms();
    versions.push_back(std::move(version));
  }
  return versions;
}

void fill(const LocalRecord& record, wire::ClientReply& reply, ValueList& values) {
  wire::LocalRecord& message = *reply.mutable_local_record();
  message.set_found(record.found);
  message.set_context(record.context.bytes());
  fill_versions(record.versions, message, values);
}

LocalRecord body_from(const wire::LocalRecord& message, ValueReader& values) {
  return {message.found(), versions_from(message, values), Context(message.context())};
}

void fill(const Explanation& explanation, wire::ClientReply& reply, ValueList& values) {
  wire::Explanation& message = *reply.mutable_explanation();
  message.set_token(explanation.token);
  message.set_partition(explanation.partition);
  message.set_epoch(explanation.epoch);
  for (const std::string& answer : explanation.would_answer) message.add_would_answer(answer);
  for (const ReplicaInfo& replica : explanation.replicas) {
    wire::Replica& item = *message.add_replicas();
    item.set_node(replica.node);
    item.set_rack(replica.rack);
    item.set_site(replica.site);
    item.set_alive(replica.alive);
    item.set_hint_for(replica.hint_for);
    item.set_incomplete(!replica.whole);
    for (const std::string& why : replica.blocked_by) item.add_blocked_by(why);
    fill_versions(replica.versions, item, values);
  }
}

Explanation body_from(const wire::Explanation& message, ValueReader& values) {
  Explanation explanation{
      message.token(), message.partition(), message.epoch(), {}, strings_from(message.would_answer())};
  for (const wire::Replica& item : message.replicas()) {
    explanation.replicas.push_back({item.node(), item.rack(), item.alive(), versions_from(item, values),
                                    item.hint_for(), !item.incomplete(), strings_from(item.blocked_by()),
                                    item.site()});
  }
  return explanation;
}

void fill(const Statistics& statistics, wire::ClientReply& reply, ValueList&) {
  wire::Statistics& message = *reply.mutable_statistics();
  for (const auto& [name, value] : statistics) {
    wire::Figure& figure = *message.add_figures();
    figure.set_name(name);
    figure.set_value(value);
  }
}

Statistics body_from(const wire::Statistics& message) {
  Statistics statistics;
  for (const wire::Figure& figure : message.figures()) statistics[figure.name()] = figure.value();
  return statistics;
}

void fill(const RoutingTable& table, wire::ClientReply& reply, ValueList&) {
  wire::RoutingTable& message = *reply.mutable_routing();
  message.set_description(table.description);
  message.set_site(table.site);
  message.set_copies(table.copies);
  for (const std::string& name : table.local_buckets) message.add_local_buckets(name);
  for (const RoutingTable::ClientAddress& address : table.addresses) {
    wire::ClientAddress& item = *message.add_addresses();
    item.set_node(address.node.value);
    item.set_address(address.address);
    item.set_host(address.host);
  }
  for (const auto& [name, separator] : table.separators) {
    wire::OrderedBucket& item = *message.add_ordered_buckets();
    item.set_name(name);
    item.set_separator(std::string(1, separator));
  }
}

RoutingTable body_from(const wire::RoutingTable& message) {
  RoutingTable table{.description = message.description(),
                     .addresses = {},
                     .site = message.site(),
                     .copies = message.copies(),
                     .local_buckets = strings_from(message.local_buckets())};
  for (const wire::ClientAddress& item : message.addresses())
    table.addresses.push_back({NodeId{item.node()}, item.address(), item.host()});
  for (const wire::OrderedBucket& item : message.ordered_buckets()) {
    if (item.separator().size() == 1) table.separators.emplace(item.name(), item.separator().front());
  }
  return table;
}

Result<ClientReply::Body> body_from(const wire::ClientReply& reply, ValueReader& values) {
  using Body = ClientReply::Body;
  if (reply.has_receipt()) return body_from(reply.receipt());
  if (reply.has_watched())
    return Body(
        WatchResult{reply.watched().changed(), body_from(reply.values(), values), reply.watched().after()});
  if (reply.has_values()) return Body(body_from(reply.values(), values));
  if (reply.has_exists()) return Body(ExistsAnswer{reply.exists().found()});
  if (reply.has_page()) return Body(body_from(reply.page(), values));
  if (reply.has_export_bytes())
    return Body(EncodedExport{values.take(reply.export_bytes()), reply.export_cut().id()});
  if (reply.has_local_record()) return Body(body_from(reply.local_record(), values));
  if (reply.has_explanation()) return Body(body_from(reply.explanation(), values));
  if (reply.has_statistics()) return Body(body_from(reply.statistics()));
  if (reply.has_routing()) return Body(body_from(reply.routing()));
  return report_from(reply);
}

// Values that don't fit into one frame with the message go ahead, in frames of their own.
void write_parts_ahead(size_t message_bytes, uint64_t request_number, uint64_t epoch, ValueList& values,
                       std::string& out) {
  while (kFrameHeaderBytes + message_bytes + values.bytes() > kFrameBytesMax) {
    FrameWriter part(out, FrameType::kClientReplyValues, request_number, epoch);
    part.begin_values();
    values.append_next(std::min(values.bytes(), kPartBytes), out);
    part.finish();
  }
}

}  // namespace

struct WireReplyCodec::Message {
  void shrink(size_t last_bytes) {
    if (last_bytes > kKeptMessageBytesMax) reply = wire::ClientReply();
  }

  wire::ClientReply reply;
};

WireReplyCodec::WireReplyCodec() : message_(std::make_unique<Message>()) {}
WireReplyCodec::~WireReplyCodec() = default;

void WireReplyCodec::encode(const ClientReply& reply, uint64_t request_number, std::string& out) {
  wire::ClientReply& message = message_->reply;
  message.Clear();
  message.set_boot(reply.boot.value);
  if (!reply.seen.empty()) message.set_seen(reply.seen);
  if (!reply.outcome.empty()) message.set_outcome(reply.outcome);
  if (!reply.status.ok()) {
    fill_code_and_reason(reply.status, *message.mutable_status());
    message.mutable_status()->set_message(reply.status.message());
  }
  ValueList values;
  visit_body(
      [&](const auto& body) {
        if constexpr (requires { fill(body, message, values); }) {
          fill(body, message, values);
        } else {
          fill_report(reply.body, message);
        }
      },
      reply.body);
  if (reply.counted_keys != 0) message.mutable_page()->set_counted_keys(reply.counted_keys);

  const size_t message_bytes = message.ByteSizeLong();
  if (kFrameHeaderBytes + message_bytes > kFrameBytesMax || message_bytes + values.bytes() > kReplyBytesMax) {
    message_->shrink(message_bytes);
    const Status too_much = too_large(cat("the answer has ", message_bytes + values.bytes(),
                                          " bytes; at most ", kReplyBytesMax, " can be sent"));
    return encode({too_much, {}, reply.epoch, reply.boot, ""}, request_number, out);
  }

  write_parts_ahead(message_bytes, request_number, reply.epoch, values, out);
  FrameWriter frame(out, FrameType::kClientReply, request_number, reply.epoch);
  append_message(message, out);
  frame.begin_values();
  values.append_next(values.bytes(), out);
  frame.finish();
  message_->shrink(message_bytes);
}

Result<ClientReply> WireReplyCodec::decode(const Frame& frame, std::string_view earlier_values) {
  if (frame.type != FrameType::kClientReply)
    return invalid_argument(
        cat("a frame of type ", static_cast<int>(frame.type), " where a reply was expected"));
  BoundedParser parser(kParsedReplyBytesMax);
  const auto parsed = parser.parse(frame.message, "reply", message_->reply);
  if (!parsed.ok()) return parsed.status();
  const wire::ClientReply& message = **parsed;

  ClientReply reply;
  reply.epoch = frame.epoch;
  reply.boot.value = message.boot();
  reply.seen = message.seen();
  reply.counted_keys = message.page().counted_keys();
  if (!message.outcome().empty()) reply.outcome = message.outcome();
  if (message.status().code() > static_cast<uint32_t>(StatusCode::kOutOfSpace))
    return invalid_argument(cat("a reply with unknown status ", message.status().code()));
  if (const wire::Status& status = message.status(); status.code() != 0)
    reply.status = with_details_from(status, {static_cast<StatusCode>(status.code()), status.message()});
  ValueReader values(earlier_values, frame.values);
  Result<ClientReply::Body> body = body_from(message, values);
  if (!body.ok()) return body.status();
  if (!values.finished()) return invalid_argument("a reply whose values don't match their declared lengths");
  reply.body = std::move(*body);
  return reply;
}

}  // namespace ringkv
