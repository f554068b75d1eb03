#include "node/data_plane/local_reader.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/atomic_codec.h"
#include "replication/consistent/register_reads.h"
#include "ringkv/admin.h"
#include "ringkv/db.h"
#include "tests/node/support/node_fixture.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

class LocalReads : public testing::Test {
 protected:
  LocalReads() { EXPECT_EQ(fixture_.put("k", "old"), Status()); }

  std::string read_here(const ClientGet& get = {.key = "k"}) {
    const std::optional<ClientReply> reply = fixture_.local_reader.get(get);
    if (!reply) return "left to the loop";
    const auto& result = std::get<GetResult>(reply->body);
    return result.found() ? result.values.front() : "absent";
  }

  NodeFixture fixture_;
};

TEST_F(LocalReads, GiveWhatTheLoopGives) {
  for (const char* key : {"k", "never written"}) {
    const auto here = std::get<GetResult>(fixture_.local_reader.get({.key = key}).value().body);
    const auto there = std::get<GetResult>(fixture_.ask(ClientGet{.key = key}).body);
    EXPECT_EQ(here.values, there.values);
    EXPECT_EQ(here.context, there.context);
    EXPECT_EQ(here.epoch, there.epoch);
    EXPECT_EQ(here.unconfirmed, there.unconfirmed);
  }
}

TEST_F(LocalReads, NeverShowAWriteBeforeItsCommit) {
  const auto reply = std::make_shared<std::optional<ClientReply>>();
  fixture_.begin(ClientPut{.key = "k", .change = PutValue{"new"}}, reply);
  fixture_.node->on_turn_end();
  ASSERT_EQ(fixture_.executor.jobs.size(), 1U);
  const auto [write, then] = fixture_.executor.jobs.front();
  fixture_.executor.jobs.clear();

  write();
  EXPECT_EQ(read_here(), "left to the loop");
  then();
  ASSERT_TRUE(reply->has_value());
  EXPECT_EQ(read_here(), "new");
}

TEST_F(LocalReads, JudgeExpiryByTheClockOfNow) {
  ASSERT_EQ(fixture_.ask(ClientPut{.key = "k", .change = PutValue{"brief"}, .ttl_ms = 1000}).status,
            Status());
  EXPECT_EQ(read_here(), "brief");
  fixture_.clock.time += std::chrono::seconds(2);
  EXPECT_EQ(read_here(), "absent");
}

TEST_F(LocalReads, LeaveToTheLoopWhatTheyCannotBeSureOf) {
  EXPECT_EQ(read_here({.key = "k", .r = 2}), "left to the loop");
  EXPECT_EQ(read_here({.bucket = "unknown", .key = "k"}), "left to the loop");
  EXPECT_EQ(read_here({.key = ""}), "left to the loop");
  fixture_.local_reader.note_forwarded("", "k");
  EXPECT_EQ(read_here(), "left to the loop");
}

TEST_F(LocalReads, EndWithTheNode) {
  fixture_.kill();
  EXPECT_EQ(read_here(), "left to the loop");
}

class LocalRegisterReads : public LocalReads {
 protected:
  LocalRegisterReads() {
    EXPECT_EQ(fixture_.ask(ClientCreateBucket{{.name = "c", .conflict = "consistent"}}).status, Status());
    write({.key = "a", .change = PutValue{"old"}});
    write({.key = "b", .change = PutValue{"old"}});
  }

  void write(ClientPut put) {
    put.bucket = "c";
    EXPECT_EQ(fixture_.ask(std::move(put)).status, Status());
  }
  std::string read_register(const std::string& key) { return read_here({.bucket = "c", .key = key}); }
};

TEST_F(LocalRegisterReads, GiveWhatTheLoopGives) {
  write({.key = "brief", .change = PutValue{"v"}, .ttl_ms = 1000});
  write({.key = "b", .change = Delete()});
  ASSERT_EQ(fixture_.ask(*atomic_put({AtomicEntry::put("atomic", "v")}, "c")).status, Status());

  for (const char* key : {"a", "b", "brief", "atomic", "never written"}) {
    SCOPED_TRACE(key);
    ClientGet get{.bucket = "c", .key = key};
    const auto here = std::get<GetResult>(fixture_.local_reader.get(get).value().body);
    const auto there = std::get<GetResult>(fixture_.ask(get).body);
    EXPECT_EQ(here.values, there.values);
    EXPECT_EQ(here.revision, there.revision);
    EXPECT_EQ(here.context, there.context);
    EXPECT_EQ(here.epoch, there.epoch);
    EXPECT_EQ(here.unconfirmed, there.unconfirmed);
    EXPECT_EQ(here.expires_at_ms, there.expires_at_ms);
    EXPECT_EQ(here.last_expires_at_ms, there.last_expires_at_ms);

    get.values = false;
    const auto exists = std::get<ExistsAnswer>(fixture_.local_reader.get(get).value().body);
    EXPECT_EQ(exists.found, there.found());
    EXPECT_EQ(exists.revision, there.revision);
  }
}

