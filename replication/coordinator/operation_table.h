// What became of each recent operation of this life, so that a retry is answered and never stamped twice (an
// operation id applies at most once). An entry is kept until its operation's deadline + 60 s; past the
// capacity the oldest go earlier, whatever their deadlines.
//
// What was forgotten leaves a trace: for each client (by a hash, so for several together) the highest
// sequence that was dropped. An operation that isn't found and has a higher one was never here.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "base/ids.h"
#include "base/ring/token.h"
#include "base/time.h"
#include "replication/coordinator/scoped_operation.h"

namespace ringkv {

class OperationTable {
 public:
  static constexpr Duration kKeptAfterDeadline = std::chrono::seconds(60);
  static constexpr size_t kEntriesMax = 65'536;
  static constexpr size_t kOutcomeBytesMax = size_t{16} << 20;  // of all updates together
  static constexpr size_t kOvertakenMax = 65'536;

  enum class Outcome : uint8_t { kUnderWay, kApplied, kUnknown, kRefused };
  // Small on purpose: at full speed there are 65,536 of them. What a retry needs beyond it stands in the
  // record.
  struct Entry {
    uint64_t request = 0;  // the coordinator's number of it
    KeyTag key{};
    Outcome outcome = Outcome::kUnderWay;
    bool synced = false;
    // By which owners, as bits_of() its key's preference list; 0: not known. Who kept hints isn't remembered.
    uint32_t acknowledged = 0;
    std::string seen;  // as in its reply: its client's next put of the key must follow it
  };

  explicit OperationTable(size_t entries_max = kEntriesMax);

  // Nothing: this life has not seen it, or has forgotten it.
  Entry* find(const ScopedOperation& operation);

  // True for an operation that isn't found and may yet have been here.
  bool may_have_forgotten(const ScopedOperation& operation) const;

  // A retry has come before its first try, which a connection may hold back for longer than entries are kept.
  // That is rare, and remembered apart from them: until it has happened to as many others as there is room
  // for.
  void note_overtaken(const ScopedOperation& operation);
  bool was_overtaken(const ScopedOperation& operation) const { return overtaken_.contains(operation); }

  void begin(const ScopedOperation& operation, const Entry& entry, Time deadline);
  void decide(const ScopedOperation& operation, Outcome outcome, uint32_t acknowledged, std::string seen);
  // The results of an update, which its record does not hold. The oldest are dropped first.
  void keep_outcome(const ScopedOperation& operation, const std::string& outcome);
  // Empty if it is not kept.
  std::string outcome_of(const ScopedOperation& operation) const;
  // It wrote nothing and begins anew.
  void forget(const ScopedOperation& operation) { entries_.erase(operation); }

  // The lists have changed.
  void forget_who_acknowledged();

  void tick(Time now);
  size_t size() const { return entries_.size(); }

 private:
  struct Expiry {
    ScopedOperation operation;
    uint64_t request = 0;
    uint64_t serial = 0;  // in the order of begin()
  };
  using Expiries = std::map<Time, std::deque<Expiry>>;  // those that go within one step together

  static constexpr size_t kTraces = 16'384;
  static constexpr Duration kExpiryStep = std::chrono::milliseconds(100);

  size_t trace_of(const ScopedOperation& operation) const { return operation.stored().client % kTraces; }
  Expiries::iterator oldest();
  void drop_first_of(Expiries::iterator step);

  const size_t entries_max_;
  std::unordered_map<ScopedOperation, Entry> entries_;
  Expiries expiries_;
  uint64_t last_serial_ = 0;
  size_t expiries_count_ = 0;
  std::vector<uint64_t> forgotten_up_to_;  // by trace: the highest sequence dropped
  std::unordered_map<ScopedOperation, std::string> outcomes_;
  std::deque<ScopedOperation> outcomes_in_order_;
  size_t outcome_bytes_ = 0;
  std::unordered_set<ScopedOperation> overtaken_;
  std::deque<ScopedOperation> overtaken_in_order_;
};

// A choice from a list by positions, of the first 32.
uint32_t bits_of(const std::vector<NodeId>& list, const std::vector<NodeId>& chosen);
std::vector<NodeId> chosen_by(uint32_t bits, const std::vector<NodeId>& list);

}  // namespace ringkv
