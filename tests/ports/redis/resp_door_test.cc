// What depends on time, on memory, or on how the node answers. tests/redis has the commands, on real
// processes.
#include "ports/redis/resp_door.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/environment/listeners.h"
#include "base/requests/update_codec.h"
#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

class RespDoorTest : public testing::Test, public RequestService {
 protected:
  void submit(const Caller&, ClientRequest, Done) override { FAIL(); }
  void submit_numbered(const Caller&, ClientRequest, const Requester& requester) override {
    asked_.push_back(requester);
  }

  ConnectionId accept() {
    const ConnectionId id = transport_.connect("", {});
    door_.on_accepted(id, kRespListener.id, {.address = "127.0.0.1:1"});
    return id;
  }

  // Like the real transport, it offers the unused bytes again.
  void send(ConnectionId id, std::string_view bytes) {
    std::string& input = inputs_[id].append(bytes);
    input.erase(0, door_.on_bytes(id, input));
  }

  void answer(size_t place, const ClientReply& reply) {
    const Requester requester = asked_.at(place);
    asked_.erase(asked_.begin() + static_cast<std::ptrdiff_t>(place));
    door_.answer(requester, reply);
  }

  static ClientReply result(OperationResult result) { return results({std::move(result)}); }
  // The reply suits both an update and a get.
  static ClientReply results(std::vector<OperationResult> all) {
    const auto outcome = std::make_shared<const UpdateOutcome>(UpdateOutcome{std::move(all)});
    return {.body = ExistsAnswer{.read = outcome}, .outcome = encode_outcome(*outcome)};
  }

  static ClientReply revision(uint64_t number) {
    return {.body = ExistsAnswer{.found = number != 0, .revision = number}};
  }

  void pass(int seconds) {
    for (int passed = 0; passed < seconds; ++passed) {
      clock_.advance(std::chrono::seconds(1));
      door_.on_tick({clock_.now()});
    }
  }

  static std::string begun_set(size_t bytes) {
    return "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$9000000\r\n" + std::string(bytes, 'v');
  }

  FakeClock clock_;
  FakeTransport transport_;
  SeededRandom random_{1};
  NoLog log_;
  DoorBudget budget_{transport_, log_};
  RespDoor door_{{transport_, clock_, random_, log_, *this, budget_}, {}};
  std::map<ConnectionId, std::string> inputs_;
  std::deque<Requester> asked_;
};

TEST_F(RespDoorTest, RepliesKeepTheOrderOfTheCommands) {
  const ConnectionId id = accept();
  send(id, "INCR a\r\nINCR b\r\nINCR a\r\nPING\r\n");
  ASSERT_EQ(asked_.size(), 2U);

  answer(1, result({.number = 20}));
  EXPECT_EQ(transport_.sent(id), "");
  answer(0, result({.number = 10}));
  answer(0, result({.number = 11}));
  EXPECT_EQ(transport_.sent(id), ":10\r\n:20\r\n:11\r\n+PONG\r\n");
}

TEST_F(RespDoorTest, WritesThatWaitForOneKeyBecomeOneUpdate) {
  const ConnectionId id = accept();
  send(id, "INCR a\r\nINCR a\r\nINCRBY a x\r\nINCR a\r\nGET a\r\n");
  answer(0, result({.number = 1}));

  ASSERT_EQ(asked_.size(), 1U);
  answer(0, results({{.number = 2}, {.number = 3}}));
  answer(0, result({.value = Value{.bytes = "3"}}));

  EXPECT_EQ(transport_.sent(id),
            ":1\r\n:2\r\n-ERR value is not an integer or out of range\r\n:3\r\n$1\r\n3\r\n");
}

TEST_F(RespDoorTest, JoinedWritesThatAreRefusedGoOneByOneAndThoseOfUnknownOutcomeDoNot) {
  const ConnectionId id = accept();
  send(id, "INCR a\r\nINCR a\r\nDEL a\r\n");
  answer(0, result({.number = 1}));
  answer(0, {.status = unavailable("full")});
  answer(0, {.status = unavailable("full")});
  answer(0, result({.number = 1}));
  EXPECT_EQ(transport_.sent(id), ":1\r\n-UNAVAILABLE full\r\n:1\r\n");

  const ConnectionId other = accept();
  send(other, "INCR a\r\nINCR a\r\nINCR a\r\n");
  answer(0, result({.number = 1}));
  answer(0, {.status = unknown_outcome("lost")});
  EXPECT_TRUE(asked_.empty());
  EXPECT_EQ(transport_.sent(other), ":1\r\n-UNKNOWN lost\r\n-UNKNOWN lost\r\n");
}

