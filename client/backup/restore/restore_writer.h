// Sends the writes and deletes of a restore, many at a time, and counts their outcomes in the report.
//
// All calls are made on one thread. The store's callbacks only hand their answers over to it.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "client/api/calls/answer_queue.h"
#include "client/backup/request_retry.h"
#include "client/backup/restore/restore_journal.h"
#include "client/backup/restore/selection.h"
#include "ringkv/restore.h"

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
  void drain();

  // True once further keys would most likely fail too.
  bool has_given_up() const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Answer;
  using Answers = AnswerQueue<Answer>;

  struct Job {
    Action action = Action::kWrite;
    SelectedKey key;
    uint64_t bytes = 0;
    RequestRetry retry = {};
    bool may_be_applied = false;  // by any try
  };

  bool is_consistent(const Job& job) const { return consistent_buckets_.contains(job.key.bucket); }
  void send(uint64_t id);
  void send_export(uint64_t id, const Job& job);
  void send_import(uint64_t id, const Job& job);
  void take_answers(Clock::time_point wait_until);
  void on_answer(const Answer& answer);
  void on_exported(uint64_t id, const ExportPage& page);
  void write_now(uint64_t id);
  void on_failure(uint64_t id, const Status& why);
  void forget(uint64_t id);

  Store& store_;
  const RestoreOptions& options_;
  const std::set<std::string> consistent_buckets_;
  RestoreJournal& journal_;
  RestoreReport& report_;
  const std::shared_ptr<Answers> answers_;  // The callbacks share it, because they may outlive the writer.

  std::map<uint64_t, Job> jobs_;
  std::multimap<Clock::time_point, uint64_t> retries_;
  uint64_t next_id_ = 0;
  uint64_t bytes_held_ = 0;
  Clock::time_point paid_until_;  // when the rate allows the next key
  bool is_forbidden_ = false;
};

}  // namespace ringkv::backup
