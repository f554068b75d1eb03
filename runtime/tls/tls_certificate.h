// What one certificate says. Nothing here checks a signature. Times are milliseconds since 1970.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/tls/tls_openssl.h"

namespace ringkv {

// The SHA-256 of its public key (the DER of SubjectPublicKeyInfo), in hex.
std::string key_fingerprint(const Certificate& certificate);
// The SHA-256 of the whole certificate, in hex.
std::string certificate_hash(const Certificate& certificate);

uint64_t start_ms_of(const Certificate& certificate);
uint64_t expiry_ms_of(const Certificate& certificate);
// Such as "2030-01-31 12:00:00 UTC".
std::string date_for_messages(uint64_t time_ms);

// In printable ASCII, for messages.
std::string subject_of(const Certificate& certificate);
// Its subject alternative names of type DNS, in lower case and without wildcards.
std::vector<std::string> dns_names_of(const Certificate& certificate);

bool is_self_signed(const Certificate& certificate);
bool is_key_of(const PrivateKey& key, const Certificate& certificate);

}  // namespace ringkv
