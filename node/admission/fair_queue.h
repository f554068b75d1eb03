// Orders the requests that wait for admission. A party is a group of requests that share one token or client
// address. The party with the lowest running weight comes first, and its connections take turns. Each
// connection's requests keep their order. This class is pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/time.h"

namespace ringkv {

class FairQueue {
 public:
  using Number = uint64_t;  // A later request has a higher number.
  using PartyId = uint64_t;

  // This memory limit applies separately to the requests that may be refused and to those that may not.
  static constexpr size_t kBytesMax = size_t{64} << 20;

  struct Entry {
    Number number = 0;
    PartyId party = 0;
    uint64_t connection = 0;
    size_t bytes = 0;
    std::optional<Time> refused_at = {};  // If this is unset, the request is never refused.
  };

  void add(const Entry& entry);
  void remove(const Entry& entry);
  void on_started(PartyId party, size_t weight);
  void on_ended(PartyId party, size_t weight);

  // Each of the next three functions returns a request, which the caller must then remove.
  //
  // Returns the request that starts next. Without a free place, only a party with no running request gets a
  // turn.
  std::optional<Number> take_turn(bool has_free_place);
  std::optional<Number> overdue(Time now) const;
  // If the queue is too large, this returns a new request of the party with the longest queue.
  std::optional<Number> surplus() const;

  std::vector<Number> waiting_of(PartyId party, uint64_t connection) const;
  size_t size() const { return size_; }
  // Returns true if the party has neither running nor waiting requests.
  bool is_idle(PartyId party) const { return !parties_.contains(party); }
  // These two functions count only the requests that are never refused.
  bool holds_back(uint64_t connection) const { return patient_.contains(connection); }
  bool is_crowded() const { return patient_bytes_ >= kBytesMax; }

 private:
  struct Party {
    size_t running = 0;
    size_t refusable_bytes = 0;
    uint64_t turn = 0;  // Breaks ties between parties with the same running weight.
    uint64_t last_connection = 0;
    std::set<std::pair<uint64_t, Number>> waiting;  // by connection
    std::map<Number, uint64_t> refusable;           // with their connections
  };

  template <class Change>
  void change_party(PartyId id, Change change);

  std::unordered_map<PartyId, Party> parties_;  // those that have running or waiting requests
  // These two list the parties that have waiting requests.
  std::set<std::tuple<size_t, uint64_t, PartyId>> by_running_;
  std::set<std::pair<size_t, PartyId>> by_refusable_bytes_;
  std::set<std::pair<Time, Number>> refusals_;
  std::unordered_map<uint64_t, size_t> patient_;  // counts the never-refused requests by connection
  size_t size_ = 0;
  size_t refusable_bytes_ = 0;
  size_t patient_bytes_ = 0;
  uint64_t turns_ = 0;
};

}  // namespace ringkv
