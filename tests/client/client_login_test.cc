// How a client logs in, and what it does when it is refused.
#include "client/client_login.h"

#include "base/requests/security_requests.h"
#include "tests/client/support/client_transcript.h"

namespace ringkv {
namespace {

class ClientLoginTranscript : public ClientTranscript {
 protected:
  void make_with_token(std::vector<std::string> nodes) {
    make({.nodes = std::move(nodes), .route = false, .token = "the token"});
  }

  std::string token_sent_over(const VerifiedIdentity& identity) {
    pool->on_connected(connection(), identity);
    const auto hello = read_frame(transport.output(connection()), kUnauthenticatedFrameBytesMax);
    return codec.decode_hello(**hello)->token;
  }

  void refuse_login() {
    pool->on_connected(connection(), {.encrypted = true});
    std::string refusal;
    codec.encode_refusal(forbidden("the token is wrong"), refusal);
    receive(refusal);
  }

  void fail_certificate_check() {
    const ConnectionId ended = connection();
    transport.open.erase(ended);
    pool->on_closed(ended, forbidden("its certificate has expired"));
  }

  void connect() {
    pool->connect([this](const Status& status) { connected = status; });
  }

  std::optional<Status> connected;
};

TEST_F(ClientLoginTranscript, TheTokenIsSentOnlyOverTls) {
  make_with_token({"n1:1", "n2:1"});
  connect();
  EXPECT_EQ(token_sent_over({}), "");
  break_connection();
  EXPECT_EQ(token_sent_over({.encrypted = true}), "the token");
}

TEST_F(ClientLoginTranscript, ConnectingIsForbiddenIfMostNodesRefuse) {
  make_with_token({"n1:1", "n2:1", "n3:1"});
  connect();
  fail_connect();
  refuse_login();
  fail_certificate_check();

  EXPECT_EQ(connected,
            forbidden("can't log in: n1:1: Connection refused; n2:1: FORBIDDEN: the token is wrong; "
                      "n3:1: its certificate has expired"));
}

TEST_F(ClientLoginTranscript, ARequestWaitsForTheOneNodeThatAcceptsTheLogin) {
  make_with_token({"n1:1", "n2:1", "n3:1"});
  const size_t get = submit_get();
  refuse_login();
  fail_certificate_check();
  welcome();
  answer(sent_one().number, {}, GetResult{});

  EXPECT_EQ(code(get), StatusCode::kOk);
}

TEST_F(ClientLoginTranscript, OneBadCertificateDoesNotFailARequestWhileTheOtherNodeRestarts) {
  make_with_token({"n1:1", "n2:1"});
  const size_t get = submit_get();
  fail_certificate_check();
  fail_connect();
  pass(milliseconds(60));

  EXPECT_FALSE(replies[get].has_value());
}

TEST_F(ClientLoginTranscript, RefusedRequestsFailQuicklyAndDialRarely) {
  make_with_token({"n1:1"});
  for (int i = 0; i < 500; ++i) {
    const size_t put = submit_put();
    pass(milliseconds(10));
    if (transport.open.contains(transport.last)) refuse_login();
    ASSERT_TRUE(replies[put].has_value()) << i;
    EXPECT_EQ(code(put), StatusCode::kForbidden);
  }
  EXPECT_LE(transport.dialed.size(), 16U);

  pass(seconds(1));
  submit_get();
  welcome();
  EXPECT_EQ(sent().size(), 1U) << "a node that has caught up is used again";
}

TEST_F(ClientLoginTranscript, APutThatWasSentBeforeARevocationHasAnUnknownOutcome) {
  make_with_token({"n1:1"});
  connect();
  welcome();
  const size_t put = submit_put();
  (void)sent_one();
  break_connection();
  pass(milliseconds(60));
  refuse_login();  // the connection on which the put was to be repeated
  refuse_login();  // the round over the given nodes

  ASSERT_TRUE(replies[put].has_value());
  EXPECT_EQ(code(put), StatusCode::kUnknownOutcome);
  EXPECT_NE(message(put).find("the token is wrong"), std::string::npos) << message(put);
}

TEST_F(ClientLoginTranscript, AForbiddenRepetitionSaysNothingAboutTheFirstTry) {
  make_with_token({"n1:1"});
  connect();
  welcome();
  const size_t put = submit_put();
  (void)sent_one();
  break_connection();
  pass(milliseconds(60));
  welcome();
  answer(sent_one().number, forbidden("the token was revoked"));

  EXPECT_EQ(code(put), StatusCode::kUnknownOutcome);
}

TEST_F(ClientLoginTranscript, AQuietNodeIsAskedSomethingThatEveryTokenMayAsk) {
  make_with_token({"n1:1"});
  connect();
  welcome();
  submit_get();
  (void)sent_one();
  pass(milliseconds(300));

  const Sent probe = sent_one();
  EXPECT_EQ(get_body<ClientSecurity>(probe.request.body).action, SecurityAction::kWhoAmI);
}

TEST(ClientLogin, RefusesOptionsThatContradictEachOther) {
  EXPECT_EQ(login_of({.token = "t"}).status(),
            invalid_argument("a token needs `ca_pem` too, because it is never sent without TLS"));
  for (const ClientOptions& options : {ClientOptions{.credentials_file = "f", .token = "t"},
                                       ClientOptions{.credentials_file = "f", .data_directory = "d"},
                                       ClientOptions{.ca_pem = "c", .data_directory = "d"}})
    EXPECT_TRUE(login_of(options).status().message().starts_with("give only one of"));
}

}  // namespace
}  // namespace ringkv
