#include "replication/index/value_fields.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace ringkv {
namespace {

using namespace std::string_literals;

const std::vector<IndexDescription> kIndexes = {{"text", {{"a", false}}, 1}, {"number", {{"n", true}}, 2}};

// Returns the text of the field `a`, or why the value is skipped.
std::string outcome(const ValueFields& value, size_t index = 0) {
  std::string terms;
  if (!value.append_terms(kIndexes[index], terms)) return value.why_skipped(kIndexes[index]);
  return terms.substr(0, terms.size() - 2);
}
std::string of_json(const std::string& json, size_t index = 0) {
  return outcome(ValueFields::of_json(kIndexes, json), index);
}

TEST(ValueFields, TakesOnlyTopLevelFieldsAndTheLastDuplicate) {
  EXPECT_EQ(of_json(R"({"b": {"a": "inner"}, "a": "outer", "c": [{"a": 1}]})"), "outer");
  EXPECT_EQ(of_json(R"({"b": {"a": "inner"}})"), "its field 'a' is missing");
  EXPECT_EQ(of_json(R"({"a": null, "a": "last"})"), "last");
  EXPECT_EQ(of_json(R"({"a": "first", "a": ["x"]})"), "its field 'a' is an array");
}

TEST(ValueFields, NumbersAndBooleansCountAsTheirSpelling) {
  EXPECT_EQ(of_json(R"({"a": 1.50})"), "1.50");
  EXPECT_EQ(of_json(R"({"a": -7})"), "-7");
  EXPECT_EQ(of_json(R"({"a": 18446744073709551616})"), "18446744073709551616");
  EXPECT_EQ(of_json(R"({"a": true})"), "true");
  EXPECT_EQ(of_json(R"({"n": "12"})", 1), of_json(R"({"n": 12.0})", 1));
}

TEST(ValueFields, ReadsEscapesBlanksAndAByteOrderMark) {
  EXPECT_EQ(of_json("\xef\xbb\xbf {\r\n\t\"\\u0061\" : \"\\u00e9\" }\r\n"), "\xc3\xa9");
}

TEST(ValueFields, HalfASurrogatePairBecomesTheReplacementCharacter) {
  EXPECT_EQ(of_json(R"({"a": "x", "title": "cut \ud83d"})"), "x");
  EXPECT_EQ(of_json(R"({"a": "\uDE00\ud83d\ud83d\ude00"})"), "\xef\xbf\xbd\xef\xbf\xbd\xf0\x9f\x98\x80");
  EXPECT_EQ(of_json(R"({"a": "\\ud83d"})"), R"(\ud83d)");
  EXPECT_EQ(of_json(R"({"a": "\ud83d)"), "its value is not a JSON object");
}

TEST(ValueFields, SaysWhyAValueIsSkipped) {
  EXPECT_EQ(of_json(R"({"a": 1, "b": 1e999})"), "its value has a number beyond the range of a double");
  EXPECT_EQ(of_json(R"({"a": null})"), "its field 'a' is null");
  EXPECT_EQ(of_json(R"({"a": {"a": 1}})"), "its field 'a' is an object");
  EXPECT_EQ(of_json(R"({"a": ")" + std::string(1025, 'x') + "\"}"), "its field 'a' has more than 1024 bytes");
  EXPECT_EQ(of_json(R"({"n": "many"})", 1), "its field 'n' is not a number");
  for (const std::string& json : {""s, "7"s, R"("a")"s, R"([{"a": 1}])"s, R"({"a": 1)"s, R"({"a": 1} x)"s,
                                  "{\"a\": 1}\0x"s, "{\"a\": \"\xff\"}"s})
    EXPECT_EQ(of_json(json), "its value is not a JSON object") << json;
}

TEST(ValueFields, AnyDepthIsSafe) {
  EXPECT_EQ(of_json(R"({"b": )" + std::string(200'000, '[') + std::string(200'000, ']') + R"(, "a": "x"})"),
            "x");
}

TEST(ValueFields, OnlyConsistentBucketsIndexHashes) {
  const std::vector<ValueEntry> entries = {{"a", "x"}};
  EXPECT_EQ(outcome(ValueFields::of_typed(kIndexes, ValueType::kHash, entries, true)), "x");
  EXPECT_EQ(outcome(ValueFields::of_typed(kIndexes, ValueType::kHash, entries, false)),
            "its value is a hash, and only consistent buckets index hashes");
  EXPECT_EQ(outcome(ValueFields::of_typed(kIndexes, ValueType::kSet, entries, true)),
            "its value is neither a JSON object nor a hash");
}

}  // namespace
}  // namespace ringkv
