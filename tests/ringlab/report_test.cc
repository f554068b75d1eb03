#include "tools/ringlab/report.h"

#include <gtest/gtest.h>

#include <cmath>

namespace ringkv::ringlab {
namespace {

TEST(Report, TextAlignsAndJsonRoundsAlike) {
  const Report report{.experiment = "sample",
                      .settings = {{"keys", "3"}},
                      .tables = {{.name = "loads",
                                  .title = "Loads",
                                  .columns = {"scheme", "ratio", "keys"},
                                  .rows = {{text_cell("ring"), number_cell(12.3456, 2), list_cell({1, 2})},
                                           {text_cell("jump"), number_cell(INFINITY, 2), list_cell({3})}},
                                  .notes = {"A note."}}}};
  EXPECT_EQ(to_text(report),
            "sample: keys 3\n\nLoads\nscheme     ratio  keys\nring       12.35  1 2\njump    infinity  3\nA "
            "note.\n");
  EXPECT_EQ(
      to_json(report),
      R"({"experiment":"sample","settings":{"keys":"3"},"tables":{"loads":{"title":"Loads","rows":)"
      R"([{"scheme":"ring","ratio":12.35,"keys":[1,2]},{"scheme":"jump","ratio":"infinity","keys":[3]}],)"
      R"("notes":["A note."]}}})"
      "\n");
}

}  // namespace
}  // namespace ringkv::ringlab
