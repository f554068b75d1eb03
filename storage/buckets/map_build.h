// Reads some partitions from a pin of the engine, step by step, to build their rows of the bucket map.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "storage/buckets/partition_tally.h"
#include "storage/engine/engine.h"

namespace ringkv {

// One thread at a time may use it.
class MapBuild {
 public:
  using Finished = std::vector<std::pair<Partition, PartitionTally>>;

  MapBuild(std::unique_ptr<Engine> pin, const std::vector<Partition>& partitions, uint32_t ring_partitions);

  // Blocks. It reads at most 8,000 records or about 2 MiB. No step may follow a failed one.
  Status step();
  Finished take_finished() { return std::exchange(finished_, {}); }

  size_t records_of_step() const { return records_; }
  size_t bytes_of_step() const { return bytes_; }

  bool is_done() const { return left_.empty(); }
  Partition present_partition() const { return left_.front(); }

 private:
  const std::unique_ptr<Engine> pin_;
  const uint32_t ring_partitions_;
  std::deque<Partition> left_;
  std::string position_;  // The first of those goes on at this key. It is empty at the partition's start.
  PartitionTally tally_;
  Finished finished_;
  size_t records_ = 0;
  size_t bytes_ = 0;
};

}  // namespace ringkv
