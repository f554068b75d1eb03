// A keyring's streams against a client's, on a pair of sockets and without a loop.
#include "runtime/tls/tls_stream.h"

#include <gtest/gtest.h>
#include <openssl/err.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <memory>
#include <string>

#include "base/environment/listeners.h"
#include "runtime/tls/tls_client.h"
#include "tests/runtime/support/keyring_bench.h"
#include "util/file_io.h"

namespace ringkv {
namespace {

class TlsStreamTest : public testing::Test {
 protected:
  TlsStreamTest() {
    CHECK(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, sockets.data()) == 0);
    accept_at(kClientListener);
  }
  ~TlsStreamTest() override {
    for (const int socket : sockets) ::close(socket);
  }

  void accept_at(const Listener& listener) {
    server = keyring->open_stream(sockets[0], {.listener = listener.id});
  }
  void dial(const TlsClientSettings& settings, const Address& address = "127.0.0.1:7401") {
    client = (*tls_client_opener(settings))(sockets[1], {.dialed = address});
  }
  static TlsClientSettings key_of(const KeyringBench& node) {
    return {.certificate_file = node.path("tls/node.crt"), .key_file = node.path("tls/node.key")};
  }

  // Returns the client's outcome.
  Status shake_hands() {
    for (int step = 0; step < 10; ++step) {
      const Stream::Progress dialing = client->handshake();
      if (!dialing.failure.ok()) return dialing.failure;
      if (server->handshake().wait == Stream::Wait::kNothing && dialing.wait == Stream::Wait::kNothing)
        return {};
    }
    return unavailable("the handshake did not end");
  }
  void connect() {
    dial({.ca_pem = keyring->ca_bundle()});
    ASSERT_EQ(shake_hands().to_string(), "OK");
  }

  static std::string read_from(Stream& stream, size_t room = 1 << 16) {
    std::string bytes(room, '\0');
    bytes.resize(stream.read(bytes).bytes);
    return bytes;
  }
  static void send_raw(int socket, std::string_view bytes) { CHECK(write_fully(socket, bytes)); }

