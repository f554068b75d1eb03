#include "replication/replica/excerpt.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "storage/typed/state_reads.h"

namespace ringkv {

void make_excerpt(const ReplicaGet& get, ReplicaGetReply& reply) {
  if (get.reads.empty() || get.digest || get.with_floor || get.inspect) return;
  std::vector<Version>& versions = reply.record.versions;
  const auto has_bytes = [](const Version& version) { return !version.value.empty(); };
  if (std::none_of(versions.begin(), versions.end(), has_bytes)) return;
  if (std::any_of(versions.begin(), versions.end(), has_intent)) return;

  const Result<UpdateOutcome> outcome = read_joined(reply.record, get.reads, get.now_ms);
  if (!outcome.ok()) return;
  std::string excerpt = encode_outcome(*outcome);
  if (excerpt.size() > kExcerptBytesMax) return;
  reply.excerpt = std::move(excerpt);
  for (Version& version : versions) version.value = {};
}

}  // namespace ringkv
