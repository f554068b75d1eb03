// Sends the writes and deletes of a restore, many at a time, and counts their outcomes in the report.
//
// All calls are made on one thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "client/backup/restore/restore_journal.h"
#include "client/backup/restore/selection.h"
#include "ringkv/restore.h"
#include "util/bulk_window.h"

namespace ringkv::backup {

class RestoreWriter {
 public:
  enum class Action : uint8_t {
    kWrite,
    kWriteIfAbsent,
    kWriteIfDifferent,
    kWriteIfPartial,  // Writes unless the cluster has a value in the key that the backup lacks.
    kDelete,
  };

  // The references must outlive the writer. `consistent_buckets` has names of the target.
  RestoreWriter(Store& store, const RestoreOptions& options, std::set<std::string> consistent_buckets,
                RestoreJournal& journal, RestoreReport& report);

  // Waits until the limits on requests, memory and rate allow another key.
  void add(Action action, SelectedKey key);
  // Waits until every key has succeeded or failed.
  void drain() { window_.drain(); }

  // True once further keys would most likely fail too.
  bool has_given_up() const;

 private:
  using Clock = std::chrono::steady_clock;

  struct Job {
    Action action = Action::kWrite;
    SelectedKey key;
    uint64_t bytes = 0;
    bool may_be_applied = false;  // by any try
  };

  // What a request has read. It is empty for a write.
  struct Found {
    bool exists = false;  // by a get
    std::optional<ExportPage> page = {};
  };

  using Window = BulkWindow<Job, Found>;

  bool is_consistent(const Job& job) const { return consistent_buckets_.contains(job.key.bucket); }
  void send(const Job& job, Window::Reply reply);
  void send_export(const Job& job, Window::Reply reply);
  void send_import(const Job& job, Window::Reply reply);
  static Store::Callback<PutReceipt> after_write(Window::Reply reply);
  BulkStep on_answer(Job& job, const Result<Found>& answer, bool may_repeat);
  BulkStep on_exported(Job& job, const ExportPage& page);
  static BulkStep write_next(Job& job);
  BulkStep skip();
  BulkStep fail(const Job& job, const Status& why);

  Store& store_;
  const RestoreOptions& options_;
  const std::set<std::string> consistent_buckets_;
  RestoreJournal& journal_;
  RestoreReport& report_;

  Window window_;
  Clock::time_point paid_until_;  // when the rate allows the next key
  bool is_forbidden_ = false;
};

}  // namespace ringkv::backup
