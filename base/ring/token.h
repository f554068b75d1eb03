// A key's place on the ring: the first 8 bytes, big-endian, of SHA-1 (Dynamo paper, section 4.2, with SHA-1).
//
// In the default bucket the hashed bytes are the key alone, so that anyone can check with sha1sum; in other
// buckets they are the bucket's name, a zero byte, the key. In an ordered bucket, the key's group takes the
// place of the key.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "base/ring/stored_bucket.h"

namespace ringkv {

using Token = uint64_t;
using Partition = uint32_t;

struct Sha1Digest {
  std::array<uint8_t, 20> sha1{};

  friend bool operator==(const Sha1Digest&, const Sha1Digest&) = default;
};

// The SHA-1 of a key's group, which decides where the key lives. Its first 8 bytes are the token. Many keys
// may share it, so it must never stand for a key.
struct GroupDigest : Sha1Digest {};

// The SHA-1 of a whole key, for the record's hash and the key's tag. It does not convert to a token.
struct KeyDigest {
  std::array<uint8_t, 20> sha1{};

  friend bool operator==(const KeyDigest&, const KeyDigest&) = default;
};

// In all functions here, `bucket` may be a plain or a stored name (base/ring/stored_bucket.h). Only the plain
// name is hashed.
KeyDigest digest_of(std::string_view bucket, std::string_view key);
GroupDigest group_digest_of(std::string_view bucket, std::string_view key, Separator separator);
// The same without hashing again, for a key that is its own group.
inline GroupDigest own_group_of(const KeyDigest& key) { return {{key.sha1}}; }

// The first 8 bytes of a key's digest. They bind a client's context and an operation id to the key. The tag
// equals the token only if the key is its own group.
enum class KeyTag : uint64_t {};
KeyTag key_tag_of(const KeyDigest& digest);
inline KeyTag key_tag_of(std::string_view bucket, std::string_view key) {
  return key_tag_of(digest_of(bucket, key));
}

// Which key it is, wherever its bytes aren't at hand: caches, latches, pins. Not the SHA-1 above: that is the
// same for key "b\0k" of the default bucket and key "k" of bucket "b", and colliding pairs of it are
// published. The first 128 bits of SHA-256 over the bucket's length, the bucket and the key.
struct KeyIdentity {
  std::array<uint8_t, 16> bytes{};

  friend bool operator==(const KeyIdentity&, const KeyIdentity&) = default;
};

KeyIdentity identity_of(std::string_view bucket, std::string_view key);

struct KeyHashes {
  KeyDigest digest;
  KeyIdentity identity;
};

inline KeyHashes hashes_of(std::string_view bucket, std::string_view key) {
  return {digest_of(bucket, key), identity_of(bucket, key)};
}

// SHA-1 of any bytes (virtual nodes, ring descriptions).
Sha1Digest sha1_of(std::string_view bytes);

// The token of a digest; the function that every real node uses.
Token token_of(const Sha1Digest& digest);

// A node takes this as a setting so that simulations and HashRing can cut tokens short (colliding tokens).
using TokenFunction = Token (*)(const Sha1Digest&);

// The ring is cut into `partitions` equal parts (a power of two): the token's top bits.
Partition partition_of(Token token, uint32_t partitions);

// First token of a partition.
Token first_token_of(Partition partition, uint32_t partitions);

}  // namespace ringkv

template <>
struct std::hash<ringkv::KeyIdentity> {
  size_t operator()(const ringkv::KeyIdentity& identity) const noexcept;
};
