// What lies between the transport and one non-blocking socket: plain TCP, or a protocol with a handshake.
//
// The transport owns the socket and waits until it is ready. A stream never waits; it says what to wait for.
// All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "base/environment/transport.h"
#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

class Stream {
 public:
  enum class Wait : uint8_t {
    kNothing,
    kReadable,
    kWritable,
    // The handshake of an accepted connection is about to become costly. The transport goes on with it when
    // the port has room (runtime/handshake_queue.h). A stream asks for this at most once.
    kAdmission,
  };

  static constexpr Duration kHandshakeWithin = std::chrono::seconds(10);

  struct Progress {
    size_t bytes = 0;            // read or written
    Wait wait = Wait::kNothing;  // the call is to be repeated when the socket is ready for this
    Status failure = {};         // the connection is over, also when the other end has closed it
  };

  virtual ~Stream() = default;

  // The transport repeats this call until it fails or has nothing to wait for. Only then does it read or
  // write.
  virtual Progress handshake() = 0;
  // The time counts from the start of the connection, and again from Wait::kAdmission.
  virtual Duration handshake_limit() const { return kHandshakeWithin; }
  // Valid after the handshake.
  virtual VerifiedIdentity identity() const = 0;

  virtual Progress read(std::span<char> buffer) = 0;
  // True if read() has more to give although the socket may not become readable again.
  virtual bool has_pending_input() const = 0;
  // True if read() has met the end of the input. A protocol may announce that before the socket does.
  virtual bool has_input_ended() const { return false; }

  // May take only a part. The rest comes again in a later call, perhaps at another address and with more
  // bytes behind it.
  virtual Progress write(std::string_view bytes) = 0;
  // Tells the other end that nothing more will be written.
  virtual void end_output() = 0;
};

// How a connection came about.
struct StreamOrigin {
  std::optional<ListenerId> listener;  // nothing: this process dialed it
  VerifiedIdentity expected = {};      // of a dialed connection; see Transport::connect
  Address dialed = {};                 // as it was given to Transport::connect
};

// The socket outlives the stream.
using StreamOpener = std::function<std::unique_ptr<Stream>(int socket, const StreamOrigin& origin)>;

// Plain TCP. It proves no identity, so its handshake fails if a name or encryption is expected.
std::unique_ptr<Stream> open_plain_stream(int socket, const StreamOrigin& origin);

}  // namespace ringkv
