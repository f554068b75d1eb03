#include "tools/kvctl/files/dump_omissions.h"

#include <chrono>

#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/text/index_text.h"

namespace ringkv::tools {
namespace {

// The settings that differ from the defaults, as flags of `kvctl bucket create`.
std::string bucket_flags(const BucketInfo& bucket) {
  std::string flags;
  if (bucket.conflict != BucketInfo().conflict) flags += " --conflict " + bucket.conflict;
  if (bucket.r != 0) flags += " --r " + std::to_string(bucket.r);
  if (bucket.w != 0) flags += " --w " + std::to_string(bucket.w);
  if (bucket.ttl_ms != 0) flags += " --ttl " + duration_text(std::chrono::milliseconds(bucket.ttl_ms));
  if (!bucket.separator.empty()) flags += " --separator " + display_key(bucket.separator);
  if (bucket.max_bytes != 0) flags += " --max-size " + size_text(bucket.max_bytes);
  return flags;
}

}  // namespace

std::vector<std::string> dump_omissions(const std::vector<BucketInfo>& buckets, const std::string& dumped) {
  std::vector<std::string> warnings;
  std::string others;
  for (const BucketInfo& bucket : buckets) {
    if (bucket.name != dumped) {
      others += (others.empty() ? "" : ", ") + bucket_in_words(bucket.name);
      continue;
    }
    if (const std::string flags = bucket_flags(bucket); !flags.empty())
      warnings.push_back("this dump leaves out the settings of " + bucket_in_words(dumped) + ":" + flags);
    for (const auto& [name, fields] : bucket.indexes) {
      warnings.push_back("this dump leaves out " + index_in_words(dumped, name) + ":");
      for (const std::string& field : fields) warnings.back() += " --field " + display_key(field);
    }
  }
  if (!others.empty())
    warnings.push_back("this dump leaves out " + others + "; dump each bucket with --bucket NAME");
  return warnings;
}

}  // namespace ringkv::tools
