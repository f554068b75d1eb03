// TLS 1.3 for the connections that a client dials.
#pragma once

#include <string>

#include "ringkv/status.h"
#include "runtime/stream.h"

namespace ringkv {

// Give either `ca_pem` or the two files.
struct TlsClientSettings {
  // The certificates to trust. The client checks each server's chain, its dates, and the host of
  // StreamOrigin::dialed.
  std::string ca_pem = {};

  // A node's own certificate and key. The client presents them, and accepts only a server that proves the
  // same key, whatever the dates say.
  std::string certificate_file = {};
  std::string key_file = {};
};

// Every connection of this opener is TLS. A handshake whose check fails ends with FORBIDDEN and names the
// fault. So does a handshake with a node that speaks no TLS. Settings that can't be used are
// INVALID_ARGUMENT. Several runtimes may share the opener.
Result<StreamOpener> tls_client_opener(const TlsClientSettings& settings);

}  // namespace ringkv
