// Adds the keys of nodes to the ring and removes them. These functions are pure. While the ring's TLS mode is
// off, they allow everything and change nothing.
#pragma once

#include <cstdint>
#include <string>

#include "base/environment/transport.h"
#include "base/security/secret_tokens.h"
#include "replication/topology/ring_edits.h"

namespace ringkv {

// A node that asks to join, with the credentials that it has shown.
struct Applicant {
  std::string name;
  DiskId disk;
  VerifiedIdentity proved;
  TokenSecret token;  // The id is zero if the node has shown no token.
  // The CA of the cluster secret whose key the node has signed with. It is empty if there is none.
  std::string proven_authority = {};
};

// The applicant needs a valid join token, unless the ring lists its key already. In a cluster with a secret,
// it must have proved that it knows the secret instead. Every error is FORBIDDEN.
Status check_applicant(const RingDescription& ring, const Applicant& applicant, uint64_t now_ms);

// Checks the applicant against the ring that `admit` is tried on, and records its key in the same epoch.
RingEdit with_key_of(Applicant applicant, uint64_t now_ms, RingEdit admit);

// Removes the keys of the nodes that `next` no longer has, and records which departed members may still hold
// a certificate or a CA's key. Every new ring passes through this function.
RingDescription without_departed_keys(const RingDescription& before, RingDescription next);

// Records that a member has a newer certificate of the operator's PKI.
RingEdit renewed_certificate(DiskId disk, uint64_t starts_at_ms);

}  // namespace ringkv
