// Counts what a load from Redis does, and tells it to the user.
#pragma once

#include <cstdint>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "tools/kvctl/progress.h"
#include "tools/kvctl/redis/command_usage.h"
#include "tools/kvctl/redis/load_redis.h"
#include "tools/kvctl/redis/scanner.h"

namespace ringkv::tools {

struct RedisCounts {
  Amount read{.noun = "key"};
  uint64_t stored = 0;
  uint64_t unchanged = 0;
  uint64_t gone = 0;
  uint64_t refused = 0;
  uint64_t unread = 0;  // of the refused keys
  uint64_t deleted = 0;
};

class RedisReport {
 public:
  explicit RedisReport(const LoadRedisVerb& verb);

  // Fails if the file of --rejected could not be opened or written.
  Status flush();

  void count(const RedisKey& key);
  void refuse(const std::string& key, const std::string& why);
  void say(const std::string& message);
  void print_assessment(const CommandUsage& usage);
  void print_summary(bool is_complete);

  RedisCounts counts;
  Progress progress{"kvctl:"};

 private:
  const LoadRedisVerb& verb_;
  std::ofstream rejected_;
  std::map<std::string, uint64_t> types_;
  std::vector<std::string> first_refused_;
};

}  // namespace ringkv::tools
