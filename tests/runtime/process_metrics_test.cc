#include "runtime/process_metrics.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <vector>

namespace ringkv {
namespace {

TEST(ProcessMetrics, BothWaysOfCountingSeeEachNewDescriptor) {
  const auto reported = [] {
    Metrics metrics;
    add_process_metrics(metrics);
    return metrics.statistics().at("process_open_fds");
  };
  const double reported_before = reported();
  const size_t counted_before = count_descriptors_below(1000);

  std::vector<int> descriptors(150);
  for (int& descriptor : descriptors) descriptor = ::open("/dev/null", O_RDONLY | O_CLOEXEC);

  EXPECT_EQ(reported(), reported_before + 150);
  EXPECT_EQ(count_descriptors_below(1000), counted_before + 150);
  for (const int descriptor : descriptors) ::close(descriptor);
}

}  // namespace
}  // namespace ringkv
