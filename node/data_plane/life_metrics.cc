#include "node/data_plane/life_metrics.h"

namespace ringkv {

void add_metrics(const Life& life, Metrics& metrics) {
  const Coordinator& coordinator = life.coordinator();
  const RecordStore& store = life.store();
  const RecordStore::CacheStatistics& caches = store.cache_statistics();
  const Replica::Statistics& replica = life.replica_statistics();
  metrics.gauge("requests.under_way", coordinator.under_way(), "Requests that this node coordinates now.");
  metrics.gauge("disk.puts_refused", coordinator.puts_refused().empty() ? 0 : 1,
                "1 while puts are refused because the disk is nearly full.");
  metrics.gauge("disk.stalled", life.has_stalled_disk() ? 1 : 0, "1 while the disk hangs or is very slow.");
  metrics.gauge("disk.compaction_backlog", 0, "How far compaction is behind. At 1, the node stops writing.")
      .value = life.engine().load().backlog_percent / 100.0;
  metrics.gauge("store.keys", store.leaves().keys(), "Keys stored here, without tombstones.");
  metrics.gauge("store.bytes", store.leaves().bytes(), "Bytes of the records stored here.");
  metrics.counter("store.commits", life.commits(), "Batches written to the disk.");
  metrics.gauge("store.staged_bytes", store.staged_bytes(), "Bytes that wait to be written.");
  metrics.counter("store.arrivals_under_floor", replica.arrivals_under_floor,
                  "Copies that arrived although their writes were merged already.");
  metrics.counter("store.leaf_reads", replica.leaf_reads,
                  "Merkle leaves that gets and writes read from disk to tell a delete from a lost record.");
  metrics.counter("store.bulk_keys", replica.runs.keys, "Keys that have come here in bulk imports.");
  metrics.counter("ring.requests_refused_waiting", replica.refused_by_ring,
                  "Requests refused because the ring changed while they waited.");
  metrics.counter("cache.head_hits", caches.head_hits, "Hits in the cache of versions.");
  metrics.counter("cache.head_misses", caches.head_misses, "Misses in the cache of versions.");
  metrics.counter("cache.record_hits", caches.record_hits, "Hits in the cache of records.");
  metrics.counter("cache.record_misses", caches.record_misses, "Misses in the cache of records.");
  metrics.gauge("hints.count", life.hints().total().hints, "Hints kept for other nodes.");
  metrics.gauge("hints.bytes", life.hints().total().bytes, "Bytes of the hints kept for other nodes.");
  metrics.counter("hints.damaged", life.hints().damaged(), "Hints that could not be read.");
  metrics.gauge("partitions.incomplete", life.wholeness().incomplete(),
                "Partitions that are catching up and serve no reads.");
  coordinator.statistics().add_to(metrics);
  life.pins().add_to(metrics);
  metrics.gauge("cuts.kept", life.cuts().size(), "Moments of backups whose exports this node coordinates.");
  life.watches().add_to(metrics);
  life.registers().add_to(metrics);
  life.atomic_writes().add_to(metrics);
  life.index_check().add_to(metrics);
  life.map_builder().add_to(metrics);
  life.scrubber().add_to(metrics);
  metrics.gauge("watch.subscriptions", life.subscribers().size(),
                "Subscriptions of coordinators that this node keeps as an owner.");
  const Moment moment = life.moment();
  life.convergence().add_to(metrics, moment.now, moment.wall_now);
}

void add_engine_metrics(const Life& life, Metrics& metrics) {
  for (const auto& [name, value] : life.engine().statistics())
    metrics.gauge("engine." + name, value, "A figure that the storage engine reports.");
}

}  // namespace ringkv
