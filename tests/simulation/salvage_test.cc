// The export of `kvctl dump --r 1`, from the survivors of a cluster.
#include <gtest/gtest.h>

#include <chrono>
#include <set>
#include <string>

#include "base/requests/whole_key_codec.h"
#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

class Salvage : public testing::Test, public SmallRing {
 protected:
  struct Saved {
    Status status;
    std::set<std::string> keys;
    bool is_degraded = false;
  };

  void found_with_keys(uint32_t members) {
    for (uint32_t number = 1; number <= members; ++number) node(number).start();
    CHECK(pass_until([&] { return knows(1, members) && knows(members, members); }));
    pass(std::chrono::seconds(10));
    for (int i = 0; i < 200; ++i)
      CHECK(ask(client_, ClientPut{.key = cat("k", i), .change = PutValue{"v"}}).status.ok());
    pass(std::chrono::seconds(5));
  }

  void lose_all_but_n1() {
    for (uint32_t number = 2; number <= nodes().size(); ++number) {
      if (node(number).running()) node(number).kill();
    }
    pass(std::chrono::seconds(30));
  }

  Saved save(bool salvage) {
    Saved saved;
    std::string after;
    do {
      const ExportRange all{.last_token = ~uint64_t{0}, .salvage = salvage};
      const ClientReply reply = ask(client_, ClientScan{"", "", after, 7, true, all});
      if (!reply.status.ok()) return {reply.status};
      const ExportPage page = *decode_export_page(std::get<EncodedExport>(reply.body).bytes);
      for (const ExportedKey& key : page.keys) EXPECT_TRUE(saved.keys.insert(key.whole.key).second);
      saved.is_degraded = saved.is_degraded || !page.degraded.empty();
      after = page.after;
    } while (!after.empty());
    return saved;
  }

  Salvage() : SmallRing(6) {}

  SimulatedClient client_{
      world(), network(), {.name = "c1", .nodes = node(1).client_addresses(), .route = false}};
};

TEST_F(Salvage, SavesAllKeysFromTheLastOfThreeOwners) {
  found_with_keys(3);
  lose_all_but_n1();

  const Saved saved = save(true);

  EXPECT_EQ(saved.keys.size(), 200U);
  EXPECT_FALSE(saved.is_degraded);
  EXPECT_EQ(save(false).status.code(), StatusCode::kUnavailable);
}

TEST_F(Salvage, SavesWhatTheSurvivorOwnsAndSaysThatTheRestIsMissing) {
  found_with_keys(6);
  const RingView& view = node(1).life()->ring_view();
  std::set<std::string> owned;
  for (int i = 0; i < 200; ++i) {
    if (view.ring().is_owner(view.self(), view.ring().partition("", cat("k", i)))) owned.insert(cat("k", i));
  }
  ASSERT_LT(owned.size(), 150U);
  lose_all_but_n1();

  const Saved saved = save(true);

  EXPECT_EQ(saved.keys, owned);
  EXPECT_TRUE(saved.is_degraded);
}

TEST_F(Salvage, FailsRatherThanLeaveOutWhatASurvivorCannotRead) {
  found_with_keys(3);
  const SimulatedNode::DiskCopy before = node(1).copy_disk();
  ASSERT_EQ(ask(client_, ClientPut{.key = "lost", .change = PutValue{"v"}}).status, Status());
  lose_all_but_n1();
  node(1).kill();
  node(1).lose_log_since(before);
  node(1).start();
  ASSERT_TRUE(pass_until([this] { return node(1).serving(); }));
  pass(std::chrono::seconds(30));

  const Status status = save(true).status;

  EXPECT_NE(status.message().find("--accept-loss"), std::string::npos) << status.to_string();
}

}  // namespace
}  // namespace ringkv::simulation
