#include "backup/restore/run_job.h"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "backup/restore/run_sizes.h"
#include "base/check.h"
#include "base/plants.h"
#include "base/requests/whole_key_codec.h"

namespace ringkv::backup {
namespace {

// The cluster may have far more keys in the range than the run has. The export then stops after so many
// pages, each with twice the run's keys, and the remaining keys go singly.
constexpr int kExportPagesMax = 3;

using KeyOrder = std::tuple<uint64_t, std::string_view>;

KeyOrder order_of(const SelectedKey& key) { return {key.token, key.whole.key}; }
KeyOrder order_of(const ExportedKey& key) { return {key.token, key.whole.key}; }

bool is_undecided(const RunJob::Key& key) { return key.job.action != RestoreAction::kWrite; }

}  // namespace

bool RunJob::has_room_for(const Key& key) const {
  return fits_into_run({.keys = keys_.size() + 1, .bytes = bytes_ + key.encoded.size()});
}

void RunJob::add(Key key) {
  CHECK(has_room_for(key));
  bytes_ += key.encoded.size();
  keys_.push_back(std::move(key));
}

void RunJob::sort() {
  const auto is_before = [](const Key& a, const Key& b) { return order_of(a.job.key) < order_of(b.job.key); };
  if (!std::is_sorted(keys_.begin(), keys_.end(), is_before))
    std::sort(keys_.begin(), keys_.end(), is_before);
}

bool RunJob::needs_export() const {
  if (planted(Plant::kRunOverwritesPresent)) return false;
  return std::any_of(keys_.begin(), keys_.end(), is_undecided);
}

// The range stays the same on all pages, because a cursor belongs to its range.
const ExportOptions& RunJob::next_export() {
  if (pages_ > 0) return export_;
  const auto compares = [](const Key& key) { return key.job.action == RestoreAction::kWriteIfDifferent; };
  const SelectedKey& first = keys_.front().job.key;
  export_ = {.bucket = first.bucket,
             .first_token = first.token,
             .last_token = keys_.back().job.key.token,
             .limit = static_cast<uint32_t>(2 * keys_.size()),
             .values = std::any_of(keys_.begin(), keys_.end(), compares),
             .all_acknowledged = true,
             .first_key = first.whole.key};
  return export_;
}

RunJob::Removed RunJob::on_page(const ExportPage& page) {
  export_.after = page.after;
  const bool is_last_page = ++pages_ == kExportPagesMax;
  std::unordered_map<std::string_view, const WholeKey*> found;
  for (const ExportedKey& exported : page.keys) found.emplace(exported.whole.key, &exported.whole);

  Removed removed;
  std::vector<Key> staying;
  for (Key& key : keys_) {
    Fate fate = Fate::kStays;
    if (is_undecided(key) && page.degraded.empty()) {
      const auto held = found.find(key.job.key.whole.key);
      const bool is_covered =
          page.after.empty() || (!page.keys.empty() && order_of(key.job.key) <= order_of(page.keys.back()));
      if (is_covered) fate = decide(key.job, held == found.end() ? nullptr : held->second);
    }
    if (fate == Fate::kStays && is_undecided(key) && (is_last_page || !page.degraded.empty()))
      fate = Fate::kSingle;
    if (fate == Fate::kStays) {
      staying.push_back(std::move(key));
    } else if (fate == Fate::kSingle) {
      removed.singles.push_back(std::move(key.job));
    } else {
      ++removed.skipped;
      removed.skipped_bytes += key.job.bytes;
    }
  }
  keys_ = std::move(staying);
  return removed;
}

// `found` is null if the cluster lacks the key.
RunJob::Fate RunJob::decide(KeyJob& job, const WholeKey* found) {
  const bool differs =
      job.action == RestoreAction::kWriteIfDifferent && found != nullptr && *found != job.key.whole;
  if (found == nullptr || differs) {
    job.action = RestoreAction::kWrite;
    return Fate::kStays;
  }
  return job.action == RestoreAction::kWriteUnlessConfirmed ? Fate::kSingle : Fate::kSkipped;
}

ClientPut RunJob::request() const {
  CHECK(!keys_.empty());
  std::vector<std::string_view> encoded;
  encoded.reserve(keys_.size());
  for (const Key& key : keys_) encoded.push_back(key.encoded);
  const SelectedKey& first = keys_.front().job.key;
  return {.bucket = first.bucket,
          .key = first.whole.key,
          .change = EncodedRun{encode_run(encoded)},
          .durability = Durability::kSynced,
          .primary = true,
          .ignore_size_limit = true};
}

bool RunJob::on_failure(const Status& why) {
  if (why.code() == StatusCode::kUnknownOutcome) {
    for (Key& key : keys_) key.job.may_be_applied = true;
  }
  return ++failures_ == 1;
}

std::vector<KeyJob> RunJob::take_singles() {
  std::vector<KeyJob> singles;
  for (Key& key : std::exchange(keys_, {})) singles.push_back(std::move(key.job));
  return singles;
}

}  // namespace ringkv::backup
