#include "base/requests/atomic_codec.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/requests/partial_read.h"
#include "base/requests/update_codec.h"
#include "base/text.h"

// Entries and outcomes follow each other to the end. A string is a varint length and its bytes. An option is
// a byte 0, or a byte 1 and a varint.
//
//   entry     u8 kind, string bucket, string key, option revision, option ttl in ms, string payload
//   outcome   u8 kind, u64 the key's tag, varint revision, string outcome
//
// The payload of a get is empty, or lists its reads.
namespace ringkv {
namespace {

using EntryKind = AtomicEntry::Kind;

void write_option(ByteWriter& out, std::optional<uint64_t> number) {
  out.u8(number ? 1 : 0);
  if (number) out.varint(*number);
}

std::optional<uint64_t> read_option(ByteReader& in) {
  return in.u8() == 0 ? std::nullopt : std::optional(in.varint());
}

EntryKind read_entry_kind(ByteReader& in) {
  const auto kind = static_cast<EntryKind>(in.u8());
  if (kind > EntryKind::kCheck) in.fail();
  return kind;
}

Status check_entry(const EncodedEntry& entry) {
  if (Status status = check_key(entry.key); !status.ok()) return status;
  if (entry.kind == EntryKind::kCheck && !entry.if_revision)
    return invalid_argument("a check needs if_revision");
  if (entry.ttl_ms && entry.kind != EntryKind::kPut) return invalid_argument("only a put takes a ttl");
  if (entry.ttl_ms == uint64_t{0}) return invalid_argument("the ttl must be longer than 0");
  if (Status status = check_ttl(entry.ttl_ms.value_or(0)); !status.ok()) return status;
  if (entry.kind == EntryKind::kGet && !entry.payload.empty()) return decode_reads(entry.payload).status();
  return entry.kind == EntryKind::kUpdate ? decode_update(entry.payload).status()
                                          : check_value(entry.key, entry.payload.size());
}

Status append_entry(const AtomicEntry& entry, std::string_view bucket, std::string& bytes) {
  const EntryOptions& options = entry.options;
  const std::vector<Operation>& operations = entry.operations;
  const bool has_partial_read = std::any_of(operations.begin(), operations.end(), is_partial_read);
  const bool has_operations =
      entry.kind == EntryKind::kUpdate || (entry.kind == EntryKind::kGet && has_partial_read);
  if (!entry.value.empty() && entry.kind != EntryKind::kPut)
    return invalid_argument("only a put takes a value");
  if (!has_operations && (!entry.operations.empty() || options.keep_going))
    return invalid_argument("only an update takes operations and keep_going");
  ByteWriter out(bytes);
  out.u8(static_cast<uint8_t>(entry.kind));
  out.string(options.bucket.empty() ? bucket : options.bucket);
  out.string(entry.key);
  write_option(out, options.if_revision);
  write_option(
      out, options.ttl ? std::optional<uint64_t>(std::max<int64_t>(options.ttl->count(), 0)) : std::nullopt);
  if (has_operations) {
    out.string(encode_update(entry.operations, options.keep_going));
  } else {
    out.string(entry.value);
  }
  return bytes.size() <= kUpdateBytesMax ? Status() : too_many_atomic_bytes("entries");
}

}  // namespace

Status too_many_atomic_bytes(std::string_view what) {
  return too_large(
             cat("the ", what, " of an atomic write have at most ", human_bytes(kValueBytesMax), " together"))
      .with_reason(StatusReason::kAtomicTooLarge);
}

Status of_entry(size_t index, const Status& failure) {
  return failure.with_message(cat("entry ", index, ": ", failure.message())).with_index(index);
}

Result<ClientPut> atomic_put(const std::vector<AtomicEntry>& entries, std::string_view bucket) {
  if (entries.empty()) return invalid_argument("an atomic write needs at least one entry");
  if (entries.size() > kAtomicEntriesMax)
    return of_entry(kAtomicEntriesMax, too_large(cat("an atomic write has at most ", kAtomicEntriesMax,
                                                     " entries, and this one has ", entries.size()))
                                           .with_reason(StatusReason::kAtomicTooLarge));
  EncodedAtomic encoded;
  for (size_t i = 0; i < entries.size(); ++i) {
    if (Status status = append_entry(entries[i], bucket, encoded.bytes); !status.ok())
      return of_entry(i, status);
  }
  ClientPut put{.change = std::move(encoded)};
  const std::vector<EncodedEntry> decoded = atomic_entries(put);
  if (Status status = check_entries(decoded); !status.ok()) return status;
  put.bucket = decoded.front().bucket;
  put.key = decoded.front().key;
  return put;
}

std::vector<EncodedEntry> atomic_entries(const ClientPut& put) {
  if (!put.is_atomic()) return {};
  ByteReader in(payload_of(put.change));
  std::vector<EncodedEntry> entries;
  while (!in.at_end() && entries.size() < kAtomicEntriesMax) {
    entries.push_back({read_entry_kind(in), in.string(kUpdateBytesMax), in.string(kUpdateBytesMax),
                       read_option(in), read_option(in), in.string(kUpdateBytesMax)});
  }
  if (!in.finished()) entries.clear();
  return entries;
}

bool only_reads(const std::vector<EncodedEntry>& entries) {
  return std::all_of(entries.begin(), entries.end(),
                     [](const EncodedEntry& entry) { return entry.only_reads(); });
}

Status check_entries(const std::vector<EncodedEntry>& entries) {
  if (entries.empty())
    return invalid_argument(
        cat("the atomic write is malformed, or does not have 1 to ", kAtomicEntriesMax, " entries"));
  for (size_t i = 0; i < entries.size(); ++i) {
    if (Status status = check_entry(entries[i]); !status.ok()) return of_entry(i, status);
    for (size_t earlier = 0; earlier < i; ++earlier) {
      if (entries[earlier].key != entries[i].key || entries[earlier].bucket != entries[i].bucket) continue;
      return of_entry(i, invalid_argument(cat("key ", display_key(entries[i].key), " is in entry ", earlier,
                                              " too, and a key may appear only once")));
    }
  }
  return {};
}

std::string encode_entry_outcomes(const std::vector<EntryOutcome>& outcomes) {
  std::string bytes;
  ByteWriter out(bytes);
  for (const EntryOutcome& one : outcomes) {
    out.u8(static_cast<uint8_t>(one.kind));
    out.u64(static_cast<uint64_t>(one.tag));
    out.varint(one.revision);
    out.string(one.outcome);
  }
  return bytes;
}

Result<std::vector<EntryOutcome>> decode_entry_outcomes(std::string_view bytes) {
  ByteReader in(bytes);
  std::vector<EntryOutcome> outcomes;
  while (!in.at_end() && outcomes.size() < kAtomicEntriesMax)
    outcomes.push_back(
        {read_entry_kind(in), KeyTag{in.u64()}, in.varint(), std::string(in.string(kUpdateBytesMax))});
  if (!in.finished()) return corruption("the results of an atomic write are malformed");
  return outcomes;
}

}  // namespace ringkv
