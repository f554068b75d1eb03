// content:  type (1 byte), number of siblings, {value, expiry}, number of entries, {name, value}
// import:   content; a part has the byte 0x80 in front
// run:      number of keys, {key, content}
// page:     cursor, reason why it is degraded, {token (8 bytes), hash, key, content} up to the end
// selected: cursor, reason, number of tokens, {token}, {bucket, token, hash, key, content} up to the end
//
// Numbers are varints, and each string has its length in front.
#include "base/requests/whole_key_codec.h"

#include <algorithm>
#include <bit>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/requests/run_limits.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr char kPartOfImport = '\x80';

void write_content(const WholeKey& whole, ByteWriter& out) {
  out.u8(static_cast<uint8_t>(whole.type));
  out.varint(whole.siblings.size());
  for (const Sibling& sibling : whole.siblings) {
    out.string(sibling.value);
    out.varint(std::min(sibling.expires_at_ms, kExpiryMsMax));
  }
  out.varint(whole.entries.size());
  for (const ValueEntry& entry : whole.entries) {
    out.string(entry.name);
    out.string(entry.value);
  }
}

std::string read_any_string(ByteReader& in) { return std::string(in.string(in.rest().size())); }

// The counts are bounded, because two bytes of input become a much larger element.
void read_content(ByteReader& in, size_t entries_max, WholeKey& whole) {
  const uint8_t type = in.u8();
  if (type > static_cast<uint8_t>(ValueType::kSet)) return in.fail();
  whole.type = static_cast<ValueType>(type);
  const size_t siblings = in.count(2);
  if (siblings > kImportSiblingsMax) return in.fail();
  whole.siblings.resize(siblings);
  for (Sibling& sibling : whole.siblings) {
    sibling.value = read_any_string(in);
    sibling.expires_at_ms = std::min(in.varint(), kExpiryMsMax);
  }
  const size_t entries = in.count(2);
  if (entries > entries_max) return in.fail();
  whole.entries.resize(entries);
  for (ValueEntry& entry : whole.entries) {
    entry.name = read_any_string(in);
    entry.value = read_any_string(in);
  }
}

// The replica limits the stored record, and must not refuse a late part of an import that has begun. Beside
// its strings, an entry has one dot and, in a hash, a time (storage/typed/state_codec.cc).
size_t stored_bytes_of_part(ValueType type, const ValueEntry& entry) {
  const auto with_length = [](size_t bytes) {
    return bytes + (std::max<size_t>(std::bit_width(bytes), 1) + 6) / 7;
  };
  const size_t of_member = with_length(entry.name.size()) + 3;
  return type == ValueType::kSet ? of_member : of_member + with_length(entry.value.size()) + 9;
}

Status check_imported_entries(const WholeKey& whole, const std::string& subject) {
  if (whole.siblings.size() != 1 || !whole.siblings.front().value.empty())
    return invalid_argument(subject + "a hash or set needs one sibling, with an empty value");
  if (whole.entries.empty()) return invalid_argument(subject + "a hash or set needs at least one entry");
  size_t bytes = 0;
  for (const ValueEntry& entry : whole.entries) {
    if (whole.type == ValueType::kSet && !entry.value.empty())
      return invalid_argument(subject + "a member of a set has no value");
    if (entry.name.size() + entry.value.size() > kValueBytesMax)
      return too_large(cat(subject, "an entry has at most ", human_bytes(kValueBytesMax)));
    bytes += stored_bytes_of_part(whole.type, entry);
  }
  if (whole.entries.size() <= kImportEntriesMax && bytes <= kImportEntriesBytesMax) return {};
  return too_large(cat(subject, "it has ", whole.entries.size(), " entries of ", human_bytes(bytes),
                       " when stored, and the limits are ", kImportEntriesMax, " and ",
                       human_bytes(kImportEntriesBytesMax)));
}

// Reads keys up to the end. Each has its bucket in front, unless `buckets` is null.
void read_keys(ByteReader& in, ExportPage& page, std::vector<std::string>* buckets) {
  constexpr size_t kExportedKeysMax = 100'000;
  size_t entries_left = kImportEntriesMax;
  while (in.ok() && !in.at_end() && page.keys.size() < kExportedKeysMax) {
    if (buckets != nullptr) buckets->push_back(read_any_string(in));
    ExportedKey& exported = page.keys.emplace_back();
    exported.token = in.u64();
    exported.hash = read_any_string(in);
    exported.whole.key = read_any_string(in);
    read_content(in, entries_left, exported.whole);
    entries_left -= std::min(entries_left, exported.whole.entries.size() + exported.whole.siblings.size());
  }
}

Status malformed_page() { return corruption("the node has sent a malformed page of keys"); }

}  // namespace

Status check_import(const WholeKey& whole) {
  if (Status status = check_key(whole.key); !status.ok()) return status;
  const auto subject = [&whole] { return cat("key ", display_key(whole.key), ": "); };
  if (whole.siblings.empty()) return invalid_argument(subject() + "an import needs at least one value");
  size_t bytes = 0;
  for (const Sibling& sibling : whole.siblings) {
    if (Status status = check_value(whole.key, sibling.value.size()); !status.ok()) return status;
    bytes += sibling.value.size();
  }
  if (whole.siblings.size() > kImportSiblingsMax || bytes > kImportBytesMax) {
    return too_large(cat(subject(), "it has ", whole.siblings.size(), " siblings of ", human_bytes(bytes),
                         ", and the limits are ", kImportSiblingsMax, " and ", human_bytes(kImportBytesMax)));
  }
  if (whole.type != ValueType::kString) return check_imported_entries(whole, subject());
  return whole.entries.empty() ? Status() : invalid_argument(subject() + "a string has no entries");
}

