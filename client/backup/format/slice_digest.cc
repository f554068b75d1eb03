#include "client/backup/format/slice_digest.h"

#include <array>

namespace ringkv::backup {

// A number is hashed as 8 bytes, big-endian, and a string or list has its length in front:
//
//   bucket, key, type, [value, expires_at_ms], [name, value]
void SliceDigest::add(std::string_view bucket, const WholeKey& whole) {
  ++state_.keys;
  add_bytes(bucket);
  add_bytes(whole.key);
  add_number(static_cast<uint64_t>(whole.type));
  add_number(whole.siblings.size());
  for (const Sibling& sibling : whole.siblings) {
    add_bytes(sibling.value);
    add_number(sibling.expires_at_ms);
    if (sibling.expires_at_ms != 0 &&
        (state_.first_expiry_ms == 0 || sibling.expires_at_ms < state_.first_expiry_ms))
      state_.first_expiry_ms = sibling.expires_at_ms;
  }
  add_number(whole.entries.size());
  for (const ValueEntry& entry : whole.entries) {
    add_bytes(entry.name);
    add_bytes(entry.value);
  }
}

SliceState SliceDigest::finish() {
  state_.digest = sha256_.finish();
  return state_;
}

void SliceDigest::add_number(uint64_t number) {
  std::array<char, 8> bytes{};
  for (size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<char>(number >> (56 - 8 * i));
  sha256_.add({bytes.data(), bytes.size()});
}

void SliceDigest::add_bytes(std::string_view bytes) {
  add_number(bytes.size());
  sha256_.add(bytes);
}

}  // namespace ringkv::backup
