#include "ports/native/client_door.h"

#include <gtest/gtest.h>

#include "base/environment/listeners.h"
#include "base/requests/admin_requests.h"
#include "ports/doors.h"
#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

class DoorWarnings final : public Log {
 public:
  bool wants(LogLevel level) const override { return level == LogLevel::kWarning; }
  void write(LogLevel, std::string_view, std::string_view message) override { lines.emplace_back(message); }

  std::vector<std::string> lines;
};

class ClientDoorTranscript : public testing::Test, private RequestService {
 protected:
  ClientDoorTranscript()
      : door({transport, clock, random, log, *this, doors.budget()}, [this] { return welcome; }) {
    doors.add(kClientListener.id, door);
  }

  void submit(const Caller&, ClientRequest request, Done done) override {
    asked.push_back(doors.add_call(request, Boot{7}, clock.now(), std::move(done)));
  }
  void submit_numbered(const Caller& caller, ClientRequest, const Requester& requester) override {
    EXPECT_EQ(caller.from, "127.0.0.1:9");
    asked.push_back(requester);
  }

  ConnectionId accept() {
    transport.open[++transport.last] = {};
    door.on_accepted(transport.last, kClientListener.id, {"127.0.0.1:9"});
    return transport.last;
  }
  void say(ConnectionId connection, const std::string& bytes) { door.on_bytes(connection, bytes); }
  std::string hello(uint64_t client) {
    std::string bytes;
    codec.encode(Hello{.client = client}, bytes);
    return bytes;
  }
  std::string get() {
    std::string bytes;
    EXPECT_TRUE(
        codec.encode(ClientRequest{ClientGet{.key = "k"}, std::chrono::seconds(1)}, 7, 0, bytes).ok());
    return bytes;
  }
  std::string put(size_t value_bytes) {
    std::string bytes;
    const ClientPut body{.key = "k", .change = PutValue{std::string(value_bytes, 'v')}};
    EXPECT_TRUE(codec.encode(ClientRequest{body, std::chrono::seconds(1)}, 8, 0, bytes).ok());
    return bytes;
  }
  ConnectionId greeted() {
    const ConnectionId connection = accept();
    say(connection, hello(0));
    transport.output(connection).clear();
    return connection;
  }
  std::vector<ConnectionId> begin_uploads(std::string_view begun, int count = 16) {
    std::vector<ConnectionId> connections;
    for (int i = 0; i < count; ++i) EXPECT_EQ(door.on_bytes(connections.emplace_back(greeted()), begun), 0U);
    return connections;
  }
  void pass_one_second() {
    clock.advance(std::chrono::seconds(1));
    doors.on_tick(clock.now());
  }
  Frame first_sent(ConnectionId connection) {
    return **read_frame(transport.output(connection), kFrameBytesMax);
  }
  bool is_open(ConnectionId connection) const { return transport.open.contains(connection); }

  FakeClock clock;
  FakeTransport transport;
  SeededRandom random{1};
  DoorWarnings log;
  WireCodec codec;
  Result<Welcome> welcome = Welcome{.node = NodeId{1}, .name = "n1", .boot = Boot{1}};
  std::vector<Requester> asked;
  RequestCounts counts{clock};
  Doors doors{transport, log, counts, Gatekeeper::without_logins()};
  ClientDoor door;
};

TEST_F(ClientDoorTranscript, TakesRequestsOfWhoHasGreeted) {
  const ConnectionId connection = accept();
  say(connection, hello(5) + get());
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_EQ(asked[0].connection, connection);
  EXPECT_EQ(asked[0].request, 7U);
  EXPECT_EQ(asked[0].door, kClientListener.id);
}

TEST_F(ClientDoorTranscript, AClientOfRelease070IsRefused) {
  std::string bytes;
  codec.encode(Hello{.client = 5, .release = ""}, bytes);
  const ConnectionId connection = accept();

  say(connection, bytes);

  EXPECT_FALSE(is_open(connection));
  ASSERT_EQ(log.lines.size(), 1U);
  EXPECT_TRUE(log.lines[0].ends_with("the client runs a release before 0.8.0: upgrade it")) << log.lines[0];
}

TEST_F(ClientDoorTranscript, ARequestBeforeTheGreetingEndsTheConnection) {
  const ConnectionId connection = accept();
  say(connection, get());
  EXPECT_TRUE(asked.empty());
  EXPECT_FALSE(is_open(connection));
  EXPECT_EQ(door.statistics().refused_frames, 1U);
}

