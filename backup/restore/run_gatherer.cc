#include "backup/restore/run_gatherer.h"

#include <algorithm>

namespace ringkv::backup {

void RunGatherer::add(RunJob::Key key) {
  OpenPartition& partition = open_[partition_of(key.job.key.token, layout_.partitions)];
  partition.last_key = ++keys_seen_;
  RunJob& run = partition.runs[key.job.key.bucket];
  if (!run.has_room_for(key)) emit(std::exchange(run, {}));
  ++keys_;
  bytes_ += key.encoded.size();
  run.add(std::move(key));

  // A sorted stream never returns to a partition. The nodes' files overlap less if its last run goes now.
  if (layout_.sorted_streams && open_.size() > *layout_.sorted_streams) {
    close(std::min_element(open_.begin(), open_.end(), [](const auto& a, const auto& b) {
      return a.second.last_key < b.second.last_key;
    }));
  }
  if (keys_ >= kKeysMax || bytes_ >= kBytesMax) flush();
}

void RunGatherer::flush() {
  while (!open_.empty()) close(open_.begin());
}

void RunGatherer::close(Partitions::iterator partition) {
  for (auto& of_bucket : partition->second.runs) emit(std::move(of_bucket.second));
  open_.erase(partition);
}

void RunGatherer::emit(RunJob run) {
  keys_ -= run.size();
  bytes_ -= run.bytes();
  run.sort();
  emit_(std::move(run));
}

}  // namespace ringkv::backup
