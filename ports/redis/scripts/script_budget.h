// Shares the time of a node's loop between scripts and everything else.
//
// Long scripts spend a time credit, which is refilled at a third of the elapsed time. While the credit is
// used up, each script gets only a small allowance. A script that stays within the allowance costs no credit,
// like any other command. One update can hold thousands of such scripts, so the work within one turn of the
// loop is limited too.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/time.h"
#include "ports/redis/scripts/lua_script.h"

namespace ringkv {

class ScriptBudget {
 public:
  static constexpr Duration kCreditMax = std::chrono::milliseconds(250);
  static constexpr Duration kTurnMax = std::chrono::milliseconds(500);
  static constexpr uint64_t kAllowanceSteps = 5'000;
  // The port compiles a new script without a time limit, so the allowance also limits the source.
  static constexpr size_t kAllowanceSourceBytes = size_t{4} << 10;

  // No program at all may run while this is true.
  bool is_turn_over() const { return turn_ >= kTurnMax; }
  void on_turn_end() { turn_ = {}; }

  bool has_credit(Time now);
  // Returns the limits that apply to a script while there is no credit.
  ScriptLimits allowance() const;

  // Counts the run or the compilation of a script.
  void charge(Duration elapsed, uint64_t steps);
  // Counts work that needs no credit.
  void charge_turn(Duration elapsed) { turn_ += elapsed; }

 private:
  Duration credit_ = kCreditMax;  // at least -kCreditMax
  Time refilled_at_;
  Duration turn_{};
};

}  // namespace ringkv
