#include "storage/record/record_codec.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>
#include <optional>
#include <utility>

#include "base/bytes.h"
#include "base/check.h"
#include "base/requests/update_codec.h"
#include "base/text.h"

// A record has format 3 if one of its versions is a proposal of a consistent bucket, or format 4 if that has
// a value revision or an intent. Otherwise it has format 2 if one is typed, and format 1 if none is. Numbers
// without a size are varints:
//
//   u8   format (1 to 4)
//   u64  u64   hash, low and high
//        content bytes
//   u64  highest time of the context
//   u8   1 where the context is stripped, else 0
//        actors, then each:           u64 node, u64 boot       in order, each once
//        context entries, then each:  actor's index, counter   in order of actor, each once
//        versions, then each:         actor's index, counter   dots, in order, each once
//   ---------------------------------------------------------- the head ends here
//   of each version:
//     u8   bit 0 kind, bits 1-3 source, bit 4 has an expiry, bit 5 has an operation,
//          bits 6-7 (not in format 1) 1 a cell, 2 a hash, 3 a set
//          highest time - time, modulo 2^64 (0 where there is one version)
//          expiry in ms                        with bit 4
//     u64  operation's client, its sequence    with bit 5
//     u64  owner mark, then the revision       in formats 3 and 4
//          value revision                      in format 4
//          bytes of the intent, the intent     in format 4
//          bytes of the value                  not for a tombstone
//   ---------------------------------------------------------- the values begin here
//   the values, one after another, to the end
//
// An actor is written once however many entries and dots are its. A stripped context may lack the entry of an
// actor that still has dots.

