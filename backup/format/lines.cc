#include "backup/format/lines.h"

#include <algorithm>
#include <charconv>
#include <cstring>

#include "base/text.h"
#include "client/api/json/json_entries.h"

namespace ringkv::backup {
namespace {

constexpr size_t kLineBufferBytes = size_t{64} << 10;
constexpr size_t kBucketNameBytesMax = 64;
constexpr size_t kLineHashBytes = 32;
constexpr size_t kLineFingerprintBytes = 16;
// No client is sent a key of more than 80 MiB. Each sibling or entry is counted with its overhead.
constexpr size_t kLineMemoryMax = size_t{96} << 20;
constexpr size_t kLinePartOverhead = 64;

}  // namespace

bool is_bucket_name(std::string_view name) {
  return name.size() <= kBucketNameBytesMax && std::all_of(name.begin(), name.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
                  c == '_' || c == '-';
         });
}

Status LineWriter::write(const LineHead& head, const WholeKey& whole) {
  add(R"({"bucket":")" + head.position.bucket + R"(","hash":")" + head.hash + R"(","key_b64":)");
  add_base64(head.position.key);
  if (whole.type != ValueType::kString) {
    JsonWriter fields;
    write_type_fields(fields, whole.type, whole.entries);
    add(",");
    add(fields.take());
  } else if (whole.siblings.size() == 1) {
    add(R"(,"value_b64":)");
    add_base64(whole.siblings.front().value);
  } else {
    for (const Sibling& sibling : whole.siblings) {
      add(&sibling == &whole.siblings.front() ? R"(,"siblings_b64":[)" : ",");
      add_base64(sibling.value);
    }
    add("]");
  }
  add_expiry(whole.siblings);
  add("}\n");
  return status_;
}

Status LineWriter::write_gone(const SortKey& position) {
  add(R"({"bucket":")" + position.bucket + R"(","gone":true,"key_b64":)");
  add_base64(position.key);
  add("}\n");
  return status_;
}

Status LineWriter::flush() {
  if (status_.ok() && !buffer_.empty()) status_ = sink_(buffer_);
  buffer_.clear();
  return status_;
}

void LineWriter::add(std::string_view text) {
  buffer_ += text;
  if (buffer_.size() >= kLineBufferBytes) (void)flush();
}

void LineWriter::add_base64(std::string_view bytes) {
  constexpr size_t kPiece = kLineBufferBytes / 4 * 3;  // Only a multiple of 3 has no padding.
  add("\"");
  for (size_t at = 0; at < bytes.size(); at += kPiece) add(base64(bytes.substr(at, kPiece)));
  add("\"");
}

void LineWriter::add_expiry(const std::vector<Sibling>& siblings) {
  if (std::all_of(siblings.begin(), siblings.end(),
                  [](const Sibling& one) { return one.expires_at_ms == 0; }))
    return;
  add(siblings.size() == 1 ? R"(,"expires_at_ms":)" : R"(,"expires_at_ms":[)");
  for (const Sibling& sibling : siblings) {
    if (&sibling != &siblings.front()) add(",");
    add(std::to_string(sibling.expires_at_ms));
  }
  if (siblings.size() > 1) add("]");
}

LineReader::LineReader(Input input, Separators separators)
    : input_(std::move(input)), separators_(std::move(separators)), buffer_(kLineBufferBytes, '\0') {}

Result<std::optional<LineHead>> LineReader::next() {
  if (is_inside_line_) skip_line();
  if (!has(1)) return status_.ok() ? Result(std::optional<LineHead>()) : status_;
  ++lines_;
  line_memory_ = 0;
  LineHead head;
  expect(R"({"bucket":)");
  head.position.bucket = read_string(kBucketNameBytesMax);
  if (!is_bucket_name(head.position.bucket)) fail("no bucket can have that name");
  if (!accept(R"(,"gone":true)")) {
    expect(R"(,"hash":)");
    head.hash = read_string(kLineHashBytes);
    if (head.hash.size() != kLineHashBytes && head.hash.size() != kLineFingerprintBytes)
      fail("its hash has a wrong length");
  }
  expect(R"(,"key_b64":)");
  head.position.key = read_base64(kKeyBytesMax);
  if (head.position.key.empty()) fail("its key is empty");
  if (head.is_gone()) expect("}\n");
  if (!status_.ok()) return status_;
  is_inside_line_ = !head.is_gone();
  head.position.token = separators_.token_of(head.position.bucket, head.position.key);
  return std::optional(std::move(head));
}

