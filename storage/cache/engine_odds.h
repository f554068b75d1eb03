// Whether the loop should look a key up in the engine's memory before it has a worker read it. A look in vain
// passes all filters and indexes that the worker then passes again, and costs about what a hand-over does: so
// it is worth taking while most find their answer. Where the data has outgrown memory few do, and only one in
// so many is taken, to see when that ends.
#pragma once

#include <algorithm>

namespace ringkv {

class EngineOdds {
 public:
  static constexpr int kInVainMax = 16;
  static constexpr int kSampleEvery = 16;

  bool is_worth_a_look() {
    if (in_vain_ < kInVainMax / 2) return true;
    passed_ = (passed_ + 1) % kSampleEvery;
    return passed_ == 0;
  }
  void on_look(bool answered) { in_vain_ = std::clamp(in_vain_ + (answered ? -1 : 1), 0, kInVainMax); }

 private:
  int in_vain_ = 0;  // how many more than were answered, lately
  int passed_ = 0;
};

}  // namespace ringkv
