// These tests check that updates keep plain siblings, and that a context replaces a value with a new expiry.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/requests/whole_key_codec.h"
#include "tests/simulation/support/resp_caller.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

class Siblings : public testing::Test {
 protected:
  using Change = ringkv::Operation;
  using Values = std::vector<std::string>;
  static constexpr std::chrono::hours kHour{1};

  // All requests go through an owner that forwards them.
  ClientReply ask(const ClientRequest::Body& request) { return ring_.ask_at(owners_[1], request); }
  Status update(const std::vector<Change>& changes) {
    return ask(ClientPut{.key = "k", .change = EncodedUpdate{encode_update(changes, false)}}).status;
  }
  void write(const WriteChange& change, const std::string& context) {
    EXPECT_EQ(ask(ClientPut{.key = "k", .change = change, .context = context}).status, Status());
  }
  // An empty context replaces nothing.
  void add(const std::string& value) { write(PutValue{value}, ""); }

  GetResult got() {
    const ClientReply reply = ask(ClientGet{.key = "k"});
    EXPECT_EQ(reply.status, Status());
    return reply.status.ok() ? std::get<GetResult>(reply.body) : GetResult();
  }
  std::string context() { return got().context.bytes(); }
  Values values() { return sorted(got().values); }
  static Values sorted(Values values) {
    std::sort(values.begin(), values.end());
    return values;
  }

  TypedRing ring_;
  const std::vector<uint32_t> owners_ = ring_.owners_of("", "k");
};

TEST_F(Siblings, AllOutlastANewExpiry) {
  add("eggs");
  add("bread");

  ASSERT_EQ(update({Change::expire(std::chrono::seconds(10))}), Status());
  EXPECT_EQ(values(), (Values{"bread", "eggs"}));
  EXPECT_NE(got().expires_at_ms, 0U);

  ASSERT_EQ(update({Change::persist()}), Status());
  ring_.settle();
  EXPECT_EQ(values(), (Values{"bread", "eggs"}));
  EXPECT_EQ(got().expires_at_ms, 0U);

  ASSERT_EQ(update({Change::expire(std::chrono::seconds(1))}), Status());
  ring_.settle();
  EXPECT_EQ(values(), Values());
}

TEST_F(Siblings, AreScannedAndExportedAfterANewExpiry) {
  add("eggs");
  add("bread");
  ASSERT_EQ(update({Change::expire(kHour)}), Status());

  const ClientReply scanned = ask(ClientScan{.prefix = "k", .values = true});
  const ClientReply exported =
      ask(ClientScan{.prefix = "k", .values = true, .exported = ExportRange{.last_token = UINT64_MAX}});

  ASSERT_EQ(scanned.status, Status());
  EXPECT_EQ(sorted(std::get<ScanPage>(scanned.body).entries.at(0).values), (Values{"bread", "eggs"}));
  ASSERT_EQ(exported.status, Status());
  const uint64_t expiry = got().expires_at_ms;
  EXPECT_EQ(decode_export_page(std::get<EncodedExport>(exported.body).bytes)->keys.at(0).whole.siblings,
            (std::vector<Sibling>{{"eggs", expiry}, {"bread", expiry}}));
}

TEST_F(Siblings, AreEachTestedByTheirOwnExpiry) {
  EXPECT_EQ(ask(ClientPut{.key = "k", .change = PutValue{"brief"}, .context = "", .ttl_ms = 5000}).status,
            Status());
  add("lasting");
  Change extend = Change::expire(std::chrono::seconds(30));
  extend.if_later = true;

  ASSERT_EQ(update({extend}), Status());

  ring_.settle();
  EXPECT_EQ(values(), (Values{"brief", "lasting"}));
  ring_.settle();
  EXPECT_EQ(values(), Values{"lasting"});
}

TEST_F(Siblings, RefuseAnUpdateThatNeedsTheValue) {
  add("1");
  add("2");
  Change swap = Change::set("3");
  swap.get = true;

  for (const Change& change : {Change::increment(), Change::append("x"), Change::read(), swap}) {
    EXPECT_EQ(update({change}).code(), StatusCode::kTooManySiblings);
    EXPECT_EQ(update({Change::expire(kHour), change}).code(), StatusCode::kTooManySiblings);
  }

  EXPECT_EQ(values(), (Values{"1", "2"}));
  EXPECT_EQ(update({Change::set("5"), Change::increment()}), Status());
  EXPECT_EQ(values(), Values{"6"});
}

