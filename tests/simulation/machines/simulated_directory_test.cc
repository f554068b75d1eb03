#include "tools/simulation/machines/simulated_directory.h"

#include <gtest/gtest.h>

#include <set>

namespace ringkv::simulation {
namespace {

const Identity kJoiner{.node = {1}, .disk = {2}, .name = "n2"};
const Identity kMember{.node = {3}, .disk = {2}, .cluster = {4}, .name = "n2"};

Status start(SimulatedDirectory& directory) {
  Status status = directory.open(kJoiner).status();
  if (status.ok()) status = directory.make_database();
  return status.ok() ? directory.mark_founded(kMember) : status;
}

TEST(SimulatedFiles, APowerCutTakesAnyNamesThatWereNotSynced) {
  std::set<std::string> outcomes;
  SeededRandom random(1);
  for (int i = 0; i < 200; ++i) {
    SimulatedFiles files([] { return false; });
    ASSERT_TRUE(files.make_directory("/d").ok() && files.write("/d/a", "a").ok() &&
                files.sync_directory("/d").ok());
    ASSERT_TRUE(files.write("/d/b", "b").ok() && files.write("/d/c", "c").ok());
    files.crash(random);
    std::string left;
    for (const char* path : {"/d/a", "/d/b", "/d/c"}) left += files.read(path)->value_or("");
    outcomes.insert(left);
  }
  EXPECT_EQ(outcomes, (std::set<std::string>{"", "a", "ab", "ac", "abc"}));
}

TEST(SimulatedDirectory, NoKillOrPowerCutInAStartTakesWhatALifeHasReliedOn) {
  for (uint64_t seed = 0; seed < 1000; ++seed) {
    SeededRandom random(seed);
    SimulatedDirectory directory([&] { return random.one_in(6); });
    for (int lives = 0; lives < 3;) {
      const Status status = start(directory);
      ASSERT_TRUE(status.ok() || directory.has_died()) << "seed " << seed << ": " << status.message();
      lives += status.ok() ? 1 : 0;
      if (random.one_in(2)) directory.crash(random);
    }
  }
}

}  // namespace
}  // namespace ringkv::simulation
