#include "client/api/json/json_writer.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(JsonWriter, SeparatesFieldsAndElements) {
  JsonWriter out;
  out.begin_object();
  out.field("list").begin_array();
  out.number(1);
  out.text("ends with [");
  out.begin_array();
  out.end_array();
  out.document(R"({"a":2})");
  out.end_array();
  out.base64_field("\xff").base64_text("");
  out.field("last").null();
  out.end_object();

  EXPECT_EQ(out.take(), R"({"list":[1,"ends with [",[],{"a":2}],"/w==":"","last":null})");
}

TEST(JsonWriter, EscapesText) {
  JsonWriter out;
  out.begin_array();
  for (const char* text : {"\"", "\\", "\n", "\xc3\xb6", "\xff"}) out.text(text);
  out.end_array();

  EXPECT_EQ(out.take(), "[\"\\\"\",\"\\\\\",\"\\n\",\"\xc3\xb6\",\"\xef\xbf\xbd\"]");
}

TEST(JsonWriter, TakesOverTheFieldsOfOtherObjects) {
  JsonWriter out;
  out.begin_object();
  out.fields_of(R"({"a":1})");
  out.fields_of("{}");
  out.fields_of(R"({"b":{}})");
  out.end_object();

  EXPECT_EQ(out.take(), R"({"a":1,"b":{}})");
}

}  // namespace
}  // namespace ringkv