TEST_F(Siblings, ThatAreEqualCountAsOneValue) {
  add("1");
  add("1");

  EXPECT_EQ(update({Change::increment()}), Status());

  EXPECT_EQ(values(), Values{"2"});
}

TEST_F(Siblings, LookLikeTheLatestOneToRedisClients) {
  add("1");
  add("5");
  RespCaller redis(ring_, owners_[2]);

  EXPECT_EQ(redis.call({"GETEX k EX 60", "GET k", "TTL k"}), (Values{"5", "5", ":60"}));
  EXPECT_EQ(values(), (Values{"1", "5"}));

  EXPECT_EQ(redis.call({"INCR k"}), Values{":6"});
  EXPECT_EQ(values(), Values{"6"});
}

TEST_F(Siblings, AreTestedByTheLatestExpiryForRedisClients) {
  add("lasting");
  EXPECT_EQ(ask(ClientPut{.key = "k", .change = PutValue{"latest"}, .context = "", .ttl_ms = 50'000}).status,
            Status());

  EXPECT_EQ(RespCaller(ring_, owners_[2]).call({"EXPIRE k 100 NX", "TTL k", "EXPIRE k 100 GT", "TTL k"}),
            (Values{":0", ":50", ":1", ":100"}));
}

TEST_F(Siblings, DoNotAriseFromANewExpiryBetweenAGetAndItsPut) {
  for (const Change& first : {Change::set("old"), Change::append("old"), Change::increment(),
                              Change::hash_set("field", "old"), Change::set_add("old")}) {
    ASSERT_EQ(update({first}), Status());
    const std::string seen = context();
    ASSERT_EQ(update({Change::expire(kHour)}), Status());
    ASSERT_EQ(update({Change::expire(2 * kHour)}), Status());

    write(Delete(), seen);

    EXPECT_EQ(values(), Values());
  }
  add("old");
  const std::string seen = context();
  ASSERT_EQ(update({Change::expire(kHour)}), Status());

  write(PutValue{"new"}, seen);

  EXPECT_EQ(values(), Values{"new"});
}

TEST_F(Siblings, ThatAContextHasNotSeenStayAfterANewExpiry) {
  add("milk");
  const std::string seen = context();
  write(PutValue{"milk,eggs"}, seen);
  ASSERT_EQ(update({Change::expire(kHour)}), Status());

  write(PutValue{"milk,bread"}, seen);

  EXPECT_EQ(values(), (Values{"milk,bread", "milk,eggs"}));
}

TEST_F(Siblings, AreReplacedOneByOneAfterANewExpiry) {
  add("seen");
  const std::string seen = context();
  add("unseen");
  ASSERT_EQ(update({Change::expire(kHour)}), Status());

  write(Delete(), seen);

  EXPECT_EQ(values(), Values{"unseen"});
}

TEST_F(Siblings, KeepAValueThatHasChangedBeforeItsNewExpiry) {
  for (const Change& change : {Change::append("x"), Change::increment(), Change::hash_increment("field")}) {
    ASSERT_EQ(update({Change::remove(), change}), Status());
    ASSERT_EQ(update({Change::expire(kHour)}), Status());
    const std::string seen = context();
    ASSERT_EQ(update({change}), Status());
    ASSERT_EQ(update({Change::expire(kHour)}), Status());
    const Values changed = values();

    const ClientReply removal = ask(ClientPut{.key = "k", .change = Delete(), .context = seen});

    // An appended string is a plain value once it has a new expiry, so it can stay as a sibling.
    const bool is_plain = change == Change::append("x");
    EXPECT_EQ(removal.status.code(), is_plain ? StatusCode::kOk : StatusCode::kConditionFailed);
    EXPECT_EQ(values(), changed);
  }
}

}  // namespace
}  // namespace ringkv::simulation
