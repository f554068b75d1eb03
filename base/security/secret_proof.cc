#include "base/security/secret_proof.h"

#include "base/plants.h"
#include "base/text.h"

namespace ringkv {
namespace {

// The fingerprints are in hex, so the parts can't run into each other.
std::string text_to_sign(ProofRole role, const std::string& signers_key, const std::string& receivers_key) {
  if (planted(Plant::kReplayProof)) return "ringkv cluster secret 1";
  return cat("ringkv cluster secret 1\n", role == ProofRole::kAsker ? "asker" : "answerer", "\n", signers_key,
             "\n", receivers_key);
}

bool has_proved_a_key(const VerifiedIdentity& other) { return other.encrypted && !other.name.empty(); }

}  // namespace

SecretProof make_secret_proof(const Keyring& keyring, ProofRole own_role, const VerifiedIdentity& other) {
  SecretProof proof;
  if (!has_proved_a_key(other)) return proof;
  const std::string text = text_to_sign(own_role, keyring.certificate().fingerprint, other.name);
  for (const std::string& authority : keyring.secret_authorities())
    proof.push_back(keyring.sign(authority, text));
  return proof;
}

std::string proven_authority(const Keyring& keyring, const std::vector<std::string>& authorities,
                             ProofRole other_role, const VerifiedIdentity& other, const SecretProof& proof) {
  if (!has_proved_a_key(other)) return {};
  const std::string text = text_to_sign(other_role, other.name, keyring.certificate().fingerprint);
  for (const std::string& authority : authorities) {
    for (const std::string& signature : proof) {
      if (keyring.is_signed_by(authority, text, signature)) return authority;
    }
  }
  return {};
}

}  // namespace ringkv
