#include "storage/rocksdb/rocksdb_forks.h"

#include <pthread.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <iostream>

#include "base/check.h"
#include "base/environment/forks.h"

namespace ringkv {
namespace {

std::atomic<bool> is_claimed = false;
std::atomic<int> engines_opening = 0;
std::atomic<bool> has_opened_an_engine = false;

void guard_exit();

// The process in which RocksDB's threads run.
const ProcessMark& rocksdb_process() {
  static const ProcessMark mark = [] {
    // If another thread was in its first open at the fork, the child has destructors but no guard yet.
    CHECK(::pthread_atfork(nullptr, nullptr, [] {
            if (engines_opening > 0 && !has_opened_an_engine) guard_exit();
          }) == 0);
    return ProcessMark();
  }();
  return mark;
}

void end_if_forked_child(int exit_code, void*) {
  if (!rocksdb_process().is_inherited()) return;
  std::cout.flush();
  std::clog.flush();
  std::fflush(nullptr);
  ::_exit(exit_code);
}

// Exit handlers run in reverse order, so this one precedes the destructors of all statics that exist now.
void guard_exit() { CHECK(::on_exit(end_if_forked_child, nullptr) == 0); }

}  // namespace

Status claim_rocksdb_for_this_process() {
  (void)rocksdb_process();
  is_claimed = true;
  return check_may_use_rocksdb();
}

Status check_may_use_rocksdb() {
  if (!is_claimed || !rocksdb_process().is_inherited()) return {};
  return forbidden(
      "this process was created by fork() from one that had opened a Db, and the storage engine's threads "
      "did "
      "not survive the fork: fork before the first Db::open, call exec(), or use a Client here");
}

Result<OpenedEngine> open_rocksdb_fork_safe(const RocksdbOptions& options, OpenMode mode) {
  ++engines_opening;
  Result<OpenedEngine> opened = open_rocksdb(options, mode);
  // RocksDB creates its statics on first use. A failed open may have created only some of them.
  if (!has_opened_an_engine) guard_exit();
  if (opened.ok()) has_opened_an_engine = true;
  --engines_opening;
  return opened;
}

}  // namespace ringkv
