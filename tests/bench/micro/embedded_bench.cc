// A peer inside the process that asks: what the ways to and from its thread cost beside the work itself.
#include <benchmark/benchmark.h>
#include <rocksdb/db.h>

#include <filesystem>
#include <latch>
#include <string>

#include "ringkv/db.h"
#include "storage/rocksdb/rocksdb_versions.h"

namespace ringkv {
namespace {

constexpr uint64_t kKeys = 10'000;

std::string numbered(uint64_t number) { return "bench:" + std::to_string(number % kKeys); }

// One node, one copy of each key, all in memory.
Db& opened() {
  static const std::unique_ptr<Db> db = [] {
    const std::filesystem::path directory = std::filesystem::temp_directory_path() / "ringkv-embedded-bench";
    std::filesystem::remove_all(directory);
    auto opened = Db::open({.data_directory = directory, .bootstrap = true, .replicas = 1});
    if (!opened.ok()) std::abort();
    for (uint64_t number = 0; number < kKeys; ++number) {
      const auto put =
          (*opened)->put(numbered(number), std::string(100, 'v'), {.durability = Durability::kBuffered});
      if (!put.ok()) std::abort();
    }
    return std::move(*opened);
  }();
  return *db;
}

void embedded_get_that_waits(benchmark::State& state) {
  Db& db = opened();
  uint64_t number = 0;
  for (auto _ : state) benchmark::DoNotOptimize(db.get(numbered(++number), {.r = 1}).ok());
}
BENCHMARK(embedded_get_that_waits)->Threads(1)->Threads(2)->UseRealTime();

void embedded_put_that_waits(benchmark::State& state) {
  Db& db = opened();
  const std::string value(100, 'v');
  uint64_t number = 0;
  for (auto _ : state)
    benchmark::DoNotOptimize(db.put(numbered(++number), value, {.durability = Durability::kBuffered}).ok());
}

// Plain RocksDB with its default options and the same keys, to compare with.
rocksdb::DB& opened_rocksdb() {
  static const std::unique_ptr<rocksdb::DB> db = [] {
    const std::filesystem::path directory =
        std::filesystem::temp_directory_path() / "ringkv-embedded-rocksdb";
    std::filesystem::remove_all(directory);
    rocksdb::Options options;
    options.create_if_missing = true;
    std::unique_ptr<rocksdb::DB> opened;
    if (!rocksdb::DB::Open(options, directory, OpenedInto(opened).argument()).ok()) std::abort();
    for (uint64_t number = 0; number < kKeys; ++number) {
      if (!opened->Put({}, numbered(number), std::string(100, 'v')).ok()) std::abort();
    }
    return opened;
  }();
  return *db;
}

void embedded_get_of_rocksdb(benchmark::State& state) {
  rocksdb::DB& db = opened_rocksdb();
  uint64_t number = 0;
  for (auto _ : state) {
    std::string value;
    benchmark::DoNotOptimize(db.Get({}, numbered(++number), &value).ok());
  }
}
BENCHMARK(embedded_get_of_rocksdb)->Threads(1)->Threads(2)->UseRealTime();

void embedded_put_of_rocksdb(benchmark::State& state) {
  rocksdb::DB& db = opened_rocksdb();
  const std::string value(100, 'v');
  uint64_t number = 0;
  for (auto _ : state) benchmark::DoNotOptimize(db.Put({}, numbered(++number), value).ok());
}

// So many under way at once.
void embedded_gets_with_callbacks(benchmark::State& state) {
  Db& db = opened();
  uint64_t number = 0;
  for (auto _ : state) {
    std::latch answered(state.range(0));
    for (int64_t i = 0; i < state.range(0); ++i)
      db.get(numbered(++number), {.r = 1}, [&answered](const Result<GetResult>&) { answered.count_down(); });
    answered.wait();
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}
BENCHMARK(embedded_gets_with_callbacks)->Arg(64)->Arg(1024)->UseRealTime();

// These come last, so that the gets read stores with one version of each key.
BENCHMARK(embedded_put_that_waits)->UseRealTime();
BENCHMARK(embedded_put_of_rocksdb)->UseRealTime();

}  // namespace
}  // namespace ringkv
