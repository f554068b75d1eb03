#include "backup/format/slice_digest.h"

#include <endian.h>

namespace ringkv::backup {
namespace {

constexpr size_t kDigestPendingBytesMax = size_t{16} << 10;

}  // namespace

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
  sha256_.add(pending_);
  state_.digest = sha256_.finish();
  return state_;
}

void SliceDigest::add_number(uint64_t number) {
  const uint64_t big_endian = htobe64(number);
  pending_.append(reinterpret_cast<const char*>(&big_endian), sizeof big_endian);
}

void SliceDigest::add_bytes(std::string_view bytes) {
  add_number(bytes.size());
  if (pending_.size() + bytes.size() <= kDigestPendingBytesMax) {
    pending_ += bytes;
    return;
  }
  sha256_.add(pending_);
  pending_.clear();
  sha256_.add(bytes);
}

}  // namespace ringkv::backup
