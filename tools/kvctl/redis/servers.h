// Finds the servers that hold the source's keys: the one of the URL, or all masters of its Redis Cluster.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/kvctl/redis/connection.h"

namespace ringkv::tools {

struct RedisServer {
  HostPort address;
  std::string run_id = {};
  std::string role = {};
  uint64_t keys = 0;
  std::vector<std::string> other_databases = {};  // those that have keys
  // These are empty outside a cluster.
  std::string slots = {};                // its own, such as "0-99 105"
  std::vector<HostPort> masters = {};    // as the cluster announces them
  std::optional<size_t> own_place = {};  // in `masters`
};

// Fails if a scan of this server could miss keys.
Result<RedisServer> describe_server(RedisConnection& connection, const HostPort& address, uint64_t database);

Result<std::vector<RedisServer>> find_servers(const RedisOptions& options);

// Fails if the server has restarted, or has changed its role or slots, since it was found. Each phase of a
// load connects anew, because Redis may close an idle connection.
Result<RedisConnection> connect_again(const RedisServer& server, const RedisOptions& options);

}  // namespace ringkv::tools
