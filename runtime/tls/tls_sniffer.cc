#include "runtime/tls/tls_sniffer.h"

#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

namespace ringkv {
namespace {

// It takes the first bytes out of the socket. If it only peeked, a socket with one or two bytes would stay
// readable, and the loop would spin.
class SniffingStream final : public Stream {
 public:
  SniffingStream(int socket, Duration silence_limit, TlsAcceptor accept_tls)
      : silence_limit_(silence_limit),
        accept_tls_(std::move(accept_tls)),
        inner_(open_plain_stream(socket, {})) {}

  Progress handshake() override {
    if (state_ == State::kSniffing) return sniff();
    if (state_ == State::kAwaitsAdmission) inner_ = accept_tls_(std::exchange(first_bytes_, {}));
    state_ = State::kDecided;
    return inner_->handshake();
  }
  Duration handshake_limit() const override {
    return state_ == State::kSniffing ? silence_limit_ : kHandshakeWithin;
  }
  VerifiedIdentity identity() const override { return inner_->identity(); }

  Progress read(std::span<char> buffer) override {
    if (first_bytes_.empty()) return inner_->read(buffer);
    size_t bytes = first_bytes_.copy(buffer.data(), buffer.size());
    first_bytes_.erase(0, bytes);
    // If the connection has ended, the next call finds that again.
    if (bytes < buffer.size()) bytes += inner_->read(buffer.subspan(bytes)).bytes;
    return {.bytes = bytes};
  }
  bool has_pending_input() const override { return !first_bytes_.empty() || inner_->has_pending_input(); }
  bool has_input_ended() const override { return inner_->has_input_ended(); }

  Progress write(std::string_view bytes) override { return inner_->write(bytes); }
  void end_output() override { inner_->end_output(); }

 private:
  enum class State : uint8_t { kSniffing, kAwaitsAdmission, kDecided };

  Progress sniff() {
    constexpr std::string_view kTlsStart = "\x16\x03";
    std::array<char, kTlsStart.size() + 1> bytes{};
    const Progress read = inner_->read(std::span(bytes).subspan(first_bytes_.size()));
    if (read.bytes == 0) return read;
    first_bytes_.append(bytes.data() + first_bytes_.size(), read.bytes);
    if (kTlsStart.starts_with(first_bytes_)) return {.wait = Wait::kReadable};
    const bool is_tls = first_bytes_.starts_with(kTlsStart) && first_bytes_.back() != '\0';
    state_ = is_tls ? State::kAwaitsAdmission : State::kDecided;
    return {.wait = is_tls ? Wait::kAdmission : Wait::kNothing};
  }

  const Duration silence_limit_;
  const TlsAcceptor accept_tls_;
  State state_ = State::kSniffing;
  std::unique_ptr<Stream> inner_;
  std::string first_bytes_;  // read, and not yet handed on
};

}  // namespace

std::unique_ptr<Stream> open_sniffing_stream(int socket, Duration silence_limit, TlsAcceptor accept_tls) {
  return std::make_unique<SniffingStream>(socket, silence_limit, std::move(accept_tls));
}

}  // namespace ringkv
