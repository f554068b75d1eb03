#include "tools/kvbench/compare/contestants.h"

#include <algorithm>

#include "ringkv/admin.h"
#include "ringkv/client.h"
#include "tools/kvbench/bench.h"
#include "tools/kvbench/compare/bare_program.h"

namespace ringkv::tools {
namespace {

std::string acknowledged_on(Durability durability, uint32_t w, uint32_t copies) {
  return (durability == Durability::kSynced ? "synced to disk on " : "in the log on ") + std::to_string(w) +
         " of " + std::to_string(copies);
}

// The given nodes may be any cluster.
std::string acknowledged_by_ringkv(const BenchSettings& settings, Durability durability) {
  const Result<std::unique_ptr<Client>> client = Client::connect(settings.login.options_for(settings.nodes));
  if (!client.ok()) return "";
  Admin admin(**client);
  const Result<RingInfo> ring = admin.ring();
  const Result<std::vector<BucketInfo>> buckets = admin.buckets();
  if (!ring.ok() || !buckets.ok()) return "";
  const uint32_t copies = std::min(ring->replicas, static_cast<uint32_t>(ring->members.size()));
  uint32_t w = copies / 2 + 1;
  for (const BucketInfo& bucket : *buckets) {
    if (bucket.name.empty() && bucket.w != 0) w = std::min(bucket.w, copies);
  }
  return acknowledged_on(durability, w, copies);
}

}  // namespace

Figures figures_of(const Measurement& measurement) {
  const Tally& tally = measurement.tally;
  return {.ops_per_s = measurement.per_second(),
          .p50_us = tally.latency_us.quantile_us(0.5),
          .p99_us = tally.latency_us.quantile_us(0.99),
          .failed = tally.errors + tally.unknown};
}

std::string on_two_of_three(Durability durability) { return acknowledged_on(durability, 2, 3); }

std::string named(const std::string& system, Durability durability) {
  return system + (durability == Durability::kSynced ? ", synced" : ", buffered");
}

Row measure_bare_limit(const BenchSettings& settings, Durability durability, bool gets) {
  Row row{.system = named("bare limit", durability), .acknowledged_means = on_two_of_three(durability)};
  BenchSettings with = settings;
  with.durability = durability;
  row.note = run_bare_program("run", with, gets, row).message();
  return row;
}

Row measure_rocksdb(const BenchSettings& settings) {
  Row row{.system = "RocksDB in one process", .acknowledged_means = "in one log"};
  BenchSettings with = settings;
  with.durability = Durability::kBuffered;
  row.note = run_bare_program("rocksdb", with, true, row).message();
  return row;
}

Row measure_ringkv(const BenchSettings& settings, Durability durability, bool gets, bool by_second) {
  Row row{.system = named("ringkv", durability),
          .acknowledged_means = acknowledged_by_ringkv(settings, durability)};
  BenchSettings with = settings;
  with.durability = durability;
  const auto run = [&](Workload workload) -> std::optional<Figures> {
    with.workload = workload;
    const Result<Measurement> measurement = run_bench(with, by_second);
    if (measurement.ok()) return figures_of(*measurement);
    row.note = measurement.status().message();
    return std::nullopt;
  };
  row.put = run(Workload::kPut);
  if (gets && row.put) row.get = run(Workload::kGet);
  return row;
}

}  // namespace ringkv::tools
