// Attempts whose steps come late or never, attempts that compete, and repeated requests.
#include <gtest/gtest.h>

#include "tests/simulation/atomic/atomic_ring.h"

namespace ringkv::simulation {
namespace {

using AtomicAttempts = AtomicRing;

TEST_F(AtomicAttempts, WriteNothingIfTheCoordinatorHangsBeforeTheCommit) {
  hold("n4 commit");
  begin('4', atomic(transfer()));
  EXPECT_TRUE(is_locked("g/a"));

  pass(kSecond);  // The proposer goes on waiting after the get has timed out.

  EXPECT_FALSE(is_locked("g/a"));
  EXPECT_EQ(balances(), "10 10");
}

TEST_F(AtomicAttempts, OfAnEndedBootAreSettledAtOnce) {
  hold("n4 apply");
  EXPECT_EQ(write({add("g/c", 1)}), Status());
  hold("n4 commit");
  begin('4', atomic(transfer()));
  at('4').kill();
  await("the news of the death", [this] { return !reaches(proposer().name().back(), '4'); });
  EXPECT_FALSE(is_locked("g/a"));
  EXPECT_FALSE(is_locked("g/c"));

  at('4').start();
  await("the new boot", [this] { return reaches(proposer().name().back(), '4'); });
  pass(kMoment);

  EXPECT_FALSE(is_locked("g/b"));
  EXPECT_EQ(balances(), "10 10");
  EXPECT_EQ(value("g/c"), "1");
}

TEST_F(AtomicAttempts, OfANewBootGetTheLongPatience) {
  restart('4');
  hold("n4 commit");
  begin('4', atomic(transfer()));

  EXPECT_TRUE(is_locked("g/a"));
}

TEST_F(AtomicAttempts, OfAFrozenCoordinatorBlockAKeyOnlyOnce) {
  hold("n4 commit");
  for (int i = 0; i < 8; ++i) {
    submit('4', atomic({add("g/a", 1)}));
    pass(kMoment / 10);
  }
  at('4').freeze(10 * kSecond);

  EXPECT_EQ(reply_to(submit('5', atomic(transfer()), 2 * kSecond)).status, Status());
  EXPECT_EQ(balances(), "9 11");
}

TEST_F(AtomicAttempts, WriteEverythingIfTheCoordinatorDiesAfterTheCommit) {
  hold("n4 apply g/b");
  const Result<AtomicResult> written = atomic_result_from(reply_to(begin('4', atomic(transfer()))), 2);
  ASSERT_EQ(written.status(), Status());
  at('4').kill();
  pass(kSecond);

  EXPECT_EQ(balances(), "9 11");
  EXPECT_EQ(get("g/b").revision, written->results.at(1).revision);
}

TEST_F(AtomicAttempts, AreSettledByTheSweeperIfNobodyAsks) {
  hold("n4 apply");
  EXPECT_EQ(write({add("g/a", -1), add("g/new", 1)}), Status());
  at('4').kill();

  pass(70 * kSecond);

  EXPECT_EQ(proposer().figures().at("atomic.overdue_intents"), 2);
  EXPECT_FALSE(is_locked("g/a"));
  EXPECT_FALSE(is_locked("g/new"));
  EXPECT_EQ(value("g/new"), "1");
}

TEST_F(AtomicAttempts, CannotCommitAfterAnAbort) {
  hold("n4 commit");
  const Call call = begin('4', atomic(transfer()));
  EXPECT_EQ(value("g/a"), "10");

  release("n4 commit");

  EXPECT_EQ(reply_to(call).status, Status());
  EXPECT_EQ(balances(), "9 11");
}

TEST_F(AtomicAttempts, NameTheFirstFalseConditionAlsoAfterAnAbort) {
  const Entries sale = {Entry::put("g/order", "paid", {.if_revision = 0}),
                        Entry::update("g/a", {Operation::increment(-10), Operation::at_least(0)})};
  hold("n4 place g/a");
  const Call overtaken = begin('4', atomic(sale));
  EXPECT_EQ(write(sale, '5'), Status());

  release("n4 place g/a");

  EXPECT_EQ(reply_to(overtaken).status.index(), 0U);
}

// Before the cancellation, the sale fails at the order. After it, the sale succeeds.
TEST_F(AtomicAttempts, FailAtAnEntryOnlyWhileTheEarlierOnesHold) {
  for (const char* stock : {"0", "not a number"}) {
    EXPECT_EQ(write({Entry::put("g/order", "paid"), Entry::put("g/a", stock)}), Status());
    hold("n4 place g/order");
    const Call sale =
        begin('4', atomic({Entry::put("g/order", "paid", {.if_revision = 0}),
                           Entry::update("g/a", {Operation::increment(-1), Operation::at_least(0)})}));
    EXPECT_EQ(write({Entry::remove("g/order"), Entry::put("g/a", "1")}, '5'), Status());

    release("n4 place g/order");

    EXPECT_EQ(reply_to(sale).status, Status());
    EXPECT_EQ(value("g/a"), "0");
  }
}

TEST_F(AtomicAttempts, ReportOnlyTheFateOfTheWholeRequest) {
  EXPECT_EQ(write({add("g/b", 1), false_check()}).message(),
            "entry 1: key 'x/absent' does not exist, and the condition was revision 1; nothing was written");
  hold("n4 place g/a");
  const std::string owner = proposer().name();
  EXPECT_EQ(ask_at('4', atomic(transfer()), kMoment).status,
            unavailable(cat("a lock was not confirmed (entry 0: key 'g/a': it was forwarded to ", owner,
                            ", and ", owner, " has not answered before its deadline); nothing was written")));
}

TEST_F(AtomicAttempts, AreNotAbandonedWhileTheirCommitIsInDoubt) {
  hold("n4 commit");
  hold("n4 remove g/a");
  const Call call = begin('4', atomic(transfer()));
  hold("reply to n4");
  release("n4 commit");
  EXPECT_EQ(value("g/a"), "9");

  release("reply to n4");

  EXPECT_EQ(reply_to(call).status, Status());
  EXPECT_EQ(balances(), "9 11");
}

TEST_F(AtomicAttempts, AreNotCommittedByTheNextAttemptOfTheirSlot) {
  hold("n4 remove");
  EXPECT_EQ(write({add("g/a", 5), false_check()}).code(), StatusCode::kConditionFailed);
  EXPECT_EQ(write({add("g/b", 1)}), Status());

  EXPECT_EQ(balances(), "10 11");
}

TEST_F(AtomicAttempts, KeepTheirSlotUntilAllIsApplied) {
  hold("n4 apply g/b");
  EXPECT_EQ(write(transfer()), Status());
  EXPECT_EQ(write({add("g/c", 1)}), Status());

  EXPECT_EQ(balances(), "9 11");
}

TEST_F(AtomicAttempts, RemoveOnlyTheirOwnIntents) {
  hold("n4 remove");
  hold("n5 apply");
  EXPECT_EQ(write({add("g/a", 5), false_check()}).code(), StatusCode::kConditionFailed);
  EXPECT_EQ(write(transfer(), '5'), Status());

  release("n4 remove");

  EXPECT_EQ(balances(), "9 11");
}

TEST_F(AtomicAttempts, NameTheFirstFalseEntryEvenIfItsAnswerComesLast) {
  hold("n4 place g/b");
  const Call call =
      begin('4', atomic({add("g/a", 1), Entry::remove("g/b", {.if_revision = 0}), false_check()}));
  release("n4 place g/b");

  EXPECT_EQ(reply_to(call).status.index(), 1U);
  EXPECT_EQ(reply_to(call).status.revision(), get("g/b").revision);
  EXPECT_FALSE(is_locked("g/a"));
}

// Each request empties one account, provided that the other one is unchanged.
TEST_F(AtomicAttempts, LockTheKeysThatTheyOnlyCheck) {
  const Entry same_a = Entry::check("g/a", {.if_revision = get("g/a").revision});
  const Entry same_b = Entry::check("g/b", {.if_revision = get("g/b").revision});
  hold("n4 place g/b");
  const Call slow = begin('4', atomic({same_a, add("g/b", -10)}));
  EXPECT_EQ(write({same_b, add("g/a", -10)}, '5'), Status());

  release("n4 place g/b");

  EXPECT_EQ(reply_to(slow).status.code(), StatusCode::kConditionFailed);
  EXPECT_EQ(balances(), "0 10");
}

TEST_F(AtomicAttempts, EndADeadlockAtOnce) {
  hold("n4 place g/b");
  const Call older = begin('4', atomic(transfer()));
  const Call younger = begin('5', atomic({Entry::put("g/b", "younger"), add("g/a", 5)}));

  release("n4 place g/b");

  EXPECT_TRUE(older->has_value());
  EXPECT_EQ(reply_to(older).status, Status());
  EXPECT_EQ(reply_to(younger).status, Status());
  EXPECT_EQ(balances(), "14 younger");
}

// Each client sends its next request as soon as it has an answer. The last one makes single writes.
TEST_F(AtomicAttempts, StarveNobodyWithOppositeKeyOrders) {
  const Entry other = Entry::update("k", {Operation::increment()}, {.bucket = "plain"});
  std::vector<Call> calls(11);
  int transfers = 0;
  const auto next_request = [&](size_t client) {
    if (client + 1 == calls.size()) return ClientPut{"bank", "g/b", PutValue{"0"}};
    ++transfers;
    return client % 2 == 0 ? atomic({add("g/b", 1), other}) : atomic({other, add("g/b", 1)});
  };
  for (int ms = 0; ms < 6000; ++ms, pass(std::chrono::milliseconds(1))) {
    for (size_t i = 0; i < calls.size(); ++i) {
      if (calls[i] && !calls[i]->has_value()) continue;
      ASSERT_EQ(calls[i] ? reply_to(calls[i]).status : Status(), Status());
      calls[i] = submit(all()[i % all().size()], next_request(i), 2 * kSecond);
    }
  }
  for (const Call& call : calls) EXPECT_EQ(reply_to(call).status, Status());
  EXPECT_EQ(value("k", "plain"), cat(transfers));
}

class AtomicRepetitions : public AtomicRing {
 protected:
  AtomicRepetitions() { again_.first_tried = ask_at('4', ClientGet{"bank", "g/a"}).boot; }

