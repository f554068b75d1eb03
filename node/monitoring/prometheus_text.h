// Writes metrics in Prometheus' text format, version 0.0.4.
#pragma once

#include <string>
#include <string_view>

#include "base/statistics/metrics.h"

namespace ringkv {

inline constexpr std::string_view kPrometheusContentType = "text/plain; version=0.0.4; charset=utf-8";

// Metrics of one name must follow each other. Histograms are written in seconds.
std::string prometheus_text(const Metrics& metrics);

}  // namespace ringkv
