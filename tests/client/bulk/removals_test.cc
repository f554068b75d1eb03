#include "client/bulk/removals.h"

#include <gtest/gtest.h>

#include <vector>

#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

TEST(Removals, DeleteAKeyThatWasUpdatedAfterItsRead) {
  ScriptedStore store(
      std::vector<ClientReply>{{.body = GetResult{.values = {"5"}, .context = Context("seen")}},
                               {.status = condition_failed("it has had an update", 0)},
                               {.body = PutReceipt()}});

  EXPECT_EQ(run_removals(store, {"k"}, {}, /*owners_read=*/3), Status());

  ASSERT_EQ(store.asked.size(), 3U);
  EXPECT_EQ(store.request<ClientPut>(1).context, "seen");
  EXPECT_TRUE(store.request<ClientPut>(2).is_delete());
  EXPECT_FALSE(store.request<ClientPut>(2).context.has_value());
}

}  // namespace
}  // namespace ringkv
