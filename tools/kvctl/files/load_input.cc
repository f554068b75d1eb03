#include "tools/kvctl/files/load_input.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <functional>
#include <utility>

#include "ringkv/text.h"
#include "tools/common/private_stream.h"
#include "tools/common/units.h"
#include "tools/kvctl/session.h"

namespace ringkv::tools {
namespace {

constexpr size_t kWaitingFaultsMax = 1000;
constexpr size_t kFaultsInOneMessageMax = 5;

std::string input_name(const LoadVerb& verb) { return verb.file == "-" ? "standard input" : verb.file; }

// UTF-16 in the wrong byte order is valid text, so only the reader of the format fails.
std::string byte_order_hint(const LoadVerb& verb) {
  const std::string encoding = lower_case(verb.read.encoding.value_or(""));
  if (encoding != "utf-16" && encoding != "utf16") return "";
  return "; big-endian text without a byte order mark needs --encoding utf-16be";
}

// A load can be resumed only with the flags that it began with. Without any, the checksum is that of
// release 0.1.0, so its progress files stay valid.
uint64_t checksum_of_flags(const LoadVerb& verb) {
  const ReadOptions& read = verb.read;
  if (read == ReadOptions() && verb.key_prefix.empty() && !verb.ttl && !verb.last_sibling) return 0;
  const auto number = [](const auto& flag) { return flag ? std::to_string(static_cast<int>(*flag)) : ""; };
  std::string flags;
  for (const std::string& flag :
       {number(read.format), read.encoding.value_or(""), number(read.header), number(read.delimiter),
        read.key_field, read.value_field, std::string(read.whole_line ? "whole" : ""), verb.key_prefix,
        verb.ttl ? duration_text(*verb.ttl) : ""})
    flags += flag + '\0';
  for (const std::string& name : read.ignored_fields) flags += name + '\0';
  if (verb.last_sibling) flags += "last-sibling";
  return std::hash<std::string>()(flags);
}

Status repeat_of_guessed_key(const std::string& key) {
  return invalid_argument(
      "an earlier row has the key " + display_key(key) +
      " too, and the key's column is only a guess; name a unique column with --key-field, "
      "or name this one to let the last row of each key win");
}

void drop_expired_values(LoadEntry& entry, uint64_t now_ms) {
  for (size_t i = entry.expires_at_ms.size(); i-- > 0;) {
    if (entry.expires_at_ms[i] == 0 || entry.expires_at_ms[i] > now_ms) continue;
    entry.values.erase(entry.values.begin() + static_cast<std::ptrdiff_t>(i));
    entry.expires_at_ms.erase(entry.expires_at_ms.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

void keep_last_value(LoadEntry& entry) {
  if (entry.values.size() < 2) return;
  entry.values.erase(entry.values.begin(), entry.values.end() - 1);
  if (!entry.expires_at_ms.empty()) entry.expires_at_ms = {entry.expires_at_ms.back()};
}

Status check_siblings_fit(const LoadEntry& entry, const BucketInfo& bucket) {
  const std::vector<std::string>& values = entry.values;
  const bool values_differ =
      std::adjacent_find(values.begin(), values.end(), std::not_equal_to()) != values.end();
  if (!values_differ || bucket.conflict == "siblings") return {};
  return invalid_argument(
      "the row has siblings, but the bucket is " + bucket.conflict +
      " and holds one value for a key; merge them, or give --last-sibling to store only the last");
}

}  // namespace

Result<std::unique_ptr<LoadInput>> LoadInput::open(const LoadVerb& verb, const SurveyedClock& clock) {
  Result<std::unique_ptr<FileSource>> source = FileSource::open(verb.file);
  if (!source.ok()) return source.status();
  FileSource& file = **source;
  if (file.is_same_file(verb.rejected))
    return invalid_argument("--rejected names the file that is loaded; give it another file");
  Result<OpenedRows> rows = open_rows(*std::move(source), verb.file, verb.read);
  if (!rows.ok()) {
    return Status(rows.status().code(),
                  input_name(verb) + ": " + rows.status().message() + byte_order_hint(verb));
  }
  return std::make_unique<LoadInput>(verb, file, *std::move(rows), clock);
}

LoadInput::LoadInput(const LoadVerb& verb, FileSource& file, OpenedRows rows, const SurveyedClock& clock)
    : verb_(verb),
      name_(input_name(verb)),
      file_(file),
      rows_(std::move(rows)),
      clock_(clock),
      progress_(verb.dry_run ? "checked" : "loaded", file.size()),
      position_{.checksum = checksum_of_flags(verb)} {}

void LoadInput::set_bucket(const BucketInfo& bucket) {
  bucket_ = bucket;
  index_fit_.emplace(bucket, rows_.reader->description().starts_with("CSV with the delimiter ';'"));
}

Result<std::optional<FileRow>> LoadInput::next() {
  Result<std::optional<FileRow>> read = rows_.reader->next();
  if (!read.ok()) {
    return Status(read.status().code(),
                  name_ + ": after line " + std::to_string(position_.line) + ": " + read.status().message());
  }
  std::optional<FileRow>& row = *read;
  if (!row) return read;
  constexpr uint64_t kOddMultiplier = 0x9e3779b97f4a7c15;
  position_ = {.line = row->lines.last,
               .checksum = position_.checksum * kOddMultiplier + std::hash<std::string>()(row->text),
               .row = position_.row + 1,
               .first_line = row->lines.first};
  if (verb_.rejected.empty()) std::string().swap(row->text);  // It may be large.
  apply_flags(*row);
  return read;
}

void LoadInput::apply_flags(FileRow& row) {
  if (!row.entry) return;
  LoadEntry& entry = *row.entry;
  if (!entry.key.empty()) entry.key.insert(0, verb_.key_prefix);
  if (!entry.ttl && entry.expires_at_ms.empty()) entry.ttl = verb_.ttl;
  row.fault = check_entry(entry);
  if (row.fault.ok() && rows_.reader->has_guessed_key() && repeated_keys_.contains(entry.key))
    row.fault = repeat_of_guessed_key(entry.key);
  if (row.fault.ok()) row.fault = check_named_bucket(entry);
  drop_expired_values(entry, clock_.now_ms());
  if (verb_.last_sibling) keep_last_value(entry);
  if (row.fault.ok()) row.fault = check_siblings_fit(entry, bucket_);
  if (!row.fault.ok()) return row.entry.reset();
  tell_waiting();
  has_good_row_ = true;
  if (!entry.values.empty() && bucket_.ttl_ms != 0) apply_bucket_ttl(entry);
  if (!entry.values.empty() && index_fit_) index_fit_->add(entry, row.lines);
  if (!entry.values.empty()) return repeated_keys_.add(entry.key, row.lines);
  ++expired_;
  if (!repeated_keys_.contains(entry.key)) {
    // A removal on a guess could destroy a value that this load has not written.
    if (repeated_keys_.may_contain(entry.key)) ++expired_in_doubt_;
    return row.entry.reset();
  }
  // The later row wins although it has expired, so the value of the earlier row must go.
  repeated_keys_.add(entry.key, row.lines);
  entry = LoadEntry{entry.key, {}};
}

// All rows go into one bucket, where the keys of different buckets would replace each other.
Status LoadInput::check_named_bucket(const LoadEntry& entry) {
  if (!first_named_bucket_) first_named_bucket_ = entry.bucket;
  if (entry.bucket != *first_named_bucket_) names_several_buckets_ = true;
  if (!names_several_buckets_ || !repeated_keys_.may_contain(entry.key)) return {};
  return invalid_argument("the rows name different buckets but all go into one, and an earlier row " +
                          std::string(repeated_keys_.contains(entry.key) ? "has" : "may have") + " the key " +
                          display_key(entry.key) +
                          " too; split the file and load each part with its --bucket, or give --ignore-field "
                          "bucket to let the last row of each key win");
}

// A node gives the bucket's ttl to every put without a ttl, and to no import.
void LoadInput::apply_bucket_ttl(LoadEntry& entry) {
  if (entry.ttl) return;
  std::vector<uint64_t>& times = entry.expires_at_ms;
  if (times.empty() && entry.skips_bucket_ttl) {
    times.resize(entry.values.size());
    ++permanent_;
  }
  if (times.empty() && needs_import(entry))
    entry.ttl = std::min(std::chrono::milliseconds(static_cast<int64_t>(bucket_.ttl_ms)), kLoadTtlMax);
}

Status LoadInput::open_rejected(bool append) {
  if (verb_.rejected.empty()) return {};
  rejected_ = private_stream(verb_.rejected,
                             std::ios::binary | (append ? std::ios::app | std::ios::ate : std::ios::trunc));
  if (!rejected_) return invalid_argument(verb_.rejected + ": can't be written: " + std::strerror(errno));
  rejected_needs_heading_ = rejected_.tellp() <= 0;
  return {};
}

void LoadInput::write_rejected(const std::string& text) {
  if (!rejected_.is_open() || text.empty()) return;
  if (std::exchange(rejected_needs_heading_, false)) rejected_ << rows_.reader->heading();
  rejected_ << text << '\n' << std::flush;
}

void LoadInput::refuse(const LineRange& lines, const Status& why) {
  ++refused_;
  if (has_good_row_ || verb_.stop_on_error) return tell({lines, why});
  if (waiting_.size() < kWaitingFaultsMax) waiting_.push_back({lines, why});
}

void LoadInput::resume(uint64_t refused_earlier) {
  refused_ = refused_earlier;
  expired_ = 0;
  has_good_row_ = true;
}

void LoadInput::tell(const Fault& fault) {
  say(name_ + ": " + fault.lines.text() + ": " + fault.why.to_string());
}

void LoadInput::tell_waiting() {
  if (waiting_.empty()) return;
  for (const Fault& fault : waiting_) tell(fault);
  if (refused_ > waiting_.size()) {
    say(name_ + ": the next " + counted(refused_ - waiting_.size(), "row") + " after " +
        waiting_.back().lines.text() + " are bad too");
  }
  waiting_.clear();
}

// A whole JSON array may stand in one line.
Amount LoadInput::amount() const {
  if (position_.row > position_.line) return {position_.row, file_.bytes_read(), "row"};
  return {position_.line, file_.bytes_read()};
}

void LoadInput::show_progress() { progress_.update(amount()); }

void LoadInput::say(const std::string& message) {
  progress_.clear();
  complain(message);
}

Status LoadInput::check_some_row_was_good() const {
  if (waiting_.empty()) return {};
  std::vector<std::string> told;
  std::string faults;
  for (const Fault& fault : waiting_) {
    const std::string& why = fault.why.message();
    if (told.size() == kFaultsInOneMessageMax || std::ranges::contains(told, why)) continue;
    told.push_back(why);
    faults += ". In " + fault.lines.text() + ": " + why;
  }
  return {waiting_.front().why.code(), name_ + ": no row can be loaded (0 stored, " +
                                           std::to_string(refused_) + " refused) from " +
                                           rows_.reader->description() + faults + byte_order_hint(verb_)};
}

Status LoadInput::report() {
  tell_waiting();
  const std::string description = rows_.reader->description();
  if (description != "JSON lines" || rows_.encoding != "UTF-8")
    say("read " + name_ + " (" + rows_.encoding + ") as " + description);
  for (const std::string& remark : rows_.reader->remarks().texts()) say("warning: " + remark);
  if (const std::string repeats = repeated_keys_.warning(); !repeats.empty()) say("warning: " + repeats);
  for (const std::string& warning : index_fit_ ? index_fit_->warnings() : std::vector<std::string>())
    say("warning: " + warning);
  if (permanent_ > 0) {
    say("warning: the bucket has a ttl, but " + counted(permanent_, "row") +
        " will never expire, because of \"expires_at_ms\": 0 or as a dumped hash or set; --ttl gives such "
        "rows an expiry");
  }
  if (expired_in_doubt_ > 0) {
    say("warning: the file has too many keys to tell for " + counted(expired_in_doubt_, "expired row") +
        " whether an earlier row has the same key; the value of such a row stays");
  }
  if (!has_good_row_ && refused_ == 0) say("warning: " + name_ + " has no keys");
  if (!rejected_.is_open() || rejected_.good()) return {};
  return unavailable(verb_.rejected + ": writing failed, so it lacks some of the bad rows");
}

std::string LoadInput::summary(const std::string& stored) const {
  return progress_.summary(amount()) + "; " + stored + ", " + std::to_string(refused_) + " refused" +
         (expired_ == 0 ? "" : ", " + std::to_string(expired_) + " skipped because they have expired");
}

}  // namespace ringkv::tools
