#include "tools/simulation/consistent/backups/simulated_backup.h"

#include <algorithm>

#include "base/requests/whole_key_codec.h"
#include "base/ring/token.h"

namespace ringkv::simulation {

SimulatedBackup::SimulatedBackup(CutReport cut, Settings settings)
    : cut_(std::move(cut)), parent_(settings.parent), sources_{{cut_.id}} {
  settings.before.digests.resize(cut_.survey.partitions);
  survey_ = backup::survey_of_cut(cut_.survey, settings.before, std::nullopt);
  if (parent_ != nullptr) skip_unchanged(*parent_);
  for (const SurveyedBucket& bucket : survey_.buckets) {
    if (settings.buckets.contains(bucket.settings.name))
      plan_exports(bucket.settings.name, settings.page_keys);
  }
}

// An expiry changes no digest, and neither does a clock that goes back.
void SimulatedBackup::skip_unchanged(const SimulatedBackup& parent) {
  const Survey& now = cut_.survey;
  if (!sources_.trusts_digests(parent.sources_.is_one_moment()) || parent.cut_.survey.now_ms > now.now_ms)
    return;
  for (Partition partition = 0; partition < now.partitions; ++partition) {
    const std::string& digest = survey_.digests[partition];
    if (!digest.empty() && digest == parent.survey_.digests[partition]) skipped_.insert(partition);
  }
  for (const auto& [name, key] : parent.keys_) {
    const uint64_t expiry_ms = key.whole.siblings.front().expires_at_ms;
    if (expiry_ms != 0 && expiry_ms <= now.now_ms) skipped_.erase(partition_of(key.token, now.partitions));
  }
  for (const auto& [name, key] : parent.keys_) {
    if (skipped_.contains(partition_of(key.token, now.partitions))) keys_.emplace(name, key);
  }
}

// Each run of partitions that aren't skipped gets one export.
void SimulatedBackup::plan_exports(const std::string& bucket, uint32_t page_keys) {
  const uint32_t all = cut_.survey.partitions;
  for (Partition partition = 0; partition < all; ++partition) {
    if (skipped_.contains(partition)) continue;
    if (partition == 0 || skipped_.contains(partition - 1)) {
      const ExportRange range{.first_token = first_token_of(partition, all),
                              .all_acknowledged = true,
                              .allow_ordered = true,
                              .cut = cut_.id,
                              .keeper = cut_.keeper};
      exports_.push_back(
          {.bucket = bucket, .limit = page_keys, .values = parent_ == nullptr, .exported = range});
    }
    exports_.back().exported->last_token =
        partition + 1 == all ? UINT64_MAX : first_token_of(partition + 1, all) - 1;
  }
}

void SimulatedBackup::continue_in(const CutReport& other) {
  for (ClientScan& scan : exports_) {
    scan.exported->cut = other.id;
    scan.exported->keeper = other.keeper;
  }
}

const ExportedKey* SimulatedBackup::same_in_parent(const std::string& bucket, const ExportedKey& key) const {
  if (parent_ == nullptr) return nullptr;
  const auto found = parent_->keys_.find({bucket, key.whole.key});
  return found != parent_->keys_.end() && found->second.hash == key.hash ? &found->second : nullptr;
}

// An increment lists hashes until one differs from the parent's, and reads values from that page on.
Status SimulatedBackup::take(const ClientReply& reply) {
  if (!reply.status.ok()) return reply.status;
  const auto& encoded = std::get<EncodedExport>(reply.body);
  const Result<ExportPage> page = decode_export_page(encoded.bytes);
  if (!page.ok()) return page.status();
  sources_.cuts.insert(encoded.cut);
  sources_.partitions_with_intents.insert(encoded.partitions_with_intents.begin(),
                                          encoded.partitions_with_intents.end());
  sources_.clear_digests_with_intents(survey_.digests);
  ClientScan& scan = exports_.front();
  const auto is_new = [&](const ExportedKey& key) { return same_in_parent(scan.bucket, key) == nullptr; };
  if (!scan.values && std::any_of(page->keys.begin(), page->keys.end(), is_new)) {
    scan.values = true;
    return {};
  }
  for (const ExportedKey& key : page->keys)
    keys_[{scan.bucket, key.whole.key}] = is_new(key) ? key : *same_in_parent(scan.bucket, key);
  has_degraded_page_ = has_degraded_page_ || !page->degraded.empty();
  scan.after = page->after;
  if (scan.after.empty()) exports_.pop_front();
  return {};
}

std::optional<std::string> SimulatedBackup::value_of(const std::string& bucket,
                                                     const std::string& key) const {
  const auto found = keys_.find({bucket, key});
  if (found == keys_.end()) return std::nullopt;
  return found->second.whole.siblings.front().value;
}

}  // namespace ringkv::simulation
