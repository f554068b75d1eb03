// A node proves that it has the cluster secret by signing with the key of the secret's CA. It signs a fixed
// label, its role, and the fingerprints of both ends of the TLS connection. A proof is therefore useless on a
// connection with any other key, and an answer can't be passed off as a question.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/environment/transport.h"
#include "base/security/keyring.h"

namespace ringkv {

inline constexpr size_t kSecretAuthoritiesMax = 4;
inline constexpr size_t kSignatureBytesMax = 160;

inline constexpr const char* kClusterSecretAdvice =
    "give it the members' cluster.secret, with its present CA, as --cluster-secret-file";

// It has one signature for each CA of the sender's secret, because the sender may not know which one counts.
using SecretProof = std::vector<std::string>;

enum class ProofRole : uint8_t { kAsker, kAnswerer };

// The proof is empty if this node has no secret, or the other end has proved no key.
SecretProof make_secret_proof(const Keyring& keyring, ProofRole own_role, const VerifiedIdentity& other);

// Returns the first of these CAs with whose key the other end has signed. It is empty if there is none.
std::string proven_authority(const Keyring& keyring, const std::vector<std::string>& authorities,
                             ProofRole other_role, const VerifiedIdentity& other, const SecretProof& proof);

}  // namespace ringkv