  KeyringBench bench;
  const std::unique_ptr<TlsKeyring> keyring = bench.found();
  std::array<int, 2> sockets{};
  std::unique_ptr<Stream> server;
  std::unique_ptr<Stream> client;
};

TEST_F(TlsStreamTest, AClientWithoutACertificateProvesNothing) {
  connect();
  EXPECT_EQ(server->identity(), (VerifiedIdentity{"", true}));
  EXPECT_EQ(client->identity().name, keyring->certificate().fingerprint);
}

TEST_F(TlsStreamTest, NodesOfDifferentCasLearnEachOthersKeysAndRoots) {
  KeyringBench other;
  const std::unique_ptr<TlsKeyring> stranger = other.found();
  client = stranger->open_stream(sockets[1], {.expected = {"", true}});

  ASSERT_TRUE(shake_hands().ok());
  const OwnCertificate ours = keyring->certificate();
  const OwnCertificate theirs = stranger->certificate();
  EXPECT_EQ(client->identity(), (VerifiedIdentity{ours.fingerprint, true, {ours.root}}));
  EXPECT_EQ(server->identity(), (VerifiedIdentity{theirs.fingerprint, true, {theirs.root}}));
}

TEST_F(TlsStreamTest, ANodeRefusesAnotherKeyThanItExpects) {
  client = keyring->open_stream(sockets[1], {.expected = {"abc", true}});
  EXPECT_EQ(shake_hands(),
            forbidden("the other end proved the key " + keyring->certificate().fingerprint + ", not abc"));
}

TEST_F(TlsStreamTest, TheHttpPortAsksForNoCertificate) {
  accept_at(kHttpListener);
  dial(key_of(bench));
  ASSERT_TRUE(shake_hands().ok());
  EXPECT_EQ(server->identity().name, "");
}

TEST_F(TlsStreamTest, AClientRefusesAnotherCa) {
  KeyringBench other;
  dial({.ca_pem = other.found()->ca_bundle()});
  const Status status = shake_hands();
  EXPECT_EQ(status.code(), StatusCode::kForbidden);
  EXPECT_TRUE(mentions(status, "does not chain to a trusted CA")) << status.to_string();
  EXPECT_EQ(ERR_peek_error(), 0U);
}

TEST_F(TlsStreamTest, AClientRefusesAnotherHost) {
  dial({.ca_pem = keyring->ca_bundle()}, "db.test:7401");
  EXPECT_TRUE(mentions(shake_hands(), "does not list the host db.test"));
}

TEST_F(TlsStreamTest, AClientRefusesAnExpiredCertificate) {
  bench.now_ms -= 4 * kHourMs;
  keyring->on_tick(bench.now());
  dial({.ca_pem = keyring->ca_bundle()});
  EXPECT_TRUE(mentions(shake_hands(), "it expired on"));
}

TEST_F(TlsStreamTest, TheNodesOwnKeyWorksWhateverTheDatesSay) {
  bench.now_ms -= 4 * kHourMs;
  keyring->on_tick(bench.now());
  dial(key_of(bench));
  ASSERT_TRUE(shake_hands().ok());
  EXPECT_EQ(server->identity().name, keyring->certificate().fingerprint);
}

TEST_F(TlsStreamTest, AClientWithANodesKeyRefusesAnotherNode) {
  KeyringBench other;
  other.found();
  dial(key_of(other));
  EXPECT_TRUE(mentions(shake_hands(), "it is another node"));
}

TEST_F(TlsStreamTest, AClientRecognizesANodeWithoutTls) {
  dial({.ca_pem = keyring->ca_bundle()});
  ASSERT_EQ(client->handshake().wait, Stream::Wait::kReadable);
  send_raw(sockets[0], std::string("\x60\0\0\0 a refusal in a frame", 25));
  EXPECT_TRUE(mentions(client->handshake().failure, "the node at 127.0.0.1:7401 speaks no TLS"));
}

TEST_F(TlsStreamTest, APlainFrameThatBeginsLikeTlsArrivesWholeAndLeavesTheSocketQuietMeanwhile) {
  for (const char* byte : {"\x16", "\x03"}) {
    send_raw(sockets[1], byte);
    EXPECT_EQ(server->handshake().wait, Stream::Wait::kReadable);
    int unread = -1;
    ::ioctl(sockets[0], FIONREAD, &unread);
    EXPECT_EQ(unread, 0);
  }
  send_raw(sockets[1], std::string("\0rest", 5));

  EXPECT_EQ(server->handshake().wait, Stream::Wait::kNothing);
  EXPECT_FALSE(server->identity().encrypted);
  EXPECT_TRUE(server->has_pending_input());
  EXPECT_EQ(read_from(*server), std::string("\x16\x03\0rest", 7));
}

TEST_F(TlsStreamTest, OnlyAHelloAsksForAdmissionAndShortensTheWaitOfTheHttpPort) {
  accept_at(kHttpListener);
  EXPECT_EQ(server->handshake().wait, Stream::Wait::kReadable);
  EXPECT_EQ(server->handshake_limit(), std::chrono::seconds(60));

  send_raw(sockets[1], "\x16\x03\x01");
  EXPECT_EQ(server->handshake().wait, Stream::Wait::kAdmission);
  EXPECT_EQ(server->handshake_limit(), std::chrono::seconds(10));
}

TEST_F(TlsStreamTest, OutputThatMovesAndGrowsBetweenPartialWritesArrivesOnce) {
  connect();
  std::string all;
  std::string unsent;
  std::string received;
  int blocked = 0;
  for (int turn = 0; turn < 1000 && (turn < 30 || received.size() < all.size()); ++turn) {
    const std::string more(turn < 30 ? 100'003 : 0, static_cast<char>('A' + turn % 30));
    all += more;
    unsent += more;
    const Stream::Progress written = client->write(std::string(unsent));
    ASSERT_TRUE(written.failure.ok());
    blocked += written.wait == Stream::Wait::kWritable ? 1 : 0;
    unsent.erase(0, written.bytes);
    received += read_from(*server, 50'000);
  }
  EXPECT_GT(blocked, 0);
  EXPECT_TRUE(unsent.empty());
  EXPECT_TRUE(received == all);
}

TEST_F(TlsStreamTest, InputThatWasReadAheadIsPendingAndComesBeforeTheEnd) {
  connect();
  client->write("abc");
  client->write("def");
  client->end_output();

  EXPECT_EQ(read_from(*server, 2), "ab");
  EXPECT_TRUE(server->has_pending_input());
  EXPECT_EQ(read_from(*server), "cdef");
  EXPECT_TRUE(server->has_pending_input());
  std::array<char, 1> room{};
  EXPECT_EQ(server->read(room).failure, unavailable("the other side closed the connection"));
}

TEST_F(TlsStreamTest, AChangedRecordEndsTheConnection) {
  connect();
  send_raw(sockets[1], std::string("\x17\x03\x03\0\x20", 5) + std::string(32, 'x'));
  std::array<char, 64> room{};
  EXPECT_TRUE(mentions(server->read(room).failure, "TLS failed"));
  EXPECT_EQ(ERR_peek_error(), 0U);
}

// SIGPIPE would end this program.
TEST_F(TlsStreamTest, AWriteToAClosedSocketFailsWithoutASignal) {
  connect();
  ::shutdown(sockets[1], SHUT_RDWR);
  EXPECT_EQ(server->write("late").failure.code(), StatusCode::kUnavailable);
  server->end_output();
}

}  // namespace
}  // namespace ringkv