TEST_F(RespDoorTest, AFailureIsUnknownOnlyIfSomeKeyMayHaveBeenWritten) {
  const ConnectionId none = accept();
  send(none, "MSET a 1 b 2\r\n");
  answer(0, {.status = unavailable("down")});
  answer(0, {.status = unavailable("down")});
  EXPECT_EQ(transport_.sent(none), "-UNAVAILABLE down\r\n");

  const ConnectionId some = accept();
  send(some, "MSET a 1 b 2\r\n");
  answer(0, {.status = unavailable("down")});
  answer(0, result({.number = 1}));
  EXPECT_EQ(transport_.sent(some), "-UNKNOWN the command may have been done in part: down\r\n");
}

TEST_F(RespDoorTest, ARequestWithoutAnAnswerEndsAfterItsDeadline) {
  const ConnectionId id = accept();
  send(id, "GET a\r\nINCR b\r\n");
  pass(5);
  EXPECT_EQ(transport_.sent(id), "");

  pass(1);
  answer(0, result({}));
  EXPECT_EQ(transport_.sent(id),
            "-UNAVAILABLE timed out without an answer\r\n"
            "-UNKNOWN the command may have been done in part: timed out without an answer\r\n");
}

TEST_F(RespDoorTest, AfterALateHangUpWritesGoOnAndReadsStop) {
  const ConnectionId id = accept();
  send(id, "INCR a\r\nEXPIRE a 60\r\nDBSIZE\r\n");
  pass(1);
  door_.on_closed(id, {});

  answer(0, result({.number = 1}));
  ASSERT_EQ(asked_.size(), 1U);
  answer(0, result({.number = 1}));
  answer(0, {.body = ScanPage{.after = "more"}});
  EXPECT_TRUE(asked_.empty());
  EXPECT_EQ(transport_.sent(id), ":1\r\n:1\r\n") << "the client may have closed only its side";
  EXPECT_FALSE(door_.owns(id));
}

TEST_F(RespDoorTest, AClientThatHangsUpAtOnceGetsAllRepliesHoweverLongTheyTake) {
  const ConnectionId id = accept();
  send(id, "DBSIZE\r\nINCR a\r\nGET b\r\n");
  door_.on_bytes(id, {});
  pass(1);

  answer(0, {.body = ScanPage{}});
  send(id, "");
  door_.on_closed(id, {});
  EXPECT_FALSE(door_.hang_up_watch(id)->has_given_up());
  answer(0, result({.number = 1}));
  answer(0, result({.number = 1, .value = Value{.bytes = "v"}}));

  EXPECT_EQ(transport_.sent(id), ":0\r\n:1\r\n$1\r\nv\r\n");
  EXPECT_FALSE(door_.owns(id));
}

TEST_F(RespDoorTest, AWriteThatHasWaitedBehindAReadIsDroppedBeforeTheEndOfTheInputIsRead) {
  const ConnectionId id = accept();
  send(id, "DBSIZE\r\nINCR a\r\n");
  pass(1);
  transport_.hung_up.insert(id);

  answer(0, {.body = ScanPage{}});
  send(id, "");

  EXPECT_TRUE(asked_.empty());
  EXPECT_EQ(transport_.sent(id),
            ":0\r\n-OVERLOADED the client closed its connection while its commands waited, so this one and "
            "all after it were dropped\r\n");
}

TEST_F(RespDoorTest, APipelineThatOnlyWaitsBehindItselfIsServedAfterAHangUp) {
  const ConnectionId id = accept();
  send(id, "DBSIZE\r\nDBSIZE\r\nDBSIZE\r\nDBSIZE\r\nINCR a\r\n");
  for (int served = 0; served < 4; ++served) {
    clock_.advance(HangUpWatch::kPatience / 2);
    if (served == 2) door_.on_bytes(id, {});
    answer(0, {.body = ScanPage{}});
    send(id, "");
  }

  EXPECT_EQ(asked_.size(), 1U);
  EXPECT_FALSE(door_.hang_up_watch(id)->has_given_up());
}

TEST_F(RespDoorTest, OnlyTheCommandsThatStillWaitShowHowLongAClientHasWaited) {
  const ConnectionId id = accept();
  send(id, "DBSIZE\r\nDBSIZE\r\n");
  pass(1);
  send(id, "INCR a\r\n");
  answer(0, {.body = ScanPage{}});
  send(id, "");
  door_.on_bytes(id, {});

  answer(0, {.body = ScanPage{}});
  send(id, "");

  EXPECT_EQ(asked_.size(), 1U);
  EXPECT_FALSE(door_.hang_up_watch(id)->has_given_up());
}

