// One key gets 95 % of the requests of a real local cluster: throughput and latency with each remedy.
#include <algorithm>
#include <array>
#include <atomic>
#include <memory>
#include <string_view>

#include "base/text.h"
#include "ringkv/client.h"
#include "ringkv/split_key.h"
#include "tools/ringlab/closed_loop.h"
#include "tools/ringlab/experiment.h"
#include "tools/ringlab/local_cluster.h"

namespace ringkv::ringlab {
namespace {

constexpr uint32_t kHotConnections = 24;
constexpr uint32_t kHotRepetitions = 2;
constexpr uint64_t kColdOneIn = 20;
constexpr uint32_t kHotParts = 64;
constexpr size_t kHotValueBytes = 100;

struct HotCase {
  std::string_view name;
  std::string_view node_remedies;  // the value of kvnode --hot-keys
  bool writes = false;
  bool skewed = true;
  bool split = false;
};

// Cases with the same remedies stand together, because they share a cluster.
constexpr std::array<HotCase, 8> kHotCases = {{
    {.name = "get-uniform", .node_remedies = "off", .skewed = false},
    {.name = "get-hot", .node_remedies = "off"},
    {.name = "get-hot-spread", .node_remedies = "spread"},
    {.name = "get-hot-coalesced", .node_remedies = "coalesce"},
    {.name = "get-hot-both", .node_remedies = "both"},
    {.name = "incr-uniform", .node_remedies = "both", .writes = true, .skewed = false},
    {.name = "incr-hot", .node_remedies = "both", .writes = true},
    {.name = "incr-hot-split", .node_remedies = "both", .writes = true, .split = true},
}};
using HotFigures = std::array<LoopFigures, kHotCases.size()>;

std::unique_ptr<Client> client_for(const LocalCluster& cluster, const HotCase& hot_case) {
  return value_or_throw(Client::connect(
      {.nodes = {cluster.client_address()},
       .connections = kHotConnections,
       .pipeline_depth = 1,
       .spread_gets = hot_case.node_remedies == "spread" || hot_case.node_remedies == "both"}));
}

void store_values(Store& store, uint64_t keys) {
  constexpr uint64_t kBatch = 10'000;
  for (uint64_t first = 0; first < keys; first += kBatch) {
    std::vector<PutEntry> entries;
    for (uint64_t key = first; key < std::min(keys, first + kBatch); ++key)
      entries.push_back({cat("value:", key), std::string(kHotValueBytes, 'v')});
    for (const Result<PutReceipt>& receipt : store.put_many(entries)) throw_unless_ok(receipt.status());
  }
}

void measure_case(const HotCase& hot_case, Store& store, uint64_t keys, const LoopSettings& loop,
                  LoopFigures& figures) {
  constexpr uint64_t kScatter = 0x9E37'79B9'7F4A'7C15;
  SplitKey split(store, "count:0", kHotParts);
  std::atomic<uint64_t> sent = 0;
  const auto send = [&](const std::function<void(const Status&)>& done) {
    const uint64_t number = sent++;
    const bool is_hot = hot_case.skewed && number % kColdOneIn != 0;
    const uint64_t key = is_hot ? 0 : (number * kScatter >> 32) % keys;
    const auto on_result = [done](const auto& result) { done(result.status()); };
    if (!hot_case.writes) return store.get(cat("value:", key), {}, on_result);
    store.update(is_hot && hot_case.split ? split.next_part() : cat("count:", key), {Operation::increment()},
                 {}, on_result);
  };
  throw_unless_ok(run_closed_loop(loop, send, figures));
}

Table hot_table(const HotFigures& figures, double seconds, bool confined) {
  Table table{.name = "hotkey",
              .title = "95 % of the requests go to one key",
              .columns = {"case", "ops_per_s", "p50_ms", "p95_ms", "p99_ms", "ops_to_hot", "p99_to_hot"},
              .notes = {"The last two columns compare each case with the hot key of the same operation "
                        "without a remedy."}};
  if (!confined) {
    table.notes.emplace_back(
        "The nodes were not confined, so a hot key can look faster than uniform keys. Confinement needs the "
        "right to create cgroups, or two more cores than nodes.");
  }
  const auto milliseconds = [&figures](size_t i, double quantile) {
    return static_cast<double>(figures[i].latency_us.quantile_us(quantile)) / 1000;
  };
  const auto rate = [&](size_t i) { return static_cast<double>(figures[i].answered) / seconds; };
  for (size_t i = 0; i < kHotCases.size(); ++i) {
    const auto is_plain_hot = [i](const HotCase& other) {
      return other.skewed && other.writes == kHotCases[i].writes;
    };
    const auto hot = static_cast<size_t>(std::find_if(kHotCases.begin(), kHotCases.end(), is_plain_hot) -
                                         kHotCases.begin());
    table.rows.push_back({text_cell(std::string(kHotCases[i].name)), number_cell(rate(i), 0),
                          number_cell(milliseconds(i, 0.5), 2), number_cell(milliseconds(i, 0.95), 2),
                          number_cell(milliseconds(i, 0.99), 2), number_cell(rate(i) / rate(hot), 2),
                          number_cell(milliseconds(i, 0.99) / milliseconds(hot, 0.99), 2)});
  }
  return table;
}

BarChart hot_chart(const Table& table, const std::string& title, const std::string& unit,
                   const std::vector<size_t>& columns) {
  BarChart chart{.title = title, .x_label = "case", .y_label = unit};
  for (const std::vector<Cell>& row : table.rows) chart.categories.push_back(std::get<std::string>(row[0]));
  for (const size_t column : columns) {
    BarChart::Series& series = chart.series.emplace_back(BarChart::Series{table.columns[column], {}});
    for (const std::vector<Cell>& row : table.rows)
      series.values.push_back(std::get<Number>(row[column]).value);
  }
  return chart;
}

}  // namespace

Report run_hotkey(const Settings& settings, Progress& progress) {
  const uint32_t nodes = settings.nodes.value_or(8);
  const uint64_t keys = settings.keys.value_or(20'000);
  const double seconds = settings.seconds.value_or(12);
  const std::chrono::milliseconds duration(static_cast<int64_t>(1000 * seconds));
  const LoopSettings loop{kHotConnections, std::min(duration / 2, std::chrono::milliseconds(2000)), duration};
  HotFigures figures;
  std::string confinement;
  for (uint32_t repetition = 1; repetition <= kHotRepetitions; ++repetition) {
    std::unique_ptr<LocalCluster> cluster;
    for (size_t i = 0; i < kHotCases.size(); ++i) {
      const HotCase& hot_case = kHotCases[i];
      progress.step(cat("hotkey: ", hot_case.name, ", repetition ", repetition, " of ", kHotRepetitions));
      if (i == 0 || hot_case.node_remedies != kHotCases[i - 1].node_remedies) {
        cluster.reset();
        cluster = std::make_unique<LocalCluster>(
            nodes, std::vector<std::string>{"--durability", "buffered", "--hot-keys",
                                            std::string(hot_case.node_remedies)});
        store_values(*value_or_throw(Client::connect({.nodes = {cluster->client_address()}})), keys);
        confinement = cluster->confine();
      }
      measure_case(hot_case, *client_for(*cluster, hot_case), keys, loop, figures[i]);
    }
  }
  const Table table = hot_table(figures, seconds * kHotRepetitions, confinement != "none");
  return {.experiment = "hotkey",
          .settings = {{"nodes", std::to_string(nodes)},
                       {"keys", std::to_string(keys)},
                       {"connections", std::to_string(kHotConnections)},
                       {"seconds", to_text(Number{seconds, 1})},
                       {"repetitions", std::to_string(kHotRepetitions)},
                       {"parts", std::to_string(kHotParts)},
                       {"confinement", confinement}},
          .tables = {table},
          .charts = {hot_chart(table, "Throughput with a hot key", "requests a second", {1}),
                     hot_chart(table, "Latency with a hot key", "milliseconds", {2, 3, 4})}};
}

}  // namespace ringkv::ringlab
