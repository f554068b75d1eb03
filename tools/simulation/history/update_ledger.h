// What is owed of counters, hashes and sets. A key takes at most 30 updates, and each one that adds something
// can be recognised in the value: update n adds 4^n to a counter or a field, or the member "n" to a set.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/update.h"
#include "tools/simulation/history/disk_losses.h"

namespace ringkv::simulation {

class UpdateLedger {
 public:
  static constexpr size_t kUpdatesOfKeyMax = 30;
  static int64_t amount_of(size_t number) { return int64_t{1} << (2 * number); }

  enum class Effect : uint8_t {
    kAdds,
    kDeletes,    // It may take what was added before its acknowledgement.
    kOverrules,  // A set or an expiry may also take what is added later.
  };
  struct Asked {
    Effect effect = Effect::kAdds;
    std::optional<size_t> removes = {};  // the member of that earlier update, in the same step
    bool primary = false;                // No hint counts for its quorum, so every later read must see it.
    Step invoked = 0;
    std::string site = {};  // of a local update
  };
  struct Acknowledged {
    Step at = 0;
    size_t owners = 0;
    uint64_t epoch = 0;
    bool has_removed = false;             // The member that it was to remove was there.
    std::vector<std::string> names = {};  // of those owners
  };
  // The answer to a get, or to a read at the end of an update.
  struct Sight {
    std::optional<Value> value;
    Step invoked = 0;
    Step completed = 0;
    uint64_t epoch = 0;
    std::optional<size_t> after_update = {};
    bool converged = false;  // All owners held the same by then.
    std::string site = {};   // of a local read
  };

  // Returns the number of the update.
  size_t asked(const std::string& key, const Asked& asked);
  size_t updates_of(const std::string& key) const;
  void acknowledged(const std::string& key, size_t number, const Acknowledged& acknowledged);
  // Its client was told that nothing was written.
  void refused(const std::string& key, size_t number) { keys_.at(key).updates.at(number).refused = true; }
  void saw(const std::string& key, Sight sight) { keys_[key].sights.push_back(std::move(sight)); }

  // I1: an acknowledged add is shown, unless a removal or lost disks explain its absence. I2: a removed
  // member stays away. I5: nothing counts twice, and nothing that was refused counts. I6: nothing else is
  // shown.
  std::optional<Violation> check(const DiskLosses& losses) const;

 private:
  struct Entry {
    Asked asked;
    std::optional<Acknowledged> acknowledged = {};
    bool refused = false;
  };
  struct Key {
    std::vector<Entry> updates;
    std::vector<Sight> sights;
  };
  // How often each update is counted in a value.
  using Times = std::array<uint8_t, kUpdatesOfKeyMax>;

  static std::optional<Times> times_in(const std::optional<Value>& value);
  static std::optional<Violation> check_sight(const Key& key, const Sight& sight, const DiskLosses& losses);
  static bool is_owed(const Key& key, size_t number, const Sight& sight, const DiskLosses& losses);
  static bool may_be_removed(const Key& key, size_t number, Step by);

  std::map<std::string, Key> keys_;
};

}  // namespace ringkv::simulation