Result<WholeKey> LineReader::read_value(std::string key) {
  WholeKey whole{.key = std::move(key)};
  if (accept(R"(,"value_b64":)")) {
    whole.siblings.push_back({read_base64(kValueBytesMax)});
  } else if (accept(R"(,"siblings_b64":[)")) {
    do {
      whole.siblings.push_back({read_base64(kValueBytesMax)});
    } while (accept(","));
    expect("]");
  } else {
    read_entries(whole);
  }
  read_expiry(whole.siblings);
  expect("}\n");
  is_inside_line_ = false;
  if (!status_.ok()) return status_;
  return whole;
}

void LineReader::read_entries(WholeKey& whole) {
  const bool is_hash = accept(R"(,"type":"hash","fields_b64":{)");
  if (!is_hash) expect(R"(,"type":"set","members_b64":[)");
  whole.type = is_hash ? ValueType::kHash : ValueType::kSet;
  whole.siblings.emplace_back();
  do {
    ValueEntry& entry = whole.entries.emplace_back();
    entry.name = read_base64(kValueBytesMax);
    if (!is_hash) continue;
    expect(":");
    entry.value = read_base64(kValueBytesMax);
  } while (accept(","));
  expect(is_hash ? "}" : "]");
}

void LineReader::read_expiry(std::vector<Sibling>& siblings) {
  if (!accept(R"(,"expires_at_ms":)")) return;
  if (siblings.size() > 1) expect("[");
  for (Sibling& sibling : siblings) {
    if (&sibling != &siblings.front()) expect(",");
    sibling.expires_at_ms = read_number();
  }
  if (siblings.size() > 1) expect("]");
}

bool LineReader::has(size_t bytes) {
  while (status_.ok() && end_ - begin_ < bytes) {
    std::memmove(buffer_.data(), buffer_.data() + begin_, end_ - begin_);
    end_ -= std::exchange(begin_, 0);
    const Result<size_t> added = input_(buffer_.data() + end_, buffer_.size() - end_);
    if (!added.ok()) status_ = added.status();
    if (!added.ok() || *added == 0) return false;
    end_ += *added;
  }
  return status_.ok();
}

bool LineReader::accept(std::string_view text) {
  if (!has(text.size()) || !unread().starts_with(text)) return false;
  begin_ += text.size();
  return true;
}

void LineReader::expect(std::string_view text) {
  if (!accept(text)) fail(cat("it lacks ", display_key(text)));
}

std::string LineReader::read_string(size_t bytes_max) {
  std::string text;
  expect("\"");
  while (has(1) && !accept("\"")) {
    const std::string_view piece = unread().substr(0, unread().find('"'));
    if (text.size() + piece.size() > bytes_max || piece.contains('\n')) {
      fail("a string is too long, or has no end");
      return {};
    }
    text += piece;
    begin_ += piece.size();
  }
  return text;
}

std::string LineReader::read_base64(size_t bytes_max) {
  std::optional<std::string> bytes = from_base64(read_string((bytes_max + 2) / 3 * 4));
  if (!bytes) {
    fail("a string isn't base64");
    return {};
  }
  line_memory_ += bytes->size() + kLinePartOverhead;
  if (bytes->size() > bytes_max || line_memory_ > kLineMemoryMax) fail("it is larger than any key can be");
  return *std::move(bytes);
}

uint64_t LineReader::read_number() {
  constexpr size_t kDigitsMax = 20;
  (void)has(kDigitsMax + 1);
  const std::string_view text = unread().substr(0, kDigitsMax + 1);
  uint64_t number = 0;
  const std::from_chars_result end = std::from_chars(text.data(), text.data() + text.size(), number);
  if (end.ec != std::errc()) fail("its expiry isn't a number");
  begin_ += static_cast<size_t>(end.ptr - text.data());
  return number;
}

void LineReader::skip_line() {
  while (has(1) && !unread().contains('\n')) begin_ = end_;
  if (has(1)) begin_ += unread().find('\n');
  expect("\n");
  is_inside_line_ = false;
}

void LineReader::fail(std::string_view fault) {
  if (status_.ok()) status_ = corruption(cat("line ", lines_, ": ", fault));
}

}  // namespace ringkv::backup
