#include "node/data_plane/pinned_replica.h"

#include <utility>

#include "base/plants.h"

namespace ringkv {

Result<std::unique_ptr<PinnedReplica>> PinnedReplica::open(Engine& pin, const Settings& settings) {
  const Result<std::string> encoded = read_meta(pin, kRingKey);
  Result<RingDescription> ring = encoded.ok() ? decode_ring_description(*encoded) : encoded.status();
  if (!ring.ok()) return ring.status();
  Result<RecoveredStore> recovered = recover_store(pin, ring->partitions(), settings.actor);
  if (!recovered.ok()) return recovered.status();
  auto opened = std::make_unique<PinnedReplica>(pin, settings, *std::move(ring), *std::move(recovered));
  if (planted(Plant::kCountIncomplete)) return opened;
  const Result<std::string> incomplete = read_meta(pin, kIncompleteKey);
  if (!incomplete.ok()) return incomplete.status();
  if (Status status = opened->wholeness.load(*incomplete); !status.ok()) return status;
  for (const Partition partition : settings.incomplete) opened->wholeness.lose(partition);
  return opened;
}

PinnedReplica::PinnedReplica(Engine& pin, const Settings& settings, RingDescription description,
                             RecoveredStore recovered)
    : engine(pin),
      ring(std::move(description), settings.token),
      store(pin, std::move(recovered), {.secret = ring.description().secret}),
      hints(pin, store, {}),
      replica({.self = settings.actor.node,
               .placement = {ring.partitions(), settings.token},
               .leaf_limits = settings.leaf_limits},
              ring, store, hints, wholeness) {}

std::map<Partition, Hash128> PinnedReplica::digests() const {
  std::map<Partition, Hash128> found;
  for (Partition partition = 0; partition < ring.partitions(); ++partition) {
    for (const uint16_t owner : ring.read_list(partition)) {
      if (ring.member(owner).node == store.actor().node && wholeness.is_whole(partition))
        found.emplace(partition, store.leaves().partition_hash(partition));
    }
  }
  return found;
}

}  // namespace ringkv
