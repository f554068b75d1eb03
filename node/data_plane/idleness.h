// Tells whether this node, and the whole cluster, have had clients lately. Bulk work takes larger steps in an
// idle cluster, because nobody waits behind them there. Backups and restores don't count as clients.
//
// Gossip carries each node's answer, so other members learn of a new client within a few seconds.
// This class is pure.
#pragma once

#include <chrono>
#include <optional>

#include "base/requests/data_requests.h"
#include "base/requests/key_reads.h"
#include "base/time.h"

namespace ringkv {

class Idleness {
 public:
  static constexpr Duration kIdleAfter = std::chrono::seconds(3);

  void on_request(const ClientGet& get, Time now) {
    if (!get.is_of_restore) last_request_at_ = now;
  }
  void on_request(const KeyReads& /*reads*/, Time now) { last_request_at_ = now; }
  void on_request(const ClientPut& put, Time now) {
    if (!put.is_of_restore()) last_request_at_ = now;
  }
  void on_request(const ClientScan& scan, Time now) {
    if (!scan.exported) last_request_at_ = now;
  }

  // This is about the other members that can be reached.
  void set_others_idle(bool are_idle) { others_are_idle_ = are_idle; }

  bool is_node_idle(Time now) const { return !last_request_at_ || now >= *last_request_at_ + kIdleAfter; }
  bool is_cluster_idle(Time now) const { return others_are_idle_ && is_node_idle(now); }

 private:
  std::optional<Time> last_request_at_;
  bool others_are_idle_ = false;
};

}  // namespace ringkv
