// When the versions of each operation first reached any disk. No answer tells that of a write whose outcome
// stays unknown; without it such a delete could explain every value that is ever missing after it.
#pragma once

#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/record.h"
#include "tools/simulation/history.h"

namespace ringkv::simulation {

class StampLedger {
 public:
  struct Stamped {
    Step step = 0;
    Time at{};
  };

  // An encoded record has gone into the log of some disk, as data or as a hint.
  void wrote(std::string_view record, Stamped now);

  // No stamp of it was made later. Nothing: no disk has ever seen one.
  std::optional<Stamped> last_of(const OperationId& operation) const;

 private:
  struct Stamps {
    std::vector<Dot> dots;  // one, unless a first one was lost
    Stamped last;
  };

  std::map<OperationId, Stamps> stamps_;
};

}  // namespace ringkv::simulation
