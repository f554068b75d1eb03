#include "storage/rocksdb/rocksdb_threads.h"

#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <memory>
#include <mutex>
#include <system_error>

#include "base/text.h"
#include "storage/rocksdb/rocksdb_tuning.h"
#include "storage/rocksdb/rocksdb_versions.h"

namespace ringkv {
namespace {

// A pool that failed to grow tries again when it gets work.
void fill_pool(rocksdb::Env& env, rocksdb::Env::Priority pool, int threads) {
  env.IncBackgroundThreadsIfNeeded(threads, pool);
  env.Schedule([](void*) {}, nullptr, pool);
}

// RocksDB's timer thread runs while any database is open, and there is no other way to start it. So this
// empty database in memory is never closed.
struct TimerKeeper {
  std::mutex mutex;
  std::unique_ptr<rocksdb::Env> env;
  std::unique_ptr<rocksdb::DB> database;
};

rocksdb::Status start_timer() {
  static auto* const keeper = new TimerKeeper;
  const std::lock_guard lock(keeper->mutex);
  if (keeper->database != nullptr) return {};
  static_cast<void>(keeper->env.release());  // An open that has thrown still refers to it.
  keeper->env.reset(rocksdb::NewMemEnv(rocksdb::Env::Default()));
  rocksdb::Options options;
  options.env = keeper->env.get();
  options.info_log = std::make_shared<SilentRocksdbLogger>();
  options.create_if_missing = true;
  options.write_buffer_size = size_t{64} << 10;
  options.max_file_opening_threads = 1;
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  return rocksdb::DB::Open(options, "/timer", OpenedInto(keeper->database).argument());
}

}  // namespace

Status start_rocksdb_threads(const rocksdb::DBOptions& options) {
  try {
    fill_pool(*rocksdb::Env::Default(), rocksdb::Env::HIGH, options.max_background_flushes);
    fill_pool(*rocksdb::Env::Default(), rocksdb::Env::LOW, options.max_background_compactions);
    const rocksdb::Status timer = start_timer();
    return timer.ok() ? Status() : unavailable(cat("can't start the storage engine: ", timer.ToString()));
  } catch (const std::system_error& error) {
    return unavailable(cat("can't start a thread of the storage engine: ", error.what()));
  }
}

}  // namespace ringkv
