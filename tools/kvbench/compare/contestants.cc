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
    if (bucket.name == settings.bucket && bucket.w != 0) w = std::min(bucket.w, copies);
  }
  return acknowledged_on(durability, w, copies);
}

// If the workload can't be measured, the row's note says why.
std::optional<Figures> measure_workload(BenchSettings settings, Workload workload, bool by_second, Row& row) {
  settings.workload = workload;
  const Result<Measurement> measurement = run_bench(settings, by_second);
  if (measurement.ok()) return figures_of(*measurement);
  row.note = measurement.status().message();
  return std::nullopt;
}

}  // namespace

Figures figures_of(const Measurement& measurement) {
  const Tally& tally = measurement.tally;
  return {.ops_per_s = measurement.per_second(),
          .p50_us = tally.latency_us.quantile_us(0.5),
          .p99_us = tally.latency_us.quantile_us(0.99),
          .failed = tally.errors + tally.unknown,
          .successes = measurement.successes};
}

std::string named(const std::string& system, Durability durability) {
  return system + (durability == Durability::kSynced ? ", synced" : ", buffered");
}

Row measure_bare_limit(const BenchSettings& settings, Durability durability, bool gets) {
  Row row{.system = named("bare limit", durability), .acknowledged_means = acknowledged_on(durability, 2, 3)};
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
  row.put = measure_workload(with, Workload::kPut, by_second, row);
  if (gets && row.put) row.get = measure_workload(with, Workload::kGet, by_second, row);
  return row;
}

Row measure_consistent(const BenchSettings& settings, bool by_second) {
  Row row{.system = kConsistentRow,
          .acknowledged_means = acknowledged_by_ringkv(settings, Durability::kSynced)};
  row.put = measure_workload(settings, Workload::kCas, by_second, row);
  BenchSettings loaded = settings;
  loaded.load = false;
  if (row.put) row.get = measure_workload(loaded, Workload::kGet, by_second, row);
  return row;
}

Row measure_contended(const BenchSettings& settings, bool by_second) {
  Row row{.system = kContendedRow,
          .acknowledged_means = acknowledged_by_ringkv(settings, Durability::kSynced)};
  BenchSettings one_key = settings;
  one_key.keys = 1;
  one_key.depth = 1;
  one_key.connections = std::min(settings.connections, kContendersMax);
  row.put = measure_workload(one_key, Workload::kContended, by_second, row);
  return row;
}

}  // namespace ringkv::tools
