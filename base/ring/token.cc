#include "base/ring/token.h"

// The calls of OpenSSL 3 that find and prepare a digest cost more than it takes to hash a short key, and push
// out of the processor's cache what a request needs next; so the older ones are used.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <endian.h>
#include <openssl/sha.h>

#include <bit>
#include <cstring>

#include "ringkv/token.h"

namespace ringkv {

KeyDigest digest_of(std::string_view bucket, std::string_view key) {
  SHA_CTX sha1;
  SHA1_Init(&sha1);
  if (!bucket.empty()) {
    const std::string_view name = plain_bucket(bucket);
    SHA1_Update(&sha1, name.data(), name.size());
    SHA1_Update(&sha1, "", 1);
  }
  SHA1_Update(&sha1, key.data(), key.size());
  KeyDigest digest;
  SHA1_Final(digest.sha1.data(), &sha1);
  return digest;
}

GroupDigest group_digest_of(std::string_view bucket, std::string_view key, Separator separator) {
  return own_group_of(digest_of(bucket, group_of_key(key, separator)));
}

KeyTag key_tag_of(const KeyDigest& digest) { return KeyTag{token_of(Sha1Digest{digest.sha1})}; }

KeyIdentity identity_of(std::string_view bucket, std::string_view key) {
  const auto bucket_bytes = static_cast<uint8_t>(bucket.size());  // at most kStoredBucketBytesMax
  SHA256_CTX sha256;
  SHA256_Init(&sha256);
  SHA256_Update(&sha256, &bucket_bytes, 1);
  SHA256_Update(&sha256, bucket.data(), bucket.size());
  SHA256_Update(&sha256, key.data(), key.size());
  std::array<uint8_t, SHA256_DIGEST_LENGTH> digest;
  SHA256_Final(digest.data(), &sha256);
  KeyIdentity identity;
  std::memcpy(identity.bytes.data(), digest.data(), identity.bytes.size());
  return identity;
}

Sha1Digest sha1_of(std::string_view bytes) { return {digest_of({}, bytes).sha1}; }

Token token_of(const Sha1Digest& digest) {
  uint64_t token = 0;
  std::memcpy(&token, digest.sha1.data(), sizeof token);
  return be64toh(token);
}

uint64_t token_of_key(std::string_view key, std::string_view bucket) { return token_of_key(key, bucket, ""); }

uint64_t token_of_key(std::string_view key, std::string_view bucket, std::string_view separator) {
  return token_of(group_digest_of(bucket, key, separator_from(separator)));
}

Partition partition_of(Token token, uint32_t partitions) {
  if (partitions == 1) return 0;
  return static_cast<Partition>(token >> (64 - std::countr_zero(partitions)));
}

Token first_token_of(Partition partition, uint32_t partitions) {
  if (partitions == 1) return 0;
  return static_cast<Token>(partition) << (64 - std::countr_zero(partitions));
}

}  // namespace ringkv

size_t std::hash<ringkv::KeyIdentity>::operator()(const ringkv::KeyIdentity& identity) const noexcept {
  size_t hash = 0;
  std::memcpy(&hash, identity.bytes.data(), sizeof hash);
  return hash;
}
