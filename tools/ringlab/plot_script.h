// Describes charts in gnuplot's language.
#pragma once

#include <string>
#include <vector>

#include "tools/ringlab/chart.h"

namespace ringkv::ringlab {

// The script draws the charts below each other into the SVG file at the absolute path `output`. It leaves out
// values that an axis can't show, such as infinity. No text of a chart can become a command.
std::string plot_script(const std::vector<Chart>& charts, const std::string& output);

}  // namespace ringkv::ringlab
