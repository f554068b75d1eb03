// Exports and imports on whole nodes, and the time of the last backup.
#include "ringkv/whole_keys.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/requests/whole_key_codec.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

class ExportsAndImports : public testing::Test {
 protected:
  static constexpr uint64_t kLastToken = ~uint64_t{0};
  static constexpr uint64_t kFarAhead = 9'000'000'000'000;

  ExportsAndImports() { use_bucket({.name = "quorum"}); }

  void use_bucket(const BucketInfo& bucket) {
    EXPECT_EQ(ring_.ask_at(1, ClientCreateBucket{bucket}).status, Status());
    bucket_ = bucket.name;
    owners_ = ring_.owners_of(bucket_, "k");
  }

  void put(uint32_t node, const std::string& key, const std::string& value) {
    EXPECT_EQ(ring_.ask_at(node, ClientPut{.bucket = bucket_, .key = key, .change = PutValue{value}}).status,
              Status());
  }
  Status import(uint32_t node, const WholeKey& whole) {
    return ring_
        .ask_at(node, ClientPut{.bucket = bucket_,
                                .key = whole.key,
                                .change = EncodedImport{encode_import(whole)},
                                .primary = true,
                                .read_first = true})
        .status;
  }

  // Returns all pages as one.
  ExportPage exported(uint32_t node, ExportRange range = {0, kLastToken, true}, bool values = true) {
    ExportPage all;
    do {
      const ClientReply reply = ring_.ask_at(node, ClientScan{bucket_, "", all.after, 7, values, range});
      EXPECT_EQ(reply.status, Status());
      if (!reply.status.ok()) break;
      const ExportPage page = *decode_export_page(std::get<EncodedExport>(reply.body).bytes);
      all.keys.insert(all.keys.end(), page.keys.begin(), page.keys.end());
      all.degraded += page.degraded;
      all.after = page.after;
    } while (!all.after.empty());
    return all;
  }
  WholeKey only_key(uint32_t node) {
    const ExportPage page = exported(node);
    EXPECT_EQ(page.keys.size(), 1U);
    return page.keys.empty() ? WholeKey() : page.keys.front().whole;
  }
  std::optional<uint64_t> last_backup_at(uint32_t node) {
    return get_body<ClusterStatus>(ring_.ask_at(node, ClientStatus{}).body).last_backup_ms;
  }

  TypedRing ring_;
  std::string bucket_;
  std::vector<uint32_t> owners_;
};

TEST_F(ExportsAndImports, KeepSiblingsWithTheirOrderAndTheirExpiry) {
  WholeKey whole{.key = "k", .siblings = {{"z", kFarAhead + 5}, {"a"}, {"m", kFarAhead}}};
  for (int i = 0; i < 150; ++i) whole.siblings.push_back({cat("v", i)});

  ASSERT_EQ(import(1, whole), Status());
  EXPECT_EQ(only_key(2), whole);
  ASSERT_EQ(import(3, whole), Status());
  EXPECT_EQ(get_body<LocalRecord>(ring_.ask_at(3, ClientLocalGet{"n3", bucket_, "k"}).body).versions.size(),
            whole.siblings.size());
}

TEST_F(ExportsAndImports, AnImportReplacesWhatItsOwnerHasMissed) {
  // An owner that knew of the loss would read first in any case.
  const std::string first = ring_.node(owners_[0]).name();
  ring_.network().set_interceptor(
      [&first](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
        return way.to == first && frame.type == FrameType::kReplicaPut;
      });
  put(owners_[1], "k", "missed");
  ring_.network().set_interceptor(nullptr);

  const WholeKey whole{.key = "k", .siblings = {{"imported"}}};
  ASSERT_EQ(import(owners_[0], whole), Status());
  ring_.heal();
  EXPECT_EQ(only_key(owners_[2]), whole);
}

TEST_F(ExportsAndImports, AnImportAfterADeleteAndAPurgeStays) {
  put(1, "k", "v");
  const WholeKey whole = only_key(1);
  ASSERT_EQ(ring_.ask_at(1, ClientPut{.bucket = bucket_, .key = "k", .change = Delete()}).status, Status());
  const auto on_all = [this](const ClientRequest::Body& request) {
    for (uint32_t node = 1; node <= TypedRing::kNodes; ++node)
      EXPECT_EQ(ring_.ask_at(node, request).status, Status());
  };
  on_all(ClientRepair{});
  on_all(ClientPurge{});
  ASSERT_TRUE(exported(1).keys.empty());

  ASSERT_EQ(import(2, whole), Status());
  on_all(ClientRepair{});
  on_all(ClientPurge{});
  ring_.restart(2);
  EXPECT_EQ(only_key(3), whole);
}

