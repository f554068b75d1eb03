// Nothing grows with the number of restarts.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "tests/simulation/marks/aged_key.h"

namespace ringkv::simulation {
namespace {

class LongLife : public AgedKey {
 protected:
  struct Entries {
    size_t floor = 0;
    size_t erased = 0;
  };

  static size_t base64_characters(const Context& context) { return (context.bytes().size() + 2) / 3 * 4; }

  Entries most_entries() {
    Entries most;
    for (const uint32_t node : ring_.all()) {
      const RecordStore& store = ring_.store(node);
      for (Partition partition = 0; partition < AgeingRing::kPartitions; ++partition) {
        most.floor = std::max(most.floor, store.floor(partition).vector.entries().size());
        most.erased = std::max(most.erased, store.erased(partition).vector.entries().size());
      }
    }
    return most;
  }

  // Each boot of the first owner increments the counter. Each boot of any node writes and deletes.
  void live_until_the_next_batch() {
    for (const uint32_t node : {first_, second_, first_, first_, third_, first_}) {
      update(first_, {Change::increment()});
      ++increments_;
      write(node, {.key = "plain", .change = PutValue{cat(increments_)}});
      write(node, {.key = "deleted", .change = PutValue{"v"}});
      write(node, {.key = "deleted", .change = Delete()});
      EXPECT_LT(base64_characters(got("plain").context), 500U);
      EXPECT_LE(lines_at(first_, "share "), 20U);
      ring_.restart(node);
    }
    ring_.retire(first_);
  }

  size_t increments_ = 0;
};

// These are 104 restarts.
TEST_F(LongLife, LeavesContextsCountersAndFloorsSmall) {
  live_until_the_next_batch();
  const Entries early = most_entries();

  for (int i = 0; i < 7; ++i) live_until_the_next_batch();

  EXPECT_LE(most_entries().floor, early.floor);
  EXPECT_LE(most_entries().erased, early.erased);
  EXPECT_EQ(got().values, Values{cat(increments_)});
  EXPECT_LT(base64_characters(got().context), 500U);
  EXPECT_EQ(got("plain").values, Values{cat(increments_)});
  EXPECT_FALSE(got("deleted").found());
  write(first_, {.key = "new", .change = PutValue{"v"}});
  EXPECT_LT(base64_characters(got("new").context), 500U);
}

// A reply has `seen` only if the client has sent what it remembers, which it does only if that is long.
TEST_F(LongLife, OfAClientShrinksTheContextThatItRemembers) {
  SimulatedClient client(ring_.world(), ring_.network(),
                         {.name = "c1", .nodes = ring_.node(second_).client_addresses(), .route = false});
  const auto offered_with_get = [&] {
    const ClientReply reply = ring_.ask(client, ClientGet{.bucket = bucket_, .key = key_});
    EXPECT_EQ(reply.status, Status());
    return reply.seen;
  };
  const auto offered_after_a_batch = [&] {
    ring_.retire(first_);
    put(first_, "marked");
    EXPECT_EQ(offered_with_get(), "");
    return offered_with_get();
  };
  for (int i = 0; i < 40; ++i) {
    put(first_, cat(i));
    EXPECT_EQ(offered_with_get(), "");
    ring_.restart(first_);
  }

  const std::string shortened = offered_after_a_batch();

  EXPECT_TRUE(has_mark(shortened));
  EXPECT_LT(shortened.size(), 100U);
  EXPECT_EQ(offered_after_a_batch(), "");
  const ClientPut blind{.bucket = bucket_, .key = key_, .change = PutValue{"last"}};
  EXPECT_EQ(ring_.ask(client, blind).status, Status());
  EXPECT_EQ(got().values, Values{"last"});
}

}  // namespace
}  // namespace ringkv::simulation
