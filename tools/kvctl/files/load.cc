#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>

#include "ringkv/ring_outline.h"
#include "tools/common/units.h"
#include "tools/formats/encoding.h"
#include "tools/kvctl/files/batch_loader.h"
#include "tools/kvctl/files/load.h"
#include "tools/kvctl/files/load_input.h"
#include "tools/kvctl/files/load_progress_file.h"
#include "tools/kvctl/files/preflight.h"
#include "tools/kvctl/standard_output.h"

namespace ringkv::tools {
namespace {

Status stopped_at_bad_row() { return invalid_argument("--stop-on-error ends the load at the first bad row"); }

constexpr size_t kRefusedAheadBytesMax = size_t{16} << 20;

class Load {
 public:
  Load(Session& session, const LoadVerb& verb, LoadInput& input, const BulkJob& job,
       std::set<uint64_t> members)
      : verb_(verb),
        job_(job),
        input_(input),
        keeps_progress_(verb.file != "-"),
        kept_(verb.file, job.bucket(), std::move(members)),
        loader_(
            session, job, input.clock(),
            [this](const Position& position, const std::string& text, const Status& why) {
              refuse(position, text, why);
            },
            [this] { return before_gathered_row(); }) {}

  int run() {
    // Bulk imports go in the order of tokens, so they would store rows far behind one that a node refuses.
    if (verb_.stop_on_error) loader_.write_singly();
    Status status = find_start();
    if (status.ok()) status = input_.open_rejected(/*append=*/input_.refused() > 0);
    if (!status.ok()) return fail(status);
    input_.when_quiet([this] { return finish_rows_under_way(); });
    if (input_.may_be_pipe()) loader_.set_batch_age_max(std::chrono::seconds(1));
    status = read_all();
    const Status finished = loader_.finish();
    // The cluster's failure goes first, because its exit code says whether something may have been written.
    if (!finished.ok()) status = finished;
    if (status.ok() && stop_row_ != 0) status = stopped_at_bad_row();
    if (status.ok()) status = job_.check_bucket();
    keep();
    if (status.ok() || !keeps_progress_ || stop_row_ != 0) write_rejected_up_to(input_.position().row);
    return status.ok() ? end() : end_early(status);
  }

 private:
  Status find_start() {
    if (!keeps_progress_) return {};
    if (!verb_.resume) {
      kept_.remove();
      return {};
    }
    const Result<LoadProgress> earlier = kept_.read();
    if (!earlier.ok()) return earlier.status();
    if (earlier->line == 0) return {};
    // Several rows may end in one line, and the checksum tells which one is meant.
    const Position& at = input_.position();
    while (at.line != earlier->line || at.checksum != earlier->checksum) {
      const Result<std::optional<FileRow>> row = input_.next();
      if (!row.ok()) return row.status();
      if (!*row || at.line > earlier->line)
        return kept_.unfit("does not match the current contents of " + verb_.file + ", or this load's flags");
    }
    if (Status status = loader_.skip(at); !status.ok()) return status;
    input_.resume(earlier->refused);
    complain("resuming after " + place_of(at) + ", where an earlier load stopped" +
             (earlier->refused == 0 ? "" : "; that load refused " + counted(earlier->refused, "line")));
    return {};
  }

  // A whole JSON array may stand in one line.
  static std::string place_of(const Position& position) {
    return position.row > position.line ? "row " + std::to_string(position.row)
                                        : "line " + std::to_string(position.line);
  }

  Status read_all() {
    while (stop_row_ == 0) {
      Result<std::optional<FileRow>> read = input_.next();
      if (!read.ok()) return read.status();
      std::optional<FileRow>& row = *read;
      if (!row) break;
      const bool is_due = is_keeping_due();
      if (Status status = is_due ? stop_if_dropped() : Status(); !status.ok()) return status;
      if (Status status = take(*std::move(row)); !status.ok()) return status;
      input_.show_progress();
      const bool holds_much = refused_ahead_bytes_ > kRefusedAheadBytesMax;
      if (Status status = holds_much ? loader_.finish() : Status(); !status.ok()) return status;
      if (is_due || holds_much) keep();
    }
    return {};
  }

