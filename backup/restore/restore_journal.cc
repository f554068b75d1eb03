#include "backup/restore/restore_journal.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <utility>

#include "backup/clock_checks.h"
#include "backup/excluded_buckets.h"
#include "backup/format/file.h"
#include "base/ring/token.h"
#include "base/security/sha256.h"
#include "base/text.h"

namespace ringkv::backup {
namespace {

constexpr size_t kJournalBytesMax = size_t{1} << 20;
constexpr uint64_t kJournalLifetimeMs = uint64_t{24} * 3600 * 1000;

std::string journal_path(const RestoreOptions& options, const Manifest& manifest, uint64_t cluster_id) {
  if (options.progress_directory.empty()) return {};
  // No bucket has the name "*", and only the last part may contain a slash.
  std::string buckets = options.bucket.value_or("*");
  for (const std::string& name : in_order(options.excluded_buckets)) buckets += " " + name;
  const std::string identity =
      cat(cluster_id, "/", manifest.sha256, "/", buckets, "/", options.into.value_or("*"), "/",
          options.shift_expiry ? "shifted" : "", "/", options.prefix);
  return cat(options.progress_directory, "/restore-", sha256_of(identity).substr(0, 32), ".json");
}

uint64_t journal_tag_of(const std::string& bucket, const std::string& key) {
  return static_cast<uint64_t>(key_tag_of(bucket, key));
}

}  // namespace

RestoreJournal::RestoreJournal(const RestoreOptions& options, const Manifest& manifest, uint64_t cluster_id,
                               const BucketGenerations& buckets, const SurveyedClock& clock, uint32_t streams)
    : mode_(name_of(options.mode)),
      path_(journal_path(options, manifest, cluster_id)),
      may_change_(!path_.empty() && !options.dry_run),
      clock_(clock),
      streams_(streams) {
  if (options.shift_expiry)
    expiry_shift_ms_ = std::max(clock_.now_ms(), manifest.started_at_ms) - manifest.started_at_ms;
  if (!path_.empty()) load(buckets);
}

void RestoreJournal::load(const BucketGenerations& buckets) {
  const Result<std::string> text = read_file(path_, kJournalBytesMax);
  if (!text.ok()) return;
  try {
    const nlohmann::json saved = nlohmann::json::parse(*text);
    saved.at("partial").get_to(partial_);
    const auto saved_buckets = saved.at("buckets").get<BucketGenerations>();
    const auto keys_done = saved.at("keys_done").get<uint64_t>();
    const auto shift_ms = saved.at("expiry_shift_ms").get<uint64_t>();
    const auto saved_at_ms = saved.at("saved_at_ms").get<uint64_t>();
    if (saved.at("mode").get<std::string>() != mode_ || saved_at_ms + kJournalLifetimeMs < clock_.now_ms() ||
        lies_in_future(saved_at_ms, clock_.now_ms()) ||
        !std::includes(buckets.begin(), buckets.end(), saved_buckets.begin(), saved_buckets.end()))
      return;
    resumes_ = true;
    // With another number of streams, the keys come in another order.
    keys_done_ = saved.value("streams", uint32_t{0}) == streams_ ? keys_done : 0;
    expiry_shift_ms_ = shift_ms;
  } catch (const nlohmann::json::exception&) {
    resumes_ = false;
  }
}

void RestoreJournal::save() {
  if (!may_change_) return;
  const nlohmann::json saved = {{"mode", mode_},           {"saved_at_ms", clock_.now_ms()},
                                {"buckets", buckets_},     {"expiry_shift_ms", expiry_shift_ms_},
                                {"keys_done", keys_done_}, {"partial", partial_},
                                {"streams", streams_}};
  const std::filesystem::path folder = std::filesystem::path(path_).parent_path();
  std::error_code error;
  if (std::filesystem::create_directories(folder, error))
    std::filesystem::permissions(folder, std::filesystem::perms::owner_all, error);
  failure_ = error ? file_error("make", folder, error.value()) : replace_file(path_, saved.dump());
  if (failure_.ok()) failure_ = sync_folder(folder);
}

void RestoreJournal::begin(BucketGenerations buckets) {
  buckets_ = std::move(buckets);
  save();
}

void RestoreJournal::advance(uint64_t keys_done) {
  keys_done_ = std::max(keys_done_, keys_done);
  save();
}

bool RestoreJournal::is_partial(const std::string& bucket, const std::string& key) const {
  return !partial_.empty() && partial_.contains(journal_tag_of(bucket, key));
}

void RestoreJournal::note_partial(const std::string& bucket, const std::string& key) {
  partial_.insert(journal_tag_of(bucket, key));
}

void RestoreJournal::mark_partial(const std::string& bucket, const std::string& key) {
  if (partial_.insert(journal_tag_of(bucket, key)).second) save();
}

void RestoreJournal::note_complete(const std::string& bucket, const std::string& key) {
  if (!partial_.empty()) partial_.erase(journal_tag_of(bucket, key));
}

void RestoreJournal::remove() {
  std::error_code ignored;
  if (may_change_) std::filesystem::remove(path_, ignored);
}

}  // namespace ringkv::backup
