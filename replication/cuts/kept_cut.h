// What the keeper remembers of one cut: its ring, its moment, the members' pins, and the slots it has read.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "replication/coordinator/reads/scanned_cut.h"

namespace ringkv {

class KeptCut final : public ScannedCut {
 public:
  KeptCut(uint64_t id, const RingView& present)
      : id_(id), ring_(std::make_shared<const Ring>(present.ring())), view_(present) {
    view_.set_ring(*ring_);
  }

  void set_moment(uint64_t moment_ms) { moment_ms_ = moment_ms; }
  void add_pin(NodeId member, const std::map<Partition, Hash128>& digests);
  const Ring& ring() const { return *ring_; }
  std::vector<NodeId> members() const;  // those with a pin
  std::optional<Partition> partition_without_majority() const;

  uint64_t id() const override { return id_; }
  uint64_t moment_ms() const override { return moment_ms_; }
  const RingView& view(const RingView& present) override;
  bool has_copy(NodeId member, Partition partition) const override;
  void on_pin_lost(NodeId member) override { copies_.erase(member); }
  std::optional<std::string> unread_slot(const Version& version) const override;
  void on_slot_read(std::string key, std::string value) override;
  void settle(Version& version) const override;

 private:
  const uint64_t id_;
  const std::shared_ptr<const Ring> ring_;  // The view of a copied cut refers to it too.
  RingView view_;
  uint64_t moment_ms_ = 0;
  std::map<NodeId, std::vector<bool>> copies_;  // by partition
  std::map<std::string, Version> slots_;        // Each is named by an intent in the pins.
};

}  // namespace ringkv
