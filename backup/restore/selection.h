// The keys of a backup that a restore or a comparison works on, and where they belong in the cluster.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "backup/chain.h"
#include "ringkv/admin_reports.h"
#include "ringkv/whole_keys.h"

namespace ringkv::backup {

struct TokenSpan {
  uint64_t first = 0;  // The span includes both ends.
  uint64_t last = std::numeric_limits<uint64_t>::max();
};

struct Selection {
  std::map<std::string, std::string> buckets = {};  // from the name in the backup to the name in the cluster
  Separators separators = {};                       // of the cluster's buckets; aim_at() sets them
  std::string prefix = {};
  uint64_t expiry_shift_ms = 0;
  SurveyedClock clock = {};    // decides which values have expired
  size_t backups_skipped = 0;  // as for SliceReader
};

// Selects `bucket`, or else all buckets. INVALID_ARGUMENT if the backup has no such bucket.
Result<Selection> select_buckets(const Manifest& manifest, const std::optional<std::string>& bucket);

// The selected buckets with the backup's settings, under their names in the cluster.
std::vector<SurveyedBucket> target_buckets(const Manifest& manifest, const Selection& selection);

// Takes over the cluster's clock and separators. A bucket that the cluster lacks keeps the backup's
// separator.
void aim_at(const Survey& cluster, const Manifest& manifest, Selection& selection);

// Whether some selected keys have other tokens in the cluster than in the backup.
bool changes_tokens(const Chain& chain, const Selection& selection);

struct SelectedKey {
  std::string bucket;     // in the cluster
  uint64_t token = 0;     // in the cluster
  WholeKey whole;         // It has no siblings if all have expired, or if the key is gone.
  double share_done = 0;  // of the walk, 0 to 1
};

// Visits the selected keys whose tokens in the cluster lie in `span`. Their order is the same in every walk.
// The first error of `visit` ends the walk.
Status walk_selection(const Chain& chain, const Selection& selection, const TokenSpan& span,
                      const std::function<Status(SelectedKey)>& visit);
// Returns in how many parts a restore reads the backup. In token order, the keys that are under way together
// have the same owners, and other members are idle. But the files that the owners write then hardly overlap.
uint32_t streams_for(const Chain& chain, const RingInfo& ring);
// Visits all selected keys, from so many parts of the ring in turn. This order too is the same in every walk.
Status walk_selection_spread(const Chain& chain, const Selection& selection, uint32_t parts,
                             const std::function<Status(SelectedKey)>& visit);

void drop_expired_siblings(WholeKey& whole, const SurveyedClock& clock);

// The bytes of the key, its values and its entries.
uint64_t payload_bytes(const WholeKey& whole);

// Where `token` lies in `span`, from 0 to 1.
double share_of_span(const TokenSpan& span, uint64_t token);

// "bucket 'carts'" or "the default bucket".
std::string bucket_phrase(const std::string& name);

}  // namespace ringkv::backup
