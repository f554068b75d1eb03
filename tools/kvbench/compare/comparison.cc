#include "tools/kvbench/compare/comparison.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iostream>
#include <vector>

#include "tools/kvbench/bench.h"
#include "tools/kvbench/compare/comparison_table.h"

namespace ringkv::tools {
namespace {

Status check_nodes_and_bucket(BenchSettings settings) {
  settings.workload = Workload::kCas;
  settings.keys = 1;
  Bench bench(settings);
  const Status connected = bench.connect();
  return connected.ok() ? bench.check_bucket() : connected;
}

}  // namespace

bool compare(const BenchSettings& given, bool by_second) {
  // Rather now than after minutes of the others.
  if (const Status there = check_nodes_and_bucket(given); !there.ok()) {
    std::cerr << "kvbench: " << there.to_string() << '\n';
    return false;
  }
  constexpr auto kBuffered = Durability::kBuffered;
  constexpr auto kSynced = Durability::kSynced;
  BenchSettings settings = given;  // The bucket is only for the rows of the consistent bucket.
  settings.bucket.clear();
  std::vector<std::function<Row()>> measurements = {
      [&] { return measure_bare_limit(settings, kBuffered, true); },
      [&] { return measure_bare_limit(settings, kSynced, false); },
      [&] { return measure_redis(settings); },
      [&] { return measure_rocksdb(settings); },
      [&] { return measure_ringkv(settings, kBuffered, true, by_second); },
      [&] { return measure_ringkv(settings, kSynced, false, by_second); },
  };
  const size_t synced_row = measurements.size() - 1;
  // kvbench creates no such bucket itself, because a cluster's first one prevents a downgrade.
  if (!given.bucket.empty()) {
    measurements.emplace_back([&] { return measure_consistent(given, by_second); });
    measurements.emplace_back([&] { return measure_contended(given, by_second); });
  }
  std::vector<Row> rows;
  for (const auto& measure : measurements) {
    rows.push_back(measure());
    const Row& row = rows.back();
    std::cerr << "kvbench: " << row.system << (row.note.empty() ? " measured" : ": " + row.note) << std::endl;
  }
  std::cout << (settings.json ? comparison_json(settings, rows) : comparison_text(settings, rows))
            << std::flush;
  return rows.front().put && std::all_of(rows.begin() + static_cast<std::ptrdiff_t>(synced_row), rows.end(),
                                         [](const Row& row) { return row.put.has_value(); });
}

}  // namespace ringkv::tools
