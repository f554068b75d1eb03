#include "runtime/tls/tls_openssl.h"

#include <openssl/crypto.h>
#include <openssl/err.h>

#include "base/environment/forks.h"

namespace ringkv {
namespace {

thread_local int openssl_scope_depth = 0;

// It is never destroyed, because a static Db or Client may be closed after this file's destructors have run.
ForkSafeMutex& openssl_mutex() {
  static auto* const mutex = new ForkSafeMutex;
  return *mutex;
}

}  // namespace

OpenSslScope::OpenSslScope() {
  if (openssl_scope_depth++ > 0) return;
  openssl_mutex().lock();
  // OpenSSL's exit handler would free its tables while our threads may still use them.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
}

OpenSslScope::~OpenSslScope() {
  if (--openssl_scope_depth > 0) return;
  ERR_clear_error();
  openssl_mutex().unlock();
}

std::string take_openssl_error() {
  const OpenSslScope scope;
  const char* reason = ERR_reason_error_string(ERR_peek_last_error());
  ERR_clear_error();
  return reason == nullptr ? "OpenSSL gave no reason" : reason;
}

Certificate adopt_certificate(X509* certificate) { return OpenSslPtr<X509, X509_free>(certificate); }

PrivateKey adopt_key(EVP_PKEY* key) { return OpenSslPtr<EVP_PKEY, EVP_PKEY_free>(key); }

Certificate share_certificate(X509* certificate) {
  if (certificate == nullptr || X509_up_ref(certificate) != 1) return nullptr;
  return adopt_certificate(certificate);
}

Certificates share_certificates(const STACK_OF(X509) * stack) {
  Certificates certificates;
  for (int i = 0; i < sk_X509_num(stack); ++i)
    certificates.push_back(share_certificate(sk_X509_value(stack, i)));
  return certificates;
}

}  // namespace ringkv
