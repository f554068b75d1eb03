// Copies what has changed in one slice from the cluster into a backup's file.
//
// It merges two sorted streams: the keys of the cluster, and those of the parent's chain. A key whose hash is
// the same in both is not fetched. A key that only the chain has is gone. A full backup has an empty chain.
#pragma once

#include <atomic>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "client/backup/format/slice_reader.h"
#include "client/backup/format/slice_writer.h"
#include "client/backup/key_stream.h"

namespace ringkv::backup {

struct TokenRange {
  uint64_t first = 0;  // It includes both ends.
  uint64_t last = 0;
};

// What all slices of one backup have in common.
struct CopyPlan {
  std::string folder;
  Chain parent;                      // without manifests for a full backup
  std::vector<std::string> buckets;  // in order of name
  std::vector<bool> is_unchanged;    // for each partition
  uint64_t started_at_ms = 0;
};

// The parts of the slice that must be read from the cluster, in order.
std::vector<TokenRange> spans_to_read(const CopyPlan& plan, uint32_t slice);

class SliceCopy {
 public:
  // `share_done` is kept up to date, for another thread to read.
  SliceCopy(PageReader& pages, const CopyPlan& plan, uint32_t slice, std::atomic<double>& share_done);

  Result<Slice> run();
  // Names the first key that is too large to be restored. It is empty if there is none.
  const std::string& warning() const { return warning_; }
  // The partitions of the keys that were new or changed.
  const std::set<uint32_t>& written_partitions() const { return written_partitions_; }

 private:
  enum class Passed : uint8_t { kUnchanged, kGone };

  Status copy(TokenRange span);
  Status merge(const StreamedKey& found, bool has_value);
  Status fetch(const Position& position, bool is_in_chain);
  Status write(const StreamedKey& found);
  template <class Condition>
  Status pass_chain_while(Passed as, const Condition& holds);
  Status keep_from_chain();
  bool are_changes_dense() const;

  PageReader& pages_;
  const CopyPlan& plan_;
  const uint32_t slice_;
  std::atomic<double>& share_done_;

  SliceReader chain_;
  const LineHead* in_chain_ = nullptr;  // the chain's first key that has not been passed
  SliceWriter writer_;
  std::string warning_;
  std::set<uint32_t> written_partitions_;

  uint64_t keys_seen_ = 0;
  uint64_t keys_changed_ = 0;
};

}  // namespace ringkv::backup
