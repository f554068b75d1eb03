// The addresses of hosts' names. A look-up may take longer than its caller waits. A host therefore has at
// most one under way, and its answer serves the next tries too. While look-ups fail or hang, the addresses
// that were found last hold.
//
// Loop thread.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

class HostNames {
 public:
  using Addresses = std::vector<std::string>;  // numeric
  using Found = std::function<void(const Result<Addresses>&)>;
  // Calls back once, later, on the loop.
  using LookUp = std::function<void(const std::string& host, Found found)>;

  // Longer than the pause between two dials; so long a host that has moved may be looked for where it was.
  static constexpr Duration kAnswerHolds = std::chrono::seconds(5);

  explicit HostNames(LookUp look_up) : look_up_(std::move(look_up)) {}

  // `found` may be called from within.
  void find(const std::string& host, Found found);
  void on_tick(Time now) { now_ = now; }

 private:
  struct Host {
    Addresses addresses;
    Time holds_until{};
    Time asked_at{};
    std::vector<Found> waiting;  // not empty: a look-up is under way
  };

  void on_looked_up(Host& host, const Result<Addresses>& answer);

  const LookUp look_up_;
  std::map<std::string, Host> hosts_;
  Time now_{};
};

}  // namespace ringkv
