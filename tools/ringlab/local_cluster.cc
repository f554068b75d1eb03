#include "tools/ringlab/local_cluster.h"

#include <algorithm>

#include "base/text.h"

namespace ringkv::ringlab {

LocalCluster::LocalCluster(uint32_t nodes, const std::vector<std::string>& flags)
    : folder_(value_or_throw(tools::ScratchFolder::make())) {
  const std::string kvnode = tools::program_beside("kvnode");
  std::string founder;
  for (uint32_t number = 1; number <= nodes; ++number) {
    const std::string name = cat("n", number);
    // Ports are chosen for one node at a time, because the connections of earlier nodes take ports too.
    const std::vector<uint16_t> ports = value_or_throw(tools::free_ports(2));
    const std::string peer = cat("127.0.0.1:", ports[0]);
    const std::string client = cat("127.0.0.1:", ports[1]);
    std::vector<std::string> words = {
        kvnode, "--data", folder_.path() / name, "--name", name, "--peer", peer, "--client", client};
    words.insert(words.end(), flags.begin(), flags.end());
    if (number == 1) {
      words.insert(words.end(), {"--bootstrap", "--bootstrap-wait", "0s"});
      if (nodes == 1) words.insert(words.end(), {"--replicas", "1"});
      founder = peer;
      client_address_ = client;
    } else {
      words.insert(words.end(), {"--join", founder});
    }
    nodes_.push_back(value_or_throw(tools::ChildProcess::start(words, folder_.path() / (name + ".log"))));
    if (const Status serves = tools::wait_for_port(nodes_.back(), ports[1]); !serves.ok())
      throw std::runtime_error(cat(kvnode, ": ", serves.message()));
    const std::filesystem::path output = folder_.path() / "wait.log";
    const std::vector<std::string> wait = {
        tools::program_beside("kvctl"), "--node", client_address_, "wait", "joined", name};
    if (value_or_throw(tools::ChildProcess::start(wait, output)).wait() != 0)
      throw std::runtime_error(cat(name, " did not join: ", tools::last_lines(output)));
  }
}

std::string LocalCluster::confine() {
  std::vector<pid_t> processes(nodes_.size());
  std::transform(nodes_.begin(), nodes_.end(), processes.begin(),
                 [](const auto& node) { return node.pid(); });
  return shares_.confine(processes);
}

}  // namespace ringkv::ringlab