  bool is_keeping_due() const {
    return std::chrono::steady_clock::now() - kept_at_ > std::chrono::seconds(1);
  }

  // The single writes of a batch can take long, and no row is read meanwhile.
  Status before_gathered_row() {
    if (!dropped_.ok() || !is_keeping_due()) return dropped_;
    input_.show_progress();
    keep();
    return stop_if_dropped();
  }

  // This only stops the load early. The check at the end decides, so this one may fail for other reasons.
  Status stop_if_dropped() {
    const Status status = job_.check_bucket_once();
    if (status.reason() == StatusReason::kNoSuchBucket) dropped_ = status;
    return dropped_;
  }

  // The loader repeats a row, or notices its failure, only during a call. The next row of a quiet pipe may be
  // hours away.
  Status finish_rows_under_way() {
    if (Status status = loader_.finish(); !status.ok()) return status;
    return stop_row_ == 0 ? Status() : stopped_at_bad_row();
  }

  Status take(FileRow row) {
    const Position& at = input_.position();
    if (row.entry) return loader_.add(at, *std::move(row.entry), std::move(row.text));
    if (!row.fault.ok()) refuse(at, row.text, row.fault);
    return stop_row_ == 0 ? loader_.skip(at) : Status();
  }

  void refuse(const Position& position, const std::string& text, const Status& why) {
    input_.refuse({position.first_line, position.line}, why);
    // A resumed load may meet the row again, so it is written only when the progress has passed it.
    if (keeps_progress_) {
      refused_ahead_.emplace(position.row, text);
      refused_ahead_bytes_ += text.size();
    } else {
      input_.write_rejected(text);
    }
    if (verb_.stop_on_error && (stop_row_ == 0 || position.row < stop_row_)) stop_row_ = position.row;
  }

  void write_rejected_up_to(uint64_t row) {
    while (!refused_ahead_.empty() && refused_ahead_.begin()->first <= row) {
      const std::string text = std::move(refused_ahead_.extract(refused_ahead_.begin()).mapped());
      refused_ahead_bytes_ -= text.size();
      input_.write_rejected(text);
    }
  }

  // The file may lie where nothing can be written.
  void keep() {
    kept_at_ = std::chrono::steady_clock::now();
    const Position acknowledged = loader_.acknowledged();
    if (stop_row_ != 0 && acknowledged.row >= stop_row_) return;  // A resumed load must meet that row again.
    done_ = acknowledged;
    write_rejected_up_to(done_.row);
    if (!keeps_progress_ || done_.line == 0 || !input_.check_some_row_was_good().ok()) return;
    if (kept_.write({done_.line, done_.checksum, input_.refused() - refused_ahead_.size()})) return;
    keeps_progress_ = false;
    input_.say(verb_.file + ".progress can't be written: this load can't be resumed");
  }

  int end() {
    if (keeps_progress_) kept_.remove();
    if (const Status status = input_.check_some_row_was_good(); !status.ok()) {
      input_.say(status.to_string());
      return kWrongUse;
    }
    const Status reported = input_.report();
    input_.say("loaded " + input_.summary(std::to_string(loader_.stored()) + " stored"));
    if (!reported.ok()) return fail(reported);
    return input_.refused() == 0 ? kDone : kWrongUse;
  }

  int end_early(const Status& status) {
    if (status.reason() == StatusReason::kNoSuchBucket) {
      input_.say("the rows that went into the dropped bucket are lost, so the load must begin again");
    } else if (input_.position().row > 0) {
      if (const Status reported = input_.report(); !reported.ok()) input_.say(reported.to_string());
      input_.say("stopped after " + counted(loader_.stored(), "stored key") + "; all " +
                 (done_.row > done_.line ? "rows up to " + std::to_string(done_.row)
                                         : "lines up to " + std::to_string(done_.line)) +
                 " are done" + (keeps_progress_ ? "; repeat the command with --resume to continue" : ""));
    }
    input_.say(status.to_string());  // not fail(): a load has no --op-id
    return exit_code_of(status);
  }

