// Draws charts with the program gnuplot.
#pragma once

#include <string>
#include <vector>

#include "ringkv/status.h"
#include "tools/ringlab/chart.h"

namespace ringkv::ringlab {

// Returns the path of gnuplot, or an error that says how to install it.
Result<std::string> find_gnuplot();

// Returns one SVG document with the charts below each other.
Result<std::string> draw_svg(const std::string& gnuplot, const std::vector<Chart>& charts);

}  // namespace ringkv::ringlab
