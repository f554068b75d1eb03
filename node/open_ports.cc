#include "node/open_ports.h"

#include <string>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "node/security_options.h"
#include "runtime/loopback.h"
#include "runtime/tls/tls_keyring.h"

namespace ringkv {
namespace {

bool has_or_makes_key(const Options& options) {
  return !options.in_memory && (asks_for_tls(options) || has_node_key(options.data_directory));
}

Status reachable_without_tls(std::string_view flag, const std::string& address) {
  return invalid_argument(cat(
      flag, " ", address,
      " can be reached by other machines, and there is no TLS: anyone on the network could read and change "
      "all data. Add --tls to create a cluster with TLS, or --join-token-file to join one, or give all "
      "nodes one --cluster-secret-file. Otherwise use a loopback address, or add --insecure-network if the "
      "network is trusted"));
}

}  // namespace

Result<bool> must_require_tls(const Options& options) {
  bool is_required = options.require_tls;
  for (const auto& [flag, address] : {std::pair{"--peer", &options.peer_address},
                                      {"--client", &options.client_address},
                                      {"--http", &options.http_address},
                                      {"--resp", &options.resp_address}}) {
    if (address->empty()) continue;
    const Result<bool> is_local = is_loopback_address(*address);
    if (!is_local.ok()) return is_local.status().with_message(cat(flag, ": ", is_local.status().message()));
    if (options.insecure_network) continue;
    if (!*is_local && !has_or_makes_key(options)) return reachable_without_tls(flag, *address);
    if (!*is_local || asks_for_tls(options)) is_required = true;
  }
  return is_required;
}

}  // namespace ringkv
