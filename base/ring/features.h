// Features let a release add a kind of peer message or a stored format while nodes of the previous release
// are still running (docs/internals/ring-changes.md).
//
// A node lists the features of its build in its greetings. The ring lists those that the cluster relies on,
// and a node that lacks one of them is refused.
#pragma once

#include <cstddef>
#include <set>
#include <string>

namespace ringkv {

// A name has up to 32 of the characters that node names may have. The limits keep a greeting within its
// frame.
using Features = std::set<std::string>;
inline constexpr size_t kFeaturesMax = 64;
inline constexpr size_t kFeatureBytesMax = 32;

// A ring with this feature has all standard features, because no release has recorded it without them.
// Members of release 0.8.0 demand it of each greeting.
inline constexpr const char* kRunsFeature = "runs";

// Typed values, atomic writes and marks are stored only once the ring lists these.
inline constexpr const char* kTypedValuesFeature = "typed-values";
inline constexpr const char* kAtomicWritesFeature = "atomic-writes";
inline constexpr const char* kRetiredBootsFeature = "retired-boots";

// Every member has these features, and a ring lists them from its founding. A ring that an earlier release
// has stored gets them with its next change.
inline Features standard_features() {
  return {kRunsFeature,
          kTypedValuesFeature,
          kAtomicWritesFeature,
          kRetiredBootsFeature,
          "bucket-drop",
          "bucket-limits",
          "indexes",
          "ordered-buckets",
          "watch"};
}

// ---- Every member has these four too. The ring lists each once the cluster has used it.

// The ring holds keys and tokens.
inline constexpr const char* kTlsFeature = "tls";

// The ring has had a consistent bucket, so its members may have made promises.
inline constexpr const char* kConsistentBucketsFeature = "consistent-buckets";

// The ring has had sites, hosts or local buckets, so requests have a scope.
inline constexpr const char* kSitesFeature = "sites";

// The cluster was founded from a cluster secret. It admits the nodes that prove that secret, and its members
// neither store nor send the keys of its CAs (base/security/secret_proof.h).
inline constexpr const char* kClusterSecretFeature = "cluster-secret";

// Release 0.8.0 is the oldest peer, and the first that lists this feature. The ring never records it. Members
// of 0.8.0 send PermitWanted, ForwardProbe and relayed writes only to those that list it.
inline constexpr const char* kFirstOwnerFeature = "first-owner";

// ---- Members of release 0.8.0 lack this feature.

// The node runs release 0.9.0 or later. ClusterView::runs_this_release() says which members have listed it.
inline constexpr const char* kThisReleaseFeature = "release-0.9";

// The features of this build. A name that a stored ring may list must stay here for good.
inline Features supported_features() {
  Features features = standard_features();
  features.insert({kTlsFeature, kConsistentBucketsFeature, kSitesFeature, kClusterSecretFeature,
                   kFirstOwnerFeature, kThisReleaseFeature});
  return features;
}

// Returns the needed features that are missing, separated by commas. It is empty if none is missing.
inline std::string missing_features(const Features& needed, const Features& supported) {
  std::string missing;
  for (const std::string& feature : needed) {
    if (!supported.contains(feature)) missing += (missing.empty() ? "" : ", ") + feature;
  }
  return missing;
}

}  // namespace ringkv
