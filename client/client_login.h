// Works out from a client's options which nodes it dials, what it speaks with them, and which token it sends.
#pragma once

#include "ringkv/client.h"
#include "ringkv/status.h"
#include "runtime/stream.h"

namespace ringkv {

struct ClientLogin {
  ClientOptions options;  // with the nodes and the token of the files that it names
  StreamOpener opener;
  bool is_shared = false;  // The only node is the path of a shared store's socket.
};

// `options.data_directory` is absolute.
ClientLogin login_by_socket(ClientOptions options);

// INVALID_ARGUMENT if the options contradict each other or a file can't be used.
//
// Before each connection, the opener reads the CA of a credentials file again if the file has changed. The
// token stays the same, because a node recognizes a repeated put only under the token of its first try.
Result<ClientLogin> login_of(const ClientOptions& options);

}  // namespace ringkv