std::string encode_import(const WholeKey& whole) {
  std::string bytes;
  ByteWriter out(bytes);
  write_content(whole, out);
  return bytes;
}

Result<WholeKey> decode_import(std::string_view key, std::string_view bytes) {
  WholeKey whole{.key = std::string(key)};
  ByteReader in(bytes.substr(is_part_of_import(bytes) ? 1 : 0));
  read_content(in, kImportEntriesMax, whole);
  if (!in.finished() || entries_of_first_part(whole.entries) < whole.entries.size())
    return invalid_argument(cat("key ", display_key(key), ": the import is malformed"));
  if (Status status = check_import(whole); !status.ok()) return status;
  return whole;
}

size_t entries_of_first_part(std::span<const ValueEntry> entries) {
  constexpr size_t kStoredOverheadMax = 32;  // of one entry
  size_t bytes = 0;
  for (size_t count = 0; count < entries.size(); ++count) {
    bytes += entries[count].name.size() + entries[count].value.size() + kStoredOverheadMax;
    if (count > 0 && bytes > kValueBytesMax) return count;
  }
  return entries.size();
}

std::string encode_part_of_import(const WholeKey& part) { return kPartOfImport + encode_import(part); }

bool is_part_of_import(std::string_view bytes) { return bytes.starts_with(kPartOfImport); }

bool takes_several_imports(const WholeKey& whole) {
  size_t bytes = 0;
  for (const Sibling& sibling : whole.siblings) bytes += sibling.value.size();
  return bytes > kValueBytesMax || entries_of_first_part(whole.entries) < whole.entries.size();
}

bool may_be_left_by_import(const WholeKey& found, const WholeKey& whole) {
  std::span<const ValueEntry> sent = whole.entries;
  size_t count = entries_of_first_part(sent);
  while (count < std::min(found.entries.size(), sent.size()))
    count += entries_of_first_part(sent.subspan(count));
  sent = sent.first(count);
  const auto is_imported = [&whole](const Sibling& sibling) {
    return std::ranges::contains(whole.siblings, sibling);
  };
  return found.type == whole.type &&
         std::equal(found.entries.begin(), found.entries.end(), sent.begin(), sent.end()) &&
         std::all_of(found.siblings.begin(), found.siblings.end(), is_imported);
}

std::string encode_run_key(const WholeKey& whole) {
  std::string bytes;
  ByteWriter out(bytes);
  out.string(whole.key);
  write_content(whole, out);
  return bytes;
}

std::string encode_run(std::span<const std::string_view> encoded_keys) {
  std::string bytes;
  ByteWriter out(bytes);
  out.varint(encoded_keys.size());
  for (const std::string_view key : encoded_keys) out.bytes(key);
  return bytes;
}

Result<std::vector<WholeKey>> decode_run(std::string_view bytes) {
  ByteReader in(bytes);
  const uint64_t count = in.varint();
  if (count == 0 || count > kRunKeysMax)
    return invalid_argument(cat("a bulk import has ", count, " keys, and it must have 1 to ", kRunKeysMax));
  std::vector<WholeKey> keys(count);
  for (WholeKey& whole : keys) {
    whole.key = read_any_string(in);
    read_content(in, kImportEntriesMax, whole);
  }
  if (!in.finished()) return invalid_argument("the bulk import is malformed");
  for (const WholeKey& whole : keys) {
    if (Status status = check_import(whole); !status.ok()) return status;
  }
  return keys;
}

size_t keys_in_run(std::string_view bytes) {
  return std::min<uint64_t>(ByteReader(bytes).varint(), kRunKeysMax);
}

void encode_export_start(std::string_view after, std::string_view degraded, std::string& out) {
  ByteWriter writer(out);
  writer.string(after);
  writer.string(degraded);
}

void encode_exported_key(const ExportedKey& exported, std::string& out) {
  ByteWriter writer(out);
  writer.u64(exported.token);
  writer.string(exported.hash);
  writer.string(exported.whole.key);
  write_content(exported.whole, writer);
}

Result<ExportPage> decode_export_page(std::string_view bytes) {
  ByteReader in(bytes);
  ExportPage page;
  page.after = read_any_string(in);
  page.degraded = read_any_string(in);
  read_keys(in, page, nullptr);
  if (!in.finished()) return malformed_page();
  return page;
}

void encode_changed_tokens(std::span<const uint64_t> tokens, std::string& out) {
  ByteWriter writer(out);
  writer.varint(tokens.size());
  for (const uint64_t token : tokens) writer.u64(token);
}

void encode_selected_key(std::string_view bucket, const ExportedKey& exported, std::string& out) {
  ByteWriter(out).string(bucket);
  encode_exported_key(exported, out);
}

Result<SelectedPage> decode_selected_page(std::string_view bytes) {
  ByteReader in(bytes);
  SelectedPage page;
  page.after = read_any_string(in);
  page.degraded = read_any_string(in);
  page.changed.resize(in.count(sizeof(uint64_t)));
  for (uint64_t& token : page.changed) token = in.u64();
  read_keys(in, page, &page.buckets);
  if (!in.finished() || !std::is_sorted(page.changed.begin(), page.changed.end())) return malformed_page();
  return page;
}

}  // namespace ringkv
