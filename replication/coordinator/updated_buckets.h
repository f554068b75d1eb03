// Knows which buckets take updates (docs/internals/typed-values.md#one-owner-for-all-writes).
//
// An update writes the value that it has read anew, so it would undo a write that another owner stamps
// meanwhile. A key's first owner therefore *announces* the bucket to all owners of the key before it reads.
// From then on they send the bucket's writes to the first owners. Each acknowledges the announcement once the
// writes that it had begun before have ended, so that the update's read finds them.
//
// Nothing is stored. A node that has restarted is told again by the next update of one of its keys.
// This class does no I/O. All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "replication/protocol/messages.h"
#include "replication/protocol/request_numbers.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

class UpdatedBuckets {
 public:
  // Updates wait this long, and a few round trips, for an owner that doesn't acknowledge.
  static constexpr Duration kPatience = std::chrono::seconds(1);

  // Both arguments outlive this object. All buckets are given by their stored names.
  UpdatedBuckets(const RingView& view, RequestNumbers& numbers) : view_(view), numbers_(numbers) {}

  bool contains(std::string_view bucket) const { return buckets_.contains(bucket); }

  // ---- At a key's first owner

  // Tells those of the key's owners that don't know yet. Returns the time until which the update should wait
  // for them, which is `now` if it need not wait.
  Time announce(const std::string& bucket, std::span<const NodeId> owners, Time now, MessageOutbox& outbox);
  void on(const UpdatesAcknowledged& acknowledged);

  // ---- At each owner

  // `earlier_writes` is the number of the bucket's writes that are under way here.
  void add(const std::string& bucket, size_t earlier_writes);
  // The bucket must have been added.
  void on(NodeId from, const UpdatesAnnounced& announced, MessageOutbox& outbox);
  void on_earlier_write_ended(std::string_view bucket, MessageOutbox& outbox);

  // The next updates tell this node again.
  void on_boot(NodeId node);
  // These two make the next updates repeat the announcements that may have been refused or lost.
  void on_ring();
  void on_link_restored(NodeId node);

 private:
  struct Announcement {
    RequestNumber request = 0;
    Time sent;
    Time awaited_until;
    bool is_acknowledged = false;
  };
  struct Bucket {
    size_t earlier_writes = 0;
    std::map<NodeId, RequestNumber> unanswered;  // These announcements wait for the earlier writes.
  };
  using Announcements = std::map<std::string, Announcement, std::less<>>;

  void acknowledge(Bucket& bucket, MessageOutbox& outbox) const;

  const RingView& view_;
  RequestNumbers& numbers_;
  // A new ring removes its former buckets and members from both.
  std::map<std::string, Bucket, std::less<>> buckets_;
  std::map<NodeId, Announcements> announced_;
};

}  // namespace ringkv
