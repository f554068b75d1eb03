// Lets the updates of a busy key share one read and one stamp (docs/internals/typed-values.md#shared-stamps).
//
// An update waits while another one of its key is under way. Those that have waited then ride with a carrier,
// which is one update with all their operations. Puts runs the carrier, and answers each rider by itself.
#pragma once

#include <chrono>
#include <cstddef>
#include <span>
#include <unordered_map>
#include <vector>

#include "base/slot_table.h"
#include "replication/coordinator/put_request.h"

namespace ringkv {

class SharedStamps {
 public:
  // An update waits no longer than this, so a stalled one holds up nobody.
  static constexpr Duration kPatience = std::chrono::milliseconds(20);
  static constexpr size_t kRidersMax = 256;
  // These two limit the operations of one carrier.
  static constexpr size_t kCarriedBytesMax = size_t{1} << 20;
  static constexpr size_t kCarriedOperationsMax = 4096;

  explicit SharedStamps(const SlotTable<PutRequest>& puts) : puts_(puts) {}

  // Other updates neither wait nor make others wait. A program may take long, so it is among them.
  static bool may_share(const StampUpdate& update);

  // Returns false if no update of the key is under way. Otherwise this one waits.
  bool wait(const KeyIdentity& key, RequestNumber update);
  // Call these two for each update that others should wait for.
  void on_begun(const KeyIdentity& key) { ++queues_[key].under_way; }
  void on_ended(const KeyIdentity& key);
  // Returns the updates that have waited, in their order. Each list can ride with one carrier.
  std::vector<std::vector<RequestNumber>> take_waiting(const KeyIdentity& key);
  void forget_waiting();

  // The carrier lasts as long as any rider, but is stamped only while all of them have time left. It
  // waits for a slow owner no longer than any of them would.
  PutRequest carrier_of(std::span<const RequestNumber> riders, Time now) const;

 private:
  struct Queue {
    size_t under_way = 0;
    std::vector<RequestNumber> waiting;
  };

  const SlotTable<PutRequest>& puts_;
  std::unordered_map<KeyIdentity, Queue> queues_;
};

}  // namespace ringkv
