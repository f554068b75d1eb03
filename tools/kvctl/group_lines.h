// Turns the answers of a group's watch into the lines of `kvctl watch --prefix`.
#pragma once

#include <array>
#include <map>
#include <string>

#include "ringkv/group_watch.h"

namespace ringkv::tools {

class GroupLines {
 public:
  // Returns a line for each key that has changed or gone since the last answer, in the order of the keys.
  std::string lines_of(const GroupChanges& answer);

 private:
  // The state that was last printed for each key.
  std::array<std::map<std::string, std::string>, kGroupSlices> slices_;
};

}  // namespace ringkv::tools
