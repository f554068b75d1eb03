#include "backup/restore/selection.h"

#include <algorithm>
#include <deque>
#include <numeric>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "backup/format/slice_reader.h"
#include "base/text.h"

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
    if (sibling.expires_at_ms == 0) continue;
    sibling.expires_at_ms = std::min(sibling.expires_at_ms, kExpiryMsMax - shift_ms) + shift_ms;
  }
}

// Reads the selected keys of some neighbouring slices whose tokens in the cluster lie in `span`.
class SelectionReader {
 public:
  SelectionReader(const Chain& chain, const Selection& selection, const TokenSpan& span, uint32_t first_slice,
                  uint32_t last_slice)
      : chain_(chain),
        selection_(selection),
        moved_(moved_buckets(chain, selection)),
        span_(span),
        slice_(first_slice),
        last_slice_(last_slice) {}

  // Returns nothing at the end. `share_done` is left to the caller.
  Result<std::optional<SelectedKey>> next() {
    for (; slice_ <= last_slice_; ++slice_) {
      if (!reader_) reader_.emplace(chain_, slice_, selection_.backups_skipped);
      while (const LineHead* head = reader_->next()) {
        const SortKey& at = head->position;
        const auto names = selection_.buckets.find(at.bucket);
        if (names == selection_.buckets.end() || !at.key.starts_with(selection_.prefix)) continue;
        const uint64_t token =
            moved_.contains(at.bucket) ? selection_.separators.token_of(names->second, at.key) : at.token;
        if (token < span_.first || token > span_.last) continue;
        reached_ = at.token;
        Result<WholeKey> whole = head->is_gone() ? WholeKey{.key = at.key} : reader_->read_value();
        if (!whole.ok()) return whole.status();
        shift_expiry(*whole, selection_.expiry_shift_ms);
        drop_expired_siblings(*whole, selection_.clock);
        return std::optional(SelectedKey{names->second, token, *std::move(whole)});
      }
      if (!reader_->status().ok()) return reader_->status();
      reader_.reset();
    }
    return std::optional<SelectedKey>();
  }

  // The token that the last key has in the backup.
  uint64_t reached() const { return reached_; }

 private:
  const Chain& chain_;
  const Selection& selection_;
  const std::set<std::string> moved_;
  const TokenSpan span_;
  uint32_t slice_;
  const uint32_t last_slice_;
  std::optional<SliceReader> reader_;
  uint64_t reached_ = 0;
};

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

bool changes_tokens(const Chain& chain, const Selection& selection) {
  return !moved_buckets(chain, selection).empty();
}

Status walk_selection(const Chain& chain, const Selection& selection, const TokenSpan& span,
                      const std::function<Status(SelectedKey)>& visit) {
  const TokenSpan read = changes_tokens(chain, selection) ? TokenSpan{} : span;
  SelectionReader reader(chain, selection, span, slice_of(read.first), slice_of(read.last));
  while (true) {
    Result<std::optional<SelectedKey>> key = reader.next();
    if (!key.ok() || !*key) return key.status();
    (*key)->share_done = share_of_span(read, reader.reached());
    if (Status status = visit(**std::move(key)); !status.ok()) return status;
  }
}

// Each stream has a file of each backup open, so a long chain is read in fewer streams.
uint32_t streams_for(const Chain& chain, const RingInfo& ring) {
  constexpr size_t kOpenFilesMax = 32;
  uint32_t streams = ring.members.size() <= ring.replicas ? 1 : 4;
  while (streams > 1 && streams * chain.manifests.size() > kOpenFilesMax) streams /= 2;
  return streams;
}

Status walk_selection_spread(const Chain& chain, const Selection& selection, uint32_t parts,
                             const std::function<Status(SelectedKey)>& visit) {
  const uint32_t slices = kSlices / parts;
  std::deque<SelectionReader> readers;
  for (uint32_t part = 0; part < parts; ++part)
    readers.emplace_back(chain, selection, TokenSpan{}, part * slices, (part + 1) * slices - 1);
  std::vector<double> shares_done(parts);  // of the whole ring
  for (bool has_found = true; std::exchange(has_found, false);) {
    for (uint32_t part = 0; part < parts; ++part) {
      Result<std::optional<SelectedKey>> key = readers[part].next();
      if (!key.ok()) return key.status();
      const double start = static_cast<double>(part) / parts;
      shares_done[part] = *key ? share_of_span({}, readers[part].reached()) - start : 1.0 / parts;
      if (!*key) continue;
      has_found = true;
      (*key)->share_done = std::accumulate(shares_done.begin(), shares_done.end(), 0.0);
      if (Status status = visit(**std::move(key)); !status.ok()) return status;
    }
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
