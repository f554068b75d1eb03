// ringlab: measures ways of mapping keys to nodes.
#include <fstream>
#include <iostream>
#include <stdexcept>

#include "tools/ringlab/flags.h"
#include "tools/ringlab/plot.h"

namespace ringkv::ringlab {
namespace {

constexpr int kFailed = 3;

int fail(const std::string& message) {
  std::cerr << "ringlab: " << message << '\n';
  return kFailed;
}

int run(int argc, char** argv) {
  const auto parsed = parse_flags(argc, argv);
  if (const int* exit_code = std::get_if<int>(&parsed)) return *exit_code;
  const auto& command = std::get<Command>(parsed);
  // An experiment may take minutes, so a missing gnuplot is reported first.
  const Result<std::string> gnuplot = find_gnuplot();
  if (!command.plot.empty() && !gnuplot.ok()) return fail(gnuplot.status().message());
  Progress progress(std::cerr);
  const Report report = command.experiment->run(command.settings, progress);
  std::cout << (command.json ? to_json(report) : to_text(report)) << std::flush;
  if (command.plot.empty()) return 0;
  const Result<std::string> svg = draw_svg(*gnuplot, report.charts);
  if (!svg.ok()) return fail(svg.status().message());
  std::ofstream file(command.plot, std::ios::binary);
  file << *svg << std::flush;
  return file ? 0 : fail("can't write " + command.plot);
}

}  // namespace
}  // namespace ringkv::ringlab

int main(int argc, char** argv) {
  try {
    return ringkv::ringlab::run(argc, argv);
  } catch (const std::runtime_error& error) {
    return ringkv::ringlab::fail(error.what());
  }
}
