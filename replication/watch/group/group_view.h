// Keeps the state of one watched group current. It works in rounds, which never overlap. A round gets the
// keys that notices have named or that have expired. It may begin with a comparison, which lists the group to
// find the keys that differ. This class is pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "replication/watch/group/group_state.h"
#include "replication/watch/watch_query.h"

namespace ringkv {

class GroupView {
 public:
  static constexpr size_t kKeysMax = 20'000;
  static constexpr size_t kBytesMax = size_t{32} << 20;

  GroupView(WatchQuery listing, uint64_t id) : listing_(std::move(listing)), state_(id) {}

  void on_named(std::string_view key);
  void compare() { wants_comparison_ = true; }
  // A wait with another view's cursor needs a comparison that began after it arrived, because its client may
  // have seen newer states there. This returns nothing until the first of the waits has had one.
  struct Arrivals {
    Time first;
    Time last;
  };
  std::optional<GroupAnswer> answer(const GroupCursor& cursor, Arrivals arrived);

  // Returns when the next round should begin. That is never while one is under way.
  Time due_at() const;
  // Returns true if the round is a comparison.
  bool begin_round(Moment moment);
  std::optional<ClientRequest::Body> next_read();
  // The key is empty for a page of the listing.
  void on_read(const std::string& key, ClientReply&& reply);
  // Call this once the round has no read under way, and no next one.
  void end_round(Moment moment);
  // Drops all keys, and refuses the waits for a while. The answers to the reads that are under way must be
  // dropped.
  void reset(uint64_t id, const Status& why, Time now);

  Status check_size() const;
  const WatchQuery& listing() const { return listing_; }
  const GroupState& state() const { return state_; }
  const Status& failure() const { return failure_; }
  size_t reads() const { return reads_; }

 private:
  struct Round {
    Time began;
    bool compares = false;
    std::optional<std::string> position;  // of the listing, until that is complete
    std::set<std::string> to_get;
    size_t live_keys = 0;  // in the listing
    Status failure = {};
  };

  void on_listed(const ScanPage& page);

  WatchQuery listing_;
  GroupState state_;
  std::optional<Round> round_;
  size_t reads_ = 0;
  std::set<std::string> named_;  // for the next round
  bool wants_comparison_ = true;
  uint64_t comparisons_ = 0;
  Time compared_at_ = Time::min();  // The last successful comparison began then.
  Time next_round_at_{};
  Time next_comparison_at_{};
  Time next_expiry_at_ = Time::max();
  Status failure_;  // of the last round
};

}  // namespace ringkv
