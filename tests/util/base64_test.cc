#include "util/base64.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(Base64, ReadsBothAlphabetsWithOrWithoutPadding) {
  for (const char* text : {"+/8=", "+/8", "-_8=", "-_8"})
    EXPECT_EQ(from_any_base64(text), "\xfb\xff") << text;
  for (const char* wrong : {"A", "QQ=A", "Q Q=", "QQ==\n"})
    EXPECT_EQ(from_any_base64(wrong), std::nullopt) << wrong;
}

TEST(Base64, TheUrlSafeFormNeedsNoEscapes) { EXPECT_EQ(url_safe_base64("\xfb\xff"), "-_8"); }

}  // namespace
}  // namespace ringkv
