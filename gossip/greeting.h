// How nodes introduce themselves: the first message on every connection between them, and its answer. A
// connection is bound to the node that it greeted as.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/environment/transport.h"
#include "base/ids.h"
#include "base/ring/features.h"
#include "base/ring/peer_state.h"
#include "base/ring/ring_description.h"
#include "base/security/secret_proof.h"
#include "base/security/secret_tokens.h"
#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

// What the connection is for. Nothing but a welcome comes back on it, and messages go one way: each node
// dials for what it sends.
enum class PeerChannel : uint8_t {
  kControl = 0,   // gossip, probes, agreement
  kRequests = 1,  // copies and reads
  kIdentify = 2,  // only to learn who is there
};

// What two nodes must have in common to understand each other.
struct PeerVersions {
  uint32_t protocol = 0;
  uint32_t format = 0;  // of the data directory
};

// An earlier boot of a node, and the last of that boot's writes that its data directory holds.
struct PastBoot {
  Boot boot;
  uint64_t counter = 0;

  friend bool operator==(const PastBoot&, const PastBoot&) = default;
};
inline constexpr size_t kPastBootsMax = 16;

// A boot of a node, and the number of a batch that it has synced (sync_progress.h).
struct SyncedBatch {
  Boot boot;
  uint64_t batch = 0;

  friend bool operator==(const SyncedBatch&, const SyncedBatch&) = default;
};

struct PeerHello {
  uint32_t protocol = 0;
  uint32_t format = 0;  // of the data directory
  ClusterId cluster;    // zero: a joiner that doesn't know yet
  NodeId node;
  DiskId disk;
  Boot boot;
  uint64_t generation = 0;
  std::string name;
  Address peer_address;
  Address client_address;
  NodeId to;  // who is meant; zero: whoever is there
  uint64_t lineage = 0;
  uint64_t epoch = 0;
  PeerChannel channel = PeerChannel::kControl;
  Features features;
  std::string to_name;                    // of the member that is meant
  std::vector<PastBoot> past_boots = {};  // latest first; empty if the greeter can't or doesn't tell
  SecretProof secret_proof = {};          // of a node without a cluster, when it asks who is there
};

struct PeerWelcome {
  ClusterId cluster;
  NodeId node;
  DiskId disk;
  Boot boot;
  uint64_t generation = 0;
  std::string name;
  uint64_t lineage = 0;
  uint64_t epoch = 0;
  WallMicros wall = 0;            // its clock, so that who greets knows the cluster's time before it serves
  uint64_t generation_known = 0;  // the highest that it remembers of who greets
  std::vector<Boot>
      boots_known;  // earlier lives of who greets, on the same disk, that it has met; latest first
  Features features;
  NodeId founder;  // whom an empty node has chosen to found the cluster (founder_choice.h); else zero
  uint64_t retired_head = 0;      // as in PeerState; the greeter need not send the batches up to there
  SecretProof secret_proof = {};  // if the greeting had a valid one
  std::vector<SyncedBatch> synced_known = {};  // how far the greeter's latest boots are known to have come
};

// Who it is, of one that greets as `self`; the rest is for each greeting to say.
inline PeerWelcome identity_of(const PeerHello& self) {
  return {.cluster = self.cluster,
          .node = self.node,
          .disk = self.disk,
          .boot = self.boot,
          .generation = self.generation,
          .name = self.name,
          .features = self.features};
}

// From an empty directory (or one whose join was interrupted) to any member: the only message on its
// connection.
struct JoinRequest {
  uint32_t protocol = 0;
  uint32_t format = 0;
  NodeId node;
  DiskId disk;
  Boot boot;
  std::string name;
  std::string rack;
  double weight = 1;
  Address peer_address;
  Address client_address;
  // Founding settings that were given to the joiner: they must equal the ring's.
  std::optional<uint32_t> replicas;
  std::optional<uint32_t> partitions;
  std::optional<PlacerKind> placer;
  bool plan_only = false;  // waits until a plan takes it in
  Features features;
  TokenSecret token = {};        // of its join token; only sent to a member that has proved its cluster
  VerifiedIdentity proved = {};  // not sent: the receiver takes it from the connection
  Address from = {};             // likewise
  // Each of these two is empty if it was not given.
  std::string site = {};
  std::string host = {};
  SecretProof secret_proof = {};      // in place of a join token
  std::string proven_authority = {};  // not sent: the CA with whose key the receiver found that proof signed
  // In a member's place, the joiner accepts that member's rack, host and weight.
  bool keep_labels = false;
};

struct JoinAnswer {
  Status status;
  std::string description;        // of a ring that has the joiner as a member
  std::vector<PeerState> peers;   // where the others are
  bool not_yet = false;           // a refusal for now: it may go on asking until it is taken in
  std::string ca_keys = {};       // for a new member of a cluster with its own CA; see Keyring::export_keys
  SecretProof secret_proof = {};  // if the request had a valid one
};

}  // namespace ringkv
