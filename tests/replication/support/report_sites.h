// A ring with sites for the tests of reports.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/ring/ring_description.h"
#include "base/ring/sites.h"

namespace ringkv {

// Has a site of this name and size for each pair, with one copy on each node. The nodes n1, n2, ... have
// racks of their own and own 16 partitions in turn. The default bucket is global, and `carts` is local.
inline RingDescription ring_with_site_sizes(const std::vector<std::pair<std::string, uint32_t>>& sizes) {
  RingDescription ring;
  ring.epoch = 7;
  ring.open = true;
  ring.secret = std::string(32, 's');
  ring.buckets = {BucketDescription(), {.name = "carts", .is_local = true}};
  ring.features.insert(kSitesFeature);
  std::vector<SiteTable> tables;
  for (const auto& [site, nodes] : sizes) {
    SiteTable table{static_cast<SiteNumber>(tables.size() + 1), nodes, {}};
    for (uint32_t partition = 0; partition < 16; ++partition)
      table.owners.push_back(static_cast<uint16_t>(ring.members.size() + partition % nodes));
    tables.push_back(std::move(table));
    for (uint32_t i = 0; i < nodes; ++i) {
      const uint64_t id = ring.members.size() + 1;
      const std::string name = std::string("n").append(std::to_string(id));
      ring.members.push_back(
          {.node = NodeId{id}, .disk = DiskId{id}, .name = name, .rack = name, .site = site});
    }
  }
  set_site_tables(ring, std::move(tables));
  return ring;
}

}  // namespace ringkv
