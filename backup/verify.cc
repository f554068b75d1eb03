// Verifies a backup without a cluster.
#include <algorithm>
#include <set>

#include "backup/backup_choice.h"
#include "backup/catalog.h"
#include "backup/chain.h"
#include "backup/format/checksums.h"
#include "backup/format/slice_digest.h"
#include "backup/format/slice_reader.h"
#include "base/text.h"

namespace ringkv {
namespace backup {
namespace {

// Reads the lines of a chain whose manifests are intact.
class ContentCheck {
 public:
  ContentCheck(const Chain& chain, const BackupProgressCallback& on_progress,
               const std::optional<std::string>& bucket)
      : chain_(chain),
        on_progress_(on_progress),
        keys_total_(info_of(chain.newest()).keys),
        bucket_(bucket) {}

  // Fails only for other reasons than damage.
  Status check(uint32_t slice, std::vector<BackupDamage>& damage) {
    SliceReader reader(chain_, slice);
    SliceDigest digest;
    uint64_t skipped = 0;
    while (const LineHead* head = reader.next()) {
      const bool is_skipped = bucket_ && head->position.bucket != *bucket_;
      const Result<WholeKey> whole = is_skipped ? WholeKey() : reader.read_value();
      if (!whole.ok()) break;
      skipped += is_skipped ? 1 : 0;
      if (!is_skipped) digest.add(head->position.bucket, *whole);
      if (!count(*whole)) return stopped_by_caller();
    }
    const SliceState found = digest.finish();
    const SliceState& recorded = chain_.newest().slices.at(slice).state;
    if (!reader.status().ok()) {
      if (reader.status().code() != StatusCode::kCorruption) return reader.status();
      damage.push_back(reader.damage());
    } else if (found.keys + skipped != recorded.keys || (skipped == 0 && found.digest != recorded.digest)) {
      damage.push_back({chain_.newest().id + "/manifest.json",
                        cat("its content digest and its count of ", recorded.keys, " keys don't match the ",
                            found.keys + skipped, " keys in the chain's files ",
                            file_name_of(slice, chain_.newest().format()))});
    }
    return {};
  }

 private:
  // Returns false if the caller wants to stop.
  bool count(const WholeKey& whole) {
    const uint64_t before = bytes_;
    bytes_ += whole.key.size();
    for (const Sibling& sibling : whole.siblings) bytes_ += sibling.value.size();
    for (const ValueEntry& entry : whole.entries) bytes_ += entry.name.size() + entry.value.size();
    const bool is_due = ++keys_ % 4096 == 0 || before >> 20 != bytes_ >> 20;
    if (!is_due || !on_progress_) return true;
    return on_progress_({"verifying", keys_, bytes_,
                         static_cast<double>(keys_) / static_cast<double>(std::max(keys_total_, keys_))});
  }

  const Chain& chain_;
  const BackupProgressCallback& on_progress_;
  const uint64_t keys_total_;
  const std::optional<std::string>& bucket_;
  uint64_t keys_ = 0;
  uint64_t bytes_ = 0;
};

std::vector<std::string> backups_that_need(const std::string& file,
                                           const std::vector<CatalogEntry>& catalog) {
  std::set<std::string> spoiled = {file.substr(0, file.find('/'))};
  std::vector<std::string> ids;
  for (const CatalogEntry& entry : catalog) {
    if (!spoiled.contains(entry.info.id) && !spoiled.contains(entry.info.parent)) continue;
    spoiled.insert(entry.info.id);
    ids.push_back(entry.info.id);
  }
  return ids;
}

Result<std::vector<BackupDamage>> find_damage(const Directory& directory, const Chain& chain,
                                              const BackupProgressCallback& on_progress,
                                              const Thoroughness& thoroughness) {
  Result<std::vector<BackupDamage>> damage = check_checksums(directory, chain, on_progress);
  if (!damage.ok() || !chain.damage.empty() || !thoroughness.reads_lines) return damage;
  ContentCheck content(chain, on_progress, thoroughness.bucket);
  for (uint32_t slice = 0; slice < kSlices; ++slice) {
    const auto is_of_slice = [&](const BackupDamage& one) {
      return one.file.ends_with(file_name_of(slice, chain.newest().format()));
    };
    if (std::any_of(damage->begin(), damage->end(), is_of_slice)) continue;
    if (Status status = content.check(slice, *damage); !status.ok()) return status;
  }
  return damage;
}

}  // namespace

Result<VerifyReport> verify_chain(const Directory& directory, const std::string& id,
                                  const BackupProgressCallback& on_progress,
                                  const Thoroughness& thoroughness) {
  const Result<Chain> chain = read_chain(directory, id);
  if (!chain.ok()) return chain.status();
  Result<std::vector<BackupDamage>> damage = find_damage(directory, *chain, on_progress, thoroughness);
  if (!damage.ok()) return damage.status();
  VerifyReport report{.backup = chain->manifests.empty() ? BackupInfo{id} : info_of(chain->newest()),
                      .damage = *std::move(damage)};
  for (const Manifest& manifest : chain->manifests) {
    report.chain.push_back(manifest.id);
    report.bytes += info_of(manifest).bytes_written;
    ++report.files;
    for (const auto& [index, slice] : manifest.slices) report.files += slice.file ? 1 : 0;
  }
  if (report.damage.empty()) return report;
  const Result<std::vector<CatalogEntry>> catalog = read_catalog(directory);
  if (!catalog.ok()) return catalog.status();
  for (BackupDamage& one : report.damage) one.spoils = backups_that_need(one.file, *catalog);
  return report;
}

Result<Chain> verified_chain(const Directory& directory, const std::string& id,
                             const BackupProgressCallback& on_progress, const Thoroughness& thoroughness) {
  const Result<VerifyReport> report = verify_chain(directory, id, on_progress, thoroughness);
  if (Status status = report.ok() ? report->status() : report.status(); !status.ok()) return status;
  Result<Chain> chain = read_chain(directory, id);
  if (chain.ok() && !chain->damage.empty()) return VerifyReport{{id}, {}, 0, 0, chain->damage}.status();
  return chain;
}

}  // namespace backup

Status VerifyReport::status() const {
  if (damage.empty()) return {};
  std::string message = cat("the backup ", backup.id, " is damaged:");
  for (const BackupDamage& one : damage) {
    message += cat("\n  ", one.file, ": ", one.fault);
    for (const std::string& id : one.spoils)
      message += (&id == &one.spoils.front() ? "; this spoils " : ", ") + id;
  }
  return corruption(std::move(message));
}

Result<VerifyReport> verify_backup(const std::string& directory, const VerifyOptions& options) {
  const Result<backup::Directory> opened =
      backup::Directory::open(directory, backup::Directory::Access::kRead);
  if (!opened.ok()) return opened.status();
  const Result<std::string> id = opened->choose(options.id);
  if (!id.ok()) return id.status();
  Result<VerifyReport> report =
      backup::verify_chain(*opened, *id, options.on_progress, {.reads_lines = !options.checksums_only});
  if (!report.ok() || !options.id.empty()) return report;
  const Result<std::vector<std::string>> others = backup::unverified_series(*opened);
  if (!others.ok()) return others.status();
  report->backup.warnings.insert(report->backup.warnings.end(), others->begin(), others->end());
  return report;
}

}  // namespace ringkv
