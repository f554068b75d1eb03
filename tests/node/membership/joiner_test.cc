#include "node/membership/joiner.h"

#include <optional>

#include "tests/node/support/peer_links_transcript.h"

namespace ringkv {
namespace {

using std::chrono::milliseconds;

// It asks n1:1 and n2:1, with 30 s of patience.
class JoinerTest : public PeerLinksTranscript {
 protected:
  JoinerTest()
      : joiner_(links, said_, {.request = sample_join(), .seeds = {"n1:1", "n2:1"}, .patience = seconds(30)},
                [this](JoinAnswer answer) { outcome_ = std::move(answer); }) {
    joiner_.start(clock.now());
  }

  void wait(Duration time) {
    for (const Time end = clock.now() + time; clock.now() < end && !outcome_;) {
      pass(milliseconds(100));
      joiner_.on_tick(clock.now());
    }
  }
  // To the question that stands; how many there have been is the connection's number.
  void answer(const JoinAnswer& answer) {
    links.on_connected(transport.last, {});
    std::string bytes;
    codec.encode(answer, bytes);
    links.on_bytes(transport.last, bytes);
  }
  static JoinAnswer not_yet(const std::string& why) { return {unavailable(why), {}, {}, true}; }

  struct SaidLog final : Log {
    bool wants(LogLevel level) const override { return level == LogLevel::kInfo; }
    void write(LogLevel, std::string_view, std::string_view message) override { info.emplace_back(message); }

    std::vector<std::string> info;
  };

  SaidLog said_;
  std::optional<JoinAnswer> outcome_;
  Joiner joiner_;
};

TEST_F(JoinerTest, TheRingThatTakesItInEndsIt) {
  answer({{}, "ring", {}});
  ASSERT_TRUE(outcome_.has_value());
  EXPECT_EQ(outcome_->description, "ring");
}

TEST_F(JoinerTest, ARefusalByNameEndsIt) {
  answer({forbidden("the name n3 is taken"), {}, {}});
  ASSERT_TRUE(outcome_.has_value());
  EXPECT_NE(outcome_->status.message().find("n1:1 refuses: the name n3"), std::string::npos);
}

TEST_F(JoinerTest, WhoHearsNobodyEndsInTime) {
  wait(seconds(29));
  EXPECT_FALSE(outcome_.has_value());
  wait(seconds(2));
  ASSERT_TRUE(outcome_.has_value());
  EXPECT_EQ(outcome_->status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(outcome_->status.message(),
            "n3 could not join the cluster in time: n1:1: no answer in time; n2:1: no answer in time. Check "
            "that --join lists the peer addresses of running members");
}

TEST_F(JoinerTest, TheLastSeedIsAskedAlthoughAllOthersAreSilent) {
  answer({{}, "ring", {}});
  const std::vector<Address> seeds = {"a:1", "b:1", "c:1", "d:1", "e:1", "f:1", "g:1", "h:1"};
  std::optional<JoinAnswer> outcome;
  Joiner joiner(links, said_, {.request = sample_join(), .seeds = seeds, .patience = seconds(30)},
                [&](JoinAnswer answer) { outcome = std::move(answer); });
  const auto last_seed = transport.last + seeds.size();
  joiner.start(clock.now());
  while (transport.last < last_seed && !outcome) {
    pass(milliseconds(100));
    joiner.on_tick(clock.now());
  }
  ASSERT_FALSE(outcome.has_value());
  answer({{}, "ring", {}});
  ASSERT_TRUE(outcome.has_value());
  EXPECT_EQ(outcome->description, "ring");
}

TEST_F(JoinerTest, AMemberThatCannotServeYetIsNoReasonToWaitForLonger) {
  for (int i = 0; i < 100 && !outcome_; ++i) {
    answer({unavailable("n1 is opening its store"), {}, {}});
    wait(seconds(1));
  }
  ASSERT_TRUE(outcome_.has_value());
  const std::string message = outcome_->status.message();
  EXPECT_NE(message.find(":1 is up but can't admit n3: n1 is opening its store"), std::string::npos)
      << message;
  EXPECT_EQ(message.find("--join"), std::string::npos) << "the addresses were right";
}

// For hours; and whoever reads the log sees why, not every second.
TEST_F(JoinerTest, WhoIsToldToWaitWaitsAsLongAsMembersSaySo) {
  for (int i = 0; i < 600; ++i) {
    answer(not_yet("a plan must add it"));
    wait(seconds(2));
  }
  EXPECT_FALSE(outcome_.has_value());
  EXPECT_GE(said_.info.size(), 10U);
  EXPECT_LE(said_.info.size(), 21U) << "once a minute";
  EXPECT_NE(said_.info[0].find("n3 waits to join: a plan must add it"), std::string::npos) << said_.info[0];

  answer(not_yet("another change is under way"));
  wait(seconds(2));
  EXPECT_NE(said_.info.back().find("another change"), std::string::npos) << "news is said at once";
  wait(seconds(31));
  EXPECT_TRUE(outcome_.has_value()) << "nobody is heard any more";
}

TEST_F(JoinerTest, ItsOwnPauseDoesNotUseUpAShortPatience) {
  answer({{}, "ring", {}});
  std::optional<JoinAnswer> outcome;
  Joiner joiner(links, said_, {.request = sample_join(), .seeds = {"n1:1"}, .patience = milliseconds(500)},
                [&](JoinAnswer answer) { outcome = std::move(answer); });
  joiner.start(clock.now());
  answer(not_yet("a plan is drafted"));
  const auto first_question = transport.last;
  while (transport.last == first_question && !outcome) {
    pass(milliseconds(100));
    joiner.on_tick(clock.now());
  }
  ASSERT_FALSE(outcome.has_value()) << outcome->status.message();
  pass(milliseconds(400));
  joiner.on_tick(clock.now());
  answer({{}, "ring", {}});
  ASSERT_TRUE(outcome.has_value());
  EXPECT_EQ(outcome->description, "ring");
}

}  // namespace
}  // namespace ringkv
