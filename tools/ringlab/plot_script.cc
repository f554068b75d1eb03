#include "tools/ringlab/plot_script.h"

#include <array>
#include <cmath>
#include <iomanip>
#include <sstream>
#include <string_view>

namespace ringkv::ringlab {
namespace {

constexpr size_t kPictureWidth = 960;
constexpr size_t kChartHeight = 420;
constexpr size_t kCategoryLabelsMax = 24;
constexpr size_t kMarkedPointsMax = 30;

// The first colours follow Okabe and Ito's palette, which suits all kinds of colour vision.
constexpr std::array<uint32_t, 10> kPalette = {0x0072b2, 0xd55e00, 0x009e73, 0xb0508f, 0xc98a00,
                                               0x2a9dc7, 0x7a5cc4, 0x8a6516, 0x6b7785, 0xb8404a};
constexpr uint32_t kBlack = 0;

uint32_t colour_of(size_t series) { return kPalette[series % kPalette.size()]; }

// gnuplot expands backquotes and macros, and has several rules for quotes. So every byte but a letter becomes
// an octal escape. That includes digits, which could lengthen the escape before them.
std::string literal(std::string_view text) {
  std::ostringstream out;
  out << '"' << std::oct << std::setfill('0');
  for (const char c : text) {
    const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    if (is_letter) {
      out << c;
    } else {
      out << '\\' << std::setw(3) << int{static_cast<unsigned char>(c)};
    }
  }
  out << '"';
  return out.str();
}

// gnuplot reads the label of a tic as a format.
std::string tic_literal(std::string_view text) {
  std::string format;
  for (const char c : text) format.append(c == '%' ? 2 : 1, c);
  return literal(format);
}

void write_axis_labels(const std::string& x_label, const std::string& y_label, std::ostream& out) {
  out << "set xlabel " << literal(x_label) << '\n';
  out << "set ylabel " << literal(y_label) << '\n';
  out << "set grid ytics linetype 1 linecolor '#dddddd'\n";
}

void write_categories(const std::vector<std::string>& categories, std::ostream& out) {
  const size_t step = (categories.size() + kCategoryLabelsMax - 1) / kCategoryLabelsMax;
  out << "set xrange [-0.5:" << categories.size() << " - 0.5]\n";
  out << "set xtics nomirror rotate by 30 right (";
  for (size_t i = 0; i < categories.size(); i += step)
    out << (i == 0 ? "" : ", ") << tic_literal(categories[i]) << ' ' << i;
  out << ")\n";
}

void write_chart(const BarChart& chart, std::ostream& out) {
  write_axis_labels(chart.x_label, chart.y_label, out);
  write_categories(chart.categories, out);
  const double width = 0.8 / static_cast<double>(chart.series.size());
  for (size_t s = 0; s < chart.series.size(); ++s) {
    const std::vector<double>& values = chart.series[s].values;
    const double offset = width * (static_cast<double>(s) + 0.5) - 0.4;
    out << "$series" << s << " << END\n";
    for (size_t i = 0; i < values.size(); ++i) {
      if (std::isfinite(values[i])) out << static_cast<double>(i) + offset << ' ' << values[i] << '\n';
    }
    out << "END\n";
  }
  out << "set yrange [0:*]\n";
  out << "set boxwidth " << width << '\n';
  out << "plot ";
  for (size_t s = 0; s < chart.series.size(); ++s) {
    out << "$series" << s << " with boxes linecolor rgb " << colour_of(s);
    out << " title " << literal(chart.series[s].name) << ", ";
  }
  if (chart.reference) {
    out << chart.reference->value << " with lines dashtype 2 linecolor rgb " << kBlack;
    out << " title " << literal(chart.reference->name);
  }
  out << '\n';
}

bool fits_axis(double value, bool is_logarithmic) {
  return std::isfinite(value) && (value > 0 || !is_logarithmic);
}

void write_line_styles(const std::vector<LineChart::Series>& all, std::ostream& out) {
  size_t measured = 0;
  uint32_t colour = kBlack;
  for (size_t s = 0; s < all.size(); ++s) {
    const LineChart::Series& series = all[s];
    if (!series.theory) colour = colour_of(measured++);
    out << "$series" << s;
    if (series.theory) {
      out << " with lines dashtype 2";
    } else if (series.points.size() > kMarkedPointsMax) {
      out << " with lines";
    } else {
      out << " with linespoints pointtype 7 pointsize 0.6";
    }
    out << " linewidth 2 linecolor rgb " << colour << " title " << literal(series.name) << ", ";
  }
}

void write_chart(const LineChart& chart, std::ostream& out) {
  write_axis_labels(chart.x_label, chart.y_label, out);
  bool has_points = false;
  for (size_t s = 0; s < chart.series.size(); ++s) {
    out << "$series" << s << " << END\n";
    for (const auto& [x, y] : chart.series[s].points) {
      if (!fits_axis(x, chart.log_x) || !fits_axis(y, chart.log_y)) continue;
      out << x << ' ' << y << '\n';
      has_points = true;
    }
    out << "END\n";
  }
  out << (chart.log_x ? "set logscale x\n" : "set xrange [0:*]\n");
  out << (chart.log_y ? "set logscale y\n" : "set yrange [0:*]\n");
  // gnuplot fails if it has to choose a range for no points.
  if (!has_points) out << "set xrange [1:10]\nset yrange [1:10]\n";
  out << "set grid xtics\n";
  out << "plot ";
  write_line_styles(chart.series, out);
  out << '\n';
}

// The circles have their centres at x = 0, 1, 2 and so on. A white disc turns their sectors into arcs.
void write_chart(const RingChart& chart, std::ostream& out) {
  out << "$sectors << END\n";
  for (size_t i = 0; i < chart.circles.size(); ++i) {
    for (const RingChart::Arc& arc : chart.circles[i].arcs) {
      const double end = arc.end > arc.begin ? arc.end : arc.end + 1;
      // gnuplot counts degrees counterclockwise from the right.
      out << i << ' ' << 810 - 360 * end << ' ' << 810 - 360 * arc.begin << ' ' << colour_of(arc.node)
          << '\n';
    }
  }
  out << "END\n";
  for (size_t i = 0; i < chart.circles.size(); ++i) {
    out << "set object circle at " << i << ",0 size 0.3 front fillcolor 'white'\n";
    out << "set label " << literal(chart.circles[i].title) << " at " << i << ",0 center front\n";
  }
  out << "unset border\nunset tics\nset size ratio -1\n";
  out << "plot [-0.5:" << chart.circles.size() << " - 0.5] [-0.5:0.5] ";
  out << "$sectors using 1:(0):(0.45):2:3:4 with circles linecolor rgb variable notitle";
  for (size_t node = 0; node < chart.nodes.size(); ++node)
    out << ", keyentry with boxes linecolor rgb " << colour_of(node) << " title "
        << literal(chart.nodes[node]);
  out << '\n';
}

}  // namespace

std::string plot_script(const std::vector<Chart>& charts, const std::string& output) {
  std::ostringstream out;
  out.precision(12);
  out << "set encoding utf8\n";
  out << "set terminal svg size " << kPictureWidth << ',' << kChartHeight * charts.size();
  out << " noenhanced font 'sans-serif,13' background 'white'\n";
  out << "set output " << literal(output) << '\n';
  out << "set multiplot\n";
  const double height = 1 / static_cast<double>(charts.size());
  for (size_t i = 0; i < charts.size(); ++i) {
    out << "reset\n";
    out << "set size 1," << height << '\n';
    out << "set origin 0," << height * static_cast<double>(charts.size() - 1 - i) << '\n';
    out << "set key outside right top Left reverse\n";
    out << "set style fill solid noborder\n";
    std::visit(
        [&out](const auto& chart) {
          out << "set title " << literal(chart.title) << '\n';
          write_chart(chart, out);
        },
        charts[i]);
  }
  out << "unset multiplot\n";
  return out.str();
}

}  // namespace ringkv::ringlab
