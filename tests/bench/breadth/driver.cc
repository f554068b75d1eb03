// Sends the loads of `tools/demo breadth` to a Db, through a Client or to RocksDB. README.md has the
// protocol.
#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#include <rocksdb/table.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "ringkv/admin.h"
#include "ringkv/client.h"
#include "ringkv/db.h"
#include "storage/rocksdb/rocksdb_versions.h"

namespace ringkv {
namespace {

constexpr size_t kStride = 1'000'003;

[[noreturn]] void fail(const std::string& message) {
  std::fprintf(stderr, "breadth_driver: %s\n", message.c_str());
  std::_Exit(1);
}

bool succeeds(const Status& status) {
  if (!status.ok()) fail(status.to_string());
  return true;
}

template <class T>
T must(Result<T> result) {
  if (!result.ok()) fail(result.status().to_string());
  return *std::move(result);
}

template <class T>
bool succeeds(const Result<T>& result) {
  return result.ok() || succeeds(result.status());
}

struct Load {
  std::string verb;
  std::string bucket;
  size_t batch = 0;
  double seconds = 0;
  std::string value;
  std::vector<std::string> keys;

  bool is_fill() const { return seconds == 0; }
  const std::string& key(size_t first, size_t place = 0) const {
    return keys[(first + place * (is_fill() ? 1 : kStride)) % keys.size()];
  }
  const std::string& range_start(size_t number) const { return keys[number % (keys.size() - batch + 1)]; }
  bool is_value(const std::vector<std::string>& values) const {
    return values.size() == 1 && values[0] == value;
  }
};

bool read_load(Load& load) {
  size_t keys = 0;
  size_t callers = 0;
  if (!(std::cin >> load.verb >> load.bucket >> keys >> load.batch >> callers >> load.seconds >> load.value))
    return false;
  if (callers != 1) fail("this driver has only one caller");
  load.keys.clear();
  for (size_t number = 0; number < keys; ++number) {
    const std::string digits = std::to_string(number);
    load.keys.push_back(load.bucket + "/" + std::string(10 - digits.size(), '0') + digits);
  }
  return true;
}

// A call gets the number of a key, and returns whether its answer was right.
using Call = std::function<bool(size_t)>;
using Calls = std::map<std::string, Call>;

BucketInfo bucket_named(const std::string& name) {
  BucketInfo bucket{.name = name};
  if (name == "consistent") bucket.conflict = "consistent";
  if (name == "ordered") bucket.separator = "/";
  if (name == "indexed") bucket.indexes["by-kind"] = {"kind"};
  return bucket;
}

bool get_many(Store& store, const Load& load, size_t first) {
  std::vector<std::string> keys;
  keys.reserve(load.batch);
  for (size_t place = 0; place < load.batch; ++place) keys.push_back(load.key(first, place));
  const auto results = store.get_many(keys, {.bucket = load.bucket});
  const auto is_right = [&load](const auto& got) { return succeeds(got) && load.is_value(got->values); };
  return results.size() == load.batch && std::all_of(results.begin(), results.end(), is_right);
}

bool put_many(Store& store, const Load& load, size_t first) {
  std::vector<PutEntry> entries;
  entries.reserve(load.batch);
  for (size_t place = 0; place < load.batch; ++place) entries.push_back({load.key(first, place), load.value});
  const auto results = store.put_many(entries, {.bucket = load.bucket});
  const auto is_right = [](const auto& put) { return succeeds(put); };
  return results.size() == load.batch && std::all_of(results.begin(), results.end(), is_right);
}

bool read_rows(Store& store, const Load& load, ScanOptions options) {
  options.bucket = load.bucket;
  options.values = true;
  size_t rows = 0;
  for (const auto& entry : store.scan_all(std::move(options))) {
    if (!succeeds(entry) || !load.is_value(entry->values)) return false;
    if (++rows == load.batch) return true;
  }
  return false;
}

bool modify(Store& store, const Load& load, size_t number) {
  bool has_read_value = false;
  const auto rewrite = [&](const std::vector<std::string>& values) {
    has_read_value = load.is_value(values);
    return load.value;
  };
  return succeeds(store.modify(load.key(number), rewrite, {.bucket = load.bucket})) && has_read_value;
}

Calls calls_of(Store& store, const Load& load) {
  const std::string& bucket = load.bucket;
  const auto page = static_cast<uint32_t>(load.batch);
  const Call put = [&](size_t n) { return succeeds(store.put(load.key(n), load.value, {.bucket = bucket})); };
  const Call has_entry = [&](size_t n) {
    return must(store.get(bucket, {.bucket = bucket, .entries = {load.key(n)}})).entries.size() == 1;
  };
  const auto update = [&](const Operation& operation) {
    return succeeds(store.update(bucket, {operation}, {.bucket = bucket}));
  };
  return {
      {"create",
       [&](size_t) { return succeeds(Admin(store).create_bucket_if_missing(bucket_named(bucket))); }},
      {"get",
       [&](size_t n) { return load.is_value(must(store.get(load.key(n), {.bucket = bucket})).values); }},
      {"exists", [&](size_t n) { return must(store.exists(load.key(n), {.bucket = bucket})); }},
      {"put", put},
      {"put_delete",
       [&, put](size_t n) { return put(n) && succeeds(store.remove(load.key(n), {.bucket = bucket})); }},
      {"get_many", [&](size_t n) { return get_many(store, load, n); }},
      {"put_many", [&](size_t n) { return put_many(store, load, n); }},
      {"scan", [&](size_t) { return read_rows(store, load, {}); }},
      {"first_rows", [&](size_t) { return read_rows(store, load, {}); }},
      {"range",
       [&, page](size_t n) {
         return read_rows(store, load, {.prefix = bucket + "/", .limit = page, .from = load.range_start(n)});
       }},
      {"index", [&, page](size_t) { return read_rows(store, load, {.limit = page, .index = {"by-kind"}}); }},
      {"count", [&](size_t) { return must(store.count({.bucket = bucket})) == load.keys.size(); }},
      {"modify", [&](size_t n) { return modify(store, load, n); }},
      {"atomic",
       [&](size_t n) {
         return succeeds(store.atomic(
             {AtomicEntry::put(load.key(n), load.value), AtomicEntry::put(load.key(n, 1), load.value)},
             {.bucket = bucket}));
       }},
      {"increment", [&](size_t n) { return must(store.increment(load.key(n), 1, {.bucket = bucket})) > 0; }},
      {"hash_set",
       [&, update](size_t n) { return update(Operation::hash_set(load.key(n), std::to_string(n))); }},
      {"hash_get", has_entry},
      {"hash_read",
       [&](size_t) {
         return must(store.get(bucket, {.bucket = bucket})).entries.size() == load.keys.size();
       }},
      {"set_add", [&, update](size_t n) { return update(Operation::set_add(load.key(n))); }},
      {"set_has", has_entry},
  };
}

// A bucket is a prefix of the keys. The cache has the size of a Db's default memory.
class RocksDb {
 public:
  RocksDb(const std::string& path, bool syncs) {
    rocksdb::BlockBasedTableOptions tables;
    tables.block_cache = rocksdb::NewLRUCache(Options().memory_bytes);
    rocksdb::Options options;
    options.create_if_missing = true;
    options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(tables));
    const rocksdb::Status status = rocksdb::DB::Open(options, path, OpenedInto(db_).argument());
    if (!status.ok()) fail(status.ToString());
    usual_.sync = syncs;
    synced_.sync = true;
  }

