// Commands that read keys and then write them, as the Redis port runs a script on several keys.
#include <gtest/gtest.h>

#include "base/requests/atomic_turn.h"
#include "tests/simulation/atomic/atomic_ring.h"

namespace ringkv::simulation {
namespace {

class AtomicTurns : public AtomicRing {
 protected:
  using Turn = std::shared_ptr<AtomicTurn>;

  static Turn lost_turn() { return std::make_shared<AtomicTurn>(AtomicTurn{AtomicTurn::Stage::kLost, {}}); }
  static Entries gets() { return {Entry::get("g/a"), Entry::get("g/b")}; }
  ClientPut in_turn(const Turn& turn, const Entries& entries) {
    ClientPut put = atomic(entries);
    std::get<EncodedAtomic>(put.change).turn = turn;
    return put;
  }
  // Reads both keys, and appends `mark` to g/a if neither has changed. The call gets the write's reply.
  Call read_and_append(char node, const Turn& turn, const std::string& mark) {
    Call call = std::make_shared<Call::element_type>();
    const auto on_read = [this, node, turn, mark, call](const ClientReply& reply) {
      const Result<AtomicResult> read = atomic_result_from(reply, 2);
      ASSERT_EQ(read.status(), Status());
      const GetResult& first = read->results[0].state;
      const Entries entries = {Entry::put("g/a", shown(first) + mark, {.if_revision = first.revision}),
                               Entry::check("g/b", {.if_revision = read->results[1].state.revision})};
      at(node).submit_as(this_process(), {in_turn(turn, entries), 50 * kSecond},
                         [call](ClientReply written) { *call = std::move(written); });
    };
    at(node).submit_as(this_process(), {in_turn(turn, gets()), 50 * kSecond}, on_read);
    return call;
  }
};

TEST_F(AtomicTurns, LetNoWriteComeBetweenALosersReadAndItsWrite) {
  hold("n4 commit");
  const Call loser = read_and_append('4', lost_turn(), "0");
  pass(kMoment);
  const Call rival = begin('5', atomic(transfer()));

  release("n4 commit");

  EXPECT_EQ(reply_to(loser).status, Status());
  EXPECT_EQ(reply_to(rival).status, Status());
  EXPECT_EQ(balances(), "99 11");
  EXPECT_EQ(proposer().figures().at("atomic.overdue_intents"), 0);
}

TEST_F(AtomicTurns, KeepTheAgeOfTheFirstTry) {
  hold("n4 commit");
  begin('4', atomic(transfer()));
  const Turn turn = lost_turn();
  begin('5', in_turn(turn, {Entry::get("x/other")}));
  const Call younger = read_and_append('1', lost_turn(), " younger");
  pass(kMoment / 2);
  turn->stage = AtomicTurn::Stage::kLost;
  const Call older = read_and_append('5', turn, " older");
  pass(kMoment / 2);

  release("n4 commit");

  EXPECT_EQ(reply_to(older).status, Status());
  EXPECT_EQ(reply_to(younger).status, Status());
  EXPECT_EQ(value("g/a"), "9 older younger");
}

TEST_F(AtomicTurns, LockNothingAtAFirstTryAndLeaveNoLockWithoutAWrite) {
  EXPECT_EQ(reply_to(begin('5', in_turn(std::make_shared<AtomicTurn>(), gets()))).status, Status());
  EXPECT_EQ(at('5').figures().at("atomic.attempts"), 0);

  EXPECT_EQ(reply_to(begin('5', in_turn(lost_turn(), gets()))).status, Status());

  EXPECT_EQ(at('5').figures().at("atomic.attempts"), 1);
  EXPECT_FALSE(is_locked("g/a"));
}

TEST_F(AtomicTurns, HoldWhileTheWaitingReadsFillTheAdmissionWindow) {
  std::vector<Call> calls(100);
  for (Call& call : calls) {
    call = read_and_append('4', lost_turn(), "x");
    pass(Duration(1));
  }

  for (const Call& call : calls) ASSERT_EQ(reply_to(call).status, Status());
  EXPECT_GT(at('4').figures().at("admission.delayed"), 0);
}

}  // namespace
}  // namespace ringkv::simulation