  const ClientPut first_ = atomic(transfer());
  ClientPut again_ = first_;
};

TEST_F(AtomicRepetitions, GetTheFirstResultsFromTheSameBoot) {
  hold("n4 commit");
  const Call first = begin('4', first_);
  const Call meanwhile = begin('4', again_);
  release("n4 commit");

  EXPECT_NE(reply_to(first).outcome, "");
  EXPECT_EQ(reply_to(meanwhile).outcome, reply_to(first).outcome);
  EXPECT_EQ(ask_at('4', again_).outcome, reply_to(first).outcome);
  EXPECT_EQ(balances(), "9 11");
}

TEST_F(AtomicRepetitions, RunAtTheSameBootOnceTheFirstTryIsAborted) {
  hold("n4 commit");
  EXPECT_EQ(ask_at('4', first_, kSecond).status.code(), StatusCode::kUnknownOutcome);
  pass(kSecond);
  release("n4 commit");
  EXPECT_EQ(balances(), "10 10");

  EXPECT_EQ(ask_at('4', again_).status, Status());
  EXPECT_EQ(balances(), "9 11");
}

TEST_F(AtomicRepetitions, NeverRunAtAnotherBoot) {
  hold("n4 apply");
  begin('4', first_);
  restart('4');

  const ClientReply found = ask_at('4', again_);
  EXPECT_EQ(found.status, Status());
  EXPECT_EQ(found.outcome, "");
  EXPECT_EQ(write(transfer(), '5'), Status());
  EXPECT_EQ(ask_at('5', again_).status.code(), StatusCode::kUnknownOutcome);
  EXPECT_EQ(balances(), "8 12");
}

}  // namespace
}  // namespace ringkv::simulation
