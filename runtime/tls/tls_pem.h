// Certificates and private keys as PEM text.
//
// The readers skip whatever stands outside the blocks, and blocks of other kinds. They accept any line ends
// and indentation, byte order marks and UTF-16. Keys may be PKCS #8, SEC 1 or PKCS #1, without a passphrase.
// Errors are INVALID_ARGUMENT and begin with `source`. They never quote the text.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "runtime/tls/tls_openssl.h"

namespace ringkv {

// Both return at least one.
Result<Certificates> certificates_from_pem(std::string_view text, std::string_view source);
Result<std::vector<PrivateKey>> keys_from_pem(std::string_view text, std::string_view source);

Result<Certificates> read_certificates(const std::filesystem::path& path);
// Refuses a file that is open to others than its owner and group.
Result<std::vector<PrivateKey>> read_keys(const std::filesystem::path& path);

std::string pem_of(const Certificates& certificates);
std::string pem_of(const std::vector<PrivateKey>& keys);

// What one end of a connection presents.
struct KeyAndChain {
  PrivateKey key;
  Certificates chain;  // The key's certificate comes first.
};

// The two files may be the same one, and the certificates may be in any order.
Result<KeyAndChain> read_key_and_chain(const std::filesystem::path& key_file,
                                       const std::filesystem::path& certificate_file);

}  // namespace ringkv
