#include "runtime/stream.h"

#include <sys/socket.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

class PlainStream final : public Stream {
 public:
  PlainStream(int socket, VerifiedIdentity expected) : socket_(socket), expected_(std::move(expected)) {}

  Progress handshake() override {
    if (expected_.encrypted) return {.failure = forbidden("TLS is needed, but this node has no key")};
    if (expected_.name.empty()) return {};
    return {.failure =
                forbidden(cat("plain TCP can't prove that the other end is ", display_key(expected_.name)))};
  }
  VerifiedIdentity identity() const override { return {}; }

  Progress read(std::span<char> buffer) override {
    const ssize_t bytes = ::recv(socket_, buffer.data(), buffer.size(), 0);
    if (bytes == 0) return {.failure = unavailable("the other side closed the connection")};
    return progress_of(bytes, Wait::kReadable);
  }
  bool has_pending_input() const override { return false; }

  Progress write(std::string_view bytes) override {
    return progress_of(::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL), Wait::kWritable);
  }
  void end_output() override { ::shutdown(socket_, SHUT_WR); }

 private:
  static Progress progress_of(ssize_t bytes, Wait if_blocked) {
    if (bytes >= 0) return {.bytes = static_cast<size_t>(bytes)};
    const int error = errno;
    if (error == EAGAIN || error == EINTR) return {.wait = if_blocked};
    return {.failure = unavailable(std::system_category().message(error))};
  }

  const int socket_;
  const VerifiedIdentity expected_;
};

}  // namespace

std::unique_ptr<Stream> open_plain_stream(int socket, const StreamOrigin& origin) {
  return std::make_unique<PlainStream>(socket, origin.expected);
}

}  // namespace ringkv
