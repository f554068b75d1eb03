#include "node/bucket_declaration.h"

#include <string>

#include "base/requests/admin_requests.h"
#include "replication/topology/ring_edits.h"

namespace ringkv {

std::optional<Status> answer_to_declaration(const Principal& principal, const ClientRequest& request,
                                            const RingDescription& ring) {
  const auto* create = get_body_if<ClientCreateBucket>(&request.body);
  const auto* change = get_body_if<ClientChangeBucket>(&request.body);
  if ((create == nullptr && change == nullptr) || principal.has(Role::kAdmin)) return std::nullopt;
  const std::string& name = create != nullptr ? create->bucket.name : change->name;
  if (!principal.has(Role::kRead, name) || ring.find_bucket(name) == nullptr) return std::nullopt;
  if (create != nullptr) return new_bucket(create->bucket)(ring).status();
  const Result<RingDescription> changed = changed_bucket(name, change->change)(ring);
  return changed.ok() && changed->buckets == ring.buckets ? std::optional(Status()) : std::nullopt;
}

}  // namespace ringkv
