// Scripts from the port's dispatcher to the owner's runner. tests/redis compares their replies with Redis.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/requests/partial_read.h"
#include "base/requests/update_codec.h"
#include "ports/redis/resp_dispatcher.h"
#include "ports/redis/scripts/program_codec.h"
#include "ports/redis/scripts/resp_programs.h"
#include "storage/typed/state_reads.h"
#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

// The fixture is also the node, which has one string for all keys.
class ScriptPortTest : public testing::Test, public RequestService, public ProgramKey {
 protected:
  static constexpr const char* kGet = "return redis.call('get', KEYS[1])";
  static constexpr const char* kSet = "return redis.call('set', KEYS[1], 'new')";
  static constexpr const char* kEndless = "redis.call('set', KEYS[1], 'lost') while true do end";
  static constexpr const char* kLong = "for i = 1, 50000 do end return 1";

  void submit(const Caller&, ClientRequest, Done) override { FAIL(); }
  void submit_numbered(const Caller&, ClientRequest, const Requester&) override { FAIL(); }

  OperationResult apply(const Operation& operation) override {
    if (operation.kind == Operation::Kind::kRead) return {.number = 1, .value = Value{.bytes = stored_}};
    if (is_partial_read(operation)) {
      std::optional<TypedState> state = state_to_read(Value{.bytes = stored_});
      return read_state(state, operation);
    }
    if (operation.kind != kProgramOperation) {
      stored_ = operation.value;
      clock_.pause(pause_in_write_);
      clock_.advance(work_in_write_);
      return {.number = 1};
    }
    const std::string before = stored_;
    const ProgramEnd end = programs_.run(operation.value, *this);
    if (end.has_failed) stored_ = before;
    return {.value = Value{.bytes = end.reply}};
  }
  uint64_t now_ms() const override { return 5'250; }
  bool is_in_consistent_bucket() const override { return false; }

  ClientReply serve(const ClientRequest& request) {
    Update update{{Operation::read()}};
    if (const auto* put = std::get_if<ClientPut>(&request.body)) {
      ++updates_;
      update = *decode_update(std::get<EncodedUpdate>(put->change).bytes);
    }
    UpdateOutcome outcome{.now_ms = now_ms()};
    for (const Operation& operation : update.operations) {
      const OperationResult& result = outcome.results.emplace_back(apply(operation));
      if (operation.kind == kProgramOperation && result.value == Value())
        return {.status = overloaded("busy")};
    }
    if (std::holds_alternative<ClientPut>(request.body)) return {.outcome = encode_outcome(outcome)};
    return {.body = ExistsAnswer{.found = true, .read = std::make_shared<const UpdateOutcome>(outcome)}};
  }

  std::string call(RespArguments arguments) {
    RespTask task = dispatcher_.dispatch(std::move(arguments), false);
    RespRun run(shared_, 0, std::move(task.job), std::move(task.reply), 0);
    if (!run.is_done()) run.start();
    for (; !shared_.outbox.empty(); shared_.outbox.pop_front())
      run.on_reply(shared_.outbox.front().number, serve(shared_.outbox.front().request));
    programs_.on_turn_end();
    return std::string(run.reply());
  }

  std::string eval(const std::string& source) { return call({"EVAL", source, "1", "k"}); }
  std::string error_of(const std::string& command) { return eval("return redis.pcall(" + command + ")"); }
  void log_in(const Grant& grant) {
    session_.caller = Caller{.principal = {.name = "app", .grants = {grant}}};
  }

  FakeClock clock_;
  FakeTransport transport_;
  SeededRandom random_{1};
  NoLog log_;
  DoorBudget budget_{transport_, log_};
  RespPrograms programs_{clock_, random_};
  RespPort port_{{transport_, clock_, random_, log_, *this, budget_},
                 {.programs = &programs_},
                 clock_.now(),
                 OperationIds(random_)};
  RespSession session_{port_, 1, {}};
  RespRun::Shared shared_{session_, RespMemory(budget_)};
  RespDispatcher dispatcher_{session_};
  std::string stored_ = "old";
  Duration pause_in_write_{};
  Duration work_in_write_{};
  int updates_ = 0;
};

TEST_F(ScriptPortTest, AScriptSeesItsOwnWritesAndTheTimeOfItsKey) {
  EXPECT_EQ(eval("local k = KEYS[1] return {redis.call('get', k), redis.call('set', k, 'new'), "
                 "redis.call('get', k), redis.call('time')}"),
            "*4\r\n$3\r\nold\r\n+OK\r\n$3\r\nnew\r\n*2\r\n$1\r\n5\r\n$6\r\n250000\r\n");
  EXPECT_EQ(updates_, 1);
}

TEST_F(ScriptPortTest, CallsOutsideOfTheKeyAreRefused) {
  EXPECT_EQ(error_of("'nothing'"), "-ERR Unknown Redis command called from script\r\n");
  EXPECT_EQ(error_of("'get'"), "-ERR Wrong number of args calling Redis command from script\r\n");
  for (const char* command :
       {"'flushall'", "'multi'", "'watch', 'k'", "'eval', 'return 1', 0", "'select', 1"})
    EXPECT_EQ(error_of(command), "-ERR This Redis command is not allowed from script\r\n") << command;
  for (const char* command : {"'get', 'other'", "'mset', 'k', 1, 'other', 2", "'rename', 'k', 'other'"})
    EXPECT_NE(error_of(command).find("only the keys in KEYS"), std::string::npos) << command;
  EXPECT_NE(call({"EVAL", kSet, "2", "k", "other"}).find("only one key"), std::string::npos);
  EXPECT_NE(call({"EVAL", "return redis.call('get', 'k')", "0"}).find("only the keys in KEYS"),
            std::string::npos);
  EXPECT_TRUE(error_of("'spop', 'k'").starts_with("-ERR unsupported command 'SPOP'"));
  EXPECT_EQ(stored_, "old");
}

TEST_F(ScriptPortTest, AnEvalThatWaitsForItsKeyHasFilledTheCache) {
  const RespTask waiting = dispatcher_.dispatch({"EVAL", kGet, "1", "busy"}, false);

  EXPECT_EQ(waiting.keys.size(), 1U);
  EXPECT_EQ(call({"EVALSHA", ScriptCache::digest_of(kGet), "1", "k"}), "$3\r\nold\r\n");
}

TEST_F(ScriptPortTest, ATransactionUsesTheCacheInOrderAndIsOneUpdate) {
  const std::string digest = ScriptCache::digest_of(kGet);
  const RespArguments by_digest = {"EVALSHA_RO", digest, "1", "k"};
  call({"MULTI"});
  call({"SCRIPT", "LOAD", kGet});
  call(by_digest);
  eval(kSet);
  call(by_digest);
  call({"SCRIPT", "FLUSH"});
  call(by_digest);

  EXPECT_EQ(call({"EXEC"}), "*6\r\n$40\r\n" + digest +
                                "\r\n$3\r\nold\r\n+OK\r\n$3\r\nnew\r\n+OK\r\n"
                                "-NOSCRIPT No matching script. Please use EVAL.\r\n");
  EXPECT_EQ(updates_, 1);
}

TEST_F(ScriptPortTest, DigestsCannotBlowUpATransaction) {
  const std::string source = "--" + std::string(kScriptBytesMax - 2, 'x');
  call({"SCRIPT", "LOAD", source});
  const RespArguments by_digest = {"EVALSHA", ScriptCache::digest_of(source), "1", "k"};
  call({"MULTI"});
  for (int i = 0; i < 1000; ++i) call(by_digest);

  EXPECT_EQ(call({"EXEC"}), "-ERR the scripts of a transaction have at most 16 MiB\r\n");
  EXPECT_EQ(updates_, 0);
}

TEST_F(ScriptPortTest, AReaderRunsScriptsOnASnapshot) {
  log_in({Role::kRead, ""});

  EXPECT_EQ(eval(kGet), "$3\r\nold\r\n");
  EXPECT_TRUE(eval(kSet).starts_with("-NOPERM "));
  EXPECT_TRUE(call({"EVAL_RO", kSet, "1", "k"}).starts_with("-ERR Write commands are not allowed"));
  EXPECT_TRUE(call({"SCRIPT", "FLUSH"}).starts_with("-NOPERM "));
  EXPECT_EQ(updates_, 0);
  EXPECT_EQ(stored_, "old");
}

TEST_F(ScriptPortTest, ACallerWhoMayNotReadRunsNothing) {
  log_in({Role::kWrite, "other"});
  EXPECT_TRUE(eval(kGet).starts_with("-NOPERM "));

  log_in({Role::kMonitor});
  EXPECT_TRUE(call({"EVAL", "return 1", "0"}).starts_with("-NOPERM "));
  EXPECT_TRUE(call({"SCRIPT", "LOAD", "return 1"}).starts_with("-NOPERM "));
  EXPECT_EQ(port_.scripts.find(ScriptCache::digest_of("return 1")), nullptr);
}

TEST_F(ScriptPortTest, ForgedProgramsAreRefused) {
  const std::string valid = encode_resp_program({"eval", kSet, "1", "k"}, RespVersion::k2);
  std::vector<std::string> programs = {valid + "x", "\x04" + valid.substr(1), "\x02\xff\xff\xff\x7f"};
  for (size_t size = 0; size < valid.size(); ++size) programs.push_back(valid.substr(0, size));
  for (const RespArguments& arguments :
       std::vector<RespArguments>{{},
                                  {"flushall"},
                                  {"set", "k", "v"},
                                  {"setrange", "k"},
                                  {"eval", kSet},
                                  {"eval", kSet, "1"},
                                  {"eval", kSet, "-1", "k"},
                                  {"eval", kSet, "2", "k", "other"},
                                  {"evalsha", kSet, "1", "k"},
                                  {"script|flush", "x"},
                                  {"spop", "k"},
                                  {"eval", kSet + std::string(kScriptBytesMax, ' '), "1", "k"}})
    programs.push_back(encode_resp_program(arguments, RespVersion::k2));

  for (const std::string& program : programs) {
    const ProgramEnd end = programs_.run(program, *this);
    EXPECT_TRUE(end.has_failed && end.reply.starts_with("-ERR ")) << end.reply;
  }
  EXPECT_EQ(stored_, "old");
  EXPECT_EQ(programs_.run(valid, *this).reply, "+OK\r\n");
}

TEST_F(ScriptPortTest, CopiedBytesCostSteps) {
  const std::string source = "for i = 1, 1000 do redis.call('set', KEYS[1], ARGV[1]) end return 1";

  EXPECT_EQ(call({"EVAL", source, "1", "k", "small"}), ":1\r\n");
  EXPECT_EQ(eval("for i = 1, 1000 do redis.call('strlen', KEYS[1]) end return 1"), ":1\r\n");
  stored_.assign(size_t{1} << 20, 'v');
  EXPECT_NE(eval("for i = 1, 100 do redis.call('getrange', KEYS[1], 0, 0) redis.call('setrange', KEYS[1], 0, "
                 "'v') end")
                .find("steps"),
            std::string::npos);
}

TEST_F(ScriptPortTest, ACommandWithAHugeReplyEndsItsScriptEvenUnderPcall) {
  stored_.assign(size_t{6} << 20, 'v');

  EXPECT_TRUE(eval("redis.pcall('mget', KEYS[1], KEYS[1], KEYS[1]) return 1")
                  .starts_with("-ERR the script exceeded"));
}

TEST_F(ScriptPortTest, AfterAFloodOnlyShortScriptsRunUntilTimeHasPassed) {
  int stopped = 0;
  while (stopped < 1000 && eval(kEndless).starts_with("-ERR the script exceeded")) ++stopped;
  EXPECT_EQ(stopped, 63);  // A million steps count as 4 ms.

  EXPECT_TRUE(eval(kLong).starts_with("-OVERLOADED "));
  EXPECT_TRUE(call({"SCRIPT", "LOAD", std::string(5000, ' ')}).starts_with("-OVERLOADED "));
  EXPECT_EQ(eval(kGet), "$3\r\nold\r\n");
  EXPECT_EQ(eval("return redis.error_reply('OWN error')"), "-OWN error\r\n");

  clock_.advance(std::chrono::milliseconds(30));
  EXPECT_EQ(eval(kLong), ":1\r\n");
}

TEST_F(ScriptPortTest, ATransactionWritesNothingIfItsScriptMayNotBeCompiledNow) {
  for (int i = 0; i < 100; ++i) eval(kEndless);
  call({"MULTI"});
  call({"SET", "k", "new"});
  eval(kGet + std::string(5000, ' '));

  EXPECT_EQ(call({"EXEC"}),
            "-OVERLOADED scripts have used up their share of this node's time: try again\r\n");
  EXPECT_EQ(stored_, "old");
}

TEST_F(ScriptPortTest, APauseFailsNeitherTheRunningScriptNorTheNextOnes) {
  pause_in_write_ = std::chrono::seconds(3);
  call({"MULTI"});
  eval(kSet);
  eval(kSet);
  eval(kLong);

  EXPECT_EQ(call({"EXEC"}), "*3\r\n+OK\r\n+OK\r\n:1\r\n");
}

TEST_F(ScriptPortTest, TheWorkBetweenPausesAddsUpToTheLimit) {
  pause_in_write_ = std::chrono::seconds(3);
  work_in_write_ = std::chrono::milliseconds(100);

  EXPECT_EQ(eval("for i = 1, 2 do redis.call('set', KEYS[1], i) end return 1"), ":1\r\n");
  EXPECT_EQ(eval("for i = 1, 3 do redis.call('set', KEYS[1], i) end return 1"),
            "-ERR the script exceeded its limit of 250 ms of time\r\n");
}

}  // namespace
}  // namespace ringkv
