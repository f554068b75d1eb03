// Sorts the keys of a restore into runs by their partition and bucket. It holds a bounded number of keys.
// This class is pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "backup/restore/run_job.h"
#include "base/ring/token.h"

namespace ringkv::backup {

class RunGatherer {
 public:
  static constexpr size_t kKeysMax = 16'384;
  static constexpr size_t kBytesMax = size_t{4} << 20;

  struct Layout {
    uint32_t partitions = 0;
    // The keys come from so many streams, each in token order. Nothing: they come in no order.
    std::optional<uint32_t> sorted_streams;
  };
  // It gets each run once that is sorted and complete. It must not call the gatherer.
  using Emit = std::function<void(RunJob)>;

  RunGatherer(const Layout& layout, Emit emit) : layout_(layout), emit_(std::move(emit)) {}

  void add(RunJob::Key key);
  // Emits all runs, however short they are.
  void flush();

 private:
  struct OpenPartition {
    std::map<std::string, RunJob> runs;  // by bucket
    uint64_t last_key = 0;               // the number of the last key that went there
  };
  using Partitions = std::map<Partition, OpenPartition>;

  void close(Partitions::iterator partition);
  void emit(RunJob run);

  const Layout layout_;
  const Emit emit_;

  Partitions open_;
  uint64_t keys_seen_ = 0;
  size_t keys_ = 0;
  size_t bytes_ = 0;
};

}  // namespace ringkv::backup
