// Serves plain TCP and TLS on one port. The first three bytes of a connection decide: 16 03 and a third that
// is not zero begin a TLS hello, and can't begin a greeting of ringkv's protocols or an HTTP request.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/time.h"
#include "runtime/stream.h"

namespace ringkv {

using TlsAcceptor = std::function<std::unique_ptr<Stream>(std::string already_read)>;

// The connection may take `silence_limit` to send the bytes that decide.
std::unique_ptr<Stream> open_sniffing_stream(int socket, Duration silence_limit, TlsAcceptor accept_tls);

}  // namespace ringkv
