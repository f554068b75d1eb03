// One indexed bucket of a run. It draws the writes, remembers their outcomes, and decides which of them a
// page owes. It sends nothing itself.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/environment/random.h"
#include "tools/simulation/checkers/index_checker.h"
#include "tools/simulation/consistent/register_run.h"

namespace ringkv::simulation {

class RowBucket {
 public:
  struct Settings {
    BucketInfo bucket;
    bool hashes = false;
    bool atomic = false;
    const Lapses* lapses = nullptr;  // A consistent bucket needs them.
  };
  struct WriteName {
    std::string key;
    size_t number = 0;
  };
  struct Request {
    ClientPut put;
    std::vector<WriteName> writes;
  };
  // How and when a page was read. The site is empty unless the scan was local.
  struct Reading {
    std::string site;
    Time invoked_at;
    Time completed_at = {};
  };

  RowBucket(RegisterRun::Cluster cluster, Settings settings);

  const BucketInfo& info() const { return settings_.bucket; }
  bool is_consistent() const { return info().conflict == "consistent"; }

  // The caller must send the request at once. The site is empty unless the write is local.
  Request any_write(const std::string& site, Random& random);
  void on_reply(const std::vector<WriteName>& writes, const ClientReply& reply);

  // Call it no sooner than RingHistory::kSeenLate after the page.
  RowVerdict check(const RowPage& page, const Reading& reading);

 private:
  // These facts decide whether a scan must list a RowWrite.
  struct Circumstances {
    std::string site;
    Time invoked_at;
    Time acknowledged_at = {};
    std::optional<Duration> ttl = {};
    bool is_synced = false;  // Only owners have acknowledged it, each after a sync.
    std::string context = {};
  };

  std::string any_key(Random& random);
  WriteName begin_write(const std::string& key, const std::string& site, std::optional<RowFields> fields);
  void choose_context(Request& request, Random& random);
  Request any_atomic_write(Random& random);
  bool may_have_lost(const std::string& name, const RowKey& key, Step until) const;

  const RegisterRun::Cluster cluster_;
  const Settings settings_;
  RowKeys keys_;
  std::map<std::string, std::vector<Circumstances>> circumstances_;  // They match the writes of `keys_`.
  std::vector<std::string> names_;                                   // in the order of their first writes
};

}  // namespace ringkv::simulation
