#include "runtime/stream.h"

#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <string>
#include <utility>

#include "tests/runtime/support/loop_fixture.h"
#include "tests/runtime/support/raw_socket.h"

namespace ringkv {
namespace {

// A protocol with the habits of TLS. Each end first sends a one-letter name. Reading takes more from the
// socket than it hands out, and writing takes only a few bytes at a time.
class NamingStream final : public Stream {
 public:
  NamingStream(int socket, const StreamOrigin& origin)
      : plain_(open_plain_stream(socket, {})),
        own_name_(origin.listener ? "s" : "c"),
        expected_(origin.expected) {}

  Progress handshake() override {
    if (!std::exchange(named_, true)) plain_->write(own_name_);
    std::array<char, 1> name{};
    Progress read = plain_->read(name);
    if (read.bytes == 0) return read;
    identity_.name.assign(1, name[0]);
    if (!expected_.name.empty() && identity_ != expected_) return {.failure = forbidden("another name")};
    return {};
  }
  VerifiedIdentity identity() const override { return identity_; }

  Progress read(std::span<char> buffer) override {
    if (pending_.empty()) {
      Progress read = plain_->read(buffer);
      if (read.bytes == 0) return read;
      pending_.assign(buffer.data(), read.bytes);
    }
    const size_t bytes = pending_.copy(buffer.data(), 3);
    pending_.erase(0, bytes);
    return {.bytes = bytes};
  }
  bool has_pending_input() const override { return !pending_.empty(); }

  Progress write(std::string_view bytes) override { return plain_->write(bytes.substr(0, 5)); }
  void end_output() override { plain_->end_output(); }

 private:
  const std::unique_ptr<Stream> plain_;
  const std::string own_name_;
  const VerifiedIdentity expected_;
  VerifiedIdentity identity_;
  bool named_ = false;
  std::string pending_;
};

class StreamUnderTheTransport : public LoopFixture {
 protected:
  void start_naming() {
    runtime.set_stream_opener([](int socket, const StreamOrigin& origin) {
      return std::make_unique<NamingStream>(socket, origin);
    });
    start();
  }
  ConnectionId dial(const std::string& expected, const std::string& first_words = "") {
    return on_loop([&] {
      const ConnectionId connection = runtime.transport().connect(address, {expected});
      runtime.transport().output(connection) += first_words;
      return connection;
    });
  }
};

TEST_F(StreamUnderTheTransport, HandlersLearnTheIdentitiesAndOutputWaitsForTheHandshake) {
  start_naming();
  const std::string words = "written before the handshake, and in several parts";
  const ConnectionId ours = dial("s", words);

  ASSERT_TRUE(events.wait_until(
      [&] { return events.accepted.size() == 1 && events.received[events.accepted[0]] == words; }));
  events.change([&] {
    EXPECT_EQ(events.identities[ours], "s");
    EXPECT_EQ(events.identities[events.accepted[0]], "c");
  });
}

TEST_F(StreamUnderTheTransport, InputThatTheStreamHoldsArrivesWithoutTheSocketBecomingReadable) {
  start_naming();
  RawSocket client(address);
  ASSERT_TRUE(client.send("xall in one segment"));

  EXPECT_TRUE(events.wait_until([&] {
    return events.accepted.size() == 1 && events.received[events.accepted[0]] == "all in one segment";
  }));
}

TEST_F(StreamUnderTheTransport, AFailedHandshakeClosesADialedConnectionWithItsReason) {
  start_naming();
  const ConnectionId ours = dial("t");

  ASSERT_TRUE(events.wait_until([&] { return events.closed.contains(ours); }));
  events.change([&] {
    EXPECT_EQ(events.closed.at(ours), forbidden("another name"));
    EXPECT_TRUE(events.connected.empty());
  });
}

TEST_F(StreamUnderTheTransport, TheHandlerNeverHearsOfAClientThatLeavesDuringTheHandshake) {
  start_naming();
  EXPECT_EQ(RawSocket(address).receive(1), "s");
  RawSocket second(address);
  ASSERT_TRUE(second.send("x"));

  ASSERT_TRUE(events.wait_until([&] { return !events.accepted.empty(); }));
  events.change([&] {
    EXPECT_EQ(events.identities[events.accepted[0]], "x");
    EXPECT_EQ(events.accepted.size(), 1U);
    EXPECT_TRUE(events.closed.empty());
  });
}

TEST_F(StreamUnderTheTransport, PlainTcpFailsWhereAnIdentityIsExpected) {
  start();
  const ConnectionId ours = dial("n1");

  ASSERT_TRUE(events.wait_until([&] { return events.closed.contains(ours); }));
  events.change([&] {
    EXPECT_EQ(events.closed.at(ours), forbidden("plain TCP can't prove that the other end is 'n1'"));
  });
}

}  // namespace
}  // namespace ringkv