TEST_F(ExportsAndImports, AnImportedHashTakesUpdatesAndMayBeLargerThanTheirLimit) {
  WholeKey whole{.key = "k", .siblings = {{"", kFarAhead}}, .type = ValueType::kHash};
  for (size_t i = 0; i < kValueEntriesMax + 2; ++i) whole.entries.push_back({cat(100'000 + i), "7"});
  ASSERT_EQ(import(1, whole), Status());
  EXPECT_TRUE(only_key(2) == whole);

  const std::string removal = encode_update({ringkv::Operation::hash_delete("100000")}, false);
  ASSERT_EQ(
      ring_.ask_at(2, ClientPut{.bucket = bucket_, .key = "k", .change = EncodedUpdate{removal}}).status,
      Status());
  whole.entries.erase(whole.entries.begin());
  EXPECT_TRUE(only_key(3) == whole);
}

// Two owners that are apart can each fill a hash to its limit.
TEST_F(ExportsAndImports, AHashThatIsTooLargeForOneVersionComesBackWhole) {
  WholeKey whole{.key = "k", .siblings = {{"", kFarAhead}}, .type = ValueType::kHash};
  for (char name = 'a'; name < 'e'; ++name)
    whole.entries.push_back({{name}, std::string(size_t{5} << 20, name)});

  ASSERT_EQ(entries_of_first_part(whole.entries), 3U);
  WholeKey first = whole;
  WholeKey second = whole;
  first.entries.pop_back();
  second.entries = {whole.entries.back()};

  ClientPut step{.bucket = bucket_, .key = "k", .change = EncodedImport{encode_part_of_import(first)}};
  ASSERT_EQ(ring_.ask_at(1, step).status, Status());
  step.change = EncodedImport{encode_part_of_import(second)};
  step.context = "";
  ASSERT_EQ(ring_.ask_at(1, step).status, Status());

  EXPECT_TRUE(only_key(2) == whole);
  const std::string removal = encode_update({ringkv::Operation::hash_delete("d")}, false);
  ASSERT_EQ(
      ring_.ask_at(2, ClientPut{.bucket = bucket_, .key = "k", .change = EncodedUpdate{removal}}).status,
      Status());
  whole.entries.pop_back();
  EXPECT_TRUE(only_key(3) == whole);
}

TEST_F(ExportsAndImports, AMalformedImportWritesNothing) {
  EXPECT_EQ(import(1, {.key = "k"}), invalid_argument("key 'k': an import needs at least one value"));
  EXPECT_EQ(ring_.ask_at(1, ClientPut{.bucket = bucket_, .key = "k", .change = EncodedImport{"\x07"}}).status,
            invalid_argument("key 'k': the import is malformed"));
  EXPECT_TRUE(exported(1).keys.empty());
}

TEST_F(ExportsAndImports, AnExportReadsEnoughOwnersOrSaysThatItCouldNot) {
  use_bucket({.name = "loose", .r = 1, .w = 1});
  ring_.cut(1, 2);
  ring_.settle();
  put(1, "k", "n2 misses it");

  EXPECT_TRUE(exported(2, {0, kLastToken, false}).keys.empty());
  const ExportPage page = exported(2);
  EXPECT_EQ(page.keys.size(), 1U);
  EXPECT_NE(page.degraded.find("3 are needed to see every acknowledged write"), std::string::npos);
  EXPECT_EQ(exported(3).degraded, "");
}

TEST_F(ExportsAndImports, RangesOfTokensAddUpToAllKeys) {
  for (int i = 0; i < 60; ++i) put(1, cat("k", i), "v");
  const std::vector<ExportedKey> all = exported(1).keys;
  ASSERT_EQ(all.size(), 60U);
  const uint64_t middle = all[30].token;

  EXPECT_EQ(exported(2, {0, middle - 1}).keys, std::vector(all.begin(), all.begin() + 30));
  EXPECT_EQ(exported(2, {middle, middle}).keys, std::vector{all[30]});
  EXPECT_EQ(exported(2, {middle + 1, kLastToken}).keys, std::vector(all.begin() + 31, all.end()));
}

TEST_F(ExportsAndImports, TheHashChangesWithEveryWriteAndNeedsNoValues) {
  put(1, "k", "v");
  const std::string before = exported(1).keys.at(0).hash;
  EXPECT_EQ(exported(2, {0, kLastToken}, false).keys.at(0).hash, before);
  put(1, "k", "v");
  EXPECT_NE(exported(2, {0, kLastToken}, false).keys.at(0).hash, before);
}

TEST_F(ExportsAndImports, TheTimeOfTheLastBackupSpreadsAndOutlivesARestartOfAll) {
  EXPECT_EQ(last_backup_at(2), std::nullopt);
  ASSERT_EQ(ring_.ask_at(1, ClientSurvey{.finished_backup_ms = 5000}).status, Status());
  ASSERT_EQ(ring_.ask_at(3, ClientSurvey{.finished_backup_ms = 4000}).status, Status());
  ring_.settle();
  for (uint32_t node = 1; node <= TypedRing::kNodes; ++node) ring_.node(node).kill();
  for (uint32_t node = 1; node <= TypedRing::kNodes; ++node) ring_.node(node).start();
  ring_.settle();
  EXPECT_EQ(last_backup_at(3), 5000U);
}

}  // namespace
}  // namespace ringkv::simulation
