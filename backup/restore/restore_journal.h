// What an interrupted restore leaves for its next run: a small JSON file outside the backup's directory.
//
// The journal says what a run has done, and not what the cluster holds now: clients or another restore may
// have written since. The next run therefore skips a key only after it has read it from the cluster.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "backup/format/manifest.h"
#include "ringkv/restore.h"
#include "ringkv/whole_keys.h"

namespace ringkv::backup {

// Maps the names of a cluster's buckets to their generations.
using BucketGenerations = std::map<std::string, uint64_t>;

class RestoreJournal {
 public:
  // Reads the journal of an earlier run. There is one for each cluster, backup and choice of keys. A journal
  // that is damaged, outdated, or of another mode or other buckets is not resumed.
  RestoreJournal(const RestoreOptions& options, const Manifest& manifest, uint64_t cluster_id,
                 const BucketGenerations& buckets, const SurveyedClock& clock, uint32_t streams);

  bool resumes() const { return resumes_; }
  const std::string& path() const { return path_; }
  uint64_t expiry_shift_ms() const { return expiry_shift_ms_; }
  // How many of the selected keys are done, in the order of walk_selection_spread() with so many streams.
  uint64_t keys_done() const { return keys_done_; }
  // Whether the key may lack some of its siblings or copies. The next run must not skip such a key.
  bool is_partial(const std::string& bucket, const std::string& key) const;

  // These two take effect with the next save. A failed run may leave thousands of such keys.
  void note_partial(const std::string& bucket, const std::string& key);
  void note_complete(const std::string& bucket, const std::string& key);

  // These save the journal. A restore goes on if that fails, and failure() says why.
  void begin(BucketGenerations buckets);
  void advance(uint64_t keys_done);
  void mark_partial(const std::string& bucket, const std::string& key);
  void save();
  void remove();

  const Status& failure() const { return failure_; }

 private:
  void load(const BucketGenerations& buckets);

  const std::string mode_;
  const std::string path_;  // empty: nothing is kept
  const bool may_change_;
  const SurveyedClock clock_;
  const uint32_t streams_;

  bool resumes_ = false;
  uint64_t expiry_shift_ms_ = 0;
  uint64_t keys_done_ = 0;
  BucketGenerations buckets_;
  std::set<uint64_t> partial_;  // the keys' tags, because the keys of a group share their token
  Status failure_;
};

}  // namespace ringkv::backup
