// How the keys of nodes get into the ring and out of it. Pure. While the ring's TLS mode is off, these
// functions allow everything and change nothing.
#pragma once

#include <cstdint>
#include <string>

#include "base/environment/transport.h"
#include "base/security/secret_tokens.h"
#include "replication/topology/ring_edits.h"

namespace ringkv {

// A node that asks to join, with what it has shown.
struct Applicant {
  std::string name;
  DiskId disk;
  VerifiedIdentity proved;
  TokenSecret token;                  // Its id is zero if there was none.
  std::string proven_authority = {};  // the CA of a cluster secret with whose key it has signed, if any
};

// The applicant needs a valid join token, unless the ring lists its key already. In a cluster with a secret,
// it must have proved that instead. An error is FORBIDDEN.
Status check_applicant(const RingDescription& ring, const Applicant& applicant, uint64_t now_ms);

// Checks the applicant against the ring that `admit` is tried on, and records its key in the same epoch.
RingEdit with_key_of(Applicant applicant, uint64_t now_ms, RingEdit admit);

// Removes the keys of the nodes that `next` no longer has, and remembers what they take with them. Every new
// ring passes through this.
RingDescription without_departed_keys(const RingDescription& before, RingDescription next);

// Records that a member has a newer certificate of the operator's PKI.
RingEdit renewed_certificate(DiskId disk, uint64_t starts_at_ms);

}  // namespace ringkv