namespace ringkv {
namespace {

constexpr uint8_t kFormat = 1;
constexpr uint8_t kFormatTyped = 2;
constexpr uint8_t kFormatProposed = 3;
constexpr uint8_t kFormatAtomic = 4;
constexpr uint8_t kKindBit = 0x01;
constexpr int kSourceShift = 1;
constexpr uint8_t kSourceBits = 0x07 << kSourceShift;
constexpr uint8_t kExpiryBit = 0x10;
constexpr uint8_t kOperationBit = 0x20;
constexpr int kTypeShift = 6;

constexpr size_t kActorBytes = 16;
constexpr size_t kHeadBytesUsual = 40;
constexpr size_t kEntryBytesUsual = kActorBytes + 5;
constexpr size_t kVersionBytesUsual = 48;                  // without its value
constexpr size_t kReferenceBytesMin = 2;                   // index and counter
constexpr size_t kIntentBytesMax = kUpdateBytesMax + 256;  // It holds the key's next value.

// A cell has its shares beside the largest string.
size_t value_bytes_max(VersionKind kind) { return is_typed(kind) ? kUpdateBytesMax : kValueBytesMax; }

// Both lists are in order of actor.
std::vector<Actor> actors_of(const Record& record) {
  std::vector<Actor> actors;
  actors.reserve(record.context.vector.entries().size() + record.versions.size());
  for (const VersionVector::Entry& entry : record.context.vector.entries()) actors.push_back(entry.actor);
  for (const Version& version : record.versions) {
    if (record.context.vector.counter_of(version.dot.actor) == 0) actors.push_back(version.dot.actor);
  }
  if (actors.size() == record.context.vector.entries().size()) return actors;
  std::sort(actors.begin(), actors.end());
  actors.erase(std::unique(actors.begin(), actors.end()), actors.end());
  return actors;
}

uint64_t index_of(const std::vector<Actor>& actors, const Actor& actor) {
  return static_cast<uint64_t>(std::lower_bound(actors.begin(), actors.end(), actor) - actors.begin());
}

// The decoders refuse a record in any other format, because it could lose fields when it is stored again.
uint8_t format_of(const std::vector<Version>& versions) {
  uint8_t format = kFormat;
  for (const Version& version : versions) {
    if (is_proposal(version))
      return version.value_revision != 0 || has_intent(version) ? kFormatAtomic : kFormatProposed;
    if (is_typed(version.kind)) format = kFormatTyped;
  }
  return format;
}

void write_head(const Record& record, const Hash128& hash, uint64_t content_bytes, ByteWriter& writer) {
  const std::vector<Actor> actors = actors_of(record);
  writer.u64(hash.low);
  writer.u64(hash.high);
  writer.varint(content_bytes);
  writer.u64(record.context.highest_time);
  writer.u8(record.context.stripped ? 1 : 0);
  writer.varint(actors.size());
  static_assert(sizeof(Actor) == kActorBytes && offsetof(Actor, node) == 0);
  writer.bytes({reinterpret_cast<const char*>(actors.data()), actors.size() * kActorBytes});
  writer.varint(record.context.vector.entries().size());
  size_t index = 0;
  for (const VersionVector::Entry& entry : record.context.vector.entries()) {
    while (actors[index] != entry.actor) ++index;
    writer.varint(index);
    writer.varint(entry.counter);
  }
  writer.varint(record.versions.size());
  const Dot* last = nullptr;
  for (const Version& version : record.versions) {
    CHECK(version.dot.counter > 0 && (last == nullptr || *last < version.dot));
    last = &version.dot;
    writer.varint(index_of(actors, version.dot.actor));
    writer.varint(version.dot.counter);
  }
}

void write_attributes(uint8_t format, const Version& version, HybridTime highest_time, ByteWriter& writer) {
  const bool tombstone = version.kind == VersionKind::kTombstone;
  CHECK(!tombstone || version.value.empty());
  auto bits = static_cast<uint8_t>(static_cast<uint8_t>(version.source) << kSourceShift);
  if (tombstone) bits |= kKindBit;
  if (is_typed(version.kind)) bits |= (static_cast<uint8_t>(version.kind) - 1) << kTypeShift;
  if (version.expires_at_ms != 0) bits |= kExpiryBit;
  if (version.operation) bits |= kOperationBit;
  writer.u8(bits);
  writer.varint(highest_time - version.time);
  if (version.expires_at_ms != 0) writer.varint(version.expires_at_ms);
  if (version.operation) {
    writer.u64(version.operation.client);
    writer.varint(version.operation.sequence);
  }
  if (format >= kFormatProposed) {
    writer.u64(version.owner_mark);
    writer.varint(version.revision);
  }
  if (format == kFormatAtomic) {
    writer.varint(version.value_revision);
    writer.string(version.intent);
  }
  if (!tombstone) writer.varint(version.value.size());
}

// After a wrong field a reader fails and yields zeros, so that the callers' loops only ask ok() at their end;
// they are bounded by counts that were checked against the bytes left.

// The actors of a record, where they lie in its bytes.
class ActorList {
 public:
  explicit ActorList(ByteReader& reader) {
    const size_t count = reader.count(kActorBytes);
    if (count > kContextActorsMax + kRecordVersionsMax) reader.fail();
    bytes_ = reader.bytes(count * kActorBytes);
    for (size_t i = 1; i < size(); ++i) {
      if (!((*this)[i - 1] < (*this)[i])) reader.fail();
    }
  }

  size_t size() const { return bytes_.size() / kActorBytes; }
  Actor operator[](size_t index) const {
    Actor actor;
    std::memcpy(&actor, bytes_.data() + index * kActorBytes, kActorBytes);
    return actor;
  }

 private:
  std::string_view bytes_;
};

// Entries of the context and dots of the versions are written alike. Actors are in order, so their indexes
// are.
struct Reference {
  uint64_t index = 0;
  uint64_t counter = 0;

