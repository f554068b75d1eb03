// INFO. It has the fields that clients and redis_exporter read, as far as a node can fill them truthfully.
//
// It must not have used_memory_lua or maxmemory_policy. With those, programs choose commands that we refuse.
#include <array>
#include <chrono>
#include <cmath>
#include <set>
#include <string>
#include <string_view>

#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/scripts/script_cache.h"
#include "ringkv/version.h"

namespace ringkv {
namespace {

template <class Value>
std::string info_line(std::string_view name, const Value& value) {
  return cat(name, ":", value, "\r\n");
}

std::string server_lines(const RespSession& session) {
  const RespPort& port = session.port;
  const RingDescription* ring = port.settings.ring();
  const Member* self = ring == nullptr ? nullptr : ring->find_member(port.settings.node_name);
  const auto uptime =
      std::chrono::duration_cast<std::chrono::seconds>(port.node.clock.now() - port.opened_at);
  // By a new run_id, a client notices that the cache of scripts is empty.
  const std::string run_id = ScriptCache::digest_of(cat(port.node.service.latest_boot().value));
  return info_line("redis_version", kRespRedisVersion) + info_line("redis_mode", "standalone") +
         info_line("server_name", "ringkv") + info_line("ringkv_version", version()) +
         info_line("ringkv_node", port.settings.node_name) +
         info_line("ringkv_site", self == nullptr ? "" : self->site) +
         info_line("ringkv_epoch", ring == nullptr ? 0 : ring->epoch) + info_line("os", "Linux") +
         info_line("arch_bits", 8 * sizeof(void*)) + info_line("process_id", port.settings.process().id) +
         info_line("run_id", run_id) + info_line("uptime_in_seconds", uptime.count()) +
         info_line("uptime_in_days", std::chrono::floor<std::chrono::days>(uptime).count());
}

std::string client_lines(const RespSession& session) {
  return info_line("connected_clients", session.port.connections) + info_line("blocked_clients", 0) +
         info_line("tracking_clients", 0);
}

// The data is on disk, so the memory is that of the process, and no limit on it evicts or refuses keys.
std::string memory_lines(const RespSession& session) {
  const ProcessUsage process = session.port.settings.process();
  const std::string human =
      cat(std::round(static_cast<double>(process.resident_bytes) / (1 << 20) * 100) / 100, "M");
  return info_line("used_memory", process.resident_bytes) + info_line("used_memory_human", human) +
         info_line("used_memory_rss", process.resident_bytes) +
         info_line("used_memory_peak", process.peak_resident_bytes) + info_line("maxmemory", 0);
}

std::string persistence_lines(const RespSession& session) {
  return info_line("loading", session.port.settings.why_not_ready().empty() ? 0 : 1);
}

std::string statistics_lines(const RespSession& session) {
  const RespPort::Totals& totals = session.port.totals;
  return info_line("total_connections_received", totals.connections) +
         info_line("total_commands_processed", totals.commands) +
         info_line("total_net_input_bytes", totals.input_bytes) +
         info_line("total_net_output_bytes", totals.output_bytes) +
         info_line("total_error_replies", totals.errors) + info_line("keyspace_hits", totals.hits) +
         info_line("keyspace_misses", totals.misses) + info_line("evicted_keys", 0);
}

std::string replication_lines(const RespSession&) {
  return info_line("role", "master") + info_line("connected_slaves", 0);
}

std::string cpu_lines(const RespSession& session) {
  const ProcessUsage process = session.port.settings.process();
  const auto seconds = [](uint64_t micros) {
    return cat(micros / 1'000'000, ".", std::to_string(1'000'000 + micros % 1'000'000).substr(1));
  };
  return info_line("used_cpu_sys", seconds(process.system_micros)) +
         info_line("used_cpu_user", seconds(process.user_micros));
}

std::string cluster_lines(const RespSession&) { return info_line("cluster_enabled", 0); }

// Redis, too, leaves out empty databases, and reports an avg_ttl of 0 if it has no estimate.
std::string keyspace_lines(const RespSession& session) {
  const RespSettings& settings = session.port.settings;
  std::string lines;
  if (settings.ring() == nullptr || !settings.estimate_size || !session.caller) return lines;
  const Principal& principal = session.caller->principal;
  for (int64_t database = 0; database < kRespDatabases; ++database) {
    const BucketDescription* bucket = settings.ring()->find_bucket(resp_bucket_of(database));
    if (bucket == nullptr || (!principal.has(Role::kMonitor) && !principal.has(Role::kRead, bucket->name)))
      continue;
    if (const RespKeyspace size = settings.estimate_size(*bucket); size.keys > 0) {
      lines += cat("db", database, ":keys=", std::llround(size.keys),
                   ",expires=", std::llround(size.expiring_keys), ",avg_ttl=0\r\n");
    }
  }
  return lines;
}

struct InfoSection {
  std::string_view name;
  std::string (*lines)(const RespSession&);
};

constexpr std::array<InfoSection, 9> kInfoSections = {{{"Server", server_lines},
                                                       {"Clients", client_lines},
                                                       {"Memory", memory_lines},
                                                       {"Persistence", persistence_lines},
                                                       {"Stats", statistics_lines},
                                                       {"Replication", replication_lines},
                                                       {"CPU", cpu_lines},
                                                       {"Cluster", cluster_lines},
                                                       {"Keyspace", keyspace_lines}}};

}  // namespace

void resp_info(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  std::set<std::string> asked;
  for (size_t i = 1; i < arguments.size(); ++i) asked.insert(lower_case(arguments[i]));
  const bool wants_all =
      asked.empty() || asked.contains("default") || asked.contains("all") || asked.contains("everything");
  std::string text;
  for (const InfoSection& section : kInfoSections) {
    if (wants_all || asked.contains(lower_case(section.name)))
      text += cat(text.empty() ? "" : "\r\n", "# ", section.name, "\r\n", section.lines(session));
  }
  out.text(text);
}

}  // namespace ringkv
