// The checks of a job that reads or writes many keys of one bucket, such as a dump, a load or remove_prefix.
//
// Requests name a bucket only by its name, so a job could go on in a bucket that was dropped and created
// again. Reads ask only owners, so a job could miss a write that a hint has acknowledged.
//
// The store must outlive the job. These calls wait, so they must not be called from a store's callback. They
// need only the right to read the bucket, and repeat a failing request for twice the timeout.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/admin_reports.h"
#include "ringkv/backup_progress.h"
#include "ringkv/bulk_remove.h"
#include "ringkv/cut.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

class BulkJob {
 public:
  // INVALID_ARGUMENT with the reason kNoSuchBucket if the bucket doesn't exist.
  static Result<BulkJob> begin(Store& store, const std::string& bucket,
                               std::chrono::milliseconds timeout = kRequestTimeoutDefault);

  // These describe the cluster and the bucket as begin() has found them.
  const Survey& survey() const { return survey_; }
  const SurveyedBucket& bucket() const { return survey_.buckets.front(); }
  bool is_consistent() const;

  // INVALID_ARGUMENT with the reason kNoSuchBucket if the bucket was dropped since begin(), even if there is
  // a new one of its name. A job calls this after its last request.
  Status check_bucket() const;
  // Does the same without repeating the request.
  Status check_bucket_once() const;

  // Waits for the hints that counted towards W, as a backup does. A job calls this before its first read.
  // With Scope::kLocal, the hints for members that don't answer are no shortfall.
  Result<ReadGaps> await_hints(const AwaitHintsOptions& wait = {}, std::optional<Scope> scope = {}) const;
  // Returns what takes the place of that result if the job reads this cut.
  ReadGaps gaps_of(const Cut& cut) const;

  // Returns the options of an export that reads enough owners to see every acknowledged write.
  ExportOptions export_options() const;
  // Makes it the shortfall of `gaps` if such an export has read this page from fewer owners.
  void note_page(const ExportPage& page, ReadGaps& gaps) const;

  // Checks the bucket, and deletes keys that such an export has listed. Unlike remove_keys, it also deletes
  // the versions that a read of r owners can miss. That needs as many owners as the export.
  Status remove_exported(const std::vector<std::string>& keys, const RemoveOptions& options) const;

 private:
  BulkJob(Store& store, Survey survey, std::chrono::milliseconds timeout);

  Store* store_;
  Survey survey_;
  std::chrono::milliseconds timeout_;
};

}  // namespace ringkv
#pragma GCC visibility pop
