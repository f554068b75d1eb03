#include "replication/topology/secret_rotation.h"

#include <utility>

#include "base/text.h"
#include "replication/topology/member_tables.h"
#include "replication/topology/ring_access.h"

namespace ringkv {

RingEdit second_authority_of_secret(std::string certificate, std::vector<std::string> listed) {
  return [certificate = std::move(certificate),
          listed = std::move(listed)](const RingDescription& ring) -> Result<RingDescription> {
    const std::vector<std::string> now = ring.security.authority_certificates();
    if (now != listed && now.back() != certificate)
      return unavailable("the cluster's CAs have changed meanwhile: see `kvctl tls status`");
    return second_authority(certificate)(ring);
  };
}

RingEdit finished_rotation_of_secret(std::string certificate, std::vector<Member> surveyed) {
  return [certificate = std::move(certificate),
          surveyed = std::move(surveyed)](const RingDescription& ring) -> Result<RingDescription> {
    if (ring.security.authorities.front().certificate == certificate) return ring;
    for (const Member& member : ring.members) {
      const Member* known = find_in(surveyed, member.name);
      if (known == nullptr || known->disk != member.disk)
        return unavailable(
            cat(member.name, " has joined meanwhile, so the rotation was not finished: try again"));
    }
    if (ring.plan && !ring.waiting.empty()) {
      return forbidden(
          "the rotation was not finished, because a plan is drafted while nodes wait to join: commit or "
          "cancel it "
          "first");
    }
    Result<RingDescription> next = finished_rotation(certificate)(ring);
    if (next.ok()) next->waiting.clear();
    return next;
  };
}

}  // namespace ringkv
