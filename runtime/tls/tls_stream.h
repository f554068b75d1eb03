// TLS 1.3 on one socket, without early data or resumption. The machine's OpenSSL configuration chooses the
// cipher suites and the groups of the key exchange.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "ringkv/status.h"
#include "runtime/stream.h"
#include "runtime/tls/tls_openssl.h"
#include "runtime/tls/tls_pem.h"

namespace ringkv {

// A context serves for dialing and for accepting. With nullptr it presents no certificate. The error is
// INVALID_ARGUMENT, with OpenSSL's reason for refusing the key or the chain.
Result<TlsContext> make_tls_context(const KeyAndChain* own);

struct TlsStreamSettings {
  enum class Side : uint8_t { kDials, kAccepts, kAcceptsAndAsksForCertificate };

  TlsContext context;
  Side side = Side::kDials;
  // OpenSSL checks only that the other end has the key of its certificate. This function judges the chain,
  // which is empty if none was presented. An error ends the handshake.
  std::function<Result<VerifiedIdentity>(const Certificates& chain)> judge;
  Address dialed = {};            // of a connection that dials
  std::string already_read = {};  // the first bytes of the connection, if the caller has taken them
};

std::unique_ptr<Stream> open_tls_stream(int socket, TlsStreamSettings settings);

}  // namespace ringkv
