#include "runtime/host_names.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

using std::chrono::seconds;

class HostNamesTest : public testing::Test {
 protected:
  void find(const std::string& host) {
    names.find(host, [this](const Result<HostNames::Addresses>& found) {
      told.push_back(found.ok() ? found->at(0) : "none");
    });
  }
  void pass(Duration time) { names.on_tick(now += time); }

  Time now{};
  std::vector<HostNames::Found> look_ups;
  std::vector<std::string> told;
  HostNames names{
      [this](const std::string&, HostNames::Found found) { look_ups.push_back(std::move(found)); }};
};

TEST_F(HostNamesTest, ASlowLookUpServesAllThatAskMeanwhileAndTheNextTry) {
  find("a");
  pass(seconds(20));
  find("a");
  ASSERT_EQ(look_ups.size(), 1U);
  look_ups[0](HostNames::Addresses{"10.0.0.1"});
  pass(seconds(2));
  find("a");
  EXPECT_EQ(told, std::vector<std::string>(3, "10.0.0.1"));
  EXPECT_EQ(look_ups.size(), 1U);
}

TEST_F(HostNamesTest, AHostThatHasMovedIsFoundAnew) {
  for (const char* address : {"10.0.0.1", "10.0.0.2"}) {
    find("a");
    look_ups.back()(HostNames::Addresses{address});
    pass(HostNames::kAnswerHolds);
  }
  EXPECT_EQ(told, (std::vector<std::string>{"10.0.0.1", "10.0.0.2"}));
}

TEST_F(HostNamesTest, WhileLookUpsFailWhatWasFoundLastHolds) {
  for (const bool fails : {true, false, true}) {
    find("a");
    look_ups.back()(fails ? Result<HostNames::Addresses>(unavailable("no answer"))
                          : HostNames::Addresses{"10.0.0.1"});
    pass(HostNames::kAnswerHolds);
  }
  EXPECT_EQ(told, (std::vector<std::string>{"none", "10.0.0.1", "10.0.0.1"}));
}

TEST_F(HostNamesTest, SoItDoesWhileALookUpHangs) {
  find("a");
  look_ups.back()(HostNames::Addresses{"10.0.0.1"});
  pass(HostNames::kAnswerHolds);
  find("a");
  pass(seconds(1));
  find("a");
  EXPECT_EQ(told, (std::vector<std::string>{"10.0.0.1", "10.0.0.1"}));
}

}  // namespace
}  // namespace ringkv
