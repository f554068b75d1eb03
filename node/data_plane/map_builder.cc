#include "node/data_plane/map_builder.h"

#include <chrono>
#include <vector>

#include "base/check.h"
#include "base/plants.h"

namespace ringkv {
namespace {

// The map keeps the changes of these keys' partitions until they are built.
constexpr uint64_t kKeysOfMapPin = 100'000;
constexpr Duration kPauseAfterFailedMapStep = std::chrono::seconds(5);

}  // namespace

Time MapBuilder::step_due_at() const {
  return is_stepping_ || store_.has_noted_loss() || !has_work() ? Time::max() : rests_until_;
}

std::vector<TaskProgress> MapBuilder::describe() const {
  if (!has_work()) return {};
  const double share_left =
      static_cast<double>(store_.bucket_map().table().unbuilt()) / store_.leaves().partitions();
  return {{.kind = "bucket-map", .share_done = 1 - share_left, .bytes_read = bytes_read()}};
}

void MapBuilder::step(Moment /*moment*/, MessageOutbox& outbox) {
  if (build_ == nullptr) {
    // The engine may show a batch before the map has heard of its commit.
    bool is_mid_batch = store_.under_way() != 0;
    if (planted(Plant::kBuildMidBatch)) is_mid_batch = false;
    if (is_mid_batch) return;
    const std::vector<Partition> partitions = store_.bucket_map().begin_build(kKeysOfMapPin);
    build_ = std::make_unique<MapBuild>(engine_.pin(), partitions, store_.leaves().partitions());
  }
  is_stepping_ = true;
  const auto work = [build = build_.get()](Engine&) { return build->step(); };
  const auto then = [this](const Status& status, Moment ended, MessageOutbox& later) {
    on_step(status, ended.now, later);
  };
  outbox.send(self_, DiskJob{std::nullopt, work, then});
}

void MapBuilder::on_step(const Status& status, Time now, MessageOutbox& outbox) {
  CHECK(is_stepping_ && build_ != nullptr);
  is_stepping_ = false;
  count_work({.seeks = 1, .records = build_->records_of_step(), .bytes = build_->bytes_of_step()});
  BucketMap& map = store_.bucket_map();
  for (const auto& [partition, tally] : build_->take_finished()) {
    if (map.finish_build(partition, tally)) {
      saver_.on_built(partition);
    } else {
      store_.note_loss(partition);
      outbox.staged();
    }
  }
  if (!status.ok()) {
    map.abandon_build(build_->present_partition());
    rests_until_ = now + kPauseAfterFailedMapStep;
  }
  if (!status.ok() || build_->is_done()) build_.reset();
}

void MapBuilder::add_to(Metrics& metrics) const {
  const BucketMap& map = store_.bucket_map();
  metrics.gauge("bucket_map.unbuilt", map.table().unbuilt(), "Partitions that the bucket map lacks.");
  metrics.counter("bucket_map.built", map.built(), "Partitions that were read to build the bucket map.");
  metrics.gauge("bucket_map.positions", map.table().positions(), "Records that the bucket map lists.");
  metrics.gauge("bucket_map.bytes", map.table().memory_bytes(), "Memory of the bucket map's rows.");
  metrics.counter("bucket_map.corrections", map.corrections(),
                  "Times that a partition of the bucket map was found to be wrong.");
}

}  // namespace ringkv
