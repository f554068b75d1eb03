#include "tools/kvctl/dump_omissions.h"

#include <algorithm>
#include <chrono>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/common/units.h"

namespace ringkv::tools {
namespace {

std::string bucket_label(const std::string& name) {
  return name.empty() ? "the default bucket" : "bucket " + display_key(name);
}

// The settings that differ from the defaults, as flags of `kvctl bucket create`.
std::string bucket_flags(const BucketInfo& bucket) {
  std::string flags;
  if (bucket.conflict != BucketInfo().conflict) flags += " --conflict " + bucket.conflict;
  if (bucket.r != 0) flags += " --r " + std::to_string(bucket.r);
  if (bucket.w != 0) flags += " --w " + std::to_string(bucket.w);
  if (bucket.ttl_ms != 0) flags += " --ttl " + duration_text(std::chrono::milliseconds(bucket.ttl_ms));
  return flags;
}

}  // namespace

void DumpOmissions::note(const ScanEntry& entry) {
  if (entry.expires_at_ms == 0) return;
  if (expiring_++ == 0 || entry.expires_at_ms < first_expiry_ms_) {
    first_to_expire_ = entry.key;
    first_expiry_ms_ = entry.expires_at_ms;
  }
  last_expiry_ms_ = std::max(last_expiry_ms_, entry.expires_at_ms);
}

std::vector<std::string> DumpOmissions::warnings() const {
  std::vector<std::string> warnings;
  std::string others;
  for (const BucketInfo& bucket : buckets_) {
    if (bucket.name != dumped_) {
      others += (others.empty() ? "" : ", ") + bucket_label(bucket.name);
    } else if (const std::string flags = bucket_flags(bucket); !flags.empty()) {
      warnings.push_back("this dump leaves out the settings of " + bucket_label(dumped_) + ":" + flags);
    }
  }
  if (!others.empty())
    warnings.push_back("this dump leaves out " + others + "; dump each bucket with --bucket NAME");
  if (expiring_ == 0) return warnings;
  warnings.push_back("this dump leaves out the expiry times (ttl) of " + counted(expiring_, "key") + ": " +
                     display_key(first_to_expire_) + " expires at " + utc_text(first_expiry_ms_) +
                     (expiring_ == 1 ? "" : ", the last one at " + utc_text(last_expiry_ms_)) +
                     ". A loaded value expires only by the ttl of its bucket, counted from the load");
  return warnings;
}

}  // namespace ringkv::tools
