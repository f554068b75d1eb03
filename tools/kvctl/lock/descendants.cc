#include "tools/kvctl/lock/descendants.h"

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

namespace ringkv::tools {
namespace {

std::multimap<pid_t, pid_t> children_by_parent() {
  namespace fs = std::filesystem;
  std::multimap<pid_t, pid_t> children;
  std::error_code error;
  // The /proc of another pid namespace would name the wrong processes.
  if (fs::read_symlink("/proc/self", error) != std::to_string(::getpid())) return children;
  for (fs::directory_iterator entry("/proc", error), end; !error && entry != end; entry.increment(error)) {
    if (entry->path().filename().string().find_first_not_of("0123456789") != std::string::npos) continue;
    // The file reads "PID (NAME) STATE PARENT …", and the name may hold any character.
    std::ifstream file(entry->path() / "stat");
    pid_t pid = 0;
    std::string rest;
    if (!(file >> pid) || !std::getline(file, rest, '\0')) continue;
    std::istringstream fields(rest.substr(rest.rfind(')') + 1));
    char state = 0;
    pid_t parent = 0;
    if (fields >> state >> parent) children.emplace(parent, pid);
  }
  return children;
}

}  // namespace

void adopt_orphans() { ::prctl(PR_SET_CHILD_SUBREAPER, 1); }

void signal_descendants(pid_t child, std::initializer_list<int> signals) {
  std::multimap<pid_t, pid_t> children = children_by_parent();
  std::vector<pid_t> tree = {::getpid()};
  for (size_t next = 0; next < tree.size(); ++next) {
    while (auto found = children.extract(tree[next])) tree.push_back(found.mapped());
  }
  if (child != 0 && !std::ranges::contains(tree, child)) tree.push_back(child);
  // Parents come first, so that a shell can't start its next command when the present one ends.
  for (const int signal : signals) {
    for (const pid_t pid : tree) {
      if (pid != ::getpid()) ::kill(pid, signal);
    }
  }
}

}  // namespace ringkv::tools
