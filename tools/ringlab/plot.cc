#include "tools/ringlab/plot.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>

#include "tools/common/processes.h"
#include "tools/ringlab/plot_script.h"

namespace ringkv::ringlab {

Result<std::string> find_gnuplot() {
  const std::optional<std::string> program = tools::program_in_path("gnuplot");
  if (!program) return unavailable("--plot needs gnuplot on the PATH; install the package gnuplot-nox");
  return *program;
}

Result<std::string> draw_svg(const std::string& gnuplot, const std::vector<Chart>& charts) {
  const Result<tools::ScratchFolder> scratch = tools::ScratchFolder::make();
  if (!scratch.ok()) return scratch.status();
  const std::filesystem::path folder = std::filesystem::absolute(scratch->path());
  const std::filesystem::path script = folder / "charts.gnuplot";
  const std::filesystem::path picture = folder / "charts.svg";
  const std::filesystem::path messages = folder / "messages";

  std::ofstream file(script);
  file << plot_script(charts, picture.string()) << std::flush;
  if (!file) return unavailable("can't write " + script.string());

  Result<tools::ChildProcess> child =
      tools::ChildProcess::start({gnuplot, "--default-settings", script.string()}, messages);
  if (!child.ok()) return child.status();
  const int exit_code = child->wait();
  std::ifstream drawn(picture, std::ios::binary);
  if (exit_code != 0 || !drawn) return unavailable("gnuplot failed: " + tools::last_lines(messages));
  return std::string(std::istreambuf_iterator<char>(drawn), {});
}

}  // namespace ringkv::ringlab
