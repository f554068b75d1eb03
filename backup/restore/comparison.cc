// Compares a backup with the live keys of a cluster.
#include <utility>

#include "backup/backup_choice.h"
#include "backup/bucket_walk.h"
#include "backup/excluded_buckets.h"
#include "backup/restore/key_indexer.h"
#include "ringkv/backup.h"

namespace ringkv::backup {
namespace {

class ClusterComparison {
 public:
  // `buckets` are those of the cluster that take part.
  ClusterComparison(Store& store, const ComparisonOptions& options, const Chain& chain, Selection selection,
                    std::vector<SurveyedBucket> buckets, ComparisonReport& report)
      : store_(store),
        options_(options),
        chain_(chain),
        selection_(std::move(selection)),
        buckets_(std::move(buckets)),
        spans_(KeyIndex::spans_for(chain)),
        report_(report) {}

  Status run() {
    KeyIndexer indexer(chain_, selection_, spans_, options_.on_progress);
    for (const TokenSpan& span : spans_) {
      Result<KeyIndex> index = indexer.next();
      if (!index.ok()) return index.status();
      for (const SurveyedBucket& bucket : buckets_) {
        if (Status status = compare_bucket(bucket.settings.name, span, *index); !status.ok()) return status;
        ++parts_done_;
      }
      if (Status status = find_missing(span, *index); !status.ok()) return status;
    }
    return {};
  }

 private:
  using Kind = KeyDifference::Kind;

  Status compare_bucket(const std::string& bucket, const TokenSpan& span, KeyIndex& index) {
    const ExportOptions keys{
        .bucket = bucket, .first_token = span.first, .last_token = span.last, .timeout = options_.timeout};
    const auto parts = static_cast<double>(spans_.size() * buckets_.size());
    const Result<std::string> degraded = walk_bucket(store_, keys, [&](ExportedKey found) {
      progress_ = {progress_.phase, progress_.keys + 1, progress_.bytes + payload_bytes(found.whole),
                   (parts_done_ + share_of_span(span, found.token)) / parts};
      drop_expired_siblings(found.whole, selection_.clock);
      if (!found.whole.siblings.empty()) compare_key(bucket, found, index);
      return show_progress();
    });
    if (!degraded.ok() || degraded->empty()) return degraded.status();
    return unavailable("too few members are up to compare the cluster with a backup: " + *degraded);
  }

  void compare_key(const std::string& bucket, const ExportedKey& found, KeyIndex& index) {
    KeyIndex::Entry* entry = index.find(found.token, bucket, found.whole.key);
    if (entry == nullptr) return note(report_.extra, {Kind::kExtra, bucket, found.whole.key});
    entry->is_seen = true;
    if (entry->content_hash == content_hash_of(found.whole)) {
      ++report_.equal;
    } else if (!entry->is_outdated(selection_.clock.now_ms())) {
      note(report_.different, {Kind::kDifferent, bucket, found.whole.key});
    }
  }

  // The index has no keys, only their hashes, so this reads the backup again.
  Status find_missing(const TokenSpan& span, KeyIndex& index) {
    if (!index.has_unseen()) return {};
    return walk_selection(chain_, selection_, span, [&](const SelectedKey& key) {
      const KeyIndex::Entry* entry = index.find(key.token, key.bucket, key.whole.key);
      if (entry != nullptr && !entry->is_seen && !key.whole.siblings.empty())
        note(report_.missing, {Kind::kMissing, key.bucket, key.whole.key});
      return show_progress();
    });
  }

  void note(uint64_t& count, KeyDifference difference) {
    ++count;
    if (report_.first.size() < kNamedDifferencesMax) report_.first.push_back(std::move(difference));
  }

  Status show_progress() const {
    return !options_.on_progress || options_.on_progress(progress_) ? Status() : stopped_by_caller();
  }

  Store& store_;
  const ComparisonOptions& options_;
  const Chain& chain_;
  const Selection selection_;
  const std::vector<SurveyedBucket> buckets_;
  const std::vector<TokenSpan> spans_;
  ComparisonReport& report_;

  BackupProgress progress_{.phase = "comparing"};
  double parts_done_ = 0;  // A part is one span of one bucket.
};

Status compare_chain(Store& store, const Chain& chain, const ComparisonOptions& options,
                     ComparisonReport& report) {
  const std::optional<std::string> bucket = options.bucket ? options.bucket : chain.newest().bucket;
  Result<Selection> selection = select_buckets(chain.newest(), bucket);
  if (!selection.ok()) return selection.status();
  Result<Survey> survey = WholeKeys(store).survey(
      {.all_buckets = !bucket, .bucket = bucket.value_or(""), .timeout = options.timeout});
  if (!survey.ok()) return survey.status();
  leave_out(chain.newest().excluded_buckets, survey->buckets);
  aim_at(*survey, chain.newest(), *selection);
  return ClusterComparison(store, options, chain, *std::move(selection), std::move(survey->buckets), report)
      .run();
}

}  // namespace
}  // namespace ringkv::backup

namespace ringkv {

std::string_view name_of(KeyDifference::Kind kind) {
  switch (kind) {
    case KeyDifference::Kind::kMissing:
      return "missing";
    case KeyDifference::Kind::kDifferent:
      return "different";
    case KeyDifference::Kind::kExtra:
      return "extra";
  }
  return "unknown";
}

Result<ComparisonReport> compare_backup(Store& store, const std::string& directory,
                                        const ComparisonOptions& options) {
  const auto opened = backup::Directory::open(directory, backup::Directory::Access::kRead);
  if (!opened.ok()) return opened.status();
  // This machine's clock has to do here, because only the backup tells which bucket the login may survey.
  const Result<std::string> id =
      backup::choose_backup(*opened, {options.id, options.bucket, SurveyedClock().now_ms()});
  if (!id.ok()) return id.status();
  Result<VerifyReport> verified = backup::verify_chain(*opened, *id, options.on_progress);
  if (!verified.ok()) return verified.status();
  ComparisonReport report{.verified = *std::move(verified)};
  if (!report.verified.damage.empty()) return report;
  const Result<backup::Chain> chain = backup::read_chain(*opened, *id);
  if (!chain.ok()) return chain.status();
  if (!chain->damage.empty()) return corruption("backup " + *id + " has changed since it was verified");
  if (Status status = backup::compare_chain(store, *chain, options, report); !status.ok()) return status;
  return report;
}

}  // namespace ringkv
