// What a scan must know of the cut that it reads. replication/cuts/kept_cut.h implements this interface.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "replication/protocol/ring_view.h"
#include "storage/record/record.h"

namespace ringkv {

class ScannedCut {
 public:
  virtual ~ScannedCut() = default;

  virtual uint64_t id() const = 0;
  virtual uint64_t moment_ms() const = 0;
  // Returns the cut's ring, with the members that are reachable at present.
  virtual const RingView& view(const RingView& present) = 0;
  // Returns whether the member has pinned a complete copy of the partition.
  virtual bool has_copy(NodeId member, Partition partition) const = 0;
  virtual void on_pin_lost(NodeId member) = 0;

  // Returns the key of the slot that must be read before the version can be settled.
  virtual std::optional<std::string> unread_slot(const Version& version) const = 0;
  // The value is empty if the slot was never written. Only the first reading of a slot counts.
  virtual void on_slot_read(std::string key, std::string value) = 0;
  // Applies the version's intent if its slot has committed it.
  virtual void settle(Version& version) const = 0;
};

}  // namespace ringkv
