#include "replication/watch/group/group_view.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "base/text.h"

namespace ringkv {
namespace {

TEST(GroupView, ALaterWaitDoesNotHoldUpAnEarlierOne) {
  const auto at = [](int seconds) { return Time(std::chrono::seconds(seconds)); };
  GroupView view(WatchQuery({ClientWaitingScan{{"b", "g/"}, 0, true}}).listing(), 7);
  ASSERT_TRUE(view.begin_round({at(2)}));
  ASSERT_TRUE(view.next_read());
  view.on_read("", {.body = ScanPage()});
  view.end_round({at(4)});
  EXPECT_EQ(view.due_at(), Time::max());

  EXPECT_EQ(view.answer({}, {at(1), at(3)}).value().is_for_arrivals_before, at(2));
  EXPECT_LE(view.due_at(), at(4));
  EXPECT_FALSE(view.answer({}, {at(3), at(3)}));
}

TEST(GroupState, AClientBecomesCompleteWhileLargeKeysKeepChanging) {
  GroupState state(7);
  GroupCursor cursor;
  uint64_t writes = 0;
  std::string more;
  for (int call = 0; call < 3; ++call) {
    for (const char* key : {"g/a", "g/b", "g/c"})
      state.set(key,
                {.state = {.values = {std::string(GroupState::kAnswerBytes, 'v')}}, .after = hex(++writes)});
    const ClientReply reply = state.answer(cursor).reply;
    cursor = *decode_group_cursor(std::get<ScanPage>(reply.body).after);
    more += reply.outcome.front() == 0 ? 'n' : 'y';
  }
  EXPECT_EQ(more, "yyn");
}

}  // namespace
}  // namespace ringkv
