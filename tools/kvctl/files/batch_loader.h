// Gathers a load's rows into batches, and sends each batch in bulk imports if the login, the bucket and the
// cluster allow that (docs/internals/loading.md). A Loader then writes the remaining rows singly, in their
// order. It alone repeats and refuses rows.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/bulk_import.h"
#include "ringkv/bulk_job.h"
#include "tools/kvctl/files/loader.h"
#include "tools/kvctl/files/row_batch.h"
#include "tools/kvctl/session.h"

namespace ringkv::tools {

// Its calls are those of Loader. An added row may wait for a later call, or for finish().
class BatchLoader {
 public:
  // It is called before each single write of a batch. An error ends the load.
  using BeforeRow = std::function<Status()>;

  // The session and the job must outlive the loader.
  BatchLoader(Session& session, const BulkJob& job, const SurveyedClock& clock, Loader::Refused refused,
              BeforeRow before_row = nullptr);

  // Call this before the first row. No row is then gathered, so all are written in about the order given.
  void write_singly() { gathers_ = false; }
  // From now on, add() and skip() also send a batch that has reached this age.
  void set_batch_age_max(std::chrono::milliseconds age) { batch_age_max_ = age; }

  Status add(const Position& position, LoadEntry entry, std::string text);
  Status skip(const Position& position);
  Status finish();

  Position acknowledged() const { return singles_.acknowledged(); }
  uint64_t stored() const { return singles_.stored() + stored_in_bulk_; }

 private:
  Status send_batch_if_due();
  std::optional<Survey> survey_for_bulk() const;
  std::vector<BulkImportOutcome> import_batch();
  Status write_remaining_rows(const std::vector<BulkImportOutcome>& outcomes);

  Session& session_;
  const BulkJob& job_;
  const SurveyedClock clock_;
  const BeforeRow before_row_;
  bool gathers_;
  std::optional<std::chrono::milliseconds> batch_age_max_;

  Loader singles_;
  RowBatch batch_;
  std::chrono::steady_clock::time_point batch_begun_;
  Status failure_;
  uint64_t stored_in_bulk_ = 0;
};

}  // namespace ringkv::tools