// What a client sent on a connection that it has given up must not come behind its retry on another one.
TEST_F(ClientDoorTranscript, AClientThatGreetsAgainIsHeardOnItsNewConnectionOnly) {
  const ConnectionId old = accept();
  say(old, hello(5));
  const ConnectionId fresh = accept();
  say(fresh, hello(5));
  say(old, get());
  EXPECT_TRUE(asked.empty());
  EXPECT_FALSE(is_open(old));
  say(fresh, get());
  EXPECT_EQ(asked.size(), 1U);
  EXPECT_EQ(door.statistics().connections_now, 1U);
}

TEST_F(ClientDoorTranscript, OtherClientsAndThoseWithoutANameStay) {
  const ConnectionId first = accept();
  const ConnectionId second = accept();
  const ConnectionId third = accept();
  say(first, hello(0));
  say(second, hello(0));
  say(third, hello(6));
  for (const ConnectionId connection : {first, second, third}) EXPECT_TRUE(is_open(connection));
}

TEST_F(ClientDoorTranscript, WhoNeverGreetsIsEnded) {
  const ConnectionId silent = accept();
  const ConnectionId greeted = accept();
  say(greeted, hello(5));
  clock.advance(std::chrono::seconds(9));
  doors.on_tick(clock.now());
  EXPECT_TRUE(is_open(silent));
  clock.advance(std::chrono::seconds(1));
  doors.on_tick(clock.now());
  EXPECT_FALSE(is_open(silent));
  EXPECT_TRUE(is_open(greeted));
}

TEST_F(ClientDoorTranscript, ANodeThatDoesNotServeGreetsNobody) {
  welcome = unavailable("n1 reopens its store");
  const ConnectionId connection = accept();
  say(connection, hello(5));
  EXPECT_FALSE(is_open(connection));
}

// While much waits to be sent no more is taken; past the bound of all together, who holds much of it is
// ended.
TEST_F(ClientDoorTranscript, AnswersThatNobodyReadsAreBounded) {
  const ConnectionId connection = accept();
  say(connection, hello(5));
  transport.unsent = kUnsentBytesMax + 1;
  EXPECT_EQ(door.on_bytes(connection, get()), 0U);
  EXPECT_TRUE(asked.empty());

  door.answer({connection, 7}, ClientReply());
  EXPECT_TRUE(is_open(connection));
  transport.unsent = size_t{200} << 20;
  door.answer({connection, 7}, ClientReply());
  EXPECT_FALSE(is_open(connection));
  EXPECT_EQ(door.statistics().dropped_slow_readers, 1U);
}

TEST_F(ClientDoorTranscript, AnswersOfAllClientsTogetherAreBoundedToo) {
  std::vector<ConnectionId> connections;
  for (uint64_t client = 1; client <= 3; ++client) {
    transport.unsent = 0;
    connections.push_back(accept());
    say(connections.back(), hello(client));
    transport.unsent = size_t{100} << 20;
    door.answer({connections.back(), 7}, ClientReply());
  }
  EXPECT_TRUE(is_open(connections[0]));
  EXPECT_TRUE(is_open(connections[1]));
  EXPECT_FALSE(is_open(connections[2]));
}

TEST_F(ClientDoorTranscript, WhileARequestGrowsItsClientHearsOfTheNode) {
  const ConnectionId connection = greeted();
  const std::string frame = put(1 << 20);
  say(connection, frame.substr(0, 1000));
  clock.advance(std::chrono::milliseconds(100));
  say(connection, frame.substr(0, 1000));
  EXPECT_EQ(transport.sent(connection), "") << "nothing more has come";
  say(connection, frame.substr(0, 2000));
  say(connection, frame.substr(0, 3000));
  ASSERT_EQ(transport.sent(connection).size(), kFrameHeaderBytes);
  EXPECT_EQ(first_sent(connection).type, FrameType::kStillReading);
}

