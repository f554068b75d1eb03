// Keeps copies of many short byte strings in a few allocations, and frees them all together.
//
// A copy of an arena shares its memory. A view therefore stays valid as long as the arena or one of its
// copies lives, so a struct may hold an arena beside views into it.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace ringkv {

class ByteArena {
 public:
  // Returns a view of the copy.
  std::string_view keep(std::string_view bytes);

 private:
  std::string& block_with_room_for(size_t bytes);

  std::vector<std::shared_ptr<std::string>> blocks_;  // The last one is being filled. None ever reallocates.
};

}  // namespace ringkv
