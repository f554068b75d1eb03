#include "tools/kvbench/socket_bench.h"

#include <iostream>
#include <memory>
#include <string>

#include "tools/common/units.h"
#include "tools/kvbench/compare/redis_protocol.h"
#include "tools/kvbench/compare/socket_measurement.h"
#include "tools/kvbench/http_protocol.h"

namespace ringkv::tools {

Result<Measurement> run_socket_bench(const BenchSettings& settings) {
  SocketLoadSettings load = socket_load_of(settings, {});
  for (const std::string& address : addresses_of(settings)) load.servers.push_back(*parse_address(address));
  load.protocol = [&settings]() -> std::unique_ptr<Protocol> {
    if (!settings.resp.empty()) return std::make_unique<RedisProtocol>();
    return std::make_unique<HttpProtocol>(settings);
  };
  if (settings.workload == Workload::kPut) return run_socket_load(load, SocketWork::kPut);
  if (settings.load) {
    std::cerr << "kvbench: storing " << settings.keys << " keys first\n";
    const Result<Measurement> stored = run_socket_load(load, SocketWork::kStoreEach);
    if (!stored.ok()) return stored.status();
    if (!stored->tally.last_error.empty())
      return unavailable("the keys could not be stored: " + stored->tally.last_error);
  }
  return run_socket_load(load, settings.workload == Workload::kGet ? SocketWork::kGet : SocketWork::kMixed);
}

}  // namespace ringkv::tools
