// Confines processes to equal shares of the CPU, so that nodes on one machine behave like machines of their
// own. Without that, the owners of a hot key would simply use the time of the idle nodes.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <vector>

namespace ringkv::ringlab {

class CpuShares {
 public:
  CpuShares() = default;
  // The processes must have ended.
  ~CpuShares();
  CpuShares(const CpuShares&) = delete;
  CpuShares& operator=(const CpuShares&) = delete;

  // Gives each process a core of its own if there are enough, and else a quota in a new cgroup below that of
  // this process. Returns "taskset, …" or "cgroup, …", or "none" if neither is possible.
  std::string confine(const std::vector<pid_t>& processes);

 private:
  bool give_quota(pid_t process, double cores);

  std::vector<std::filesystem::path> cgroups_;
};

}  // namespace ringkv::ringlab
