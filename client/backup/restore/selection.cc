#include "client/backup/restore/selection.h"

#include <set>
#include <utility>

#include "base/text.h"
#include "client/backup/format/slice_reader.h"

namespace ringkv::backup {
namespace {

// The selected buckets whose keys have other tokens in the cluster, because the name or the separator
// differs.
std::set<std::string> moved_buckets(const Chain& chain, const Selection& selection) {
  const Separators backed_up = chain.separators();
  std::set<std::string> moved;
  for (const auto& [source, target] : selection.buckets) {
    if (source != target || backed_up.of(source) != selection.separators.of(target)) moved.insert(source);
  }
  return moved;
}

void shift_expiry(WholeKey& whole, uint64_t shift_ms) {
  for (Sibling& sibling : whole.siblings) {
    if (sibling.expires_at_ms != 0) sibling.expires_at_ms += shift_ms;
  }
}

}  // namespace

Result<Selection> select_buckets(const Manifest& manifest, const std::optional<std::string>& bucket) {
  Selection selection;
  for (const SurveyedBucket& one : manifest.buckets) {
    const std::string& name = one.settings.name;
    if (!bucket || *bucket == name) selection.buckets[name] = name;
  }
  if (!bucket || !selection.buckets.empty()) return selection;
  return invalid_argument(
      cat("backup ", manifest.id, " has no ", bucket->empty() ? "default bucket" : bucket_phrase(*bucket),
          manifest.bucket ? cat("; it holds only ", bucket_phrase(*manifest.bucket)) : std::string()));
}

std::vector<SurveyedBucket> target_buckets(const Manifest& manifest, const Selection& selection) {
  std::vector<SurveyedBucket> buckets;
  for (const SurveyedBucket& backed_up : manifest.buckets) {
    const auto names = selection.buckets.find(backed_up.settings.name);
    if (names != selection.buckets.end()) buckets.emplace_back(backed_up).settings.name = names->second;
  }
  return buckets;
}

void aim_at(const Survey& cluster, const Manifest& manifest, Selection& selection) {
  selection.clock = SurveyedClock(cluster);
  selection.separators.add(target_buckets(manifest, selection));
  selection.separators.add(cluster.buckets);
}

Status walk_selection(const Chain& chain, const Selection& selection, const TokenSpan& span,
                      const std::function<Status(SelectedKey)>& visit) {
  const std::set<std::string> moved = moved_buckets(chain, selection);
  const TokenSpan read = moved.empty() ? span : TokenSpan{};
  for (uint32_t slice = slice_of(read.first); slice <= slice_of(read.last); ++slice) {
    SliceReader reader(chain, slice, selection.backups_skipped);
    while (const LineHead* head = reader.next()) {
      const Position& at = head->position;
      const auto names = selection.buckets.find(at.bucket);
      if (names == selection.buckets.end() || !at.key.starts_with(selection.prefix)) continue;
      const uint64_t token =
          moved.contains(at.bucket) ? selection.separators.token_of(names->second, at.key) : at.token;
      if (token < span.first || token > span.last) continue;
      const double share_done = share_of_span(read, at.token);
      Result<WholeKey> whole = head->is_gone() ? WholeKey{.key = at.key} : reader.read_value();
      if (!whole.ok()) return whole.status();
      shift_expiry(*whole, selection.expiry_shift_ms);
      drop_expired_siblings(*whole, selection.clock);
      if (Status status = visit({names->second, token, *std::move(whole), share_done}); !status.ok())
        return status;
    }
    if (!reader.status().ok()) return reader.status();
  }
  return {};
}

void drop_expired_siblings(WholeKey& whole, const SurveyedClock& clock) {
  std::erase_if(whole.siblings, [&clock](const Sibling& sibling) {
    return sibling.expires_at_ms != 0 && sibling.expires_at_ms <= clock.now_ms();
  });
}

uint64_t payload_bytes(const WholeKey& whole) {
  uint64_t bytes = whole.key.size();
  for (const Sibling& sibling : whole.siblings) bytes += sibling.value.size();
  for (const ValueEntry& entry : whole.entries) bytes += entry.name.size() + entry.value.size();
  return bytes;
}

double share_of_span(const TokenSpan& span, uint64_t token) {
  return static_cast<double>(token - span.first) / (static_cast<double>(span.last - span.first) + 1);
}

std::string bucket_phrase(const std::string& name) {
  return name.empty() ? "the default bucket" : "bucket " + display_key(name);
}

}  // namespace ringkv::backup
