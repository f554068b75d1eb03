// Mirrors as a broken store would answer them.
#include <gtest/gtest.h>

#include "replication/watch/group/group_state.h"
#include "tests/simulation/support/group_story.h"

namespace ringkv::simulation {
namespace {

class MirrorAnswers : public testing::Test {
 protected:
  // The mirror has these keys after an answer of that view.
  void mirror(uint64_t view, const std::vector<GroupStory::Shown>& shown) {
    last = story.begin(ClientWaitingScan{group, 1000, /*watches_group=*/true}, last);
    group.after = std::get<ScanPage>(GroupState(view).answer({}).reply.body).after;
    story.end_page(*last, shown, group.after);
  }

  const std::string key = "a/1";
  GroupStory story;
  ClientScan group = GroupStory::whole_group();
  std::optional<OperationIndex> last;
};

TEST_F(MirrorAnswers, BeginWithEveryAcknowledgedWrite) {
  story.put(key, "one");
  mirror(1, {});
  EXPECT_EQ(story.verdict(), "I1");
}

TEST_F(MirrorAnswers, MayLagOnlyWithinOneView) {
  mirror(1, {});
  story.put(key, "one");
  mirror(1, {});
  EXPECT_EQ(story.verdict(), "");
  mirror(2, {});
  EXPECT_EQ(story.verdict(), "I1");
}

TEST_F(MirrorAnswers, ConfirmAWriteOfUnknownOutcome) {
  story.put_unheard(key, "one");
  mirror(1, {{key, "one"}});
  story.get(key, "");
  EXPECT_EQ(story.verdict(), "I1");
}

TEST_F(MirrorAnswers, NeverGoBack) {
  story.put(key, "one");
  mirror(1, {{key, "one"}});
  story.remove(key);
  mirror(1, {});
  mirror(1, {{key, "one"}});
  EXPECT_EQ(story.verdict(), "mirror");
}

TEST_F(MirrorAnswers, EqualTheLastGets) {
  story.put(key, "one");
  story.get(key, "one");
  mirror(1, {{key, "one"}});
  EXPECT_EQ(story.verdict_in_peace(), "");
  mirror(1, {});
  EXPECT_EQ(story.verdict_in_peace(), "mirror");
}

}  // namespace
}  // namespace ringkv::simulation
