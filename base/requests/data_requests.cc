#include "base/requests/data_requests.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "base/limits.h"
#include "base/text.h"

namespace ringkv {

uint64_t expiry_of_put(const ClientPut& put, uint64_t bucket_ttl_ms, uint64_t now_ms) {
  const uint64_t ttl_ms = put.ttl_ms.value_or(bucket_ttl_ms);
  if (ttl_ms != 0) return now_ms + ttl_ms;
  return std::min(put.default_expires_at_ms, now_ms + kTtlMillisecondsMax);
}

size_t bytes_of(const ClientPut& put) {
  return put.key.size() + payload_of(put.change).size() + (put.context ? put.context->size() : 0);
}

size_t bytes_of(const ClientGet& get) {
  size_t bytes = get.bucket.size() + get.key.size() + get.seen.size();
  for (const std::string& name : get.entries) bytes += sizeof(std::string) + name.size();
  return bytes;
}

Status check_entry_names(const ClientGet& get) {
  if (get.entries.empty()) return {};
  if (!get.values) return invalid_argument("exists takes no entries; get them instead");
  size_t bytes = 0;
  for (const std::string& name : get.entries) bytes += name.size();
  if (get.entries.size() <= kGetEntriesMax && bytes <= kGetEntriesBytesMax) return {};
  return too_large(cat("key ", display_key(get.key), ": the get names ", get.entries.size(), " entries with ",
                       bytes, " bytes; at most ", kGetEntriesMax, " with ", human_bytes(kGetEntriesBytesMax),
                       " are allowed, so split it or get the whole key"));
}

size_t bytes_of(const ClientScan& scan) {
  size_t of_index = scan.index.name.size();
  for (const std::string& value : scan.index.equal) of_index += sizeof(std::string) + value.size();
  const size_t listed =
      scan.selection() == nullptr ? 0 : scan.selection()->listed.size() * sizeof(TokenFingerprint);
  return of_index + listed + scan.bucket.size() + scan.prefix.size() + scan.after.size() + scan.from.size() +
         scan.until.size() +
         (scan.exported ? scan.exported->first_key.size() + scan.exported->keeper.size() : 0);
}

// Every receipt has this text, so it is built with one allocation.
std::string to_text(const OperationName& name) {
  constexpr size_t kHexDigits = 16;
  constexpr size_t kDecimalDigitsMax = 20;
  std::array<char, 2 * kHexDigits + kDecimalDigitsMax + 2> text{};
  char* end = text.data();
  const auto append_hex = [&end](uint64_t value) {
    for (int shift = 60; shift >= 0; shift -= 4) *end++ = "0123456789abcdef"[value >> shift & 15];
  };
  append_hex(name.operation.client);
  *end++ = '.';
  end = std::to_chars(end, end + kDecimalDigitsMax, name.operation.sequence).ptr;
  *end++ = '@';
  append_hex(name.boot.value);
  return {text.data(), end};
}

std::optional<OperationName> operation_name_from(std::string_view text) {
  const size_t dot = text.find('.');
  const size_t at = text.find('@');
  if (dot == std::string_view::npos || at == std::string_view::npos || at < dot) return std::nullopt;

  const std::optional<uint64_t> client = from_hex(text.substr(0, dot));
  const std::optional<uint64_t> boot = from_hex(text.substr(at + 1));
  const std::string_view digits = text.substr(dot + 1, at - dot - 1);
  uint64_t sequence = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), sequence);
  if (error != std::errc() || end != digits.data() + digits.size()) return std::nullopt;
  if (!client || !boot) return std::nullopt;

  const OperationName name{{*client, sequence}, {*boot}};
  if (!name.operation || !name.boot) return std::nullopt;
  return name;
}

std::string_view without_repetition_advice(std::string_view message) {
  const size_t advice = message.rfind(kRepetitionAdvice);
  if (advice == std::string_view::npos ||
      !operation_name_from(message.substr(advice + kRepetitionAdvice.size())))
    return message;
  return message.substr(0, advice);
}

}  // namespace ringkv
