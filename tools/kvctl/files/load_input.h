// The file of a load: its rows with the load's flags applied, and the report of those that are bad.
#pragma once

#include <cstdint>
#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/status.h"
#include "tools/formats/open_rows.h"
#include "tools/formats/repeated_keys.h"
#include "tools/kvctl/files/index_fit.h"
#include "tools/kvctl/files/load.h"
#include "tools/kvctl/files/loader.h"
#include "tools/kvctl/progress.h"

namespace ringkv::tools {

class LoadInput {
 public:
  // The errors of this class name the file. `clock` decides which values have expired.
  static Result<std::unique_ptr<LoadInput>> open(const LoadVerb& verb, const SurveyedClock& clock);

  LoadInput(const LoadVerb& verb, FileSource& file, OpenedRows rows, const SurveyedClock& clock);

  const SurveyedClock& clock() const { return clock_; }

  // From now on, the rows must fit the bucket's settings, and report() warns of those that its indexes skip.
  void set_bucket(const BucketInfo& bucket);

  // Returns nothing at the end. An entry is within all limits, and has no value that has expired. An entry
  // without values removes what an earlier row has stored. A row has its text only with --rejected.
  Result<std::optional<FileRow>> next();

  // next() calls `work` before it waits long for a pipe, and fails if `work` does.
  void when_quiet(std::function<Status()> work) { file_.when_quiet(std::move(work)); }

  bool may_be_pipe() const { return file_.size() == 0; }

  // Of the latest row.
  const Position& position() const { return position_; }

  // Creates the file of --rejected, or appends to it.
  Status open_rejected(bool append);
  void write_rejected(const std::string& text);

  // Names a bad row. While no row has been good the messages wait, because a file with only bad rows gets
  // one.
  void refuse(const LineRange& lines, const Status& why);
  uint64_t refused() const { return refused_; }

  // Call when the rows up to here turn out to be done by an earlier load.
  void resume(uint64_t refused_earlier);

  void show_progress();
  void say(const std::string& message);

  // If there were rows, but only bad ones, this returns the one message for them.
  Status check_some_row_was_good() const;

  // Says how the file was read, and what was ignored. Fails if the file of --rejected is incomplete.
  Status report();

  // "1000 lines, 48 KiB in 0.1 s: 9135 lines/s; 998 stored, 2 refused"
  std::string summary(const std::string& stored) const;

 private:
  struct Fault {
    LineRange lines;
    Status why;
  };

  void apply_flags(FileRow& row);
  Status check_named_bucket(const LoadEntry& entry);
  void apply_bucket_ttl(LoadEntry& entry);
  void tell(const Fault& fault);
  void tell_waiting();
  Amount amount() const;

  const LoadVerb& verb_;
  const std::string name_;
  FileSource& file_;  // `rows_` owns it.
  const OpenedRows rows_;
  const SurveyedClock clock_;
  Progress progress_;
  std::ofstream rejected_;
  bool rejected_needs_heading_ = false;
  BucketInfo bucket_;  // A dry run without a cluster assumes the default settings.

  Position position_;
  bool has_good_row_ = false;
  std::vector<Fault> waiting_;
  uint64_t refused_ = 0;
  uint64_t expired_ = 0;
  uint64_t expired_in_doubt_ = 0;
  uint64_t permanent_ = 0;  // rows that never expire although the bucket has a ttl
  RepeatedKeys repeated_keys_;
  std::optional<std::string> first_named_bucket_;
  bool names_several_buckets_ = false;
  std::optional<IndexFit> index_fit_;
};

}  // namespace ringkv::tools
