// Copies, reads, and what is forwarded.
#include <algorithm>
#include <utility>

#include "base/ring/ring_description.h"
#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "storage/record/record_codec.h"
#include "wire/peer/peer_codec.h"
#include "wire/peer/peer_codec_bodies.h"
#include "wire/peer/peer_codec_frames.h"
#include "wire/peer/peer_codec_packed.h"
#include "wire/peer/peer_wire.pb.h"

namespace ringkv {
namespace {

// What people look at needn't be whole: of hints that are larger together the last ones come without values.
constexpr size_t kHintBytesShown = size_t{256} << 10;
// A replica sends at most 10,000 records in one reply to a scan.
constexpr size_t kScanReplyEntriesMax = 65'536;

std::string packed_inspection(const ReplicaGetReply& reply) {
  std::string packed;
  ByteWriter writer(packed);
  pack(reply.blocked_by, writer);
  writer.varint(reply.hints.size());
  for (const ReplicaGetReply::HeldHint& hint : reply.hints) {
    Record record = hint.record;
    std::string bytes;
    encode_record(record, {}, 0, bytes);
    if (packed.size() + bytes.size() > kHintBytesShown) {
      for (Version& version : record.versions) version.value = {};
      bytes.clear();
      encode_record(record, {}, 0, bytes);
    }
    writer.u64(hint.intended.value);
    writer.string(bytes);
  }
  return packed;
}

void unpack_inspection(const std::string& packed, ReplicaGetReply& reply, PeerIncoming& in) {
  if (packed.empty()) return;
  ByteReader reader(packed);
  reply.blocked_by = unpack_dots(reader);
  for (size_t left = reader.count(9); left > 0 && reader.ok(); --left) {
    const NodeId intended{reader.u64()};
    Result<Record> record = decode_record(reader.string(packed.size()));
    if (!record.ok()) return in.fail("hint");
    reply.hints.push_back({intended, *std::move(record)});
  }
  if (!reader.finished()) in.fail("inspection");
}

std::string packed_floor(const ReplicaGetReply& reply) {
  std::string packed;
  ByteWriter writer(packed);
  pack(reply.floor, writer);
  pack(reply.closed, writer);
  return packed;
}

void unpack_floor(const std::string& packed, ReplicaGetReply& reply, PeerIncoming& in) {
  if (packed.empty()) return;
  ByteReader reader(packed);
  reply.with_floor = true;
  reply.floor = unpack_vector(reader);
  reply.closed = unpack_actors(reader);
  if (!reader.finished()) in.fail("floor");
}

// The frame that the values are, if they are one and nothing else.
std::optional<Frame> embedded_frame(PeerIncoming& in) {
  const std::string_view values = in.peek_values();
  const Result<std::optional<Frame>> frame = read_frame(values, kFrameBytesMax);
  if (frame.ok() && frame->has_value() && (*frame)->bytes == values.size()) return **frame;
  in.fail("frame of a client");
  return std::nullopt;
}

// Returns nullptr for any other request.
auto* update_in(auto& request) {
  auto* put = std::get_if<ClientPut>(&request.body);
  return put == nullptr ? nullptr : std::get_if<EncodedUpdate>(&put->change);
}

std::string packed_counts(const std::vector<PartitionCount>& counts) {
  std::string packed;
  ByteWriter writer(packed);
  for (const PartitionCount& count : counts) {
    writer.varint(count.partition);
    writer.u64(count.hash);
    writer.varint(count.keys);
  }
  return packed;
}

std::vector<PartitionCount> unpack_counts(std::string_view packed, PeerIncoming& in) {
  std::vector<PartitionCount> counts;
  ByteReader reader(packed);
  while (reader.ok() && !reader.at_end()) {
    const uint64_t partition = reader.varint();
    if (partition >= kPartitionsMax || (!counts.empty() && partition <= counts.back().partition))
      reader.fail();
    counts.push_back({static_cast<Partition>(partition), reader.u64(), reader.varint()});
  }
  if (!reader.ok()) in.fail("counts");
  return counts;
}

}  // namespace

// ---- copies

void fill(const ReplicaPut& put, peer_wire::ReplicaPut& body) {
  body.set_bucket(put.bucket);
  body.set_key(put.key);
  body.set_conflict(static_cast<uint32_t>(put.conflict));
  body.set_source(static_cast<uint32_t>(put.source));
  body.set_buffered(!put.sync);
}

Status append_values(const ReplicaPut& put, WireCodec&, std::string& out) {
  out.append(*put.record);
  return {};
}

ReplicaPut from_body(const peer_wire::ReplicaPut& body, PeerIncoming& in) {
  ReplicaPut put;
  put.bucket = in.text(body.bucket(), kStoredBucketBytesMax, "bucket");
  put.key = in.text(body.key(), kKeyBytesMax, "key");
  if (put.key.empty()) in.fail("key");
  put.conflict = in.choice(body.conflict(), Conflict::kLastWriterWins, "conflict rule");
  put.source = in.choice(body.source(), Source::kTransfer, "source");
  put.sync = !body.buffered();
  put.record = std::make_shared<const std::string>(in.take_all_values());
  return put;
}

void fill(const RunPut& put, peer_wire::RunPut& body) {
  body.set_bucket(put.bucket);
  body.set_conflict(static_cast<uint32_t>(put.conflict));
}

Status append_values(const RunPut& put, WireCodec&, std::string& out) {
  out.append(*put.records);
  return {};
}

RunPut from_body(const peer_wire::RunPut& body, PeerIncoming& in) {
  RunPut put;
  put.bucket = in.text(body.bucket(), kStoredBucketBytesMax, "bucket");
  put.conflict = in.choice(body.conflict(), Conflict::kLastWriterWins, "conflict rule");
  put.records = std::make_shared<const std::string>(in.take_all_values());
  return put;
}

void fill(const ReplicaPutAck& ack, peer_wire::ReplicaPutAck& body) {
  body.set_replica(ack.replica.value);
  fill_status_of(ack.status, body);
  body.set_hint_for(ack.hint_for.value);
}

ReplicaPutAck from_body(const peer_wire::ReplicaPutAck& body, PeerIncoming& in) {
  return {0, {body.replica()}, status_from(body, in), {body.hint_for()}};
}

// ---- reads

void fill(const ReplicaGet& get, peer_wire::ReplicaGet& body) {
  body.set_bucket(get.bucket);
  body.set_key(get.key);
  body.set_digest(get.digest);
  body.set_inspect(get.inspect);
  body.set_with_floor(get.with_floor);
  body.set_may_skip_audit(get.may_skip_audit);
  if (get.reads.empty()) return;
  body.set_reads(get.reads);
  body.set_now_ms(get.now_ms);
}

ReplicaGet from_body(const peer_wire::ReplicaGet& body, PeerIncoming& in) {
  ReplicaGet get;
  get.bucket = in.text(body.bucket(), kStoredBucketBytesMax, "bucket");
  get.key = in.text(body.key(), kKeyBytesMax, "key");
  if (get.key.empty()) in.fail("key");
  get.digest = body.digest();
  get.inspect = body.inspect();
  get.with_floor = body.with_floor();
  get.may_skip_audit = body.may_skip_audit();
  get.reads = in.text(body.reads(), kExcerptBytesMax, "reads");
  get.now_ms = body.now_ms();
  return get;
}

void fill(const ReplicaGetReply& reply, peer_wire::ReplicaGetReply& body) {
  body.set_replica(reply.replica.value);
  fill_status_of(reply.status, body);
  body.set_digest(reply.digest);
  body.set_hash_low(reply.hash.low);
  body.set_hash_high(reply.hash.high);
  if (reply.with_floor) body.set_floor(packed_floor(reply));
  if (!reply.blocked_by.empty() || !reply.hints.empty()) body.set_inspection(packed_inspection(reply));
  body.set_incomplete(!reply.whole);
  body.set_typed(reply.typed);
  body.set_voted(reply.voted);
  body.set_unaudited(reply.unaudited);
  body.set_mark_number(reply.mark.number);
  body.set_mark_digest(reply.mark.digest);
  if (!reply.excerpt.empty()) body.set_excerpt(reply.excerpt);
}

// An absent record that nothing was ever seen of has no bytes.
Status append_values(const ReplicaGetReply& reply, WireCodec&, std::string& out) {
  if (reply.record == Record()) return {};
  encode_record(reply.record, reply.hash, 0, out);
  return {};
}

ReplicaGetReply from_body(const peer_wire::ReplicaGetReply& body, PeerIncoming& in) {
  ReplicaGetReply reply;
  reply.replica.value = body.replica();
  reply.status = status_from(body, in);
  reply.digest = body.digest();
  reply.hash = {body.hash_low(), body.hash_high()};
  unpack_floor(body.floor(), reply, in);
  unpack_inspection(body.inspection(), reply, in);
  reply.whole = !body.incomplete();
  reply.typed = body.typed();
  reply.voted = body.voted();
  reply.unaudited = body.unaudited();
  reply.mark = {body.mark_number(), body.mark_digest()};
  reply.excerpt = in.text(body.excerpt(), kExcerptBytesMax, "excerpt");
  if (in.peek_values().empty()) return reply;
  Result<Record> record = decode_record(in.peek_values());
  if (record.ok()) {
    in.drop_values();
    reply.record = std::move(*record);
  } else {
    in.fail("record");
  }
  return reply;
}

void fill(const ReplicaScan& scan, peer_wire::ReplicaScan& body) {
  body.set_bucket(scan.bucket);
  body.set_prefix(scan.prefix);
  body.set_after(scan.after);
  body.mutable_partitions()->Add(scan.partitions.begin(), scan.partitions.end());
  body.set_records_max(scan.records_max);
  body.set_values(scan.values);
  body.set_with_floors(scan.with_floors);
  body.set_may_skip_audit(scan.may_skip_audit);
  body.set_lower(scan.bounds.lower);
  body.set_upper(scan.bounds.upper);
  body.set_reverse(scan.bounds.reverse);
  body.set_cut(scan.cut);
  body.set_records_needed(scan.records_needed);
  body.set_counts_at_ms(scan.counts_at_ms);
  if (scan.selection) body.set_selection(encode_selection(*scan.selection));
}

ReplicaScan from_body(const peer_wire::ReplicaScan& body, PeerIncoming& in) {
  ReplicaScan scan;
  scan.bucket = in.text(body.bucket(), kStoredBucketBytesMax, "bucket");
  scan.prefix = body.prefix();
  scan.after = body.after();
  if (in.count(body.partitions_size(), kPartitionsMax, "partitions"))
    scan.partitions.assign(body.partitions().begin(), body.partitions().end());
  scan.records_max = body.records_max();
  scan.values = body.values();
  scan.with_floors = body.with_floors();
  scan.may_skip_audit = body.may_skip_audit();
  scan.bounds = {body.lower(), body.upper(), body.reverse()};
  scan.cut = body.cut();
  scan.records_needed = body.records_needed();
  scan.counts_at_ms = body.counts_at_ms();
  if (body.has_selection()) scan.selection = decode_selection(body.selection());
  if (body.has_selection() && !scan.selection) in.fail("selection");
  return scan;
}

void fill(const ReplicaScanReply& reply, peer_wire::ReplicaScanReply& body) {
  body.set_replica(reply.replica.value);
  fill_status_of(reply.status, body);
  for (const ReplicaScanReply::Entry& entry : reply.entries) {
    body.add_storage_key_bytes(static_cast<uint32_t>(entry.storage_key.size()));
    body.add_record_bytes(entry.record.size());
  }
  body.set_last(reply.last);
  body.set_at_end(reply.at_end);
  body.set_cut(reply.cut);
  body.mutable_changed()->Add(reply.changed.begin(), reply.changed.end());
  if (!reply.counts.empty()) body.set_counts(packed_counts(reply.counts));
  body.set_unaudited(reply.unaudited);
  if (reply.floors.empty()) return;
  ByteWriter writer(*body.mutable_floors());
  pack(reply.closed, writer);
  for (const ReplicaScanReply::PartitionFloor& at : reply.floors) {
    writer.varint(at.partition);
    pack(at.floor, writer);
  }
}

Status append_values(const ReplicaScanReply& reply, WireCodec&, std::string& out) {
  for (const ReplicaScanReply::Entry& entry : reply.entries) {
    out.append(entry.storage_key);
    out.append(entry.record);
  }
  return {};
}

ReplicaScanReply from_body(const peer_wire::ReplicaScanReply& body, PeerIncoming& in) {
  ReplicaScanReply reply;
  reply.replica.value = body.replica();
  reply.status = status_from(body, in);
  reply.last = body.last();
  reply.at_end = body.at_end();
  reply.cut = body.cut();
  reply.changed.assign(body.changed().begin(), body.changed().end());
  reply.counts = unpack_counts(body.counts(), in);
  reply.unaudited = body.unaudited();
  ByteReader floors(body.floors());
  if (!floors.at_end()) reply.closed = unpack_actors(floors);
  while (!floors.at_end() && floors.ok()) {
    const uint64_t partition = floors.varint();
    const bool in_order = reply.floors.empty() || partition > reply.floors.back().partition;
    if (!in_order || partition >= kPartitionsMax || reply.floors.size() == kFlooredPartitionsMax) {
      in.fail("floors");
      break;
    }
    reply.floors.push_back({static_cast<Partition>(partition), unpack_vector(floors)});
  }
  if (!floors.ok()) in.fail("floors");
  const int entries = body.storage_key_bytes_size();
  if (body.record_bytes_size() != entries) return in.fail("entries"), reply;
  if (!in.count(entries, kScanReplyEntriesMax, "number of entries")) return reply;
  reply.entries.reserve(static_cast<size_t>(entries));
  for (int i = 0; i < entries; ++i) {
    const std::string_view storage_key = reply.arena.keep(in.view_values(body.storage_key_bytes(i)));
    reply.entries.push_back({storage_key, reply.arena.keep(in.view_values(body.record_bytes(i)))});
  }
  return reply;
}

// ---- forwarded

void fill(const ForwardedRequest& forwarded, peer_wire::ForwardedRequest& body) {
  body.set_relay_to(forwarded.relay_to.value);
  if (const EncodedUpdate* update = update_in(forwarded.body))
    body.set_keeps_siblings(!update->joins_siblings);
}

Status append_values(const ForwardedRequest& forwarded, WireCodec& client_codec, std::string& out) {
  return client_codec.encode(forwarded.body, 0, 0, out);
}

ForwardedRequest from_body(const peer_wire::ForwardedRequest& body, PeerIncoming& in) {
  ForwardedRequest forwarded;
  forwarded.relay_to = {body.relay_to()};
  const std::optional<Frame> frame = embedded_frame(in);
  if (!frame) return forwarded;
  Result<ClientRequest> request = in.client_codec().decode_client_request(*frame);
  if (!request.ok()) return in.fail(request.status().message()), forwarded;
  in.drop_values();
  forwarded.body = std::move(*request);
  if (EncodedUpdate* update = update_in(forwarded.body)) update->joins_siblings = !body.keeps_siblings();
  return forwarded;
}

void fill(const ForwardedReply& forwarded, peer_wire::ForwardedReply& body) {
  const RequestTiming& timing = forwarded.reply.timing;
  body.set_read_us(static_cast<uint64_t>(timing.read.count()));
  body.set_write_us(static_cast<uint64_t>(timing.write.count()));
  body.set_last_owner(timing.last_owner.value);
}

Status append_values(const ForwardedReply& forwarded, WireCodec& client_codec, std::string& out) {
  const size_t start = out.size();
  const ClientReply& reply = forwarded.reply;
  client_codec.encode(reply, 0, out);
  const size_t bytes = out.size() - start;
  if (bytes <= kFrameBytesMax) return {};
  // Only a release that can read a reply in parts forwards an export.
  if (std::holds_alternative<EncodedExport>(reply.body) && bytes < kPeerMessageBytesMax - kPeerBodyBytesMax)
    return {};
  out.resize(start);
  const Status too_much = too_large(cat("the answer has ", bytes, " bytes, and at most ", kFrameBytesMax,
                                        " can be forwarded by another node: ask a node that holds the key"));
  client_codec.encode(ClientReply{too_much, {}, reply.epoch, reply.boot}, 0, out);
  return {};
}

ForwardedReply from_body(const peer_wire::ForwardedReply& body, PeerIncoming& in) {
  ForwardedReply forwarded;
  std::string earlier_values;
  while (in.peek_values().size() > kFrameBytesMax) {
    const Result<std::optional<Frame>> part = read_frame(in.peek_values(), kFrameBytesMax);
    if (!part.ok() || !*part || (*part)->type != FrameType::kClientReplyValues) break;
    earlier_values += (*part)->values;
    in.take_values((*part)->bytes);
  }
  const std::optional<Frame> frame = embedded_frame(in);
  if (!frame) return forwarded;
  Result<ClientReply> reply = in.client_codec().decode_client_reply(*frame, earlier_values);
  if (!reply.ok()) return in.fail(reply.status().message()), forwarded;
  in.drop_values();
  forwarded.reply = std::move(*reply);
  const auto bounded = [](uint64_t us) { return Duration(std::min<uint64_t>(us, kPeerTimeoutMax.count())); };
  forwarded.reply.timing = {
      .read = bounded(body.read_us()), .write = bounded(body.write_us()), .last_owner = {body.last_owner()}};
  return forwarded;
}

void fill(const ForwardProbe& probe, peer_wire::ForwardProbe& body) { body.set_is_answer(probe.is_answer); }

ForwardProbe from_body(const peer_wire::ForwardProbe& body, PeerIncoming&) { return {body.is_answer()}; }

void fill(const PermitWanted& wanted, peer_wire::PermitWanted& body) {
  body.set_bucket(wanted.bucket);
  body.set_is_later_owner(wanted.is_later_owner);
}

PermitWanted from_body(const peer_wire::PermitWanted& body, PeerIncoming& in) {
  return {.bucket = in.text(body.bucket(), kStoredBucketBytesMax, "bucket"),
          .is_later_owner = body.is_later_owner()};
}

void fill(const PermitsReset&, peer_wire::PermitsReset&) {}

PermitsReset from_body(const peer_wire::PermitsReset&, PeerIncoming&) { return {}; }

void fill(const PermitGiven& given, peer_wire::PermitGiven& body) {
  body.set_replica(given.replica.value);
  fill_status_of(given.status, body);
}

PermitGiven from_body(const peer_wire::PermitGiven& body, PeerIncoming& in) {
  return {.replica = {body.replica()}, .status = status_from(body, in)};
}

}  // namespace ringkv
