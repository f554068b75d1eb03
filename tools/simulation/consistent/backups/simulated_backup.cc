#include "tools/simulation/consistent/backups/simulated_backup.h"

#include <algorithm>

#include "backup/backup_requests.h"
#include "base/ring/token.h"
#include "base/text.h"

namespace ringkv::simulation {

SimulatedBackup::SimulatedBackup(CutReport cut, const Settings& settings)
    : cut_(std::move(cut)),
      options_{
          .bucket = settings.bucket.value_or(""), .limit = settings.page_keys, .cut = {cut_.id, cut_.keeper}},
      all_buckets_(!settings.bucket),
      is_incremental_(settings.parent != nullptr),
      survey_(backup::survey_of_cut(cut_.survey, settings.before, settings.bucket)),
      sources_{{cut_.id}} {
  if (is_incremental_) {
    plan_export(ScanSelection::Mode::kComparison, inherit(*settings.parent));
  } else {
    plan_export(ScanSelection::Mode::kRange, {});
  }
}

// Takes over the parent's lines that have not expired, and returns the fingerprints of all its lines.
std::vector<TokenFingerprint> SimulatedBackup::inherit(const SimulatedBackup& parent) {
  const backup::IncrementRules rules(parent.survey_.buckets, survey_.buckets, cut_.survey.now_ms);
  std::multimap<Token, const Keys::value_type*> by_token;
  for (const Keys::value_type& line : parent.keys_) by_token.emplace(line.second.token, &line);
  std::vector<TokenFingerprint> known;
  for (const auto& [token, line] : by_token) {
    rules.add_line(token, line->first.first, line->second.hash, known);
    if (!rules.has_expired(line->second.whole)) keys_.insert(*line);
  }
  return known;
}

void SimulatedBackup::plan_export(ScanSelection::Mode mode, std::vector<TokenFingerprint> listed) {
  ExportOptions options = options_;
  if (mode == ScanSelection::Mode::kTokens) {
    options.first_token = listed.front().token;
    options.last_token = listed.back().token;
  }
  exports_.push_back(
      backup::selected_export(options, std::make_shared<const ScanSelection>(ScanSelection{
                                           mode, all_buckets_, survey_.epoch, std::move(listed)})));
}

void SimulatedBackup::continue_in(const CutReport& other) {
  options_.cut = {other.id, other.keeper};
  for (ClientScan& scan : exports_) {
    scan.exported->cut = other.id;
    scan.exported->keeper = other.keeper;
  }
}

Status SimulatedBackup::take(const ClientReply& reply) {
  const Result<SelectedPage> page = backup::selected_page_from(reply);
  if (!page.ok()) return page.status();
  const auto& encoded = std::get<EncodedExport>(reply.body);
  sources_.cuts.insert(encoded.cut);
  has_degraded_page_ = has_degraded_page_ || !page->degraded.empty();
  keys_read_ += page->keys.size();
  for (size_t i = 0; i < page->keys.size(); ++i) {
    const auto is_its = [&](const SurveyedBucket& bucket) {
      return bucket.settings.name == page->buckets[i];
    };
    if (std::ranges::any_of(survey_.buckets, is_its))
      keys_[{page->buckets[i], page->keys[i].whole.key}] = page->keys[i];
  }
  exports_.front().after = page->after;
  if (page->after.empty()) exports_.pop_front();
  if (page->changed.empty()) return {};
  std::erase_if(
      keys_, [&](const auto& line) { return std::ranges::binary_search(page->changed, line.second.token); });
  std::vector<TokenFingerprint> listed;
  for (const Token token : page->changed) listed.push_back({token});
  plan_export(ScanSelection::Mode::kTokens, std::move(listed));
  return {};
}

std::optional<std::string> SimulatedBackup::value_of(const std::string& bucket,
                                                     const std::string& key) const {
  const auto found = keys_.find({bucket, key});
  if (found == keys_.end()) return std::nullopt;
  return found->second.whole.siblings.front().value;
}

std::optional<std::string> SimulatedBackup::difference_from(const SimulatedBackup& full,
                                                            const std::set<Partition>& agreed) const {
  for (const SimulatedBackup* one : {this, &full}) {
    const Keys& others = one == this ? full.keys_ : keys_;
    for (const auto& [name, key] : one->keys_) {
      if (!agreed.contains(partition_of(key.token, cut_.survey.partitions))) continue;
      const auto other = others.find(name);
      if (other != others.end() && other->second.whole == key.whole) continue;
      return cat("the key ", display_key(name.second), " of bucket ", display_key(name.first),
                 other != others.end() ? " differs in"
                 : one == this         ? " is not in"
                                       : " is only in",
                 " a full backup of the same cut");
    }
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
