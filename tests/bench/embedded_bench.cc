// Measures one embedded store in a fresh process, for `tools/demo speed embedded`.
// Each put reaches the operating system before it returns, and none asks for a sync.
#include <rocksdb/db.h>
#include <sqlite3.h>
#include <sys/resource.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <memory>
#include <string>
#include <thread>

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

// The store closes when both functions are gone.
struct Subject {
  std::function<bool(const std::string& key, const std::string& value)> put;
  std::function<std::string(const std::string& key)> get;
};

Subject ringkv_subject(Options options) {
  options.bootstrap = true;
  options.replicas = 1;
  options.durability = Durability::kBuffered;
  auto opened = Db::open(options);
  require(opened.ok(), opened.status().to_string().c_str());
  const std::shared_ptr<Db> db = *std::move(opened);
  return {[db](const std::string& key, const std::string& value) { return db->put(key, value).ok(); },
          [db](const std::string& key) {
            auto got = db->get(key, {.r = 1});
            return got.ok() && got->found() ? std::move(got->values[0]) : std::string();
          }};
}

Subject rocksdb_subject(const std::string& path) {
  rocksdb::Options options;
  options.create_if_missing = true;
  std::unique_ptr<rocksdb::DB> opened;
  const rocksdb::Status status = rocksdb::DB::Open(options, path, OpenedInto(opened).argument());
  require(status.ok(), status.ToString().c_str());
  const std::shared_ptr<rocksdb::DB> db = std::move(opened);
  return {[db](const std::string& key, const std::string& value) { return db->Put({}, key, value).ok(); },
          [db](const std::string& key) {
            std::string value;
            if (!db->Get({}, key, &value).ok()) value.clear();
            return value;
          }};
}

void bind_blob(sqlite3_stmt* statement, int position, const std::string& bytes) {
  sqlite3_bind_blob64(statement, position, bytes.data(), bytes.size(), nullptr);
}

// The other stores also belong to one process, so SQLite may keep its lock.
Subject sqlite_subject(const std::string& path) {
  sqlite3* opened = nullptr;
  require(sqlite3_open(path.c_str(), &opened) == SQLITE_OK, "SQLite can't open its file");
  const std::shared_ptr<sqlite3> db(opened, sqlite3_close_v2);
  const char* setup =
      "PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
      "CREATE TABLE kv (k BLOB PRIMARY KEY, v BLOB) WITHOUT ROWID";
  require(sqlite3_exec(opened, setup, nullptr, nullptr, nullptr) == SQLITE_OK,
          "SQLite can't create its table");
  const auto prepared = [opened](const char* sql) {
    sqlite3_stmt* statement = nullptr;
    require(sqlite3_prepare_v2(opened, sql, -1, &statement, nullptr) == SQLITE_OK, sql);
    return std::shared_ptr<sqlite3_stmt>(statement, sqlite3_finalize);
  };
  return {[db, put = prepared("REPLACE INTO kv VALUES (?, ?)")](const std::string& key,
                                                                const std::string& value) {
            bind_blob(put.get(), 1, key);
            bind_blob(put.get(), 2, value);
            return sqlite3_step(put.get()) == SQLITE_DONE && sqlite3_reset(put.get()) == SQLITE_OK;
          },
          [db, get = prepared("SELECT v FROM kv WHERE k = ?")](const std::string& key) {
            bind_blob(get.get(), 1, key);
            std::string value;
            if (sqlite3_step(get.get()) == SQLITE_ROW) {
              const auto* bytes = static_cast<const char*>(sqlite3_column_blob(get.get(), 0));
              value.assign(bytes, static_cast<size_t>(sqlite3_column_bytes(get.get(), 0)));
            }
            sqlite3_reset(get.get());
            return value;
          }};
}

Subject open_subject(const std::string& name, const std::string& path) {
  if (name == "RocksDB") return rocksdb_subject(path);
  if (name == "SQLite") return sqlite_subject(path);
  if (name == "in_memory") return ringkv_subject({.in_memory = true});
  if (name == "shared") return ringkv_subject({.data_directory = path, .shared = true});
  require(name == "ringkv" || name == "inline_writes", "there is no such store");
  return ringkv_subject({.data_directory = path, .inline_writes = name == "inline_writes"});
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
  ringkv::require(
      mode == "times" || mode == "idle",
      "usage: embedded_bench times|idle ringkv|inline_writes|in_memory|shared|RocksDB|SQLite EMPTY_FOLDER");
  (mode == "times" ? ringkv::measure_times : ringkv::measure_idle)(argv[2], argv[3]);
}
