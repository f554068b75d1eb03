#include "tools/simulation/history/hint_ledger.h"

#include <gtest/gtest.h>

#include "storage/record/storage_key.h"
#include "tests/simulation/support/story.h"

namespace ringkv::simulation {
namespace {

constexpr NodeId kAway{3};

class HintLedgerTest : public testing::Test {
 protected:
  void write(const std::string& machine, NodeId intended, uint64_t counter, Duration later = {}) {
    Record record;
    record.context.vector.raise(kActor, counter);
    std::string bytes;
    encode_record(record, {}, 0, bytes);
    const std::string key = storage_key(token_of(group_digest_of("", "k", Separator())), "", "k");
    ledger_.wrote(machine, {intended, key, bytes}, story_.now + later);
  }
  // n4 acknowledges for n3.
  void put(uint64_t counter) {
    const OperationIndex index = story_.begin_put("a");
    ClientReply reply;
    reply.body = PutReceipt{.context = Context(context_of(Dots{Dot{kActor, counter}})),
                            .acks = {{"n4", Acknowledgement::Kind::kHint, "n3"}}};
    story_.complete(index, reply);
  }
  std::string verdict() const {
    const RingFacts ring{.names = {{kActor.node, "n1"}, {kAway, "n3"}}};
    return ledger_.check(story_.history, ring).value_or(Violation()).invariant;
  }

  Story story_{3};
  HintLedger ledger_;
};

TEST_F(HintLedgerTest, AHintThatCoversThePutMakesItsReceiptTrue) {
  write("n4", kAway, 3);
  put(2);
  EXPECT_EQ(verdict(), "");
}

TEST_F(HintLedgerTest, NoOtherDoes) {
  write("n4", kAway, 1);
  write("n5", kAway, 2);
  write("n4", kActor.node, 2);
  write("n4", kAway, 2, std::chrono::seconds(1));
  put(2);
  EXPECT_EQ(verdict(), "I11");
}

}  // namespace
}  // namespace ringkv::simulation
