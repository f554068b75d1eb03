#include "base/bytes.h"
#include "base/crc32c.h"
#include "base/requests/revision_context.h"
#include "storage/record/record_codec.h"

// A client's context, format 1:
//
//   u8   format (1)
//   u64  tag of the key (base/ring/token.h)
//   u64  highest time
//        actors (varint), then each: u64 node, u64 boot, counter (varint)   in order, each once
//   u32  CRC-32C of all before it
//
// An entry whose node is zero is a mark (retired_boots.h).
//
// The checksum finds damage, not intent: a client that makes up contexts can only hurt keys it may write.

namespace ringkv {
namespace {

constexpr uint8_t kFormat = 1;
constexpr size_t kChecksumBytes = 4;
constexpr size_t kEntryBytesMin = 17;
constexpr size_t kEntryBytesUsual = 20;
constexpr size_t kHeadBytes = 24;

CausalContext read_context(ByteReader& reader) {
  CausalContext context;
  context.highest_time = reader.u64();
  const size_t count = reader.count(kEntryBytesMin);
  if (count > kContextActorsMax) reader.fail();
  std::vector<VersionVector::Entry> entries;
  if (reader.ok()) entries.reserve(count);
  for (size_t i = 0; i < count && reader.ok(); ++i) {
    const NodeId node{reader.u64()};
    const Actor actor{node, Boot{reader.u64()}};
    const uint64_t counter = reader.varint();
    if (counter == 0 || (i > 0 && !(entries.back().actor < actor))) reader.fail();
    entries.push_back({actor, counter});
  }
  context.vector = VersionVector(std::move(entries));
  return context;
}

Status damaged() {
  return invalid_argument("the context is damaged: pass the context of a get unchanged, or none");
}

}  // namespace

std::string encode_client_context(const CausalContext& context, KeyTag key) {
  std::string out;
  out.reserve(kHeadBytes + kEntryBytesUsual * context.vector.entries().size());
  ByteWriter writer(out);
  writer.u8(kFormat);
  writer.u64(static_cast<uint64_t>(key));
  writer.u64(context.highest_time);
  writer.varint(context.vector.entries().size());
  for (const VersionVector::Entry& entry : context.vector.entries()) {
    writer.u64(entry.actor.node.value);
    writer.u64(entry.actor.boot.value);
    writer.varint(entry.counter);
  }
  writer.u32(crc32c(out));
  return out;
}

Result<CausalContext> decode_client_context(std::string_view bytes, KeyTag key) {
  if (bytes.size() < kChecksumBytes) return damaged();
  const std::string_view summed = bytes.substr(0, bytes.size() - kChecksumBytes);
  ByteReader checksum(bytes.substr(summed.size()));
  if (checksum.u32() != crc32c(summed)) return damaged();

  ByteReader reader(summed);
  if (reader.u8() != kFormat) {
    return invalid_argument("the context was made by another version of ringkv: get the key again");
  }
  const auto made_for = static_cast<KeyTag>(reader.u64());
  CausalContext context = read_context(reader);
  if (!reader.finished()) return damaged();
  if (made_for != key) return invalid_argument("the context was made for another key");
  return context;
}

// A record without versions gets no mark. Its absence may be a loss that nobody has noticed yet.
std::string encode_client_context(const Record& record, const Mark& mark, KeyTag key) {
  if (record.versions.size() == 1 && is_proposal(record.versions.front())) {
    const Version& version = record.versions.front();
    return encode_revision_context(visible_revision(version), key);
  }
  const VersionVector& vector = record.context.vector;
  if (!mark && !vector.has_marks()) return encode_client_context(record.context, key);
  CausalContext plain = record.context;
  shorten(plain, record.versions);
  if (record.versions.empty() || vector.covers(mark.entry())) return encode_client_context(plain, key);
  CausalContext marked = plain;
  marked.vector.add_mark(mark);
  shorten(marked, record.versions);
  const bool is_shorter = marked.vector.entries().size() < plain.vector.entries().size();
  return encode_client_context(is_shorter ? marked : plain, key);
}

std::string shortened_client_context(std::string_view bytes, const RetiredBoots* retired, KeyTag key) {
  Result<CausalContext> context = decode_client_context(bytes, key);
  if (!context.ok()) return "";
  context->vector.read_marks_by(retired);
  context->vector.shorten();
  return encode_client_context(*context, key);
}

}  // namespace ringkv
