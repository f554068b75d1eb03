// These tests run the real gnuplot.
#include "tools/ringlab/plot.h"

#include <gtest/gtest.h>

#include <cmath>

namespace ringkv::ringlab {
namespace {

size_t count(const std::string& text, const std::string& part) {
  size_t found = 0;
  for (size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++found;
  return found;
}

std::string drawn(const std::vector<Chart>& charts) {
  const Result<std::string> gnuplot = find_gnuplot();
  const Result<std::string> svg = gnuplot.ok() ? draw_svg(*gnuplot, charts) : gnuplot;
  EXPECT_TRUE(svg.ok()) << svg.status().message();
  return svg.ok() ? *svg : "";
}

// The colour of the first series, as gnuplot fills a shape with it.
const std::string kFirstFill = "fill = 'rgb(  0, 114, 178)'";

TEST(Plot, ABarChartHasABarForEachFiniteValueAndNamesItsAxes) {
  const std::string svg = drawn({BarChart{.title = "Load <all>",
                                          .x_label = "node",
                                          .y_label = "keys",
                                          .categories = {"a", "b", "c"},
                                          .series = {{"one", {1, INFINITY, 2}}, {"two", {3, 4, 5}}},
                                          .reference = Reference{"fair share", 2}}});

  EXPECT_EQ(count(svg, kFirstFill), 3U);  // The key has one more.
  for (const char* text : {">fair share<", ">node<", ">keys<", ">c<", ">Load &lt;all><"})
    EXPECT_NE(count(svg, text), 0U) << text;
}

TEST(Plot, OnlyTheoryIsDashed) {
  LineChart chart{.log_x = true, .series = {{.name = "measured", .points = {{1, 2}, {10, 1}}}}};
  EXPECT_EQ(count(drawn({chart}), "stroke-dasharray"), 0U);

  chart.series.push_back({.name = "law", .points = {{1, 2}, {10, 1}}, .theory = true});
  EXPECT_NE(count(drawn({chart}), "stroke-dasharray"), 0U);
}

TEST(Plot, ALogarithmicChartOfOnlyZerosIsStillDrawn) {
  const LineChart chart{.title = "nothing moved", .log_y = true, .series = {{.points = {{1, 0}}}}};

  EXPECT_EQ(count(drawn({chart}), ">nothing moved<"), 1U);
}

TEST(Plot, AnArcAcrossTheTopIsOneShape) {
  RingChart chart{.title = "ring", .nodes = {"a", "b"}, .circles = {{.title = "V = 1", .arcs = {}}}};
  chart.circles[0].arcs = {{.begin = 0.75, .end = 0.25, .node = 0}, {.begin = 0.25, .end = 0.75, .node = 1}};

  const std::string svg = drawn({chart});

  EXPECT_EQ(count(svg, kFirstFill), 2U);  // The key has one more.
  EXPECT_EQ(count(svg, ">V = 1<"), 1U);
}

TEST(Plot, TextStaysText) {
  const std::string text = "'it's' `echo x` @y \"z\" a_b^c 5 %d µs; # \\";
  const BarChart chart{.title = text, .x_label = "two\nlines", .categories = {text}, .series = {{"s", {1}}}};

  const std::string svg = drawn({chart});

  EXPECT_EQ(count(svg, ">" + text + "<"), 2U);
  EXPECT_EQ(count(svg, ">lines<"), 1U);
}

TEST(Plot, AFailureOfGnuplotIsAnError) {
  const Result<std::string> svg = draw_svg("/bin/false", {LineChart{}});

  ASSERT_FALSE(svg.ok());
  EXPECT_TRUE(svg.status().message().starts_with("gnuplot failed"));
}

}  // namespace
}  // namespace ringkv::ringlab