TEST_F(RespDoorTest, OnlyAClientThatHasWaitedBeforeItsHangUpHasGivenUpOnItsQueuedCommands) {
  const ConnectionId waited = accept();
  send(waited, "INCR a\r\nINCR a\r\n");
  pass(1);
  const ConnectionId at_once = accept();
  send(at_once, "INCR b\r\nINCR b\r\n");
  for (const ConnectionId id : {waited, at_once}) door_.on_closed(id, {});

  pass(1);
  answer(0, result({.number = 1}));
  answer(0, result({.number = 1}));

  EXPECT_TRUE(door_.hang_up_watch(waited)->has_given_up());
  EXPECT_FALSE(door_.hang_up_watch(at_once)->has_given_up());
}

TEST_F(RespDoorTest, ALargeCommandThatStallsIsEndedAndFreesTheBudget) {
  const ConnectionId idle = accept();
  const ConnectionId id = accept();
  send(id, begun_set(1'000'000));
  EXPECT_GE(budget_.upload_bytes(), 1'000'000U);
  pass(10);
  EXPECT_TRUE(door_.owns(id));

  pass(2);
  EXPECT_FALSE(door_.owns(id));
  EXPECT_TRUE(transport_.sent(id).starts_with("-UNAVAILABLE a large command"));
  EXPECT_EQ(budget_.upload_bytes(), 0U);
  EXPECT_TRUE(door_.owns(idle));
}

TEST_F(RespDoorTest, AFullBudgetRefusesOnlyLargeCommands) {
  ASSERT_TRUE(budget_.reserve_upload(DoorBudget::kAllUploadBytesMax));
  const ConnectionId id = accept();
  send(id, "PING\r\n" + begun_set(100'000));
  EXPECT_TRUE(transport_.sent(id).starts_with("+PONG\r\n-OVERLOADED "));
  EXPECT_FALSE(door_.owns(id));
  EXPECT_EQ(budget_.upload_bytes(), DoorBudget::kAllUploadBytesMax);
}

TEST_F(RespDoorTest, APipelinedTransactionDoesNotRunAfterItsWatchHasFailed) {
  const ConnectionId id = accept();
  send(id, "WATCH a\r\nMULTI\r\nINCR a\r\nEXEC\r\n");
  answer(0, {.status = unavailable("down")});
  send(id, "");

  EXPECT_TRUE(asked_.empty());
  EXPECT_EQ(transport_.sent(id),
            "-UNAVAILABLE down\r\n+OK\r\n+QUEUED\r\n"
            "-EXECABORT Transaction discarded because a WATCH has failed.\r\n");
}

TEST_F(RespDoorTest, AWatchedReadThatSawAKeyBetweenTwoAbsencesFails) {
  const ConnectionId id = accept();
  send(id, "WATCH a\r\n");
  answer(0, revision(0));
  send(id, "MULTI\r\nGET a\r\nEXEC\r\n");
  answer(0, result({.number = 1, .value = Value{.bytes = "brief"}}));
  answer(0, revision(0));

  EXPECT_EQ(transport_.sent(id), "+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n");
}

// A null reply would make the client repeat a transaction that may have been applied.
TEST_F(RespDoorTest, AWatchedWriteOfUnknownOutcomeIsAnError) {
  const ConnectionId id = accept();
  send(id, "WATCH a\r\n");
  answer(0, revision(7));
  send(id, "MULTI\r\nINCR a\r\nEXEC\r\n");
  answer(0, {.status = unknown_outcome("lost")});

  EXPECT_EQ(transport_.sent(id), "+OK\r\n+OK\r\n+QUEUED\r\n-UNKNOWN lost\r\n");
}

TEST_F(RespDoorTest, AReplyHasALimit) {
  const ConnectionId id = accept();
  std::string command = "HMGET h";
  for (int i = 0; i < 10'000; ++i) command += " f";
  send(id, command + "\r\n");
  answer(0,
         result({.value = Value{.type = ValueType::kHash, .entries = {{"f", std::string(1'000'000, 'v')}}}}));
  EXPECT_EQ(transport_.sent(id), "-ERR the reply would exceed 64 MiB: ask for less at once\r\n");
}

}  // namespace
}  // namespace ringkv
