// tests/c_api/ uses the C API from C. This file fills a log queue, which a real peer would take long to do.
#include <gtest/gtest.h>

#include <string>

#include "c_api/settings.h"
#include "ringkv/c.h"
#include "ringkv/options.h"

namespace ringkv {
namespace {

TEST(CLogQueue, DropsWhatDoesNotFitAndSaysSoInItsPlace) {
  ringkv_log_queue_t* queue = ringkv_log_queue_create();
  ringkv_options_t options;
  ASSERT_EQ(ringkv_options_set_log_queue(&options, queue), RINGKV_OK);
  const auto& log = options.checked().log;
  const auto next = [queue]() -> std::string {
    int severity = 0;
    const char* module = nullptr;
    const char* message = nullptr;
    return ringkv_log_queue_next(queue, &severity, &module, &message) ? message : "the end";
  };

  for (int i = 0; i < 10'003; ++i) log(LogSeverity::kInfo, "node", std::to_string(i));

  for (int i = 0; i < 10'000; ++i) ASSERT_EQ(next(), std::to_string(i));
  EXPECT_EQ(next(), "3 lines were dropped, because the log was read too slowly");
  log(LogSeverity::kInfo, "node", "after the gap");
  ringkv_log_queue_close(queue);
  EXPECT_EQ(next(), "after the gap");
  EXPECT_EQ(next(), "the end");
  ringkv_log_queue_free(queue);
  log(LogSeverity::kInfo, "node", "a peer may outlive its queue");
}

}  // namespace
}  // namespace ringkv
