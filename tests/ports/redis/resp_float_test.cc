#include "ports/redis/resp_float.h"

#include <gtest/gtest.h>

#include <limits>
#include <optional>
#include <string>
#include <string_view>

namespace ringkv {
namespace {

TEST(RespFloat, ReadsWhatRedisReads) {
  EXPECT_EQ(resp_float_from("+.5"), 0.5L);
  EXPECT_EQ(resp_float_from("-2.5e3"), -2500.0L);
  EXPECT_EQ(resp_float_from("0x1p-2"), 0.25L);
  EXPECT_EQ(resp_float_from("inf"), std::numeric_limits<long double>::infinity());
  EXPECT_EQ(resp_float_from(std::string(5119, '0')), 0.0L);
}

TEST(RespFloat, RefusesWhatRedisRefuses) {
  for (const std::string_view text : {"", " 1", "1 ", "1,5", "1e", "nan", "1e5000", "1e-5000"})
    EXPECT_EQ(resp_float_from(text), std::nullopt) << text;
  EXPECT_EQ(resp_float_from(std::string_view("1\0", 2)), std::nullopt);
  EXPECT_EQ(resp_float_from(std::string(5120, '0')), std::nullopt);
}

TEST(RespFloat, WritesNoExponentNoTrailingZerosAndNoNegativeZero) {
  EXPECT_EQ(resp_float_text(0.1L + 0.2L), "0.3");
  EXPECT_EQ(resp_float_text(1e18L), "1000000000000000000");
  EXPECT_EQ(resp_float_text(-1e-17L), "-0.00000000000000001");
  EXPECT_EQ(resp_float_text(-1e-30L), "0");
}

TEST(RespFloat, ReadsTheLongestTextThatItWrites) {
  const long double lowest = std::numeric_limits<long double>::lowest();
  EXPECT_EQ(resp_float_from(resp_float_text(lowest)), lowest);
}

}  // namespace
}  // namespace ringkv
