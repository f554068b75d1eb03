// A node's record of the latest requests that have failed or were slow. It outlives the node's boots.
//
// When the record is full, the party with the most entries loses its oldest, so a flood does not hide the
// requests of others. Entries older than 15 minutes are evicted first. Otherwise, parties that are no longer
// active would fill the record.
//
// All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>

#include "base/environment/log.h"
#include "base/requests/admin_kinds.h"
#include "base/security/principal.h"
#include "base/time.h"
#include "ports/slow/finished_request.h"
#include "ports/slow/slow_counts.h"
#include "ringkv/slow_requests.h"

namespace ringkv {

class SlowLog {
 public:
  static constexpr size_t kEntriesMax = 256;

  SlowLog(const Clock& clock, Log& log, Duration slow_after)
      : clock_(clock), slow_after_(slow_after), counts_(log) {}

  bool wants(StatusCode code, Duration total) const { return total >= slow_after_ || counts_as_failed(code); }
  // Call it only for a request that wants() has accepted.
  void add(const FinishedRequest& request);
  void on_tick(Time now) { counts_.on_tick(now); }

  // The report's `members` field stays empty.
  SlowReport report(const ClientSlowRequests& question) const;
  // Drops the entries, but keeps the counts.
  void clear();

 private:
  struct Entry {
    Time added_at = {};
    uint64_t token = 0;
    SlowRequest request = {};
  };
  using Entries = std::list<Entry>;  // oldest first

  // Returns a list of one entry. If the record is full, an entry is evicted and its memory is reused.
  Entries make_room(Time now);

  const Clock& clock_;
  const Duration slow_after_;
  std::map<std::string, Entries, std::less<>> by_party_;  // No list is empty.
  size_t entries_ = 0;
  uint64_t next_id_ = 0;
  SlowCounts counts_;
};

// Limits the question to the entries and keys that `principal` may see. An administrator's question stays as
// it is, so the limits hold when a member forwards it.
void narrow_to_visible(const Principal& principal, ClientSlowRequests& question);

}  // namespace ringkv
