#include "replication/index/terms.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace ringkv {
namespace {

using namespace std::string_literals;

const IndexField kText{"t", false};
const IndexField kNumber{"n", true};

std::string term(const IndexField& field, const std::string& text) {
  std::string out;
  EXPECT_TRUE(append_term(field, text, out)) << text;
  return out;
}

// The highest byte follows each lower term, as a further term or a token could.
void expect_ascending(const IndexField& field, const std::vector<std::string>& texts) {
  for (size_t i = 1; i < texts.size(); ++i) {
    const std::string lower = term(field, texts[i - 1]);
    EXPECT_LT(lower + "\xff", term(field, texts[i])) << texts[i];
    EXPECT_EQ(term_length(field, lower + "\0\1"s), lower.size());
  }
}

TEST(Terms, TextSortsByItsBytes) {
  expect_ascending(kText, {"", "\0"s, "\0\0"s, "\0\1"s, "\1", "10", "9", "a", "a\0"s, "a\0b"s, "ab", "\xff"});
}

TEST(Terms, NumbersSortByValueAndIntegersStayExact) {
  expect_ascending(
      kNumber, {"-1e300", "-9223372036854775808", "-9223372036854775807", "-2", "-1.5", "-1e-300", "0", "0.5",
                "9", "10", "9007199254740992", "9007199254740993", "9007199254740994", "9223372036854775807",
                "9223372036854775808", "18446744073709551614", "18446744073709551615", "18446744073709551616",
                "1e300"});
}

TEST(Terms, SpellingsOfOneNumberAreEqual) {
  for (const char* text : {"100.0", "1e2", "0100", "1E+2"})
    EXPECT_EQ(term(kNumber, text), term(kNumber, "100"));
  EXPECT_EQ(term(kNumber, "-0.0"), term(kNumber, "0"));
}

TEST(Terms, TheStoredBytesNeverChange) {
  EXPECT_EQ(term(kText, "a\0"s), "a\0\xff\0\1"s);
  EXPECT_EQ(term(kNumber, "1"), "\xbf\xf0\0\0\0\0\0\0\x80\0"s);
  EXPECT_EQ(term(kNumber, "9007199254740993"), "\xc3\x40\0\0\0\0\0\0\x80\1"s);
}

TEST(Terms, WhatIsNoNumberOrTooLongAppendsNothing) {
  std::string out;
  for (const char* text : {"", "x", "1 ", " 1", "1,5", "nan", "inf", "1e999", "0x10", "true"})
    EXPECT_FALSE(append_term(kNumber, text, out)) << text;
  EXPECT_FALSE(append_term(kText, std::string(1025, 'a'), out));
  EXPECT_EQ(out, "");
  EXPECT_TRUE(append_term(kText, std::string(1024, 'a'), out));
}

}  // namespace
}  // namespace ringkv