TEST_F(LocalRegisterReads, CountAsQuickGets) {
  const uint64_t before = fixture_.node->life()->registers().statistics().quick_gets;
  EXPECT_EQ(read_register("a"), "old");
  EXPECT_EQ(read_here(), "old");
  fixture_.pass(std::chrono::milliseconds(1));
  EXPECT_EQ(fixture_.node->life()->registers().statistics().quick_gets, before + 1);
}

TEST_F(LocalRegisterReads, LeaveAnExpiredValueToARound) {
  write({.key = "a", .change = PutValue{"brief"}, .ttl_ms = 1000});
  fixture_.clock.time += std::chrono::seconds(2);
  EXPECT_EQ(read_register("a"), "left to the loop");
  EXPECT_EQ(fixture_.ask(ClientGet{.bucket = "c", .key = "a"}).status, Status());
  EXPECT_EQ(read_register("a"), "absent");
}

TEST_F(LocalRegisterReads, LeaveRefusalsToTheLoop) {
  EXPECT_EQ(read_here({.bucket = "c", .key = "a", .r = 1}), "left to the loop");
  EXPECT_EQ(read_here({.bucket = "c", .key = "a", .scope = {Scope::kLocal}}), "left to the loop");
}

TEST_F(LocalRegisterReads, ShowNeitherSideOfAnAtomicWriteAtTheWrongTime) {
  const auto reply = std::make_shared<std::optional<ClientReply>>();
  fixture_.begin(*atomic_put({AtomicEntry::put("a", "new"), AtomicEntry::put("b", "new")}, "c"), reply);
  fixture_.node->on_turn_end();

  do {
    for (const char* key : {"a", "b"}) EXPECT_NE(read_register(key), reply->has_value() ? "old" : "new");
  } while (fixture_.turn());

  ASSERT_EQ(reply->value().status, Status());
  EXPECT_EQ(read_register("a"), "new");
  EXPECT_EQ(read_register("b"), "new");
}

TEST(SoleOwnerReply, NeedsAVoteForThisOwnerWithoutAnIntent) {
  const auto is_answered = [](const Version& version) {
    Record record;
    record.versions.push_back(version);
    const GetRequest::Question question{.bucket = "c", .key = "k", .place = {}, .deadline = {}};
    return sole_owner_reply(question, record, {.owner_mark = 7}, 1000).has_value();
  };
  Version vote;
  vote.revision = 5;
  vote.owner_mark = 7;
  Version copy = vote;
  copy.source = Source::kAntiEntropy;
  Version of_other_owners = vote;
  of_other_owners.owner_mark = 8;
  Version locked = vote;
  locked.intent = "i";

  EXPECT_TRUE(is_answered(vote));
  EXPECT_FALSE(is_answered(copy));
  EXPECT_FALSE(is_answered(of_other_owners));
  EXPECT_FALSE(is_answered(locked));
}

// The thread sanitizer checks this one.
TEST(LocalReadsOfADb, SeeEachAcknowledgedWriteWhileRingsChangeAndAreCounted) {
  const TempDirectory directory;
  auto opened = Db::open({.data_directory = (directory.path() / "db").string(),
                          .bootstrap = true,
                          .replicas = 1,
                          .durability = Durability::kBuffered});
  ASSERT_TRUE(opened.ok()) << opened.status().to_string();
  Db& db = **opened;
  constexpr int kThreads = 3;
  constexpr int kRounds = 500;
  std::vector<std::thread> threads;
  threads.reserve(kThreads);
  for (int thread = 0; thread < kThreads; ++thread) {
    threads.emplace_back([&db, key = std::to_string(thread)] {
      for (int round = 0; round < kRounds; ++round) {
        ASSERT_EQ(db.put(key, std::to_string(round)).status(), Status());
        ASSERT_EQ(db.get(key)->values, std::vector{std::to_string(round)});
      }
    });
  }
  for (int i = 0; i < 5; ++i) EXPECT_EQ(Admin(db).create_bucket({.name = "b" + std::to_string(i)}), Status());
  for (std::thread& thread : threads) thread.join();

  EXPECT_EQ(Admin(db).statistics()->at("get.count"), kThreads * kRounds);
  ASSERT_EQ(db.close(), Status());
  EXPECT_FALSE(db.get("0").ok());
}

}  // namespace
}  // namespace ringkv
