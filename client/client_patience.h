// How long one request or wait stays with a silent node.
//
// A costly request can itself make a node silent. So when it comes back to a node that it has left in
// silence, it waits twice as long as before. It would otherwise be repeated until its deadline.
#pragma once

#include <algorithm>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "client/client_link.h"

namespace ringkv {

class ClientPatience {
 public:
  bool lasts(const ClientLink& link, Time now) const {
    return has_left(link) && link.quiet_for(now) < 2 * longest_silence_;
  }

  void leave(const ClientLink& silent, Time now) {
    if (!has_left(silent)) left_.push_back(silent.boot());
    longest_silence_ = std::max(longest_silence_, silent.quiet_for(now));
  }

 private:
  bool has_left(const ClientLink& link) const { return std::ranges::contains(left_, link.boot()); }

  std::vector<Boot> left_;
  Duration longest_silence_{};
};

}  // namespace ringkv
