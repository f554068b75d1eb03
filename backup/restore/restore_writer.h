// Sends the writes and deletes of a restore, many at a time, and counts their outcomes in the report. Most
// keys go in runs (docs/internals/runs.md). The others go singly, as do the keys of a run that has failed
// twice.
//
// All calls are made on one thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "backup/restore/idle_watch.h"
#include "backup/restore/key_job.h"
#include "backup/restore/restore_journal.h"
#include "backup/restore/run_gatherer.h"
#include "ringkv/restore.h"
#include "util/bulk_window.h"

namespace ringkv::backup {

class RestoreWriter {
 public:
  struct Target {
    std::set<std::string> consistent_buckets;  // by their names in the cluster
    std::set<std::string> new_buckets;         // The restore makes these, so they have no older values.
    RunGatherer::Layout layout;
  };

  // The references must outlive the writer.
  RestoreWriter(Store& store, const RestoreOptions& options, Target target, RestoreJournal& journal,
                RestoreReport& report);

  // Waits until the limits on requests, memory and rate allow another key.
  void add(RestoreAction action, SelectedKey key);
  // Waits until every key has succeeded or failed.
  void drain();

  // True once further keys would most likely fail too.
  bool has_given_up() const;
  // The number of written or deleted keys of which an older value may have survived.
  uint64_t unconfirmed() const { return unconfirmed_; }

 private:
  using Clock = std::chrono::steady_clock;
  using Job = std::variant<KeyJob, RunJob>;

  // This holds the result of a get or an export. It is empty for a write.
  struct Found {
    bool exists = false;  // by a get
    std::optional<ExportPage> page = {};
  };

  using Window = BulkWindow<Job, Found>;

  bool is_consistent(const KeyJob& job) const { return consistent_buckets_.contains(job.key.bucket); }
  bool is_read_by_get(const KeyJob& job) const;
  bool may_join_run(const KeyJob& job) const;
  Clock::duration cost_of(uint64_t bytes);
  void pay_for(KeyJob& job);
  void wait_for_rate();
  void add_run(RunJob run);
  void queue_singles(std::vector<KeyJob> jobs);
  void send_singles();
  void abandon_singles();

  void send(KeyJob& job, Window::Reply reply);
  void send(RunJob& run, Window::Reply reply);
  void send_export(ExportOptions request, bool may_be_degraded, Window::Reply reply);
  void send_import(KeyJob& job, Window::Reply reply);
  void send_write(ClientPut put, Window::Reply reply);
  Store::Callback<PutReceipt> receiver(const std::string& bucket, Window::Reply reply) const;

  BulkStep on_answer(KeyJob& job, const Result<Found>& answer, bool may_repeat);
  BulkStep on_answer(RunJob& run, const Result<Found>& answer, bool may_repeat);
  BulkStep on_written(const KeyJob& job);
  BulkStep on_exported(KeyJob& job, const ExportPage& page);
  static BulkStep write_next(KeyJob& job);
  BulkStep skip();
  BulkStep fail(const KeyJob& job, const Status& why);

  Store& store_;
  const RestoreOptions& options_;
  const std::set<std::string> consistent_buckets_;
  const std::set<std::string> new_buckets_;
  RestoreJournal& journal_;
  RestoreReport& report_;

  IdleWatch cluster_;
  Window window_;
  RunGatherer gatherer_;
  // These wait for room in the window. A failed run must not put all its keys in flight at once.
  std::deque<KeyJob> singles_;
  Clock::time_point paid_until_;  // when the rate allows the next key
  bool is_forbidden_ = false;
  uint64_t unconfirmed_ = 0;
};

}  // namespace ringkv::backup
