// Decides whether what a connection has proved in its handshake makes it a certain member. Pure.
//
// With the cluster's own CA, only the key counts: the ring lists it. With the operator's PKI, the certificate
// must be valid, have the member's name, and not be older than the one that the member was admitted with.
#pragma once

#include <string>
#include <string_view>

#include "base/environment/transport.h"
#include "base/ring/ring_description.h"
#include "ringkv/status.h"

namespace ringkv {

// "NAME.DOMAIN", in lower case.
std::string member_dns_name(std::string_view name, std::string_view domain);

// These three are for a ring whose TLS mode is not off. An error is FORBIDDEN, and says what is wrong.

// Checks only that a certificate of the operator's PKI is valid for the name.
Status check_certificate_name(const RingSecurity& security, std::string_view name,
                              const VerifiedIdentity& proved);
// `member` may also be a node that waits to join.
Status check_member_proof(const RingDescription& ring, const Member& member, const VerifiedIdentity& proved);
// Returns the member whose key was proved, or nullptr.
const Member* proven_member(const RingDescription& ring, const VerifiedIdentity& proved);

}  // namespace ringkv
