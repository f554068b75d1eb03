#include "base/ring/features_in_use.h"

#include "base/ring/sites.h"

namespace ringkv {

RingDescription with_features_in_use(RingDescription ring) {
  ring.features.merge(standard_features());
  if (ring.has_consistent_bucket()) ring.features.insert(kConsistentBucketsFeature);
  if (uses_sites(ring)) ring.features.insert(kSitesFeature);
  if (ring.security.is_on()) ring.features.insert(kTlsFeature);
  return ring;
}

}  // namespace ringkv
