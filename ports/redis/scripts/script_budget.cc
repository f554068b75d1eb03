#include "ports/redis/scripts/script_budget.h"

#include <algorithm>

namespace ringkv {
namespace {

constexpr int kScriptShareOfTime = 3;
constexpr Duration kShortScriptTime = std::chrono::milliseconds(1);
// Steps count even if the clock stands still, as it does in a simulation.
constexpr uint64_t kScriptStepsPerMicrosecond = 250;

}  // namespace

bool ScriptBudget::has_credit(Time now) {
  const Duration earned = (now - refilled_at_) / kScriptShareOfTime;
  refilled_at_ += earned * kScriptShareOfTime;
  credit_ = std::min(kCreditMax, credit_ + earned);
  return credit_ > Duration::zero();
}

// A short script gets some spare time, unless a deep debt shows that scripts use that up.
ScriptLimits ScriptBudget::allowance() const {
  return {.steps = kAllowanceSteps,
          .memory_bytes = size_t{1} << 20,
          .reply_bytes = size_t{256} << 10,
          .time = credit_ > -kCreditMax / 2 ? 10 * kShortScriptTime : kShortScriptTime};
}

void ScriptBudget::charge(Duration elapsed, uint64_t steps) {
  const Duration cost = std::max(elapsed, Duration(static_cast<int64_t>(steps / kScriptStepsPerMicrosecond)));
  turn_ += cost;
  if (elapsed >= kShortScriptTime || steps > kAllowanceSteps) credit_ = std::max(-kCreditMax, credit_ - cost);
}

}  // namespace ringkv
