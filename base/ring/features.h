// Features let a release add a kind of peer message or a stored format while older nodes are still running.
//
// A node lists the features of its build in its greetings. Before a feature is first used, it is recorded in
// the ring (ClusterMember::use_feature), which is possible only if every member has listed it. From then on,
// a node without it is refused. Until then the ring is unchanged, and older releases keep working beside
// newer ones.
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

// Buckets have generations, and the ring records drops (format 5 in base/ring/ring_description.cc).
inline constexpr const char* kBucketDropFeature = "bucket-drop";

// The ring holds keys and tokens (format 6), and members ask each other ClientSecurity requests.
inline constexpr const char* kTlsFeature = "tls";

// Members forward updates and imports to each other, and store records of format 2
// (storage/record/record_codec.cc).
inline constexpr const char* kTypedValuesFeature = "typed-values";

// Members keep a list of retired boots, and version vectors hold marks (storage/record/retired_boots.h).
inline constexpr const char* kRetiredBootsFeature = "retired-boots";

// The node may get its vote in the same epoch as others (node/membership/vote_gate.h). This feature leaves
// nothing behind that an older release could misread, so the ring never records it.
inline constexpr const char* kVoteBatchesFeature = "vote-batches";

// Buckets may have a separator (format 7), which changes where their keys lie, and scans between members may
// have bounds and a direction.
inline constexpr const char* kOrderedBucketsFeature = "ordered-buckets";

// Members send each other Subscribe and Changed (replication/protocol/watch_messages.h).
inline constexpr const char* kWatchFeature = "watch";

// A bucket may be consistent (ring format 8). Members then store records of format 3, and send each other the
// messages of replication/protocol/register_messages.h.
inline constexpr const char* kConsistentBucketsFeature = "consistent-buckets";

// The ring may have sites, hosts and local buckets (format 9), and puts between members may have a scope. It
// is recorded together with typed-values and watch, because a site that is cut off could not record those.
inline constexpr const char* kSitesFeature = "sites";

// The cluster was founded from a cluster secret. It admits the nodes that prove that secret, and its members
// neither store nor send the keys of its CAs (base/security/secret_proof.h).
inline constexpr const char* kClusterSecretFeature = "cluster-secret";

// A bucket may have a size limit (format 10).
inline constexpr const char* kBucketLimitsFeature = "bucket-limits";

// Members forward the steps of atomic writes to each other, and store slots and records of format 4.
inline constexpr const char* kAtomicWritesFeature = "atomic-writes";

// The node pins its store for a backup (docs/internals/cuts.md). It stores nothing for that, so the ring
// never records this feature.
inline constexpr const char* kCutsFeature = "cuts";

// A bucket may have indexes (format 11). Members then store entries, and send each other the messages of
// replication/protocol/index_messages.h.
inline constexpr const char* kIndexesFeature = "indexes";

// The node serves scans with a ScanSelection. It stores nothing for that, so the ring never records this
// feature.
inline constexpr const char* kFingerprintsFeature = "fingerprints";

// The node takes runs of imports, and their copies (docs/internals/runs.md). It stores them as ordinary
// records, so the ring never records this feature.
inline constexpr const char* kRunsFeature = "runs";

// The node takes UpdatesAnnounced and ForwardProbe, and relays writes (replication/protocol/messages.h). It
// stores nothing for that, so the ring never records this feature.
inline constexpr const char* kFirstOwnerFeature = "first-owner";

// The features of this build. A name that has been released must stay in this list for good.
inline Features supported_features() {
  return {kAtomicWritesFeature,      kBucketDropFeature, kBucketLimitsFeature, kClusterSecretFeature,
          kConsistentBucketsFeature, kCutsFeature,       kIndexesFeature,      kOrderedBucketsFeature,
          kRetiredBootsFeature,      kSitesFeature,      kTlsFeature,          kTypedValuesFeature,
          kVoteBatchesFeature,       kWatchFeature,      kFingerprintsFeature, kRunsFeature,
          kFirstOwnerFeature};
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
