#include "base/requests/update_codec.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/requests/key_program.h"
#include "base/requests/partial_read.h"
#include "base/text.h"
#include "ringkv/whole_key_types.h"

// A string is a varint length and its bytes. A list is a varint count and its elements.
//
//   update      u8 keep going, list of operations
//   operation   u8 kind, u8 flags (bit 0 if absent, 1 if present, 2 if later, 3 if earlier, 4 get),
//               u8 kind of expiry, zigzag varint ms, zigzag varint amount, string value, entries
//   entries     list; each string name, string value
//   outcome     u8 written, varint now in ms, list of results
//   result      u8 fault, zigzag varint number, u8 0 or 1 + the type of a value; then
//               string bytes, entries, varint expiry in ms
namespace ringkv {
namespace {

constexpr size_t kOperationBytesMin = 7;
constexpr size_t kResultBytesMin = 3;
// An empty entry takes two bytes here and 64 in memory.
constexpr size_t kDecodedEntriesMax = kImportEntriesMax;

void write_signed(ByteWriter& out, int64_t number) {
  out.varint(static_cast<uint64_t>(number) << 1 ^ static_cast<uint64_t>(number >> 63));
}

int64_t read_signed(ByteReader& in) {
  const uint64_t bits = in.varint();
  return static_cast<int64_t>(bits >> 1 ^ (0 - (bits & 1)));
}

uint8_t read_byte_up_to(ByteReader& in, uint8_t last) {
  const uint8_t byte = in.u8();
  if (byte <= last) return byte;
  in.fail();
  return 0;
}

template <class Enum>
Enum read_kind(ByteReader& in, Enum last) {
  return static_cast<Enum>(read_byte_up_to(in, static_cast<uint8_t>(last)));
}

void write_entries(ByteWriter& out, const std::vector<ValueEntry>& entries) {
  out.varint(entries.size());
  for (const ValueEntry& entry : entries) {
    out.string(entry.name);
    out.string(entry.value);
  }
}

// `room` is how many more entries the whole message may have.
std::vector<ValueEntry> read_entries(ByteReader& in, size_t& room) {
  const size_t count = in.count(2);
  if (count > room) {
    in.fail();
    return {};
  }
  room -= count;
  std::vector<ValueEntry> entries(count);
  for (ValueEntry& entry : entries) {
    entry.name = in.string(kUpdateBytesMax);
    entry.value = in.string(kUpdateBytesMax);
  }
  return entries;
}

Operation read_operation(ByteReader& in, size_t& room) {
  Operation operation;
  operation.kind = read_kind(in, kPartialReadOperation);
  const uint8_t flags = read_byte_up_to(in, 0x1F);
  operation.if_absent = (flags & 1) != 0;
  operation.if_present = (flags & 2) != 0;
  operation.if_later = (flags & 4) != 0;
  operation.if_earlier = (flags & 8) != 0;
  operation.get = (flags & 16) != 0;
  operation.expiry.kind = read_kind(in, Expiry::Kind::kAt);
  operation.expiry.ms = read_signed(in);
  operation.amount = read_signed(in);
  operation.value = in.string(kUpdateBytesMax);
  operation.entries = read_entries(in, room);
  return operation;
}

// A field that a kind would ignore is a mistake of the caller. Returns an empty text if there is none.
std::string_view mistake_in(const Operation& operation) {
  using Kind = Operation::Kind;
  if (is_partial_read(operation)) return partial_read_in(operation) ? "" : "is a malformed read";
  const Kind kind = operation.kind;
  const bool takes_entries = kind >= Kind::kHashSet && kind != kProgramOperation;
  const bool counts = kind == Kind::kIncrement || kind == Kind::kHashIncrement || is_bound(operation);
  const bool sets_or_expires = kind == Kind::kSet || kind == Kind::kExpire;
  if (takes_entries == operation.entries.empty() && !is_bound(operation))
    return takes_entries ? "needs an entry" : "takes no entries";
  if (counts && operation.entries.size() > 1) return "takes only one field";
  for (const ValueEntry& entry : operation.entries) {
    if (!entry.value.empty() && kind != Kind::kHashSet) return "takes entries without values";
  }
  if (!operation.value.empty() && kind != Kind::kSet && kind != Kind::kAppend && kind != kProgramOperation)
    return "takes no value";
  if (operation.amount != 0 && !counts) return "takes no amount";
  if (operation.expiry != Expiry() && !sets_or_expires) return "takes no expiry";
  if (kind == Kind::kExpire && operation.expiry.kind < Expiry::Kind::kNever) return "needs a time, or never";
  if (operation.get && !sets_or_expires && kind != Kind::kDelete) return "does not take `get`";
  if (operation.if_absent && operation.if_present) return "can't have both if_absent and if_present";
  const bool has_wrong_condition = (operation.if_absent && !sets_or_expires && kind != Kind::kHashSet) ||
                                   (operation.if_present && !sets_or_expires) ||
                                   ((operation.if_later || operation.if_earlier) && kind != Kind::kExpire);
  return has_wrong_condition ? "does not take that condition" : "";
}

}  // namespace

std::string_view name_of(ValueType type) {
  if (type == ValueType::kString) return "string";
  return type == ValueType::kHash ? "hash" : "set";
}

std::string_view message_of(OperationFault fault) {
  switch (fault) {
    case OperationFault::kNone:
      break;
    case OperationFault::kWrongType:
      return "the key holds a value of another type";
    case OperationFault::kNotAnInteger:
      return "the value is not an integer of at most 64 bits";
    case OperationFault::kOverflow:
      return "the result would not fit into 64 bits";
    case OperationFault::kTooLarge:
      return "a string holds at most 16 MiB, and a hash or set at most 100,000 entries and 10 MiB";
    case OperationFault::kInvalidExpiry:
      return "the time of expiry is out of range";
    case OperationFault::kLastWriterWins:
      return "a last-writer-wins bucket drops concurrent writes, so it has no counters, hashes or sets";
  }
  return "";
}

std::string encode_update(const std::vector<Operation>& operations, bool keep_going) {
  std::string bytes;
  ByteWriter out(bytes);
  out.u8(keep_going ? 1 : 0);
  out.varint(operations.size());
  for (const Operation& operation : operations) {
    out.u8(static_cast<uint8_t>(operation.kind));
    out.u8(static_cast<uint8_t>((operation.if_absent ? 1 : 0) | (operation.if_present ? 2 : 0) |
                                (operation.if_later ? 4 : 0) | (operation.if_earlier ? 8 : 0) |
                                (operation.get ? 16 : 0)));
    out.u8(static_cast<uint8_t>(operation.expiry.kind));
    write_signed(out, operation.expiry.ms);
    write_signed(out, operation.amount);
    out.string(operation.value);
    write_entries(out, operation.entries);
  }
  return bytes;
}

Result<Update> decode_update(std::string_view bytes) {
  if (bytes.size() > kUpdateBytesMax)
    return too_large(cat("an update has ", bytes.size(), " bytes, and the limit is ", kUpdateBytesMax));
  ByteReader in(bytes);
  Update update;
  update.keep_going = read_byte_up_to(in, 1) == 1;
  const size_t count = in.count(kOperationBytesMin);
  if (in.ok() && (count == 0 || count > kUpdateOperationsMax))
    return invalid_argument(cat("an update needs 1 to ", kUpdateOperationsMax, " operations, not ", count));
  size_t room = kDecodedEntriesMax;
  while (in.ok() && update.operations.size() < count) {
    const Operation& operation = update.operations.emplace_back(read_operation(in, room));
    if (const std::string_view mistake = mistake_in(operation); in.ok() && !mistake.empty())
      return invalid_argument(cat("operation ", update.operations.size(), " of the update ", mistake));
  }
  if (in.finished()) return update;
  return invalid_argument(
      cat("the update is malformed, has an operation that this release does not know, or has more than ",
          kDecodedEntriesMax, " entries"));
}

Result<std::vector<Operation>> decode_reads(std::string_view bytes) {
  Result<Update> update = decode_update(bytes);
  if (!update.ok()) return update.status();
  if (!std::all_of(update->operations.begin(), update->operations.end(), is_read))
    return invalid_argument("a get takes only operations that read");
  return std::move(update->operations);
}

std::string encode_outcome(const UpdateOutcome& outcome) {
  std::string bytes;
  ByteWriter out(bytes);
  out.u8(outcome.written ? 1 : 0);
  out.varint(outcome.now_ms);
  out.varint(outcome.results.size());
  for (const OperationResult& result : outcome.results) {
    out.u8(static_cast<uint8_t>(result.fault));
    write_signed(out, result.number);
    out.u8(result.value ? 1 + static_cast<uint8_t>(result.value->type) : 0);
    if (!result.value) continue;
    out.string(result.value->bytes);
    write_entries(out, result.value->entries);
    out.varint(result.value->expires_at_ms);
  }
  return bytes;
}

Result<UpdateOutcome> decode_outcome(std::string_view bytes) {
  ByteReader in(bytes);
  UpdateOutcome outcome;
  outcome.written = read_byte_up_to(in, 1) == 1;
  outcome.now_ms = in.varint();
  const size_t count = in.count(kResultBytesMin);
  if (count > kUpdateOperationsMax) in.fail();
  size_t room = kDecodedEntriesMax;
  while (in.ok() && outcome.results.size() < count) {
    OperationResult& result = outcome.results.emplace_back();
    result.fault = read_kind(in, OperationFault::kLastWriterWins);
    result.number = read_signed(in);
    const uint8_t type = read_byte_up_to(in, 1 + static_cast<uint8_t>(ValueType::kSet));
    if (type == 0) continue;
    result.value = Value{static_cast<ValueType>(type - 1), std::string(in.string(kUpdateBytesMax)),
                         read_entries(in, room), in.varint()};
  }
  if (!in.finished()) return corruption("the results of an update are malformed");
  return outcome;
}

std::string encode_entries(const std::vector<ValueEntry>& entries) {
  std::string bytes;
  ByteWriter out(bytes);
  if (!entries.empty()) write_entries(out, entries);
  return bytes;
}

Result<std::vector<ValueEntry>> decode_entries(std::string_view bytes) {
  if (bytes.empty()) return std::vector<ValueEntry>();
  ByteReader in(bytes);
  size_t room = kDecodedEntriesMax;
  std::vector<ValueEntry> entries = read_entries(in, room);
  if (!in.finished()) return invalid_argument("the entries of a hash or set are malformed");
  return entries;
}

}  // namespace ringkv
