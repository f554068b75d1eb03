// The Unix socket DIR/SOCKET, through which the processes that share a store reach its node. It speaks the
// client protocol. The kernel names the user at the other end, so it needs neither TLS nor a token.
#pragma once

#include <filesystem>
#include <memory>

#include "base/environment/transport.h"
#include "ringkv/status.h"
#include "runtime/stream.h"
#include "util/file_io.h"

namespace ringkv {

inline std::filesystem::path socket_path_of(const std::filesystem::path& directory) {
  return directory / "SOCKET";
}

// Both return a non-blocking socket. The path may be longer than a socket's address.
Result<FileDescriptor> listen_on_local_socket(const std::filesystem::path& path);
Result<FileDescriptor> connect_to_local_socket(const std::filesystem::path& path);

// Returns "process PID" for the other end of a connection.
Address process_at(int socket);

// Its handshake fails with FORBIDDEN unless the client is root or has the node's user.
std::unique_ptr<Stream> open_local_stream(int socket, const StreamOrigin& origin);

}  // namespace ringkv
