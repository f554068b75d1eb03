#include "tools/kvctl/redis/stored_keys.h"

#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <string>

namespace ringkv::tools {
namespace {

// An expiry time is computed from a ttl, so it differs a little in each run.
constexpr uint64_t kSameExpiryWithinMs = 1000;

uint64_t content_digest(const WholeKey& whole) {
  std::string bytes(1, static_cast<char>(whole.type));
  const auto append = [&bytes](const std::string& part) {
    bytes.append(std::to_string(part.size()) + ':').append(part);
  };
  append(whole.key);
  for (const Sibling& sibling : whole.siblings) append(sibling.value);
  for (const ValueEntry& entry : whole.entries) {
    append(entry.name);
    append(entry.value);
  }
  std::array<unsigned char, SHA256_DIGEST_LENGTH> sum{};
  SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), sum.data());
  uint64_t digest = 0;
  std::memcpy(&digest, sum.data(), sizeof digest);
  return digest;
}

}  // namespace

void StoredKeys::add(const WholeKey& whole) {
  if (is_full() || whole.siblings.size() != 1) return;
  digests_.push_back(
      {std::hash<std::string>()(whole.key), content_digest(whole), whole.siblings[0].expires_at_ms});
}

void StoredKeys::sort() { std::sort(digests_.begin(), digests_.end()); }

bool StoredKeys::take_match(const LoadEntry& entry) {
  const Digest sought{std::hash<std::string>()(entry.key)};
  const auto found = std::lower_bound(digests_.begin(), digests_.end(), sought);
  if (found == digests_.end() || found->key != sought.key) return false;
  const auto [earlier, later] = std::minmax(found->expires_at_ms, entry.expires_at_ms.front());
  if (later - earlier <= kSameExpiryWithinMs && found->content == content_digest(whole_key_of(entry, 0)))
    return true;
  found->content = 0;
  return false;
}

}  // namespace ringkv::tools
