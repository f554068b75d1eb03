#include "util/utf8.h"

#include <gtest/gtest.h>

#include <string>

namespace ringkv {
namespace {

TEST(Utf8, TheFirstAndLastCharacterOfEachRangeAreValid) {
  EXPECT_TRUE(is_utf8(""));
  EXPECT_TRUE(is_utf8(std::string(1, '\0')));
  EXPECT_TRUE(is_utf8("\x7f\u0080\u07ff\u0800\ud7ff\ue000\uffff\U00010000\U0010ffff"));
}

// RFC 3629 forbids overlong forms, surrogates and code points above U+10FFFF.
TEST(Utf8, TheLengthEndsBeforeTheFirstInvalidCharacter) {
  for (const char* wrong : {"\x80", "\xc0\x80", "\xc3(", "\xe0\x9f\xbf", "\xed\xa0\x80", "\xe2\x82",
                            "\xf0\x8f\xbf\xbf", "\xf4\x90\x80\x80", "\xff"})
    EXPECT_EQ(utf8_length(std::string("aé") + wrong), 3U) << wrong;
}

}  // namespace
}  // namespace ringkv
