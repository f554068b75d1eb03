// Writes one file of a backup, by merging the keys that the cluster has sent with those of the parent's
// chain.
//
// Both come in order. A key that is the same in both gets no line. A full backup has an empty chain.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <vector>

#include "backup/format/slice_reader.h"
#include "backup/format/slice_writer.h"
#include "backup/increment_rules.h"
#include "backup/page_reader.h"

namespace ringkv::backup {

// What all slices of one backup have in common.
struct CopyPlan {
  std::string folder;
  uint32_t format = kNewestFormat;
  Chain parent;                           // without manifests for a full backup
  std::vector<std::string> buckets = {};  // in order of name
  bool all_buckets = true;
  uint64_t epoch = 0;  // of a ring that has these buckets
  IncrementRules rules = {};

  bool is_full() const { return parent.manifests.empty(); }
};

class SliceMerge {
 public:
  // `share_done` is kept up to date, for another thread to read.
  SliceMerge(const PageReader& pages, const CopyPlan& plan, uint32_t slice, std::atomic<double>& share_done);

  uint32_t slice() const { return slice_; }

  // Keeps the chain's keys below this token, unless they have expired.
  Status keep_before(Token token);
  // The chain's keys before this position, or up to this token, are gone.
  Status remove_before(const SortKey& position);
  Status remove_up_to(Token token);
  // Whether the chain's next key is this one, with the same hash.
  bool has(const LineHead& head) const;
  // Takes a key of the cluster, and removes those before it. It needs no value if has() is true of it.
  Status take(const StreamedKey& found);

  // Keeps the rest of the chain, and syncs the file.
  Result<Slice> finish();
  // The same for an increment that has taken and removed no key. It reads the chain only if a line has
  // expired.
  Result<Slice> finish_unchanged();
  // Names the first key that is too large to be restored. It is empty if there is none.
  const std::string& warning() const { return warning_; }

 private:
  template <class Condition>
  Status remove_while(const Condition& holds);
  Status keep_next();
  Result<WholeKey> read_next();
  Status write(const StreamedKey& found);
  void reach(Token token);

  const PageReader& pages_;
  const CopyPlan& plan_;
  const uint32_t slice_;
  std::atomic<double>& share_done_;

  SliceReader chain_;
  const LineHead* next_ = chain_.next();  // the chain's first key that has not been passed
  SliceWriter writer_;
  std::string warning_;
};

}  // namespace ringkv::backup
