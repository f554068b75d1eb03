// Ownership of OpenSSL's objects, and the rules for calling it. Only runtime/tls_* and their tests include
// this header.
#pragma once

#include <openssl/evp.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <memory>
#include <string>
#include <vector>

namespace ringkv {

// Surrounds calls of OpenSSL that may take its global locks, which are all but those that encrypt and decrypt
// records. fork() waits for the scope to end, so a child never inherits a held lock. The thread's error queue
// is empty afterwards. Scopes may nest. Code within one must not wait or call the program's callbacks.
class OpenSslScope {
 public:
  OpenSslScope();
  ~OpenSslScope();
  OpenSslScope(const OpenSslScope&) = delete;
  OpenSslScope& operator=(const OpenSslScope&) = delete;
};

// Returns the reason of this thread's latest error in OpenSSL, and empties the queue.
std::string take_openssl_error();

template <auto kFree>
struct OpenSslDeleter {
  template <class Object>
  void operator()(Object* object) const {
    const OpenSslScope scope;
    kFree(object);
  }
};

template <class Object, auto kFree>
using OpenSslPtr = std::unique_ptr<Object, OpenSslDeleter<kFree>>;

// These are shared because they never change, and connections outlive a reload.
using Certificate = std::shared_ptr<X509>;
using PrivateKey = std::shared_ptr<EVP_PKEY>;
using TlsContext = std::shared_ptr<SSL_CTX>;

using Certificates = std::vector<Certificate>;

// Both take over one reference. They return an empty pointer for nullptr.
Certificate adopt_certificate(X509* certificate);
PrivateKey adopt_key(EVP_PKEY* key);

// Both take references of their own, and accept nullptr.
Certificate share_certificate(X509* certificate);
Certificates share_certificates(const STACK_OF(X509) * stack);

}  // namespace ringkv