  // `modify` and `atomic` always sync, as they do in a consistent bucket.
  Calls calls(const Load& load) {
    const Call get = [this, &load](size_t n) {
      std::string value;
      return db_->Get({}, load.key(n), &value).ok() && value == load.value;
    };
    const Call put = [this, &load](size_t n) { return db_->Put(usual_, load.key(n), load.value).ok(); };
    const Call scan = [this, &load](size_t) { return read_rows(load, load.key(0)); };
    return {
        {"create", [](size_t) { return true; }},
        {"get", get},
        {"exists", get},
        {"put", put},
        {"put_delete",
         [this, &load, put](size_t n) { return put(n) && db_->Delete(usual_, load.key(n)).ok(); }},
        {"get_many", [this, &load](size_t n) { return get_many(load, n); }},
        {"put_many", [this, &load](size_t n) { return write(load, n, load.batch, usual_); }},
        {"scan", scan},
        {"first_rows", scan},
        {"range", [this, &load](size_t n) { return read_rows(load, load.range_start(n)); }},
        {"modify", [this, &load, get](size_t n) { return get(n) && write(load, n, 1, synced_); }},
        {"atomic", [this, &load](size_t n) { return write(load, n, 2, synced_); }},
    };
  }

 private:
  bool get_many(const Load& load, size_t first) {
    std::vector<rocksdb::Slice> keys;
    keys.reserve(load.batch);
    for (size_t place = 0; place < load.batch; ++place) keys.emplace_back(load.key(first, place));
    std::vector<std::string> values;
    db_->MultiGet({}, keys, &values);
    return static_cast<size_t>(std::count(values.begin(), values.end(), load.value)) == load.batch;
  }

