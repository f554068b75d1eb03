#include "runtime/tls/tls_certificate.h"

#include <openssl/sha.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <string_view>

#include "base/check.h"
#include "base/security/sha256.h"
#include "base/text.h"

namespace ringkv {
namespace {

template <class Object, class Encode>
std::string hash_of_der(const Object* object, Encode encode) {
  const OpenSslScope scope;
  unsigned char* der = nullptr;
  const int size = encode(object, &der);
  if (size <= 0) return {};
  std::string text = sha256_of({reinterpret_cast<const char*>(der), static_cast<size_t>(size)});
  OPENSSL_free(der);
  return text;
}

// A malformed time, and one before 1970, count as zero.
uint64_t milliseconds_of(const ASN1_TIME* time) {
  const OpenSslScope scope;
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return 0;
  return static_cast<uint64_t>(std::max<time_t>(0, ::timegm(&parts))) * 1000;
}

}  // namespace

std::string key_fingerprint(const Certificate& certificate) {
  return hash_of_der(X509_get_X509_PUBKEY(certificate.get()), i2d_X509_PUBKEY);
}

std::string certificate_hash(const Certificate& certificate) {
  return hash_of_der(certificate.get(), i2d_X509);
}

uint64_t start_ms_of(const Certificate& certificate) {
  return milliseconds_of(X509_get0_notBefore(certificate.get()));
}

uint64_t expiry_ms_of(const Certificate& certificate) {
  return milliseconds_of(X509_get0_notAfter(certificate.get()));
}

std::string date_for_messages(uint64_t time_ms) {
  const auto seconds = static_cast<time_t>(time_ms / 1000);
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  std::array<char, 40> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M:%S UTC", &parts)};
}

std::string subject_of(const Certificate& certificate) {
  const OpenSslScope scope;
  std::array<char, 200> text{};
  X509_NAME_oneline(X509_get_subject_name(certificate.get()), text.data(), static_cast<int>(text.size()));
  return text.data();
}

std::vector<std::string> dns_names_of(const Certificate& certificate) {
  const OpenSslScope scope;
  const OpenSslPtr<GENERAL_NAMES, GENERAL_NAMES_free> all(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate.get(), NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> names;
  for (int i = 0; i < sk_GENERAL_NAME_num(all.get()); ++i) {
    const GENERAL_NAME* one = sk_GENERAL_NAME_value(all.get(), i);
    if (one->type != GEN_DNS) continue;
    const std::string_view name(reinterpret_cast<const char*>(ASN1_STRING_get0_data(one->d.dNSName)),
                                static_cast<size_t>(ASN1_STRING_length(one->d.dNSName)));
    if (!name.contains('*')) names.push_back(lower_case(name));
  }
  return names;
}

bool is_self_signed(const Certificate& certificate) {
  const OpenSslScope scope;
  return X509_self_signed(certificate.get(), /*verify_signature=*/0) == 1;
}

bool is_key_of(const PrivateKey& key, const Certificate& certificate) {
  const OpenSslScope scope;
  return X509_check_private_key(certificate.get(), key.get()) == 1;
}

}  // namespace ringkv
