#include "node/closing_at_exit.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <future>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "base/environment/forks.h"
#include "client/api/calls/start_thread.h"
#include "storage/rocksdb/rocksdb_forks.h"
#include "storage/rocksdb/rocksdb_job_pool.h"

namespace ringkv {

struct ClosingAtExit::Entry {
  const ProcessMark process;
  std::atomic<bool> is_abandoned = false;
  std::mutex mutex;  // is held while the two fields below are used
  Db* db = nullptr;  // null once the store is being destroyed
  Hooks hooks;
};

namespace {

using ExitEntries = std::vector<std::shared_ptr<ClosingAtExit::Entry>>;

// A close can wait for a callback that in turn waits for the exiting thread.
constexpr std::chrono::seconds kClosedAtExitWithin{25};
constexpr std::chrono::seconds kJobsEndAtExitWithin{5};

struct OpenStores {
  ForkSafeMutex mutex;
  ExitEntries entries;
};

std::atomic<bool> has_exit_begun = false;

OpenStores& open_stores() {
  static auto* const stores = new OpenStores;  // Globals leave it after the exit handler has run.
  return *stores;
}

ExitEntries closable_entries() {
  const std::lock_guard lock(open_stores().mutex);
  ExitEntries entries = open_stores().entries;
  std::erase_if(entries,
                [](const auto& entry) { return entry->process.is_inherited() || entry->is_abandoned; });
  return entries;
}

bool is_on_thread_of(ClosingAtExit::Entry& entry) {
  const std::lock_guard lock(entry.mutex);
  return entry.db != nullptr && entry.hooks.is_own_thread();
}

// Returns false if the store has not closed in time.
bool close_in_time(const std::shared_ptr<ClosingAtExit::Entry>& entry) {
  const auto closed = std::make_shared<std::promise<void>>();
  const std::future<void> done = closed->get_future();
  const auto close = [entry, closed] {
    const std::lock_guard lock(entry->mutex);
    if (entry->db != nullptr) (void)entry->db->close();
    closed->set_value();
  };
  std::thread closer;
  if (!start_thread(closer, "", close).ok()) {
    close();
    return true;
  }
  const bool has_closed = done.wait_for(kClosedAtExitWithin) == std::future_status::ready;
  has_closed ? closer.join() : closer.detach();
  return has_closed;
}

void close_open_stores() {
  has_exit_begun = true;
  const ExitEntries entries = closable_entries();
  for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry)
    (*entry)->is_abandoned = is_on_thread_of(**entry) || !close_in_time(*entry);
  // A flush or compaction of a store that stays open would crash once RocksDB's statics are destroyed.
  const auto is_abandoned = [](const auto& entry) { return entry->is_abandoned.load(); };
  if (std::any_of(entries.begin(), entries.end(), is_abandoned) && !JobPool::hold_all(kJobsEndAtExitWithin))
    skip_rocksdb_at_exit();
}

// Each caller adds the handler only once. A later one would close a store ahead of a static that owns it.
void add_exit_handler(std::atomic<bool>& is_added) {
  if (!is_added.exchange(true)) (void)std::atexit(close_open_stores);
}

// exit() destroys the thread-local objects of its thread before it does anything else.
struct ExitBeginning {
  ~ExitBeginning() {
    for (const auto& entry : closable_entries()) {
      const std::lock_guard lock(entry->mutex);
      if (entry->db != nullptr && entry->hooks.before_exit) entry->hooks.before_exit();
    }
  }
};

}  // namespace

ClosingAtExit::ClosingAtExit(Db& db, Hooks hooks) : entry_(std::make_shared<Entry>()) {
  entry_->db = &db;
  entry_->hooks = std::move(hooks);
  if (entry_->hooks.before_exit) {
    static std::atomic<bool> is_added = false;
    add_exit_handler(is_added);  // This store may never open an engine.
    if (::gettid() == ::getpid()) thread_local const ExitBeginning beginning;
  }
  const std::lock_guard lock(open_stores().mutex);
  open_stores().entries.push_back(entry_);
}

ClosingAtExit::~ClosingAtExit() {
  {
    const std::lock_guard lock(entry_->mutex);
    entry_->db = nullptr;
  }
  const std::lock_guard lock(open_stores().mutex);
  std::erase(open_stores().entries, entry_);
}

bool ClosingAtExit::is_abandoned() const { return entry_->is_abandoned; }

void on_engine_opened() {
  static std::atomic<bool> is_added = false;
  add_exit_handler(is_added);
}

bool is_exiting() { return has_exit_begun; }

}  // namespace ringkv
