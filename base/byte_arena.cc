#include "base/byte_arena.h"

#include <algorithm>
#include <utility>

namespace ringkv {
namespace {

// Blocks double in size, so that an arena with few bytes holds little memory.
constexpr size_t kArenaBlockBytesMin = 512;
constexpr size_t kArenaBlockBytesMax = size_t{32} << 10;
// A longer string gets a block of its own. That bounds the unused rest of a block.
constexpr size_t kArenaPackedBytesMax = size_t{2} << 10;

}  // namespace

std::string_view ByteArena::keep(std::string_view bytes) {
  std::string& block = block_with_room_for(bytes.size());
  const size_t offset = block.size();
  block.append(bytes);
  return {block.data() + offset, bytes.size()};
}

std::string& ByteArena::block_with_room_for(size_t bytes) {
  const size_t capacity = blocks_.empty() ? 0 : blocks_.back()->capacity();
  if (capacity > 0 && bytes <= capacity - blocks_.back()->size()) return *blocks_.back();

  std::string& block = *blocks_.emplace_back(std::make_shared<std::string>());
  if (bytes <= kArenaPackedBytesMax) {
    block.reserve(std::max(bytes, std::clamp(2 * capacity, kArenaBlockBytesMin, kArenaBlockBytesMax)));
    return block;
  }
  block.reserve(bytes);
  if (blocks_.size() > 1) std::swap(blocks_.back(), blocks_[blocks_.size() - 2]);
  return block;
}

}  // namespace ringkv
