// One backup in memory. It says which export comes next and takes the replies, so it does no I/O. The rules
// for surveys, moments and increments are those of kvctl (backup/moment.h and increment_rules.h).
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "backup/increment_rules.h"
#include "backup/moment.h"
#include "ringkv/whole_key_types.h"

namespace ringkv::simulation {

class SimulatedBackup {
 public:
  struct Settings {
    std::optional<std::string> bucket = {};   // nothing: all buckets
    backup::ClusterSurvey before = {};        // what the client knew before the cut
    const SimulatedBackup* parent = nullptr;  // It must be finished, and have the same choice of buckets.
    uint32_t page_keys = 0;
  };
  using Keys = std::map<std::pair<std::string, std::string>, ExportedKey>;  // by bucket and key

  SimulatedBackup(CutReport cut, const Settings& settings);

  bool is_finished() const { return exports_.empty(); }
  const ClientScan& next_export() const { return exports_.front(); }
  // After an error, the next export is the same one.
  Status take(const ClientReply& reply);
  // The remaining exports read that cut, or the live cluster if its id is 0.
  void continue_in(const CutReport& other);

  const CutReport& cut() const { return cut_; }
  const backup::PageSources& sources() const { return sources_; }
  bool is_incremental() const { return is_incremental_; }
  bool has_degraded_page() const { return has_degraded_page_; }
  bool is_degraded() const { return has_degraded_page_ || !survey_.degradations().empty(); }
  size_t keys_read() const { return keys_read_; }
  const Keys& keys() const { return keys_; }
  std::optional<std::string> value_of(const std::string& bucket, const std::string& key) const;

  // Names a key that differs in this full backup of the same cut. Two exports may read different owners, so
  // only the `agreed` partitions count, whose owners have all pinned the same records.
  std::optional<std::string> difference_from(const SimulatedBackup& full,
                                             const std::set<Partition>& agreed) const;

 private:
  void plan_export(ScanSelection::Mode mode, std::vector<TokenFingerprint> listed);
  std::vector<TokenFingerprint> inherit(const SimulatedBackup& parent);

  CutReport cut_;
  ExportOptions options_;
  bool all_buckets_;
  bool is_incremental_;
  backup::ClusterSurvey survey_;
  backup::PageSources sources_;
  std::deque<ClientScan> exports_;
  Keys keys_;
  size_t keys_read_ = 0;
  bool has_degraded_page_ = false;
};

}  // namespace ringkv::simulation
