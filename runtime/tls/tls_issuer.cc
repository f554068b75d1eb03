#include "runtime/tls/tls_issuer.h"

#include <openssl/bn.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "base/check.h"
#include "base/text.h"
#include "runtime/tls/tls_names.h"
#include "runtime/tls/tls_random.h"

namespace ringkv {
namespace {

using Extensions = std::vector<std::pair<int, std::string>>;

void add_name_part(X509_NAME* name, int part, const std::string& value) {
  constexpr size_t kPartBytesMax = 64;  // RFC 5280
  CHECK(X509_NAME_add_entry_by_NID(name, part, MBSTRING_ASC,
                                   reinterpret_cast<const unsigned char*>(value.data()),
                                   static_cast<int>(std::min(value.size(), kPartBytesMax)), -1, 0) == 1);
}

void set_serial_and_dates(X509* certificate, const CertificateOrder& order) {
  const OpenSslPtr<BIGNUM, BN_free> serial(BN_new());
  CHECK(BN_rand(serial.get(), 127, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1);
  CHECK(BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(certificate)) != nullptr);
  const auto start = static_cast<time_t>((order.now_ms - std::min(order.now_ms, order.backdated_ms)) / 1000);
  const auto expiry = static_cast<time_t>((order.now_ms + order.lifetime_ms) / 1000);
  CHECK(ASN1_TIME_set(X509_getm_notBefore(certificate), start) != nullptr);
  CHECK(ASN1_TIME_set(X509_getm_notAfter(certificate), expiry) != nullptr);
}

Certificate signed_certificate(const CertificateOrder& order, const Issuer* issuer, Extensions extensions) {
  const OpenSslScope scope;
  Certificate certificate = adopt_certificate(X509_new());
  X509* const made = certificate.get();
  X509* const parent = issuer == nullptr ? made : issuer->certificate.get();
  CHECK(X509_set_version(made, X509_VERSION_3) == 1);
  CHECK(X509_set_pubkey(made, order.key.get()) == 1);
  set_serial_and_dates(made, order);

  const OpenSslPtr<X509_NAME, X509_NAME_free> subject(X509_NAME_new());
  add_name_part(subject.get(), NID_organizationName, "ringkv");
  add_name_part(subject.get(), NID_commonName, order.name);
  CHECK(X509_set_subject_name(made, subject.get()) == 1);
  CHECK(X509_set_issuer_name(made, X509_get_subject_name(parent)) == 1);

  extensions.emplace_back(NID_subject_key_identifier, "hash");
  if (issuer != nullptr) extensions.emplace_back(NID_authority_key_identifier, "keyid,issuer");
  X509V3_CTX context{};
  X509V3_set_ctx(&context, parent, made, nullptr, nullptr, 0);
  for (const auto& [kind, value] : extensions) {
    const OpenSslPtr<X509_EXTENSION, X509_EXTENSION_free> extension(
        X509V3_EXT_nconf_nid(nullptr, &context, kind, value.c_str()));
    CHECK(extension != nullptr && X509_add_ext(made, extension.get(), -1) == 1);
  }
  CHECK(X509_sign(made, (issuer == nullptr ? order.key : issuer->key).get(), EVP_sha256()) > 0);
  return certificate;
}

}  // namespace

PrivateKey make_key() {
  const OpenSslScope scope;
  PrivateKey key = adopt_key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  CHECK(key != nullptr);
  return key;
}

Issuer make_cluster_authority(ClusterId cluster, uint64_t now_ms) {
  const CertificateOrder order{
      .key = make_key(),
      .name = cat("ringkv CA ", hex(cluster.value), " ", base64(secret_random_bytes(9))),
      .hosts = {},
      .now_ms = now_ms,
      .lifetime_ms = kAuthorityLifetimeMs,
      .backdated_ms = kAuthorityBackdatedMs};
  return {order.key, signed_certificate(order, nullptr,
                                        {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                                         {NID_key_usage, "critical,keyCertSign,cRLSign"}})};
}

Certificate issue_certificate(const CertificateOrder& order, const Issuer* issuer) {
  std::string names;
  for (const std::string& host : order.hosts) {
    CHECK(fits_certificate(host));
    names += cat(names.empty() ? "" : ",", is_ip_address(host) ? "IP:" : "DNS:", host);
  }
  return signed_certificate(order, issuer,
                            {{NID_basic_constraints, "critical,CA:FALSE"},
                             {NID_key_usage, "critical,digitalSignature"},
                             {NID_ext_key_usage, "serverAuth,clientAuth"},
                             {NID_subject_alt_name, names}});
}

}  // namespace ringkv
