// How many gets may ask another owner early: one in ten, and a burst when a node pauses. Where all nodes are
// slow because they are busy, half of all gets would, and make them busier (Dean and Barroso, "The tail at
// scale", 2013, count on 5 %). Beyond the budget a get is hedged all the same, only later.
#pragma once

#include <algorithm>

#include "base/time.h"

namespace ringkv {

class HedgeBudget {
 public:
  static constexpr int kGetsPerHedge = 10;
  static constexpr int kBurst = 100;
  static constexpr int kTimesLater = 4;

  void on_get() { credit_gets_ = std::min(credit_gets_ + 1, kBurst * kGetsPerHedge); }
  void on_hedge() { credit_gets_ = std::max(credit_gets_ - kGetsPerHedge, 0); }

  // How long an owner is waited for that uses to answer within `usual`.
  Duration allowance(Duration usual) const {
    return credit_gets_ >= kGetsPerHedge ? usual : kTimesLater * usual;
  }

 private:
  int credit_gets_ = kBurst * kGetsPerHedge;
};

}  // namespace ringkv
