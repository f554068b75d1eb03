// One backup in memory. It says which export comes next and takes the replies, so it does no I/O. The rules
// for surveys, digests and moments are those of kvctl (client/backup/moment.h).
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "client/backup/moment.h"
#include "ringkv/whole_key_types.h"

namespace ringkv::simulation {

class SimulatedBackup {
 public:
  struct Settings {
    std::set<std::string> buckets;            // These are copied if the cut has them.
    backup::ClusterSurvey before = {};        // what the client knew before the cut
    const SimulatedBackup* parent = nullptr;  // It must be finished, and stay until this one is.
    uint32_t page_keys = 0;
  };
  using Keys = std::map<std::pair<std::string, std::string>, ExportedKey>;  // by bucket and key

  SimulatedBackup(CutReport cut, Settings settings);

  bool is_finished() const { return exports_.empty(); }
  const ClientScan& next_export() const { return exports_.front(); }
  // After an error, the next export is the same one.
  Status take(const ClientReply& reply);
  // The remaining exports read that cut, or the live cluster if its id is 0.
  void continue_in(const CutReport& other);

  const CutReport& cut() const { return cut_; }
  const backup::PageSources& sources() const { return sources_; }
  bool has_degraded_page() const { return has_degraded_page_; }
  bool is_degraded() const { return has_degraded_page_ || !survey_.degradations().empty(); }
  size_t skipped_partitions() const { return skipped_.size(); }
  const Keys& keys() const { return keys_; }
  std::optional<std::string> value_of(const std::string& bucket, const std::string& key) const;

 private:
  void skip_unchanged(const SimulatedBackup& parent);
  void plan_exports(const std::string& bucket, uint32_t page_keys);
  const ExportedKey* same_in_parent(const std::string& bucket, const ExportedKey& key) const;

  CutReport cut_;
  const SimulatedBackup* parent_;
  backup::ClusterSurvey survey_;
  backup::PageSources sources_;
  std::set<Partition> skipped_;
  std::deque<ClientScan> exports_;
  Keys keys_;
  bool has_degraded_page_ = false;
};

}  // namespace ringkv::simulation