TEST_F(ClientDoorTranscript, BytesThatWereOnlyAnnouncedTakeNoRoom) {
  begin_uploads(put(kValueBytesMax).substr(0, 1000), 100);
  EXPECT_EQ(doors.budget().upload_bytes(), 100'000U);

  const std::string frame = put(1 << 20);
  const ConnectionId other = greeted();
  EXPECT_EQ(door.on_bytes(other, frame.substr(0, 500'000)), 0U);
  say(other, frame);

  EXPECT_EQ(asked.size(), 1U);
  EXPECT_EQ(doors.budget().upload_bytes(), 100'000U);
}

TEST_F(ClientDoorTranscript, ALargeRequestThatOutgrowsTheRoomIsRefusedAndItsConnectionGoesOn) {
  const std::string frame = put(kValueBytesMax);
  const std::string_view whole = frame;
  const std::vector<ConnectionId> early = begin_uploads(whole.substr(0, 15 << 20));
  const ConnectionId late = begin_uploads(whole.substr(0, 8 << 20), 2)[0];
  ASSERT_EQ(doors.budget().upload_bytes(), DoorBudget::kAllUploadBytesMax);

  EXPECT_EQ(door.on_bytes(late, whole.substr(0, 9 << 20)), size_t{9} << 20) << "dropped";

  ASSERT_NE(transport.sent(late), "");
  EXPECT_EQ(first_sent(late).request, 8U);
  EXPECT_EQ(codec.decode_client_reply(first_sent(late))->status.code(), StatusCode::kOverloaded);
  EXPECT_EQ(doors.budget().upload_bytes(), size_t{248} << 20) << "its room goes to the others";
  say(late, frame.substr(9 << 20) + get());
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_EQ(asked[0].request, 7U);

  say(early[0], frame);
  door.on_closed(early[1], {});
  EXPECT_EQ(asked.size(), 2U);
  EXPECT_EQ(doors.budget().upload_bytes(), size_t{218} << 20) << "one has finished, and one has hung up";
}

TEST_F(ClientDoorTranscript, AClosedConnectionIsKeptUntilItsWriteIsAnswered) {
  const ConnectionId id = greeted();
  say(id, put(1));
  door.on_closed(id, {});
  EXPECT_FALSE(doors.has_given_up(kClientListener.id, id, Duration()));
  EXPECT_TRUE(doors.has_given_up(kClientListener.id, id, HangUpWatch::kPatience));

  door.answer(asked.at(0), {.status = unavailable("dropped")});

  EXPECT_NE(transport.sent(id).find("dropped"), std::string::npos);
  EXPECT_FALSE(is_open(id));
  EXPECT_FALSE(door.owns(id));
}

TEST_F(ClientDoorTranscript, AnUploadBelowTheMinimumRateIsEndedAndItsClientIsNamed) {
  const std::string frame = put(kValueBytesMax);
  const std::string_view whole = frame;
  pass_one_second();
  const std::vector<ConnectionId> connections = begin_uploads(whole.substr(0, 100), 2);

  for (size_t second = 1; second <= 60; ++second) {
    door.on_bytes(connections[0], whole.substr(0, 100 + second * (16 << 10)));
    door.on_bytes(connections[1], whole.substr(0, 100 + second * (15 << 10)));
    transport.output(connections[1]).clear();
    pass_one_second();
    ASSERT_EQ(is_open(connections[1]), second < 10) << second;
  }

  EXPECT_TRUE(is_open(connections[0]));
  EXPECT_EQ(door.statistics().dropped_slow_uploads, 1U);
  ASSERT_EQ(log.lines.size(), 1U);
  EXPECT_TRUE(log.lines[0].starts_with("client 127.0.0.1:9 ")) << log.lines[0];
  EXPECT_NE(log.lines[0].find("the minimum is 16 KiB a second"), std::string::npos) << log.lines[0];
  const std::string last_words = transport.sent(connections[1]);
  const Frame answer = **read_frame(last_words, kFrameBytesMax);
  EXPECT_EQ(answer.request, 8U);
  EXPECT_EQ(codec.decode_client_reply(answer)->status.code(), StatusCode::kUnavailable);
}

TEST_F(ClientDoorTranscript, AFastStartDoesNotPayForLaterWindows) {
  pass_one_second();
  const ConnectionId connection = begin_uploads(put(kValueBytesMax).substr(0, 15 << 20), 1)[0];

  for (int second = 0; second < 11; ++second) pass_one_second();

  EXPECT_FALSE(is_open(connection));
  EXPECT_EQ(doors.budget().upload_bytes(), 0U);
}

TEST_F(ClientDoorTranscript, AStallOfTheNodeIsNotHeldAgainstAnUpload) {
  const ConnectionId connection = begin_uploads(put(1 << 20).substr(0, 1000), 1)[0];
  pass_one_second();

  clock.advance(std::chrono::seconds(30));
  for (int second = 0; second < 10; ++second) pass_one_second();
  EXPECT_TRUE(is_open(connection));

  pass_one_second();
  EXPECT_FALSE(is_open(connection));
}

TEST_F(ClientDoorTranscript, AnOversizedRequestIsTooLargeAndItsConnectionGoesOn) {
  const ConnectionId connection = greeted();
  std::string frame;
  ASSERT_TRUE(
      codec.encode(ClientRequest{ClientGet{.bucket = std::string(1 << 20, 'b')}, {}}, 8, 0, frame).ok());

  say(connection, frame + get());

  EXPECT_EQ(codec.decode_client_reply(first_sent(connection))->status.code(), StatusCode::kTooLarge);
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_EQ(asked[0].request, 7U);
}

TEST_F(ClientDoorTranscript, ACallOfThisProcessIsAnsweredOnceWhateverBecomesOfIt) {
  std::vector<StatusCode> answers;
  const auto note = [&](const ClientReply& reply) { answers.push_back(reply.status.code()); };
  submit(this_process(), {ClientGet{.key = "k"}, std::chrono::seconds(5)}, note);
  submit(this_process(), {ClientCreateBucket{}, std::chrono::hours(1)}, note);
  doors.on_tick(clock.now() + std::chrono::seconds(5));
  EXPECT_TRUE(answers.empty());
  doors.on_tick(clock.now() + std::chrono::seconds(5) + LocalCalls::kGrace);
  EXPECT_EQ(answers, std::vector{StatusCode::kUnavailable});
  doors.close_all("n1 has stopped");
  for (const Requester& requester : asked) doors.answer(requester, ClientReply());
  EXPECT_EQ(answers, (std::vector{StatusCode::kUnavailable, StatusCode::kUnknownOutcome}));
}

TEST_F(ClientDoorTranscript, APutOfThisProcessThatIsGivenUpNamesItsKeyAndOperation) {
  std::vector<std::string> said;
  const auto note = [&](const ClientReply& reply) { said.push_back(reply.status.message()); };
  submit(this_process(), {ClientPut{.key = "k", .operation = {1, 2}}}, note);
  submit(this_process(), {ClientPut{.key = "k", .operation = {1, 3}, .first_tried = Boot{6}}}, note);
  doors.close_all("n1 has stopped");
  ASSERT_EQ(said.size(), 2U);
  EXPECT_TRUE(said[0].starts_with("key 'k': ")) << said[0];
  EXPECT_NE(said[0].find(to_text(OperationName{{1, 2}, Boot{7}})), std::string::npos) << said[0];
  EXPECT_NE(said[1].find(to_text(OperationName{{1, 3}, Boot{6}})), std::string::npos) << said[1];
}

TEST_F(ClientDoorTranscript, WhoIsNotReadFromWhileHeReadsDoesNotStall) {
  const ConnectionId connection = greeted();
  say(connection, put(1 << 20).substr(0, 1000));
  for (size_t mebibytes = 40; mebibytes > 5; --mebibytes) {
    transport.unsent = mebibytes << 20;
    pass_one_second();
  }
  EXPECT_TRUE(is_open(connection));
}

TEST_F(ClientDoorTranscript, ALargeAnswerForWhichThoseOfOthersLeaveNoRoomIsOverloaded) {
  std::vector<ConnectionId> connections(100);
  for (ConnectionId& connection : connections) connection = greeted();
  transport.unsent = size_t{3} << 20;
  for (const ConnectionId connection : connections) door.answer({connection, 7}, ClientReply());
  const auto answered = [&] {
    transport.output(connections[0]).clear();
    door.answer({connections[0], 7}, {.body = GetResult{.values = {std::string(1 << 20, 'v')}}});
    return codec.decode_client_reply(first_sent(connections[0]))->status.code();
  };
  EXPECT_EQ(answered(), StatusCode::kOverloaded);
  transport.unsent = size_t{5} << 20;
  pass_one_second();
  pass_one_second();
  EXPECT_EQ(door.statistics().dropped_slow_readers, 1U) << "one who holds much makes room";
  transport.unsent = 0;
  EXPECT_EQ(answered(), StatusCode::kOk);
}

TEST_F(ClientDoorTranscript, TwoDoorsShareOneBudgetForUploads) {
  const std::string begun = put(kValueBytesMax).substr(0, kValueBytesMax);
  begin_uploads(begun);
  EXPECT_FALSE(doors.budget().reserve_upload(kValueBytesMax));

  doors.close_all("n1 has stopped");
  EXPECT_TRUE(doors.budget().reserve_upload(DoorBudget::kAllUploadBytesMax));
  EXPECT_EQ(door.on_bytes(greeted(), begun), begun.size()) << "refused: the other door has all the room";
}

}  // namespace
}  // namespace ringkv
