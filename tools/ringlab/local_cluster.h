// A cluster of real kvnode processes on loopback, each confined to an equal share of the CPU. It throws
// std::runtime_error if the nodes don't start.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/status.h"
#include "tools/common/processes.h"
#include "tools/ringlab/cpu_shares.h"

namespace ringkv::ringlab {

inline void throw_unless_ok(const Status& status) {
  if (!status.ok()) throw std::runtime_error(status.to_string());
}

template <class T>
T value_or_throw(Result<T> result) {
  throw_unless_ok(result.status());
  return *std::move(result);
}

class LocalCluster {
 public:
  // Returns when all nodes have joined. They run without confinement until confine() is called.
  LocalCluster(uint32_t nodes, const std::vector<std::string>& flags);

  const std::string& client_address() const { return client_address_; }
  // Returns how they are confined.
  std::string confine();

 private:
  tools::ScratchFolder folder_;
  CpuShares shares_;
  std::vector<tools::ChildProcess> nodes_;  // They end before their folder and their cgroups go.
  std::string client_address_;
};

}  // namespace ringkv::ringlab