  bool write(const Load& load, size_t first, size_t keys, const rocksdb::WriteOptions& options) {
    rocksdb::WriteBatch batch;
    for (size_t place = 0; place < keys; ++place) {
      if (!batch.Put(load.key(first, place), load.value).ok()) return false;
    }
    return db_->Write(options, &batch).ok();
  }

  bool read_rows(const Load& load, const std::string& from) {
    const std::unique_ptr<rocksdb::Iterator> at(db_->NewIterator({}));
    size_t rows = 0;
    for (at->Seek(from); at->Valid() && at->value() == load.value; at->Next()) {
      if (++rows == load.batch) return true;
    }
    return false;
  }

  std::unique_ptr<rocksdb::DB> db_;
  rocksdb::WriteOptions usual_;
  rocksdb::WriteOptions synced_;
};

void serve(const std::function<Calls(const Load&)>& calls_for) {
  std::minstd_rand random(std::random_device{}());
  for (Load load; read_load(load);) {
    const Calls calls_by_verb = calls_for(load);
    const auto call = calls_by_verb.find(load.verb);
    if (call == calls_by_verb.end()) fail("there is no verb " + load.verb);

    const auto start = std::chrono::steady_clock::now();
    size_t calls = 0;
    double seconds = 0;
    while (load.is_fill() ? calls * load.batch < load.keys.size() : seconds < load.seconds) {
      if (!call->second(load.is_fill() ? calls * load.batch : random()))
        fail("a wrong answer to " + load.verb);
      ++calls;
      seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
    }
    std::cout << calls << ' ' << seconds << '\n' << std::flush;
  }
}

std::unique_ptr<Store> open_store(const std::string& place, const std::string& kind, bool syncs) {
  if (kind == "client") return must(Client::connect({.nodes = {place}}));
  return must(Db::open({.data_directory = place,
                        .bootstrap = true,
                        .replicas = 1,
                        .durability = syncs ? Durability::kSynced : Durability::kBuffered,
                        .inline_writes = kind == "inline_writes"}));
}

void run(const std::string& place, const std::string& kind, bool syncs) {
  if (kind == "RocksDB") {
    RocksDb db(place, syncs);
    serve([&db](const Load& load) { return db.calls(load); });
    return;
  }
  const std::unique_ptr<Store> store = open_store(place, kind, syncs);
  serve([&store](const Load& load) { return calls_of(*store, load); });
}

}  // namespace
}  // namespace ringkv

int main(int argc, char** argv) {
  if (argc != 4)
    ringkv::fail("usage: breadth_driver FOLDER|ADDRESS ringkv|inline_writes|client|RocksDB buffered|synced");
  std::ios::sync_with_stdio(false);
  ringkv::run(argv[1], argv[2], std::string(argv[3]) == "synced");
}
