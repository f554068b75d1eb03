// The entries that each kind of write gets. All messages pass, unless a scenario holds them.
#include <gtest/gtest.h>

#include "base/requests/update_codec.h"
#include "tests/simulation/atomic/atomic_ring.h"
#include "tests/simulation/indexes/indexed_ring.h"

namespace ringkv::simulation {
namespace {

class IndexedWrites : public AtomicRing {
 protected:
  IndexedWrites() {
    EXPECT_EQ(ask_at('1', ClientCreateBucket{indexed_rows()}).status, Status());
    EXPECT_EQ(ask_at('1', ClientChangeBucket{"bank", {.indexes = indexed_rows().indexes}}).status, Status());
    pass(kSecond);
  }

  Call begin_put(ClientPut put) {
    put.operation = {++puts_, 2};
    return submit('1', put);
  }
  void put(const ClientPut& put) { EXPECT_EQ(reply_to(begin_put(put)).status, Status()); }
  std::string listed(char status, const std::string& bucket = "rows") {
    return keys_listed(reply_to(submit('5', scan_of_status(status, 0, bucket))));
  }
  static Entries both_with(char status) {
    return {Entry::put("g/a", json_with(status, 1)), Entry::put("g/b", json_with(status, 2))};
  }

 private:
  uint64_t puts_ = 0;
};

TEST_F(IndexedWrites, CommitARecordWithItsEntries) {
  at('1').delay_disk(Lane::kCommit, std::chrono::milliseconds(50));

  for (const char status : {'a', 'b'}) {
    const Call call = begin_put(row_put("k", status));
    EXPECT_FALSE(pass_until([this] { return state_of_entries(at('1')) != "exact"; }, kMoment));
    EXPECT_EQ(reply_to(call).status, Status());
    EXPECT_EQ(entries_on(at('1')).size(), 1U);
  }
}

TEST_F(IndexedWrites, EraseEntriesWithTheirRecord) {
  put(row_put("k", 'a', 0, 1000));
  ASSERT_EQ(entries_on(at('1')).size(), 1U);
  const auto has_record = [this] {
    return !get_body<LocalRecord>(ask_at('1', ClientLocalGet{"n1", "rows", "k"}).body).versions.empty();
  };

  for (int tries = 0; tries < kTriesMax && has_record(); ++tries) {
    pass(5 * kSecond);
    for (const char owner : {'1', '2', '3'}) {
      EXPECT_EQ(ask_at(owner, ClientRepair()).status, Status());
      EXPECT_EQ(ask_at(owner, ClientPurge()).status, Status());
    }
  }

  ASSERT_FALSE(has_record());
  EXPECT_EQ(entries_on(at('1')).size(), 0U);
}

TEST_F(IndexedWrites, ListAValueUntilItExpires) {
  put(row_put("k", 'a', 0, 3000));
  EXPECT_EQ(listed('a'), "k");

  pass(4 * kSecond);

  EXPECT_EQ(listed('a'), "");
}

TEST_F(IndexedWrites, ListEverySibling) {
  for (ClientPut sibling : {row_put("k", 'a', 1), row_put("k", 'a', 2), row_put("k", 'b')}) {
    sibling.context = "";
    put(sibling);
  }

  EXPECT_EQ(listed('a'), "k k");
  const auto page = body_of<ScanPage>(submit('5', scan_of_status('b')));
  ASSERT_EQ(page.entries.size(), 1U);
  EXPECT_EQ(page.entries.front().values.size(), 3U);
}

TEST_F(IndexedWrites, ListTheNextValueOfACommittedIntent) {
  hold("n4 apply");
  EXPECT_EQ(write(both_with('b')), Status());

  EXPECT_EQ(listed('b', "bank"), "g/a g/b");
}

TEST_F(IndexedWrites, ListTheValueBesideAnIntent) {
  EXPECT_EQ(write(both_with('a')), Status());
  hold("n4 commit");
  begin('4', atomic(both_with('b')));

  EXPECT_EQ(listed('a', "bank"), "g/a g/b");
  EXPECT_EQ(listed('b', "bank"), "");
}

TEST_F(IndexedWrites, ListHashesOnlyInConsistentBuckets) {
  for (const char* bucket : {"bank", "rows"})
    put({.bucket = bucket, .key = "g/h", .change = EncodedUpdate{encode_update(row_hash(0, {'a'}), false)}});

  EXPECT_EQ(listed('a', "bank"), "g/h");
  EXPECT_EQ(listed('a', "rows"), "");
}

}  // namespace
}  // namespace ringkv::simulation
