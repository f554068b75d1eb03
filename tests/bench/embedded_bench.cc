// Measures one embedded store in a fresh process, for `tools/demo speed embedded`.
// Each put reaches the operating system before it returns. Only the mode `synced` asks for syncs.
#include <rocksdb/db.h>
#include <sqlite3.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <memory>
#include <mutex>
#include <random>
#include <string>
#include <thread>
#include <vector>

#include "ringkv/db.h"
#include "storage/rocksdb/rocksdb_versions.h"

namespace ringkv {
namespace {

constexpr int kKeys = 10'000;
constexpr int kCalls = 20'000;
constexpr size_t kValueBytes = 100;

void require(bool holds, const char* failure) {
  if (holds) return;
  std::fprintf(stderr, "embedded_bench: %s\n", failure);
  std::_Exit(1);
}

// The store closes when all functions are gone.
struct Subject {
  std::function<bool(const std::string& key, const std::string& value)> put;
  std::function<std::string(const std::string& key)> get;
  std::function<bool(const std::vector<PutEntry>& entries)> put_many;
  std::function<size_t(bool reads_ahead)> scan;  // It returns the bytes of all values.
};

Subject ringkv_subject(Options options, bool syncs) {
  options.bootstrap = true;
  options.replicas = 1;
  options.durability = syncs ? Durability::kSynced : Durability::kBuffered;
  auto opened = Db::open(options);
  require(opened.ok(), opened.status().to_string().c_str());
  const std::shared_ptr<Db> db = *std::move(opened);
  return {[db](const std::string& key, const std::string& value) { return db->put(key, value).ok(); },
          [db](const std::string& key) {
            auto got = db->get(key, {.r = 1});
            return got.ok() && got->found() ? std::move(got->values[0]) : std::string();
          },
          [db](const std::vector<PutEntry>& entries) {
            const auto puts = db->put_many(entries);
            return std::all_of(puts.begin(), puts.end(), [](const auto& put) { return put.ok(); });
          },
          [db](bool reads_ahead) {
            size_t bytes = 0;
            for (const auto& entry : db->scan_all({.values = true, .read_ahead = reads_ahead}))
              bytes += entry.ok() ? entry->values.at(0).size() : 0;
            return bytes;
          }};
}

Subject rocksdb_subject(const std::string& path, bool syncs) {
  rocksdb::Options options;
  options.create_if_missing = true;
  std::unique_ptr<rocksdb::DB> opened;
  const rocksdb::Status status = rocksdb::DB::Open(options, path, OpenedInto(opened).argument());
  require(status.ok(), status.ToString().c_str());
  const std::shared_ptr<rocksdb::DB> db = std::move(opened);
  rocksdb::WriteOptions writing;
  writing.sync = syncs;
  return {[db, writing](const std::string& key, const std::string& value) {
            return db->Put(writing, key, value).ok();
          },
          [db](const std::string& key) {
            std::string value;
            if (!db->Get({}, key, &value).ok()) value.clear();
            return value;
          },
          [db, writing](const std::vector<PutEntry>& entries) {
            rocksdb::WriteBatch batch;
            for (const PutEntry& entry : entries)
              require(batch.Put(entry.key, entry.value).ok(), "a batch is full");
            return db->Write(writing, &batch).ok();
          },
          [db](bool /*reads_ahead*/) {
            size_t bytes = 0;
            const std::unique_ptr<rocksdb::Iterator> at(db->NewIterator({}));
            for (at->SeekToFirst(); at->Valid(); at->Next()) bytes += at->value().size();
            return bytes;
          }};
}

void bind_blob(sqlite3_stmt* statement, int position, const std::string& bytes) {
  sqlite3_bind_blob64(statement, position, bytes.data(), bytes.size(), nullptr);
}

// The other stores also belong to one process, so SQLite may keep its lock.
Subject sqlite_subject(const std::string& path, bool syncs) {
  sqlite3* opened = nullptr;
  require(sqlite3_open(path.c_str(), &opened) == SQLITE_OK, "SQLite can't open its file");
  const std::shared_ptr<sqlite3> db(opened, sqlite3_close_v2);
  const char* setup =
      "PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
      "CREATE TABLE kv (k BLOB PRIMARY KEY, v BLOB) WITHOUT ROWID";
  require(sqlite3_exec(opened, setup, nullptr, nullptr, nullptr) == SQLITE_OK,
          "SQLite can't create its table");
  const auto run = [opened](const char* sql) {
    return sqlite3_exec(opened, sql, nullptr, nullptr, nullptr) == SQLITE_OK;
  };
  require(!syncs || run("PRAGMA synchronous = FULL"), "SQLite can't sync");
  const auto prepared = [opened](const char* sql) {
    sqlite3_stmt* statement = nullptr;
    require(sqlite3_prepare_v2(opened, sql, -1, &statement, nullptr) == SQLITE_OK, sql);
    return std::shared_ptr<sqlite3_stmt>(statement, sqlite3_finalize);
  };
  const auto put = [db, replace = prepared("REPLACE INTO kv VALUES (?, ?)"),
                    mutex = std::make_shared<std::mutex>()](const std::string& key,
                                                            const std::string& value) {
    const std::lock_guard lock(*mutex);
    bind_blob(replace.get(), 1, key);
    bind_blob(replace.get(), 2, value);
    return sqlite3_step(replace.get()) == SQLITE_DONE && sqlite3_reset(replace.get()) == SQLITE_OK;
  };
  return {put,
          [db, get = prepared("SELECT v FROM kv WHERE k = ?")](const std::string& key) {
            bind_blob(get.get(), 1, key);
            std::string value;
            if (sqlite3_step(get.get()) == SQLITE_ROW) {
              const auto* bytes = static_cast<const char*>(sqlite3_column_blob(get.get(), 0));
              value.assign(bytes, static_cast<size_t>(sqlite3_column_bytes(get.get(), 0)));
            }
            sqlite3_reset(get.get());
            return value;
          },
          [put, run](const std::vector<PutEntry>& entries) {
            const auto put_entry = [&put](const PutEntry& entry) { return put(entry.key, entry.value); };
            return run("BEGIN") && std::all_of(entries.begin(), entries.end(), put_entry) && run("COMMIT");
          },
          [db, all = prepared("SELECT k, v FROM kv")](bool /*reads_ahead*/) {
            size_t bytes = 0;
            while (sqlite3_step(all.get()) == SQLITE_ROW)
              bytes += static_cast<size_t>(sqlite3_column_bytes(all.get(), 1));
            sqlite3_reset(all.get());
            return bytes;
          }};
}

Subject open_subject(const std::string& name, const std::string& path, bool syncs = false) {
  if (name == "RocksDB") return rocksdb_subject(path, syncs);
  if (name == "SQLite") return sqlite_subject(path, syncs);
  if (name == "in_memory") return ringkv_subject({.in_memory = true}, syncs);
  if (name == "shared") return ringkv_subject({.data_directory = path, .shared = true}, syncs);
  require(name == "ringkv" || name == "inline_writes", "there is no such store");
  return ringkv_subject({.data_directory = path, .inline_writes = name == "inline_writes"}, syncs);
}

double milliseconds_of(const std::function<void()>& work) {
  const auto start = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - start).count();
}

double microseconds_per_call(int calls, const std::function<bool(const std::string& key)>& call) {
  const double total = milliseconds_of([&] {
    for (int i = 0; i < calls; ++i) require(call("bench:" + std::to_string(i % kKeys)), "a call has failed");
  });
  return total * 1000 / calls;
}

double process_status(const std::string& field) {
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with(field)) return std::stod(line.substr(field.size()));
  }
  return 0;
}

