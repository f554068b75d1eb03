// What the log of a node says of others.
#include <gtest/gtest.h>

#include <regex>
#include <sstream>

#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

using std::chrono::seconds;
using Lines = std::vector<std::string>;

class HealthLogTest : public testing::Test {
 protected:
  HealthLogTest() {
    ring_.found();
    ring_.pass(seconds(3));
  }

  // Since the last call; each line's first two words.
  Lines n1_says_of_n3() {
    const std::regex line(R"( n1 \[\w+\] n3 \(node \w+\) (\w+ \w+))");
    Lines said;
    std::smatch match;
    for (std::string text; std::getline(trace_, text);) {
      if (text.find("(node ") != std::string::npos && std::regex_search(text, match, line))
        said.push_back(match[1]);
    }
    trace_.clear();
    return said;
  }

  std::stringstream trace_;
  SmallRing ring_{3, &trace_};
};

TEST_F(HealthLogTest, WhoStandsStillIsNamedOnceAndOnceMoreWhenItGoesOn) {
  EXPECT_EQ(n1_says_of_n3(), Lines());
  ring_.node(3).freeze(seconds(10));
  ring_.pass(seconds(9));
  EXPECT_EQ(n1_says_of_n3(), Lines{"is DOWN"});
  ring_.pass(seconds(5));
  EXPECT_EQ(n1_says_of_n3(), Lines{"answers this"});
}

TEST_F(HealthLogTest, LinksCallAMemberByItsNameToo) {
  ring_.node(3).kill();
  ring_.pass(seconds(1));
  EXPECT_EQ(n1_says_of_n3(), Lines{"is unreachable"});
}

TEST_F(HealthLogTest, ABrokenWayIsToldFromAMemberThatIsDown) {
  ring_.network().cut({"n1", "n3"});
  ring_.pass(seconds(4));
  EXPECT_EQ(n1_says_of_n3(), Lines{"answers other"});
}

}  // namespace
}  // namespace ringkv::simulation
