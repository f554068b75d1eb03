// The bytes of a ring description's owner tables, and of its sites, hosts and scopes (drawn in
// site_codec.cc).
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "base/bytes.h"
#include "base/ring/ring_description.h"

namespace ringkv {

void write_owners(ByteWriter& out, const OwnerTable& owners);
OwnerTable read_owners(ByteReader& in, size_t members);

void write_sites(ByteWriter& out, const RingDescription& ring);
// Adds to a ring whose members, change, plan and buckets have been read.
void read_sites(ByteReader& in, RingDescription& ring);

// Says which rule of sites, hosts and scopes the ring breaks. The ring must be valid otherwise.
std::optional<std::string> fault_of_sites(const RingDescription& ring);

}  // namespace ringkv