double resident_megabytes() { return process_status("VmRSS:") * 1024 / 1e6; }

long sleeps_of_other_threads() {
  rusage all{}, own{};
  ::getrusage(RUSAGE_SELF, &all);
  ::getrusage(RUSAGE_THREAD, &own);
  return all.ru_nvcsw - own.ru_nvcsw;
}

void print(const char* figure, double value) { std::printf("%s %.2f\n", figure, value); }

void measure_times(const std::string& name, const std::string& folder) {
  Subject store;
  print("open", milliseconds_of([&] { store = open_subject(name, folder + "/first"); }));
  print("another", milliseconds_of([&] { open_subject(name, folder + "/second"); }));
  std::string value(kValueBytes, 'v');
  int puts = 0;
  const auto put = [&](const std::string& key) {
    value[0] = static_cast<char>(puts++ / kKeys);  // SQLite would skip a write that changes nothing.
    return store.put(key, value);
  };
  microseconds_per_call(kKeys, put);
  print("get",
        microseconds_per_call(4 * kCalls, [&](const std::string& key) { return store.get(key) == value; }));
  print("put", microseconds_per_call(kCalls, put));
}

// Returns the elapsed time divided by the puts of all threads.
double microseconds_per_put(const Subject& store, int threads) {
  constexpr int kPutsOfThread = 500;
  const auto put_all = [&store](int thread) {
    for (int i = 0; i < kPutsOfThread; ++i)
      require(store.put(std::to_string(thread) + ":" + std::to_string(i), std::string(kValueBytes, 'v')),
              "a call has failed");
  };
  const double total = milliseconds_of([&] {
    std::vector<std::jthread> running;
    running.reserve(static_cast<size_t>(threads));
    for (int thread = 0; thread < threads; ++thread) running.emplace_back(put_all, 100 * threads + thread);
  });
  return total * 1000 / (threads * kPutsOfThread);
}

