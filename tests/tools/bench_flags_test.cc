#include <gtest/gtest.h>

#include "tools/kvbench/flag_kinds.h"
#include "tools/kvbench/settings.h"

namespace ringkv::tools {
namespace {

struct Outcome {
  std::variant<BenchSettings, int> parsed;
  std::string out;
  std::string err;

  const BenchSettings& settings() const { return std::get<BenchSettings>(parsed); }
  int exit_code() const { return std::holds_alternative<int>(parsed) ? std::get<int>(parsed) : -1; }
};

Outcome parse(std::vector<std::string> words) {
  words.insert(words.begin(), "kvbench");
  std::vector<const char*> argv;
  for (const std::string& word : words) argv.push_back(word.c_str());
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  auto parsed = parse_bench_flags(static_cast<int>(argv.size()), argv.data());
  return {std::move(parsed), testing::internal::GetCapturedStdout(), testing::internal::GetCapturedStderr()};
}

TEST(BenchFlags, ScopeAndSiteAreRefusedWhereTheyWouldBeIgnored) {
  const Outcome native = parse({"--scope", "local", "--site", "us"});
  EXPECT_EQ(native.settings().scope, Scope::kLocal);
  EXPECT_EQ(client_options_of(native.settings()).site, "us");
  EXPECT_EQ(parse({"--http", "h", "--scope", "global"}).settings().scope, Scope::kGlobal);

  EXPECT_NE(parse({"--http", "h", "--site", "us"}).err.find("leave out --site"), std::string::npos);
  for (std::vector<std::string> words : std::vector<std::vector<std::string>>{
           {"--resp", "h"}, {"--compare"}, {"--workload", "watch"}, {"--workload", "cas", "--bucket", "b"}}) {
    words.insert(words.end(), {"--scope", "local"});
    EXPECT_NE(parse(words).err.find("leave out --scope"), std::string::npos) << words.front();
  }
}

TEST(BenchFlags, BlockingCallsAreOneAtATimeInAClosedLoop) {
  EXPECT_FALSE(parse({}).settings().blocking);
  EXPECT_TRUE(parse({"--blocking", "--depth", "1"}).settings().blocking);
  EXPECT_EQ(parse({"--blocking", "--workload", "mixed", "--connections", "256"}).settings().depth, 1U);

  for (const auto& [flag, advice] : std::vector<std::pair<std::string, std::string>>{
           {"--workload=ycsb-f", "only the workloads put, get and mixed"},
           {"--rate=10", "leave out --rate"},
           {"--depth=2", "leave out --depth"},
           {"--connections=257", "lower --connections"},
           {"--http=h", "leave out --blocking"},
           {"--resp=h", "leave out --blocking"},
           {"--compare", "leave out --blocking"}}) {
    const Outcome outcome = parse({"--blocking", flag});
    EXPECT_EQ(outcome.exit_code(), 2) << flag;
    EXPECT_NE(outcome.err.find(advice), std::string::npos) << outcome.err;
  }
}

TEST(BenchFlags, AllOfThem) {
  const Outcome outcome = parse({"--node",     "h:1", "--workload",   "ycsb-d", "--connections", "48",
                                 "--depth",    "16",  "--value-size", "1KiB",   "--keys",        "1000",
                                 "--duration", "3",   "--rate",       "5000.5", "--w",           "3",
                                 "--r",        "1",   "--durability", "synced", "--no-load",     "--json"});

  ASSERT_EQ(outcome.exit_code(), -1) << outcome.err;
  const BenchSettings& settings = outcome.settings();
  EXPECT_EQ(settings.nodes, (std::vector<std::string>{"h:1"}));
  EXPECT_EQ(settings.workload, Workload::kYcsbD);
  EXPECT_EQ(settings.connections, 48U);
  EXPECT_EQ(settings.depth, 16U);
  EXPECT_EQ(settings.value_bytes, 1024U);
  EXPECT_EQ(settings.keys, 1000U);
  EXPECT_EQ(settings.duration, std::chrono::seconds(3));
  EXPECT_EQ(settings.rate_per_second, 5000.5);
  EXPECT_EQ(settings.w, 3U);
  EXPECT_EQ(settings.r, 1U);
  EXPECT_EQ(settings.durability, Durability::kSynced);
  EXPECT_FALSE(settings.load);
  EXPECT_TRUE(settings.json);
}

TEST(BenchFlags, EachWorkloadHasItsDistributionUnlessOneIsGiven) {
  EXPECT_EQ(name_of(parse({"--workload", "get"}).settings().distribution), "uniform");
  EXPECT_EQ(name_of(parse({"--workload", "ycsb-a"}).settings().distribution), "zipfian");
  EXPECT_EQ(name_of(parse({"--workload", "ycsb-d"}).settings().distribution), "latest");
  EXPECT_EQ(
      name_of(parse({"--workload", "ycsb-d", "--distribution", "hotspot:0.25"}).settings().distribution),
      "hotspot:0.25");
}

TEST(BenchFlags, WhatDoesntFitIsRefusedAndSaysWhatWould) {
  for (const char* wrong :
       {"hotspot", "hotspot:", "hotspot:2", "hotspot:-1", "hotspot:0.5x", "hotspot:nan", "zipf"}) {
    const Outcome outcome = parse({"--distribution", wrong});
    EXPECT_EQ(outcome.exit_code(), 2) << wrong;
    EXPECT_NE(outcome.err.find("hotspot:F"), std::string::npos) << outcome.err;
  }
  EXPECT_EQ(parse({"--rate", "0"}).exit_code(), 2);
  EXPECT_EQ(parse({"--workload", "ycsb-g"}).exit_code(), 2);
  EXPECT_EQ(parse({"--keys", "0"}).exit_code(), 2);
  EXPECT_EQ(parse({"--duration", "1ms"}).exit_code(), 2);
}

TEST(BenchFlags, AComparisonRefusesWhatItCantDoToTheOthers) {
  EXPECT_TRUE(parse({"--compare", "--connections", "4", "--json"}).settings().compare);
  for (const auto& words : std::vector<std::vector<std::string>>{{"--rate", "5"},
                                                                 {"--workload", "put"},
                                                                 {"--distribution", "latest"},
                                                                 {"--durability", "synced"},
                                                                 {"--w", "1"},
                                                                 {"--no-load"}}) {
    std::vector<std::string> all = words;
    all.insert(all.begin(), "--compare");
    const Outcome outcome = parse(all);
    EXPECT_EQ(outcome.exit_code(), 2) << words[0];
    EXPECT_NE(outcome.err.find("leave out " + words[0]), std::string::npos) << outcome.err;
  }
}

TEST(BenchFlags, RangeWorkloadsHaveGroupsAndLengthsOfTheirOwn) {
  const BenchSettings scans = parse({"--workload", "ycsb-e", "--bucket", "b", "--keys", "2001"}).settings();
  EXPECT_EQ(scans.groups, 3U);
  EXPECT_EQ(scans.scan_length, 100U);
  EXPECT_EQ(name_of(scans.distribution), "zipfian");

  const BenchSettings tails = parse({"--workload", "tail", "--bucket", "b", "--groups", "7"}).settings();
  EXPECT_EQ(tails.groups, 7U);
  EXPECT_EQ(tails.scan_length, 20U);

  EXPECT_EQ(parse({"--bucket", "b"}).settings().groups, 0U);
}

TEST(BenchFlags, FlagsThatDontFitRangesOrWatchesAreNamed) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases = {
      {{"--workload", "ycsb-e"}, "--separator /"},
      {{"--workload", "tail", "--bucket", "b", "--r", "1"}, "leave out --r"},
      {{"--scan-length", "5"}, "only for the workloads"},
      {{"--keys", "5", "--groups", "6"}, "more than --keys"},
      {{"--workload", "watch", "--rate", "5"}, "leave out --rate"},
      {{"--watches", "1", "--duration", "540"}, "9 minutes"},
      {{"--workload", "mirror"}, "needs an ordered bucket"},
      {{"--workload", "mirror", "--bucket", "b", "--groups", "2"}, "leave out --groups"},
      {{"--workload", "mirror", "--bucket", "b", "--keys", "20001"}, "lower --keys"},
      {{"--workload", "cas"}, "needs a consistent bucket"},
      {{"--workload", "cas", "--bucket", "b", "--w", "3"}, "leave out --w"},
      {{"--workload", "cas", "--bucket", "b", "--durability", "buffered"}, "leave out --durability"},
      {{"--workload", "cas", "--bucket", "b", "--keys", "100000001"}, "lower --keys"},
      {{"--compare", "--bucket", "b", "--keys", "100000001"}, "lower --keys"},
      {{"--workload", "contended", "--bucket", "b", "--keys", "5"}, "leave out --keys"},
      {{"--workload", "contended", "--bucket", "b", "--rate", "5"}, "leave out --rate"},
      {{"--workload", "contended", "--bucket", "b", "--depth", "2"}, "leave out --depth"},
      {{"--workload", "contended", "--bucket", "b", "--connections", "257"}, "lower --connections"},
      {{"--compare", "--groups", "2"}, "leave out --groups"},
      {{"--http", "127.0.0.1", "--bucket", "b"}, "leave out --bucket"}};
  for (const auto& [words, cause] : cases) {
    const Outcome outcome = parse(words);
    EXPECT_EQ(outcome.exit_code(), 2) << cause;
    EXPECT_NE(outcome.err.find(cause), std::string::npos) << outcome.err;
  }
}

TEST(BenchFlags, HelpHasExamples) {
  const Outcome outcome = parse({"--help"});

  EXPECT_EQ(outcome.exit_code(), 0);
  EXPECT_NE(outcome.out.find("kvbench --workload ycsb-a"), std::string::npos) << outcome.out;
}

}  // namespace
}  // namespace ringkv::tools
