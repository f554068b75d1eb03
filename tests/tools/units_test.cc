#include "tools/common/units.h"

#include <gtest/gtest.h>

namespace ringkv::tools {
namespace {

TEST(Duration, HasAUnit) {
  EXPECT_EQ(parse_duration("500ms")->count(), 500);
  EXPECT_EQ(parse_duration("5s")->count(), 5000);
  EXPECT_EQ(parse_duration("1.5s")->count(), 1500);
  EXPECT_EQ(parse_duration("1m")->count(), 60'000);
  EXPECT_EQ(parse_duration("2h")->count(), 7'200'000);
}

TEST(Duration, IsRefusedWhenItIsNotOne) {
  for (const char* text : {"", "5", "s", "-1s", "5x", "1e3s", "nans", "infs", "5ss", "99999999999999d"})
    EXPECT_EQ(parse_duration(text).status().code(), StatusCode::kInvalidArgument) << text;
}

TEST(Duration, MayBeASumOrUseWords) {
  for (const char* text :
       {"1h30m", "1h 30m", "1H30M", "90 min", "90 minutes", "1.5 hours", " 5400 s ", "1h29m59s1000ms"})
    EXPECT_EQ(parse_duration(text)->count(), 5'400'000) << text;
  EXPECT_EQ(parse_duration("0")->count(), 0);
  for (const char* text : {"1h30", "30m1h", "1h1h", "1h-5m", "1,5h", "1h m"})
    EXPECT_FALSE(parse_duration(text).ok()) << text;
  EXPECT_NE(parse_duration("1M").status().message().find("minutes or months"), std::string::npos);
}

TEST(Duration, ComesBackFromItsText) {
  for (const int64_t ms : {0, 1, 1000, 1500, 60'000, 90'000, 86'400'000}) {
    const std::string text = duration_text(std::chrono::milliseconds(ms));
    EXPECT_EQ(parse_duration(text)->count(), ms) << text;
  }
  EXPECT_EQ(duration_text(std::chrono::milliseconds(90'000)), "90s");
}

TEST(Size, IsBytesOrHasAUnit) {
  EXPECT_EQ(*parse_size("4096"), 4096U);
  EXPECT_EQ(*parse_size("64KiB"), 65'536U);
  EXPECT_EQ(*parse_size("256MiB"), uint64_t{256} << 20);
  EXPECT_EQ(*parse_size("1GiB"), uint64_t{1} << 30);
  EXPECT_EQ(*parse_size("1.5GiB"), uint64_t{3} << 29);
  EXPECT_EQ(*parse_size("1GB"), 1'000'000'000U);
}

TEST(Size, IsRefusedWhenItIsNotOne) {
  for (const char* text : {"", "MiB", "-1", "1XB", "9999999TiB"})
    EXPECT_EQ(parse_size(text).status().code(), StatusCode::kInvalidArgument) << text;
}

TEST(Size, FollowsKubernetesInAnyLetterCase) {
  for (const char* text : {"512Mi", "512mi", "512 MiB", "512mib", "0.5Gi"})
    EXPECT_EQ(*parse_size(text), 536'870'912U) << text;
  for (const char* text : {"512M", "512mb", "512m", "512 MB", "512000k"})
    EXPECT_EQ(*parse_size(text), 512'000'000U) << text;
  EXPECT_EQ(*parse_size("1G"), 1'000'000'000U);
  for (const char* text : {"1,5G", "1G512M", "1 000", "1iB", "1Gbb"})
    EXPECT_FALSE(parse_size(text).ok()) << text;
}

TEST(Size, ComesBackFromItsText) {
  for (const uint64_t bytes : {uint64_t{0}, uint64_t{1}, uint64_t{1023}, uint64_t{1024}, uint64_t{3} << 29}) {
    EXPECT_EQ(*parse_size(size_text(bytes)), bytes) << size_text(bytes);
  }
  EXPECT_EQ(size_text(uint64_t{256} << 20), "256MiB");
}

TEST(Counted, AgreesWithItsNoun) {
  EXPECT_EQ(counted(0, "line"), "0 lines");
  EXPECT_EQ(counted(1, "line"), "1 line");
  EXPECT_EQ(counted(2, "line"), "2 lines");
}

TEST(Address, IsAHostAndAPort) {
  EXPECT_EQ(parse_address("127.0.0.1:7401")->port, 7401);
  EXPECT_EQ(parse_address("node-1.example:0")->host, "node-1.example");
  EXPECT_EQ(parse_address("[::1]:7401")->host, "::1");
}

TEST(Address, WithoutAPortGetsTheDefault) {
  EXPECT_EQ(*complete_address("n1.example", 7400), "n1.example:7400");
  EXPECT_EQ(*complete_address(" 10.0.0.1 ", 7401), "10.0.0.1:7401");
  EXPECT_EQ(*complete_address("[::1]", 7401), "[::1]:7401");
  EXPECT_EQ(*complete_address("n1:0", 7401), "n1:0");
  for (const char* text : {"", "7401", "::1", "[]", "host:", "a b", "http://host", "a;b"})
    EXPECT_FALSE(complete_address(text, 7401).ok()) << text;
  EXPECT_FALSE(complete_address(std::string(254, 'h'), 7401).ok());
}

TEST(Address, IsRefusedWhenItIsNotOne) {
  for (const char* text : {"", "7401", "host", ":7401", "host:", "host:x", "host:65536", "host:-1",
                           "::1:7401", "[]:1", "[a:1", "a]:1"})
    EXPECT_EQ(parse_address(text).status().code(), StatusCode::kInvalidArgument) << text;
}

}  // namespace
}  // namespace ringkv::tools
