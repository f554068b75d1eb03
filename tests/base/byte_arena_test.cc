#include "base/byte_arena.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ringkv {
namespace {

TEST(ByteArena, ViewsOfAllSizesStayValidInACopy) {
  const auto text_of = [](size_t i) { return std::string(i * i % 5'000, static_cast<char>('a' + i % 26)); };
  std::optional<ByteArena> original(std::in_place);
  std::vector<std::string_view> views;
  for (size_t i = 0; i < 300; ++i) views.push_back(original->keep(text_of(i)));

  ByteArena copy = *original;
  original.reset();
  for (size_t i = 300; i < 600; ++i) views.push_back(copy.keep(text_of(i)));

  for (size_t i = 0; i < views.size(); ++i) ASSERT_EQ(views[i], text_of(i));
}

TEST(ByteArena, ALongStringDoesNotEndTheBlockOfTheShortOnes) {
  ByteArena arena;

  const std::string_view first = arena.keep("first");
  arena.keep(std::string(100'000, 'v'));
  const std::string_view second = arena.keep("second");

  EXPECT_EQ(second.data(), first.data() + first.size());
}

}  // namespace
}  // namespace ringkv
