// Keeps a verb that waits for changes going while the cluster can't answer.
#pragma once

#include <chrono>
#include <string>
#include <thread>

#include "ringkv/status.h"
#include "tools/kvctl/session.h"

namespace ringkv::tools {

class OutageRetry {
 public:
  // Calls `ask` with the time for which it may wait, and returns its Result. An error of the first call is
  // final. Later calls are repeated through every outage, whose beginning and end go to standard error.
  template <class Ask>
  auto call(const Ask& ask) {
    auto result = ask(has_succeeded_ ? kWait : kProbeWait);
    if (has_succeeded_ && is_temporary(result.status())) {
      complain("trying again until the cluster answers: " + result.status().to_string());
      while (is_temporary(result.status())) {
        std::this_thread::sleep_for(kPause);
        result = ask(kProbeWait);
      }
      if (result.ok()) complain("the cluster answers again");
    }
    has_succeeded_ = has_succeeded_ || result.ok();
    return result;
  }

 private:
  static constexpr std::chrono::milliseconds kWait = std::chrono::seconds(30);
  // For a call that must soon tell whether the cluster serves it.
  static constexpr std::chrono::milliseconds kProbeWait{1};
  static constexpr std::chrono::milliseconds kPause{250};

  static bool is_temporary(const Status& status) {
    return may_serve_later(status) || status.code() == StatusCode::kOverloaded ||
           status.code() == StatusCode::kStaleEpoch;
  }

  bool has_succeeded_ = false;
};

}  // namespace ringkv::tools
