// When the versions of each operation first reached any disk, and how many stamps there were of it. No answer
// tells that of a write whose outcome stays unknown: without it such a delete could explain every value that
// is ever missing after it. And a second stamp, or one of a put that failed, is seldom seen by a reader
// before it is replaced.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/ring/token.h"
#include "storage/record/record.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

class StampLedger {
 public:
  struct Stamped {
    Step step = 0;
    Time at{};
  };

  // An encoded record of the key with that tag has gone into the log of some disk, as data or as a hint.
  void wrote(KeyTag key, std::string_view record, Stamped now);

  // No stamp of it was made later. Nothing: no disk has ever seen one.
  std::optional<Stamped> last_of(const OperationId& operation) const;
  // The same for a value. The versions of a run name no operation.
  std::optional<Stamped> last_of(KeyTag key, std::string_view value) const;

  size_t stamps_of(const OperationId& operation) const;
  // Under whatever operation ids: a client gives a new one to a put of which it is told that nothing was
  // written, and tells none of a put that failed.
  size_t stamps_of(KeyTag key, std::string_view value) const;

 private:
  struct Stamps {
    std::vector<Dot> dots;
    Stamped last;
  };
  using ValueName = std::pair<KeyTag, size_t>;  // the value's hash

  void count_value(KeyTag key, std::string_view record, const Dot& dot, Stamped now);

  std::unordered_map<OperationId, Stamps> stamps_;
  std::map<ValueName, Stamps> stamps_of_values_;
  std::set<std::pair<KeyTag, Dot>> without_operation_;
};

}  // namespace ringkv::simulation
