// Describes what a watch or a waiting scan reads, and where it subscribes. These functions are pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "replication/protocol/ring_view.h"
#include "replication/protocol/watch_messages.h"

namespace ringkv {

class WatchQuery {
 public:
  // The request must be a watch or a waiting scan.
  explicit WatchQuery(const ClientRequest& wait);

  // Waits with the same identity can share their reads.
  KeyIdentity identity() const;
  size_t bytes() const;

  bool watches_group() const { return watches_group_; }
  const ClientScan& scan() const { return scan_; }
  // Returns the query whose scan lists the keys of this group watch, whatever its cursor is.
  WatchQuery listing() const;

  // Returns the get or the scan. A scan continues after `position`, unless that is empty.
  ClientRequest::Body read(const std::string& position) const;

  // Returns the stored name of the bucket, or nothing if the ring doesn't have the bucket.
  std::optional<std::string> stored_bucket_in(const RingView& view) const;
  // Returns INVALID_ARGUMENT if the scan doesn't read one group.
  Result<WatchTopic> topic(const std::string& stored, const RingView& view) const;

  // Estimates the work of sending this reply to one client, in bytes.
  static size_t cost_of(const ClientReply& reply);
  static size_t cost_of(const ScanEntry& entry);

 private:
  ClientScan scan_;  // A watch sets only the bucket and the site.
  std::string key_;  // empty if the query is a scan
  bool watches_group_ = false;
};

// Returns when to re-read a key that expires at `expires_at_ms`. Returns Time::max() if that is 0.
Time time_of_expiry(uint64_t expires_at_ms, Moment moment);
// Returns true if the failure is transient, so that the read is worth retrying soon.
bool is_passing_failure(const Status& status);
// Returns the status of a read. An unconfirmed get counts as failed.
Status status_of_watch_read(const ClientReply& reply);

}  // namespace ringkv
