#include "ports/auditor.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "base/security/redaction.h"
#include "base/text.h"
#include "client/api/json/json_fields.h"
#include "tests/node/support/secure_ring.h"

namespace ringkv {
namespace {

class AuditorTest : public testing::Test {
 protected:
  void refuse(const std::string& from) {
    auditor.record({.from = from, .door = "http", .action = "login", .is_refusal = true});
  }
  void pass_a_second() {
    clock.advance(std::chrono::seconds(1));
    auditor.on_tick(clock.now());
  }
  nlohmann::json last() const { return nlohmann::json::parse(lines.back()); }

  MovingClock clock;
  std::vector<std::string> lines;
  Auditor auditor{clock, "n1", [this](const std::string& line) { lines.push_back(line); }};
};

TEST_F(AuditorTest, AnyBytesMakeOneLineOfJson) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  auditor.record({.who = "a\"b", .action = "get", .target = bytes, .outcome = "ok"});

  EXPECT_EQ(lines.at(0).find('\n'), std::string::npos);
  EXPECT_EQ(last().size(), 8U);
  EXPECT_EQ(last()["who"].get<std::string>(), "a\"b");
  EXPECT_EQ(unescaped(last()["target"].get<std::string>()), bytes);
}

TEST_F(AuditorTest, ATokenThatWasGivenAsANameIsHidden) {
  const std::string token = SecureRing().add_token("shop", {"read"});
  auditor.record({.action = "token-revoke", .target = token, .outcome = "no token " + display_key(token)});
  EXPECT_EQ(lines.at(0).find(token.substr(22, 8)), std::string::npos) << lines.at(0);
}

TEST_F(AuditorTest, EqualDumpsShareOneLineAMinute) {
  for (int port = 1; port <= 100; ++port)
    auditor.record({.who = "worker", .from = cat("host:", port), .action = "dump", .target = "jobs"});
  auditor.record({.who = "worker", .from = "host:1", .action = "dump", .target = "users"});
  for (int second = 0; second < 59; ++second) pass_a_second();
  EXPECT_EQ(lines.size(), 2U);
  pass_a_second();
  ASSERT_EQ(lines.size(), 3U);
  EXPECT_EQ(last()["count"].get<int>(), 99);
  EXPECT_EQ(last()["target"].get<std::string>(), "jobs");
}

TEST_F(AuditorTest, TheRefusalsOfOneHostShareOneLineASecond) {
  for (int port = 0; port < 100; ++port) refuse(cat("10.0.0.1:", port));
  EXPECT_EQ(lines.size(), 1U);

  pass_a_second();
  refuse("10.0.0.1:1");
  EXPECT_EQ(lines.size(), 2U);
  EXPECT_EQ(last()["count"].get<int>(), 99);

  refuse("10.0.0.2:1");
  EXPECT_EQ(lines.size(), 3U);
  auditor.flush();
  EXPECT_EQ(last()["count"].get<int>(), 1);
}

TEST_F(AuditorTest, HostsBeyondTheLimitAreCountedTogether) {
  for (int host = 0; host < 10'000; ++host) refuse(cat("[::", host, "]:1"));
  pass_a_second();

  EXPECT_EQ(lines.size(), Auditor::kHostsMax + 2);
  EXPECT_EQ(last()["count"].get<size_t>(), 10'000 - Auditor::kHostsMax - 1);
}

TEST(Redaction, HidesAKeyWithQuotesAndKeepsTheReason) {
  EXPECT_EQ(without_keys("n2: key 'it's': mine': it can't be read"), "n2: key (hidden): it can't be read");
  EXPECT_EQ(without_keys("from key 'a' to 'b'"), "from key (hidden)");
  EXPECT_EQ(without_keys("there is no bucket 'b'"), "there is no bucket 'b'");
}

}  // namespace
}  // namespace ringkv
