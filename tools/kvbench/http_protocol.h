// The routes /v1/kv of ringkv's HTTP port, on a keep-alive connection. Requests are pipelined.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "tools/kvbench/compare/protocol.h"
#include "tools/kvbench/settings.h"

namespace ringkv::tools {

class HttpProtocol final : public Protocol {
 public:
  // Takes r, w, the scope and the durability from the settings.
  explicit HttpProtocol(const BenchSettings& settings);

  void put(uint32_t slot, std::string_view key, std::string_view value, std::string& out) override;
  void get(uint32_t slot, std::string_view key, std::string& out) override;
  bool receive(std::string& in, std::vector<Ended>& ended) override;

 private:
  // What follows the key in a request.
  std::string after_get_key_;
  std::string after_put_key_;
  std::deque<uint32_t> slots_;  // under way
};

}  // namespace ringkv::tools
