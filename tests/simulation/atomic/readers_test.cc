// Atomic reads, and the scans, watches and expiries that meet an intent.
#include <gtest/gtest.h>

#include "base/requests/whole_key_codec.h"
#include "tests/simulation/atomic/atomic_ring.h"

namespace ringkv::simulation {
namespace {

class AtomicReads : public AtomicRing {
 protected:
  Call begin_read() { return begin('5', atomic({Entry::get("g/a"), Entry::get("g/b")})); }
  std::string values_in(const Call& call) {
    const Result<AtomicResult> read = atomic_result_from(reply_to(call), 2);
    if (!read.ok()) return read.status().to_string();
    return cat(shown(read->results.at(0).state), " ", shown(read->results.at(1).state));
  }
};

TEST_F(AtomicReads, NeverShowHalfOfAWrite) {
  EXPECT_EQ(values_in(begin_read()), "10 10");
  EXPECT_EQ(at('5').figures().at("atomic.attempts"), 0);
  hold("n5 get g/b");
  const Call read = begin_read();
  EXPECT_EQ(write(transfer()), Status());

  release("n5 get g/b");

  EXPECT_EQ(values_in(read), "9 11");
}

// One of the two keys always exists, but every get would miss it.
TEST_F(AtomicReads, FindAValueThatMovesBackAndForth) {
  EXPECT_EQ(write({Entry::remove("g/a")}), Status());
  hold("n5 get g/b");
  const Call read = begin_read();
  EXPECT_EQ(write({Entry::put("g/a", "10"), Entry::remove("g/b")}), Status());
  hold("n5 get g/a");
  release("n5 get g/b");
  EXPECT_EQ(write({Entry::remove("g/a"), Entry::put("g/b", "10")}), Status());
  if (!read->has_value()) release("n5 get g/a");

  EXPECT_EQ(values_in(read), "10 -");
}

class AtomicIntents : public AtomicRing {
 protected:
  static constexpr uint64_t kWaitMs = 30'000;

  static Entries changes() {
    return {add("g/a", 1), Entry::remove("g/b"), add("g/c", 1), Entry::put("k", "v", {.bucket = "plain"})};
  }
  std::string keys_in(const Call& scan) {
    std::string keys;
    for (const ScanEntry& entry : body_of<ScanPage>(scan).entries)
      keys += cat(entry.key, entry.values.empty() ? "" : "=" + entry.values.front(), " ");
    return keys;
  }
  // All five begin together, so each of them meets the intents.
  std::string scans_and_export() {
    const std::array scans = {
        submit('5', ClientScan{.bucket = "bank", .prefix = "g/", .values = true}),
        submit('5', ClientScan{.bucket = "bank", .prefix = "g/"}),
        submit('1', ClientScan{.bucket = "bank", .prefix = "g/", .limit = 1, .reverse = true}),
        submit('5', ClientScan{.bucket = "plain"})};
    const Call exported = submit(
        '5', ClientScan{.bucket = "bank", .values = true, .exported = ExportRange{.last_token = UINT64_MAX}});
    std::string text;
    for (const Call& scan : scans) text += keys_in(scan) + "| ";
    const Result<ExportPage> page = decode_export_page(body_of<EncodedExport>(exported).bytes);
    if (!page.ok()) return page.status().to_string();
    for (const ExportedKey& key : page->keys)
      text += cat(key.whole.key, "=", key.whole.siblings.at(0).value, " ");
    return text;
  }
};

TEST_F(AtomicIntents, AreShownByScansOnceCommitted) {
  hold("n4 apply");
  EXPECT_EQ(write(changes()), Status());

  EXPECT_EQ(scans_and_export(), "g/a=11 g/c=1 | g/a g/c | g/c | k | g/a=11 g/c=1 ");
}

TEST_F(AtomicIntents, AreCountedOnceCommitted) {
  hold("n4 apply");
  EXPECT_EQ(write({Entry::remove("g/b"), Entry::put("k", "v", {.bucket = "plain"})}), Status());

  const Call bank = submit('5', ClientScan{.bucket = "bank", .counts = true});
  const Call plain = submit('5', ClientScan{.bucket = "plain", .counts = true});

  EXPECT_EQ(reply_to(bank).counted_keys, 1U);
  EXPECT_EQ(reply_to(plain).counted_keys, 1U);
}

TEST_F(AtomicIntents, AreNotShownByScansBeforeTheCommit) {
  hold("n4 commit");
  begin('4', atomic(changes()));

  EXPECT_EQ(scans_and_export(), "g/a=10 g/b=10 | g/a g/b | g/b | | g/a=10 g/b=10 ");
}

TEST_F(AtomicIntents, WakeWatchersOnlyWithANewValue) {
  const auto before = body_of<WatchResult>(begin_as_client(ClientWatch{"bank", "g/a"}));
  const Call watch = begin_as_client(ClientWatch{"bank", "g/a", before.after, kWaitMs});
  const Call scan = begin_as_client(
      ClientWaitingScan{{.bucket = "bank", .prefix = "g/", .values = true, .from = "g/c"}, kWaitMs});

  EXPECT_EQ(write({add("g/a", 5), add("g/c", 5), false_check()}).code(), StatusCode::kConditionFailed);
  EXPECT_EQ(write({Entry::get("g/a"), Entry::get("g/c"), add("g/b", 1)}), Status());
  pass(2 * kSecond);
  EXPECT_FALSE(watch->has_value() || scan->has_value());
  EXPECT_EQ(get("g/a").revision, before.state.revision);

  hold("n4 apply");
  EXPECT_EQ(write(changes()), Status());
  pass(2 * kSecond);
  EXPECT_TRUE(watch->has_value() && scan->has_value());
  EXPECT_EQ(shown(body_of<WatchResult>(watch).state), "11");
  EXPECT_EQ(keys_in(scan), "g/c=1 ");
}

// g/a is renewed, g/b is only read, and the new value of g/c expires inside its intent.
TEST_F(AtomicIntents, OutliveAValueThatExpires) {
  const EntryOptions brief{.ttl = std::chrono::milliseconds(600)};
  EXPECT_EQ(write({Entry::put("g/a", "old", brief), Entry::put("g/b", "old", brief)}), Status());
  hold("n4 apply");
  EXPECT_EQ(write({Entry::put("g/a", "new", {.if_revision = get("g/a").revision}), Entry::get("g/b"),
                   Entry::put("g/c", "new", brief)}),
            Status());

  pass(kSecond);

  EXPECT_EQ(keys_in(submit('5', ClientScan{.bucket = "bank", .prefix = "g/"})), "g/a ");
  EXPECT_EQ(balances(), "new -");
  EXPECT_EQ(value("g/c"), "-");
}

// The delete shows when the ring has settled enough for markers to be retired.
TEST_F(AtomicIntents, AreNotRetiredWithTheirMarker) {
  EXPECT_EQ(write({Entry::remove("g/a")}), Status());
  ASSERT_TRUE(
      pass_until([this] { return proposer().life()->registers().statistics().retired > 0; }, 300 * kSecond));
  hold("n4 apply");
  EXPECT_EQ(write({Entry::put("g/new", "v")}), Status());

  proposer().ask(ClientPurge(), "sweeps");
  pass(3 * kSecond);

  EXPECT_EQ(value("g/new"), "v");
}

}  // namespace
}  // namespace ringkv::simulation