  friend auto operator<=>(const Reference&, const Reference&) = default;
};

Reference read_reference(const ActorList& actors, ByteReader& reader) {
  const Reference read{.index = reader.varint(), .counter = reader.varint()};
  if (read.index >= actors.size() || read.counter == 0) reader.fail();
  return read;
}

size_t count_of_references(size_t count_max, ByteReader& reader) {
  const size_t count = reader.count(kReferenceBytesMin);
  if (count <= count_max) return count;
  reader.fail();
  return 0;
}

VersionVector read_vector(const ActorList& actors, ByteReader& reader) {
  std::vector<VersionVector::Entry> entries(count_of_references(kContextActorsMax, reader));
  uint64_t index_min = 0;
  for (VersionVector::Entry& entry : entries) {
    const Reference read = read_reference(actors, reader);
    if (!reader.ok() || read.index < index_min) return reader.fail(), VersionVector();
    entry = {actors[read.index], read.counter};
    index_min = read.index + 1;
  }
  return VersionVector(std::move(entries));
}

std::vector<Dot> read_dots(const ActorList& actors, ByteReader& reader) {
  std::vector<Dot> dots(count_of_references(kRecordVersionsMax, reader));
  Reference last;
  for (Dot& dot : dots) {
    const Reference read = read_reference(actors, reader);
    if (!reader.ok() || read <= last) return reader.fail(), std::vector<Dot>();
    dot = {actors[read.index], read.counter};
    last = read;
  }
  return dots;
}

RecordHead read_head(ByteReader& reader) {
  RecordHead head;
  head.hash.low = reader.u64();
  head.hash.high = reader.u64();
  head.content_bytes = reader.varint();
  head.context.highest_time = reader.u64();
  const uint8_t stripped = reader.u8();
  if (stripped > 1) reader.fail();
  head.context.stripped = stripped == 1;
  const ActorList actors(reader);
  head.context.vector = read_vector(actors, reader);
  head.dots = read_dots(actors, reader);
  return head;
}

// Reads a version without its value, and returns the size of that. It keeps so many bytes of an intent.
size_t read_attributes(uint8_t format, const Dot& dot, HybridTime highest_time, ByteReader& reader,
                       Version& version, size_t intent_bytes = 1) {
  const uint8_t bits = reader.u8();
  const uint8_t source = (bits & kSourceBits) >> kSourceShift;
  const uint8_t type = bits >> kTypeShift;
  if (type != 0 && (format == kFormat || (bits & kKindBit) != 0)) reader.fail();
  if (source > static_cast<uint8_t>(Source::kTransfer)) reader.fail();
  version.dot = dot;
  version.kind = (bits & kKindBit) != 0 ? VersionKind::kTombstone : VersionKind::kValue;
  if (type != 0) version.kind = static_cast<VersionKind>(type + 1);
  version.source = static_cast<Source>(source);
  version.time = highest_time - reader.varint();
  if ((bits & kExpiryBit) != 0) {
    version.expires_at_ms = reader.varint();
    if (version.expires_at_ms == 0) reader.fail();
  }
  if ((bits & kOperationBit) != 0) {
    version.operation.client = reader.u64();
    version.operation.sequence = reader.varint();
    if (!version.operation) reader.fail();
  }
  if (format >= kFormatProposed) {
    version.owner_mark = reader.u64();
    version.revision = reader.varint();
  }
  if (format == kFormatAtomic) {
    version.value_revision = reader.varint();
    version.intent = reader.string(kIntentBytesMax).substr(0, intent_bytes);
    if (!is_proposal(version)) reader.fail();
  }
  const size_t value_bytes = version.kind == VersionKind::kTombstone ? 0 : reader.varint();
  if (value_bytes > value_bytes_max(version.kind)) reader.fail();
  return value_bytes;
}

// The version that comes next; nearly all are. Its first byte tells.
bool is_value_that_stays(ByteReader next) {
  const uint8_t bits = next.u8();
  return next.ok() && (bits & (kKindBit | kExpiryBit)) == 0;
}

// Sets the fields of the head that follow from the versions. The reader stands before those. It reads no
// further than it must.
void note_versions(uint8_t format, ByteReader& reader, RecordHead& head) {
  head.typed = format == kFormatTyped;
  head.transient = true;
  if (head.dots.empty()) head.due = due_of(head.context, {});
  for (const Dot& dot : head.dots) {
    const bool stays = is_value_that_stays(reader);
    if (stays && format < kFormatProposed) {
      head.transient = false;
      return;
    }
    Version version;
    read_attributes(format, dot, head.context.highest_time, reader, version);
    head.typed = head.typed || is_typed(version.kind);
    head.voted = head.dots.size() == 1 && is_vote(version);
    head.marker = head.dots.size() == 1 && is_marker(version);
    head.locked = head.locked || has_intent(version);
    head.transient = head.transient && (!stays || has_intent(version));
    head.due = std::max(head.due, due_of(version));
  }
}

// Nothing, or why the bytes can't be read at all.
Status read_format(ByteReader& reader) {
  const uint8_t format = reader.u8();
  if (!reader.ok()) return empty_record();
  if (format >= kFormat && format <= kFormatAtomic) return {};
  return corruption(cat("a record has format ", int{format}, "; this version reads formats ", int{kFormat},
                        " to ", int{kFormatAtomic}));
}

Status malformed(std::string_view bytes) {
  return corruption(cat("a record of ", bytes.size(), " bytes is malformed"));
}

// Without a buffer, the values are copied.
Result<Record> read_whole_record(std::string_view bytes, const std::shared_ptr<const std::string>& buffer,
                                 Hash128& stored_hash) {
  ByteReader reader(bytes);
  if (Status format = read_format(reader); !format.ok()) return format;
  RecordHead head = read_head(reader);
  Record record{std::move(head.context), std::vector<Version>(head.dots.size())};
  std::array<size_t, kRecordVersionsMax> value_bytes;
  for (size_t i = 0; i < head.dots.size(); ++i)
    value_bytes[i] = read_attributes(bytes[0], head.dots[i], record.context.highest_time, reader,
                                     record.versions[i], kIntentBytesMax);
  for (size_t i = 0; i < head.dots.size(); ++i) {
    const std::string_view value = reader.bytes(value_bytes[i]);
    record.versions[i].value = buffer == nullptr ? ValueBytes(std::string(value)) : ValueBytes(buffer, value);
  }
  if (!reader.finished() || bytes[0] != format_of(record.versions)) return malformed(bytes);
  stored_hash = head.hash;
  return record;
}

}  // namespace

Status empty_record() { return corruption("a record of 0 bytes"); }

bool within_limits(const Record& record) {
  return record.versions.size() <= kRecordVersionsMax &&
         record.context.vector.entries().size() <= kContextActorsMax &&
         std::all_of(record.versions.begin(), record.versions.end(), [](const Version& version) {
           return version.value.size() <= value_bytes_max(version.kind) &&
                  version.intent.size() <= kIntentBytesMax;
         });
}

RecordHead head_of(const Record& record, const Hash128& hash, uint64_t content_bytes) {
  RecordHead head{record.context, {}, hash, content_bytes, is_transient(record.versions)};
  if (head.transient) head.due = due_of(record.context, record.versions);
  head.dots.reserve(record.versions.size());
  for (const Version& version : record.versions) {
    head.dots.push_back(version.dot);
    head.typed = head.typed || is_typed(version.kind);
    head.voted = record.versions.size() == 1 && is_vote(version);
    head.marker = record.versions.size() == 1 && is_marker(version);
    head.locked = head.locked || has_intent(version);
  }
  return head;
}

void encode_record(const Record& record, const Hash128& hash, uint64_t content_bytes, std::string& out) {
  size_t bytes = kHeadBytesUsual + kEntryBytesUsual * record.context.vector.entries().size();
  for (const Version& version : record.versions) bytes += kVersionBytesUsual + version.value.size();
  out.reserve(out.size() + bytes);
  ByteWriter writer(out);
  const uint8_t format = format_of(record.versions);
  writer.u8(format);
  write_head(record, hash, content_bytes, writer);
  for (const Version& version : record.versions) {
    write_attributes(format, version, record.context.highest_time, writer);
  }
  for (const Version& version : record.versions) writer.bytes(version.value);
}

Result<Record> decode_record(std::string_view bytes) {
  Hash128 stored_hash;
  return decode_record(bytes, stored_hash);
}

Result<Record> decode_record(std::string_view bytes, Hash128& stored_hash) {
  return read_whole_record(bytes, nullptr, stored_hash);
}

Result<Record> decode_shared_record(const std::shared_ptr<const std::string>& bytes, Hash128& stored_hash) {
  return read_whole_record(*bytes, bytes, stored_hash);
}

Result<RecordOutline> decode_record_outline(std::string_view bytes) {
  ByteReader reader(bytes);
  if (Status format = read_format(reader); !format.ok()) return format;
  RecordOutline outline;
  outline.head = read_head(reader);
  ByteReader ahead = reader;
  note_versions(bytes[0], ahead, outline.head);
  size_t value_bytes = 0;
  outline.versions.reserve(outline.head.dots.size());
  for (const Dot& dot : outline.head.dots) {
    value_bytes += read_attributes(bytes[0], dot, outline.head.context.highest_time, reader,
                                   outline.versions.emplace_back());
  }
  reader.bytes(value_bytes);
  if (!reader.finished() || bytes[0] != format_of(outline.versions)) return malformed(bytes);
  return outline;
}

bool encodes_intent(std::string_view record) {
  if (!record.starts_with(static_cast<char>(kFormatAtomic))) return false;
  const Result<RecordOutline> outline = decode_record_outline(record);
  return outline.ok() && std::any_of(outline->versions.begin(), outline->versions.end(), has_intent);
}

std::optional<PlainValue> plain_value_of(std::string_view record) {
  ByteReader reader(record);
  if (reader.u8() != kFormat) return std::nullopt;
  reader.bytes(sizeof(Hash128));
  reader.varint();  // content bytes
  const HybridTime highest_time = reader.u64();
  const uint8_t stripped = reader.u8();
  const ActorList actors(reader);
  uint64_t index_min = 0;
  for (size_t left = count_of_references(kContextActorsMax, reader); left > 0; --left) {
    const Reference entry = read_reference(actors, reader);
    if (std::exchange(index_min, entry.index + 1) > entry.index) return std::nullopt;
  }
  if (stripped > 1 || count_of_references(kRecordVersionsMax, reader) != 1) return std::nullopt;
  read_reference(actors, reader);
  if (!is_value_that_stays(reader)) return std::nullopt;
  Version version;
  const std::string_view value = reader.bytes(read_attributes(kFormat, {}, highest_time, reader, version));
  if (!reader.finished()) return std::nullopt;
  return PlainValue{value, stripped == 1};
}

// A plain record ends with some varint, the varint of its value's size, and the value. Only the last byte of
// a varint lacks the highest bit.
void encode_without_value(std::string_view record, const PlainValue& plain, std::string& out) {
  record.remove_suffix(plain.value.size() + 1);
  while ((static_cast<uint8_t>(record.back()) & 0x80) != 0) record.remove_suffix(1);
  out.append(record);
  ByteWriter(out).varint(0);
}

std::optional<Hash128> stored_hash_of(std::string_view record) {
  ByteReader reader(record);
  reader.u8();
  const Hash128 hash{.low = reader.u64(), .high = reader.u64()};
  return reader.ok() ? std::optional(hash) : std::nullopt;
}

Result<RecordHead> decode_record_head(std::string_view bytes) {
  ByteReader reader(bytes);
  if (Status format = read_format(reader); !format.ok()) return format;
  RecordHead head = read_head(reader);
  note_versions(bytes[0], reader, head);
  if (!reader.ok()) return malformed(bytes);
  return head;
}

}  // namespace ringkv
