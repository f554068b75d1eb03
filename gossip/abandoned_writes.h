// Recognizes a data directory that is newer than one from which its node has run since.
//
// A node that runs from an older copy of its directory abandons the later writes that only it held. The other
// owners may then close the boot that stamped them (replication/convergence/boot_closing.h). If such a write
// came back, they would drop it as replaced, and its context would drop the value that it had replaced. The
// key would end empty.
//
// So each greeting lists how far the directory holds the writes of its latest boots. A member remembers the
// lowest count that it has accepted for each boot, and refuses a directory that holds more.
//
// This is a core without I/O. All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/outbox.h"
#include "base/ring/ring_description.h"
#include "gossip/greeting.h"
#include "ringkv/status.h"

namespace ringkv {

inline constexpr std::string_view kAbandonedWritesKey = "abandoned writes";

class AbandonedWrites {
 public:
  static constexpr size_t kBootsMax = 2 * kPastBootsMax;  // remembered of each member

  // Takes what encode() has made, or "". Returns CORRUPTION if it is damaged.
  Status load(std::string_view bytes);
  std::string encode() const;

  // Returns FORBIDDEN if the greeter's directory holds abandoned writes.
  Status check(const PeerHello& hello, const RingDescription& ring) const;
  // `met` are the other boots of the greeter's disk that this node has met, latest first. Returns the record
  // to store, if anything has changed.
  std::optional<MetaRecord> accept(const PeerHello& hello, const std::vector<Boot>& met);
  // Forgets the disks that the ring doesn't name.
  std::optional<MetaRecord> keep_members(const RingDescription& ring);

 private:
  MetaRecord record() const { return {std::string(kAbandonedWritesKey), encode()}; }

  std::map<DiskId, std::vector<PastBoot>> kept_;  // The writes after each counter were abandoned.
};

}  // namespace ringkv
