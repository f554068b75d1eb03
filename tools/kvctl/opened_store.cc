#include "tools/kvctl/opened_store.h"

#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <fstream>
#include <string_view>
#include <thread>
#include <utility>

#include "ringkv/client.h"
#include "util/file_io.h"

namespace ringkv::tools {
namespace {

constexpr std::chrono::milliseconds kReadyLookPause{5};

std::optional<std::string> find_kvnode() {
  const std::string beside = program_beside("kvnode");
  return ::access(beside.c_str(), X_OK) == 0 ? beside : program_in_path("kvnode");
}

// Returns the rest of the last line that begins so.
std::optional<std::string> line_after(const std::string& file, std::string_view beginning) {
  std::ifstream lines(file);
  std::optional<std::string> rest;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(beginning)) rest = line.substr(beginning.size());
  }
  return rest;
}

Status failure_of_kvnode(int exit_code, const std::string& output) {
  std::string why = line_after(output, "kvnode: ").value_or("kvnode has ended: " + last_lines(output));
  const StatusCode code = exit_code == 2   ? StatusCode::kInvalidArgument
                          : exit_code == 5 ? StatusCode::kForbidden
                                           : StatusCode::kUnavailable;
  if (const std::string said = std::string(name_of(code)) + ": "; why.starts_with(said))
    why.erase(0, said.size());
  return Status(code, why);
}

Result<std::optional<ChildProcess>> start_offline_node(const std::string& directory) {
  const std::optional<std::string> kvnode = find_kvnode();
  if (!kvnode) return unavailable("--open needs the program kvnode, beside kvctl or in $PATH");
  // A file in memory leaves nothing behind, however kvctl ends.
  const FileDescriptor memory(::memfd_create("kvnode", MFD_CLOEXEC));
  if (!memory) return unavailable(std::string("can't start kvnode: ") + std::strerror(errno));
  const std::string output = "/proc/self/fd/" + std::to_string(memory.number());
  Result<ChildProcess> node =
      ChildProcess::start({*kvnode, "--offline", "--log=warning", "--data=" + directory}, output);
  if (!node.ok()) return node.status();
  while (!line_after(output, "ready ")) {
    if (!node->running()) return failure_of_kvnode(node->wait(), output);
    std::this_thread::sleep_for(kReadyLookPause);
  }
  return std::optional<ChildProcess>(*std::move(node));
}

}  // namespace

// Where the store is shared, the new node joins in. So the verb goes on if the other processes end.
Result<std::optional<ChildProcess>> open_stopped_store(const std::string& directory) {
  Result<std::optional<ChildProcess>> node = start_offline_node(directory);
  if (!node.ok() && Client::connect({.data_directory = directory}).ok()) return std::optional<ChildProcess>();
  return node;
}

}  // namespace ringkv::tools