  const LoadVerb& verb_;
  const BulkJob& job_;
  LoadInput& input_;
  bool keeps_progress_;
  ProgressFile kept_;
  Position done_;
  Status dropped_;
  uint64_t stop_row_ = 0;                          // the bad row that ends a load with --stop-on-error
  std::map<uint64_t, std::string> refused_ahead_;  // rows that a resumed load would meet again
  size_t refused_ahead_bytes_ = 0;
  std::chrono::steady_clock::time_point kept_at_ = std::chrono::steady_clock::now();
  BatchLoader loader_;
};

void show_entry(const LoadEntry& entry) {
  constexpr size_t kShownBytesMax = 500;
  WholeKey whole = whole_key_of(entry, SurveyedClock().now_ms());
  if (whole.siblings.size() > 1) {
    for (Sibling& sibling : whole.siblings)
      sibling.value.resize(std::min(sibling.value.size(), kShownBytesMax));
  }
  const std::string line = dump_line(whole, /*plain=*/true);
  const size_t shown = utf8_length(std::string_view(line).substr(0, kShownBytesMax));
  line_out(shown == line.size() ? line : line.substr(0, shown) + "…");
}

// Returns the number of entries.
Result<uint64_t> check_rows(LoadInput& input, const LoadVerb& verb) {
  constexpr uint64_t kEntriesShown = 3;
  uint64_t entries = 0;
  while (!verb.stop_on_error || input.refused() == 0) {
    const Result<std::optional<FileRow>> read = input.next();
    if (!read.ok()) return read.status();
    const std::optional<FileRow>& row = *read;
    if (!row) break;
    if (!row->fault.ok()) {
      input.refuse(row->lines, row->fault);
      input.write_rejected(row->text);
    }
    if (row->entry && !row->entry->values.empty() && entries++ < kEntriesShown) show_entry(*row->entry);
    input.show_progress();
  }
  if (Status status = input.check_some_row_was_good(); !status.ok()) return status;
  return entries;
}

std::string unchecked_note(const Status& why) {
  return "note: the rows are not checked against the bucket's settings and indexes: " + why.message();
}

Status check_indexes(Session& session, LoadInput& input) {
  const Result<Survey> survey = survey_of_bucket(session);
  if (!survey.ok()) return survey.status();
  for (const SurveyedBucket& bucket : survey->buckets) {
    if (bucket.settings.name == session.target().bucket) input.set_bucket(bucket.settings);
  }
  return {};
}

}  // namespace

int run_dry_load(const Target& target, const LoadVerb& verb) {
  const Result<std::unique_ptr<LoadInput>> opened = LoadInput::open(verb, SurveyedClock());
  if (!opened.ok()) return fail(opened.status());
  LoadInput& input = **opened;
  if (const Status status = input.open_rejected(/*append=*/false); !status.ok()) return fail(status);
  Result<Session> session = Session::open(target);
  const Status checks = session.ok() ? check_indexes(*session, input) : session.status();
  if (!checks.ok() && !target.bucket.empty()) input.say(unchecked_note(checks));
  const Result<uint64_t> entries = check_rows(input, verb);
  flush_out();
  if (!entries.ok()) {
    input.say(entries.status().to_string());
    return exit_code_of(entries.status());
  }
  const Status reported = input.report();
  input.say("checked " + input.summary(std::to_string(*entries) + " would be stored"));
  if (!reported.ok()) return fail(reported);
  return input.refused() == 0 ? kDone : kWrongUse;
}

int run_load(Session& session, const LoadVerb& verb) {
  const Result<BulkJob> job = begin_job(session);
  if (!job.ok()) return fail(job.status());
  const SurveyedClock clock(job->survey());
  const Result<RingOutline> ring = ring_outline(session.store(), session.target().timeout);
  if (!ring.ok()) return fail(ring.status());
  const Result<std::unique_ptr<LoadInput>> input = LoadInput::open(verb, clock);
  if (!input.ok()) return fail(input.status());
  (*input)->set_bucket(job->bucket().settings);
  return Load(session, verb, **input, *job, {ring->member_ids.begin(), ring->member_ids.end()}).run();
}

}  // namespace ringkv::tools
