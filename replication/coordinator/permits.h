// Lets only one owner at a time stamp the keys of a bucket that takes updates (docs/internals/handover.md).
//
// An update writes the value that it has read anew, so it would undo a write that another owner stamps
// meanwhile. Each pair of owners therefore shares a *permit*, and a write begins only while its node holds
// the permits of all other owners of the key. A node keeps a permit until the other one asks for it. It then
// begins no further write, and gives the permit once its earlier writes have been answered. This is the
// mutual exclusion of Carvalho and Roucairol (CACM, 1983), except that nobody waits long for a node that is
// absent.
//
// A pair has two permits for each bucket. One covers the keys for which the one node comes earlier among the
// owners, and one covers the others. So no permit moves while the first owners do their work.
//
// A node learns that a bucket takes updates when it is asked for a permit. Nothing is stored, so a node that
// has been away may not know. It *resets* its permits with all members, and begins no write of any bucket
// until the key's owners have answered. So does every node when the owners change.
//
// This class does no I/O. All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "replication/protocol/messages.h"
#include "replication/protocol/request_numbers.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

class Permits {
 public:
  // A node counts as absent if it doesn't react to a request for this long, and a few round trips.
  static constexpr Duration kSilenceMax = std::chrono::seconds(1);
  // A node that has reacted gets this long to finish its writes. It is half of the default timeout.
  static constexpr Duration kDrainMax = std::chrono::milliseconds(2500);
  // A request or its answer can get lost, so it is repeated after such a pause, and two round trips.
  static constexpr Duration kRepeatPauseMin = std::chrono::milliseconds(20);
  static constexpr Duration kRepeatPauseMax = std::chrono::milliseconds(200);

  // Names a write from its beginning to its answer. Later writes have higher numbers, and none has 0.
  using WriteNumber = uint64_t;
  using Writes = std::set<WriteNumber>;

  // What a write has to wait for. The later values outweigh the earlier ones.
  enum class Wait : uint8_t { kNothing, kSilentOwner, kEarlierWrites };

  // Both arguments outlive this object. All buckets are given by their stored names.
  Permits(const RingView& view, RequestNumbers& numbers);

  bool takes_updates(std::string_view bucket) const { return held_.contains(bucket); }
  void note_update(const std::string& bucket);

  // Asks for the permits that a write lacks. It counts only the owners in that site, unless that is kNoSite.
  Wait ask_for(const std::string& bucket, Partition partition, SiteNumber site, Time now,
               MessageOutbox& outbox);
  WriteNumber begin_write() { return ++last_write_; }
  void end_write(WriteNumber write, Time now, MessageOutbox& outbox);
  // True if this node has stood still since the write began. Another owner may have stood in for it.
  bool was_interrupted(WriteNumber write, Time now);

  // `earlier` has the writes of the bucket that have begun here and have no answer yet.
  void on(NodeId from, const PermitWanted& wanted, Writes earlier, Time now, MessageOutbox& outbox);
  // `earlier` has those of all buckets that take updates.
  void on(NodeId from, const PermitsReset& reset, Writes earlier, Time now, MessageOutbox& outbox);
  // Returns true if this node has got a permit as the substitute for an earlier owner.
  bool on(const PermitGiven& given, Time now, MessageOutbox& outbox);

  // Call this once, before the first write of a boot.
  void reset();
  // Returns true if the owners of some keys, or their order, have changed.
  bool on_ring(Time now, MessageOutbox& outbox);
  void on_view(Time now, MessageOutbox& outbox);
  void on_boot(NodeId node);
  void on_link_restored(NodeId node, Time now, MessageOutbox& outbox);

  // Returns true if a write that has had to wait should ask again.
  bool tick(Time now, MessageOutbox& outbox);
  Time tick_due_at() const { return due_at_; }

 private:
  // One permit of a bucket. This node is the substitute for the keys for which the peer is an earlier owner.
  struct Permit {
    NodeId peer;
    bool is_later_owner = false;

    friend auto operator<=>(const Permit&, const Permit&) = default;
  };
  // What a request is about. A reset has no bucket.
  struct Subject {
    Permit permit;
    std::optional<std::string> bucket = {};

    friend auto operator<=>(const Subject&, const Subject&) = default;
  };
  // A request of this node that has not been granted yet.
  struct Ask {
    RequestNumber request = 0;  // 0: it has yet to be sent
    Time sent_at = {};
    std::optional<Time> awaited_since = {};
    bool has_reaction = false;
  };
  // A request of another node that waits for this node's writes.
  struct Debt {
    RequestNumber request = 0;
    Writes writes;
  };

  Wait wait_for(const Subject& subject) const;
  bool can_be_asked(const Permit& permit) const;
  void owe(const Subject& subject, Debt debt, Time now, MessageOutbox& outbox);
  void advance(Time now, MessageOutbox& outbox);
  void advance(const Subject& subject, Ask& ask, Time now, MessageOutbox& outbox);
  Time gives_up_at(const Subject& subject, const Ask& ask) const;
  void send(const Subject& subject, Ask& ask, Time now, MessageOutbox& outbox) const;
  void note_presence(NodeId peer);
  void drop_held(NodeId peer);
  void drop_held_and_wanted(NodeId peer);
  void notice_stall(Time now);

  const RingView& view_;
  RequestNumbers& numbers_;

  uint64_t owner_lists_ = 0;  // a hash of them
  std::set<NodeId> unreachable_;
  std::set<NodeId> upgraded_;  // These members know PermitsReset.
  // No write waits for these members. A member that asks for something is present, whatever the view says.
  std::set<NodeId> absent_;

  // A new ring removes its former buckets and members from these three.
  std::map<std::string, std::set<Permit>, std::less<>> held_;  // It has each bucket that takes updates.
  std::map<Subject, Ask> asks_;
  std::map<Subject, Debt> debts_;

  WriteNumber last_write_ = 0;
  WriteNumber last_interrupted_ = 0;
  std::optional<Time> running_at_;
  Time due_at_ = Time::max();
};

}  // namespace ringkv
