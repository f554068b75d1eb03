// The file cluster.secret. It is text:
//
//   ringkv cluster secret 1
//   token NAME ID HASH         for admin, backup and monitor; ID and the SHA-256 of its secret are in hex
//   (PEM)                      the certificate and the key of each CA, oldest first
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "base/security/keyring.h"
#include "ringkv/status.h"
#include "runtime/tls/tls_issuer.h"

namespace ringkv {

struct ClusterSecret {
  std::vector<Issuer> authorities;
  std::vector<FoundingToken> tokens;

  Certificates certificates() const;
};

std::string cluster_secret_text(const ClusterSecret& secret);

// The errors are INVALID_ARGUMENT. They begin with `source`, and never quote the text.
Result<ClusterSecret> cluster_secret_from(std::string_view text, std::string_view source);
// Also refuses a file that is open to others than its owner and group.
Result<ClusterSecret> read_cluster_secret(const std::filesystem::path& path);

// These two use ECDSA with SHA-256.
std::string signature_of(std::string_view text, const PrivateKey& key);
bool is_signature_of(std::string_view signature, std::string_view text, const Certificate& signer);

}  // namespace ringkv
