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
  // have seen newer states there. answer() returns nothing until a comparison that began after the first
  // wait's arrival has succeeded.
  struct Arrivals {
    Time first;
    Time last;
  };
  std::optional<GroupAnswer> answer(const GroupCursor& cursor, Arrivals arrived);

  // Returns when the next round should begin. The result is Time::max() while a round is under way.
  Time due_at() const;
  // Returns true if the round is a comparison.
  bool begin_round(Moment moment);
  std::optional<ClientRequest::Body> next_read();
  // The key is empty for a page of the listing.
  void on_read(const std::string& key, ClientReply&& reply);
  // Call this once no read is under way and next_read() returns nothing.
  void end_round(Moment moment);
  // Drops all keys. If `why` is an error, the view refuses waits with it for a while. The caller must drop
  // the answers to the reads that are under way.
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
    std::optional<std::string> position;  // the listing's cursor, until the listing is complete
    std::set<std::string> to_get;
    size_t live_keys = 0;  // the live keys that the listing has shown
    Status failure = {};
  };

  void on_listed(const ScanPage& page);

  WatchQuery listing_;
  GroupState state_;
  std::optional<Round> round_;
  size_t reads_ = 0;
  std::set<std::string> named_;  // the keys that the next round must get
  bool wants_comparison_ = true;
  uint64_t comparisons_ = 0;
  Time compared_at_ = Time::min();  // when the last successful comparison began
  Time next_round_at_{};
  Time next_comparison_at_{};
  Time next_expiry_at_ = Time::max();
  Status failure_;  // the error of the last round or reset, or OK
};

}  // namespace ringkv
