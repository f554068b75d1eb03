#include "base/ring/index_description.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace ringkv {
namespace {

std::string error_of(const std::vector<std::string>& fields) {
  return parse_index("i", fields).status().message();
}

TEST(IndexDescription, KeepsItsFieldsThroughItsEncoding) {
  const std::vector<std::string> texts = {
      "gr\xc3\xb6\xc3\x9f"
      "e:number",
      "first name"};
  std::vector<IndexDescription> indexes = {*parse_index("by-size", texts)};
  indexes.front().id = 7;
  std::string bytes;
  ByteWriter out(bytes);
  write_indexes(out, indexes);

  ByteReader in(bytes);
  EXPECT_EQ(read_indexes(in), indexes);
  EXPECT_TRUE(in.finished());
  EXPECT_EQ(indexes.front().field_texts(), texts);
  EXPECT_TRUE(indexes.front().fields.front().is_number);
}

TEST(IndexDescription, AnErrorNamesTheField) {
  EXPECT_EQ(error_of({"a", "b.c"}),
            "index 'i': field 'b.c' has a dot, but only top-level fields can be indexed");
  EXPECT_EQ(error_of({"a:int"}),
            "index 'i': field 'a:int' has an unknown type; write NAME for text, or NAME:number");
  EXPECT_EQ(error_of({"a,b"}), "index 'i': field 'a,b' has a comma; give each field by itself");
  EXPECT_EQ(error_of({"a", "a:number"}), "index 'i': field 'a:number' is given twice");
  EXPECT_EQ(error_of({":number"}), "index 'i': field ':number' must have a name of 1 to 64 bytes");
  EXPECT_EQ(error_of({"a\n"}), "index 'i': field 'a\\x0a' must be UTF-8 without control characters");
  EXPECT_EQ(error_of({"a", "b", "c", "d"}), "index 'i' must have 1 to 3 fields, and has 4");
}

}  // namespace
}  // namespace ringkv
