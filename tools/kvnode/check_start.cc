#include <filesystem>
#include <string>
#include <utility>

#include "tools/common/units.h"
#include "tools/kvnode/settings.h"

namespace ringkv::tools {
namespace {

namespace fs = std::filesystem;

// Others look it up, not we: a name that means nothing on this machine is fine.
Status check_advertised(const std::string& flag, const std::string& address) {
  if (address.empty()) return {};
  const Result<HostPort> parsed = parse_address(address);
  if (!parsed.ok()) return invalid_argument(flag + ": " + parsed.status().message());
  if (parsed->port != 0 && parsed->host != "0.0.0.0" && parsed->host != "::") return {};
  return invalid_argument(
      flag + " " + address +
      ": others can't connect to that address; give the address at which they can reach this node");
}

// One that isn't must stay as it is: whoever opens it closes it to others.
bool may_be_a_nodes(const fs::path& directory) {
  std::error_code error;
  return fs::exists(directory / "FORMAT", error) || fs::exists(directory / "IDENTITY", error) || error;
}

// How the node comes by a ring when its directory has none.
Status check_origin(const Settings& settings) {
  const Options& options = settings.options;
  if (!options.join.empty() && options.bootstrap)
    return invalid_argument(
        settings.dev
            ? "--dev creates its own cluster, and --join joins an existing one: give only one of them"
            : "--bootstrap creates a new cluster, and --join joins an existing one: give only one of them, "
              "or use --bootstrap-expect N with --join");
  if (!options.join.empty() && options.peer_address.empty())
    return invalid_argument("--join needs --peer HOST:PORT: the other members must reach this node");
  if (may_be_a_nodes(options.data_directory) || options.bootstrap || options.bootstrap_expect ||
      !options.join.empty() || !options.join_token.empty())
    return {};
  return invalid_argument(
      "no data in " + options.data_directory +
      ". Use --bootstrap-expect N --join HOST:PORT,… to form a cluster of N nodes, "
      "--join HOST:PORT to join a cluster through a member's peer address, --bootstrap "
      "to create a cluster from this node alone, or --dev for a single test node. A cluster "
      "with TLS needs --cluster-secret-file too. Or create it with --tls --bootstrap, and join it with "
      "--join and "
      "--join-token-file");
}

}  // namespace

Status check_start(const Settings& settings) {
  const Options& options = settings.options;
  if (options.data_directory.empty() && !options.in_memory)
    return invalid_argument(
        "--data DIR is required; or use --dev for a single test node, with its data in ./ringkv-data");
  if (options.in_memory && !settings.dev)
    return invalid_argument("--in-memory needs --dev, because the node loses all its data when it stops");
  if (Status origin = check_origin(settings); !origin.ok()) return origin;
  for (const auto& [flag, address] : {std::pair{"--advertise-peer", &options.advertised_peer_address},
                                      {"--advertise-client", &options.advertised_client_address},
                                      {"--advertise-resp", &options.advertised_resp_address}}) {
    if (Status status = check_advertised(flag, *address); !status.ok()) return status;
  }
  return {};
}

}  // namespace ringkv::tools