void measure_synced(const std::string& name, const std::string& folder) {
  constexpr size_t kBatches = 300;
  constexpr size_t kBatchKeys = 1000;
  const Subject store = open_subject(name, folder + "/synced", /*syncs=*/true);
  std::mt19937_64 random(1);
  std::vector<std::vector<PutEntry>> batches(kBatches, std::vector<PutEntry>(kBatchKeys));
  for (std::vector<PutEntry>& batch : batches) {
    for (PutEntry& entry : batch) {
      entry = {"user:" + std::to_string(random()), std::string(kValueBytes, 0)};
      for (char& byte : entry.value) byte = static_cast<char>(random());
    }
  }
  const auto print_for_key = [](const char* figure, const std::function<bool()>& work) {
    print(figure,
          milliseconds_of([&] { require(work(), "a call has failed"); }) * 1000 / (kBatches * kBatchKeys));
  };
  print_for_key("put_many", [&] { return std::all_of(batches.begin(), batches.end(), store.put_many); });
  print_for_key("scan", [&] { return store.scan(false) == kBatches * kBatchKeys * kValueBytes; });
  print_for_key("scan_ahead", [&] { return store.scan(true) == kBatches * kBatchKeys * kValueBytes; });
  print("synced_1", microseconds_per_put(store, 1));
  print("synced_16", microseconds_per_put(store, 16));
}

void measure_idle(const std::string& name, const std::string& folder) {
  constexpr std::chrono::seconds kSettling{5};
  constexpr std::chrono::seconds kCounting{10};
  const double memory_before = resident_megabytes();
  const Subject store = open_subject(name, folder + "/idle");
  require(store.put("key", "value"), "a call has failed");
  std::this_thread::sleep_for(kSettling);
  const long sleeps_before = sleeps_of_other_threads();
  std::this_thread::sleep_for(kCounting);
  print("wakeups", static_cast<double>(sleeps_of_other_threads() - sleeps_before) / kCounting.count());
  print("threads", process_status("Threads:"));
  print("memory", resident_megabytes());
  print("added", resident_megabytes() - memory_before);
}

}  // namespace
}  // namespace ringkv

int main(int argc, char** argv) {
  const std::string mode = argc == 4 ? argv[1] : "";
  ringkv::require(mode == "times" || mode == "synced" || mode == "idle",
                  "usage: embedded_bench times|synced|idle "
                  "ringkv|inline_writes|in_memory|shared|RocksDB|SQLite EMPTY_FOLDER");
  if (mode == "times") ringkv::measure_times(argv[2], argv[3]);
  if (mode == "synced") ringkv::measure_synced(argv[2], argv[3]);
  if (mode == "idle") ringkv::measure_idle(argv[2], argv[3]);
}
