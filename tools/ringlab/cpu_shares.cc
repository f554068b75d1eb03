#include "tools/ringlab/cpu_shares.h"

#include <sched.h>

#include <algorithm>
#include <fstream>
#include <regex>
#include <system_error>

#include "base/text.h"
#include "tools/ringlab/report.h"

namespace ringkv::ringlab {
namespace {

// A process that has used its quota waits for the next period, so a long period would show up as latency.
constexpr int kQuotaMicros = 2000;
constexpr double kShareOfNodes = 0.6;  // The rest is for the load.
constexpr size_t kCoresForLoad = 2;

std::vector<int> allowed_cores() {
  std::vector<int> cores;
  cpu_set_t allowed;
  if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) return cores;
  for (int core = 0; core < CPU_SETSIZE; ++core) {
    if (CPU_ISSET(core, &allowed)) cores.push_back(core);
  }
  return cores;
}

void pin_all_threads(pid_t process, const std::vector<int>& cores) {
  cpu_set_t set;
  CPU_ZERO(&set);
  for (const int core : cores) CPU_SET(core, &set);
  for (const auto& thread : std::filesystem::directory_iterator(cat("/proc/", process, "/task")))
    ::sched_setaffinity(std::stoi(thread.path().filename()), sizeof set, &set);
}

// In version 1 of cgroups the CPU controller has a tree of its own.
std::filesystem::path own_cpu_cgroup() {
  const std::regex version_1("[0-9]+:(?:[a-z_]+,)*cpu(?:,[a-z_]+)*:(.*)");
  std::filesystem::path found;
  std::ifstream memberships("/proc/self/cgroup");
  for (std::string line; std::getline(memberships, line);) {
    if (std::smatch match; std::regex_match(line, match, version_1))
      return "/sys/fs/cgroup/cpu" + match.str(1);
    if (line.starts_with("0::")) found = "/sys/fs/cgroup" + line.substr(3);
  }
  return found;
}

bool write_setting(const std::filesystem::path& file, const std::string& text) {
  std::ofstream setting(file, std::ios::in);  // This mode creates no file.
  return static_cast<bool>(setting << text << std::flush);
}

}  // namespace

CpuShares::~CpuShares() {
  std::error_code ignored;
  for (const std::filesystem::path& cgroup : cgroups_) std::filesystem::remove(cgroup, ignored);
}

std::string CpuShares::confine(const std::vector<pid_t>& processes) {
  const std::vector<int> cores = allowed_cores();
  if (cores.size() >= processes.size() + kCoresForLoad) {
    for (size_t i = 0; i < processes.size(); ++i) pin_all_threads(processes[i], {cores[i]});
    return "taskset, 1 core a node";
  }
  const double share = kShareOfNodes * static_cast<double>(std::max<size_t>(cores.size(), 1)) /
                       static_cast<double>(processes.size());
  const bool all_confined = std::all_of(processes.begin(), processes.end(),
                                        [&](pid_t process) { return give_quota(process, share); });
  return all_confined ? cat("cgroup, ", to_text(Number{share, 2}), " cores a node") : "none";
}

bool CpuShares::give_quota(pid_t process, double cores) {
  const std::filesystem::path parent = own_cpu_cgroup();
  const std::filesystem::path cgroup = parent / cat("ringlab-", process);
  std::error_code error;
  if (parent.empty() || !std::filesystem::create_directory(cgroup, error)) return false;
  cgroups_.push_back(cgroup);
  const std::string quota = std::to_string(kQuotaMicros);
  const std::string period = std::to_string(static_cast<int>(kQuotaMicros / cores));
  const bool limited = write_setting(cgroup / "cpu.max", quota + " " + period) ||
                       (write_setting(cgroup / "cpu.cfs_period_us", period) &&
                        write_setting(cgroup / "cpu.cfs_quota_us", quota));
  return limited && write_setting(cgroup / "cgroup.procs", std::to_string(process));
}

}  // namespace ringkv::ringlab
