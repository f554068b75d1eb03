#include "node/monitoring/prometheus_text.h"

#include <array>
#include <charconv>
#include <cstddef>

namespace ringkv {
namespace {

std::string_view prometheus_type(MetricKind kind) {
  if (kind == MetricKind::kHistogram) return "histogram";
  return kind == MetricKind::kCounter ? "counter" : "gauge";
}

// The shortest text without an exponent that reads back as the same number.
std::string prometheus_number(double value) {
  std::array<char, 400> text{};  // enough for any double
  return {text.data(), std::to_chars(text.begin(), text.end(), value, std::chars_format::fixed).ptr};
}

void append_label(std::string_view name, std::string_view value, std::string& labels) {
  labels.append(labels.empty() ? "" : ",").append(name).append("=\"");
  for (const char letter : value) {
    if (letter == '\\' || letter == '"' || letter == '\n') labels += '\\';
    labels += letter == '\n' ? 'n' : letter;
  }
  labels += '"';
}

void append_sample(const std::string& name, const std::string& labels, double value, std::string& text) {
  text += name;
  if (!labels.empty()) text.append("{").append(labels).append("}");
  text.append(" ").append(prometheus_number(value)).append("\n");
}

void append_histogram(const Metric& metric, const std::string& labels, std::string& text) {
  const auto& bounds = DurationHistogram::kBoundsUs;
  for (size_t bucket = 0; bucket < metric.buckets.size(); ++bucket) {
    std::string with_bound = labels;
    append_label(
        "le", bucket < bounds.size() ? prometheus_number(static_cast<double>(bounds[bucket]) / 1e6) : "+Inf",
        with_bound);
    append_sample(metric.name + "_bucket", with_bound, static_cast<double>(metric.buckets[bucket]), text);
  }
  append_sample(metric.name + "_sum", labels, metric.value / 1e6, text);
  append_sample(metric.name + "_count", labels, static_cast<double>(metric.buckets.back()), text);
}

}  // namespace

std::string prometheus_text(const Metrics& metrics) {
  std::string text;
  std::string_view family;
  for (const Metric& metric : metrics.all()) {
    if (metric.name != family) {
      family = metric.name;
      text.append("# HELP ").append(family).append(" ").append(metric.help).append("\n");
      text.append("# TYPE ").append(family).append(" ").append(prometheus_type(metric.kind)).append("\n");
    }
    std::string labels;
    for (const auto& [name, value] : metric.labels) append_label(name, value, labels);
    if (metric.kind == MetricKind::kHistogram) {
      append_histogram(metric, labels, text);
    } else {
      append_sample(metric.name, labels, metric.value, text);
    }
  }
  return text;
}

}  // namespace ringkv
