#include "node/sharing/sharing_terms.h"

#include <filesystem>
#include <string>
#include <system_error>

#include "base/text.h"
#include "node/security_options.h"

namespace ringkv {
namespace {

// The directory remembers the labels, so a process may leave them out.
bool is_label_term(const std::string& name) {
  return name == "rack" || name == "site" || name == "host" || name == "weight";
}

// Two processes may spell a path differently. Its last part may be a link that is swapped.
std::string path_term(const std::filesystem::path& path) {
  if (path.empty()) return "";
  std::error_code error;
  const std::filesystem::path folder = std::filesystem::weakly_canonical(path.parent_path(), error);
  return error ? path : folder / path.filename();
}

std::string switch_term(bool is_on) { return is_on ? "on" : "off"; }

std::string shown_term(const std::string& value) { return value.empty() ? "not set" : display_key(value); }

}  // namespace

SharingGroup::Terms sharing_terms_of(const Options& options) {
  std::string names;
  for (const std::string& name : options.tls_san) names += cat(names.empty() ? "" : ",", name);
  return {{"durability", options.durability == Durability::kSynced ? "synced" : "buffered"},
          {"peer", options.peer_address},
          {"client", options.client_address},
          {"http", options.http_address},
          {"resp", options.resp_address},
          {"advertise-peer", options.advertised_peer_address},
          {"advertise-client", options.advertised_client_address},
          {"advertise-resp", options.advertised_resp_address},
          {"rack", options.rack.value_or("")},
          {"site", options.site.value_or("")},
          {"host", options.host.value_or("")},
          {"weight", options.weight ? cat(*options.weight) : ""},
          {"tls", switch_term(asks_for_tls(options))},
          {"require-tls", switch_term(options.require_tls)},
          {"tls-san", names},
          {"tls-cert", path_term(options.tls_cert)},
          {"tls-key", path_term(options.tls_key)},
          {"tls-ca", path_term(options.tls_ca)},
          {"tls-domain", options.tls_domain},
          {"cluster-secret-file", path_term(options.cluster_secret_file)},
          {"audit-file", path_term(options.audit_file)},
          {"audit-data", switch_term(options.audit_data)}};
}

// A term that only one release knows is not compared.
Status check_sharing_terms(const Options& options, const SharingGroup::Terms& agreed) {
  std::string differences;
  for (const auto& [name, own] : sharing_terms_of(options)) {
    const auto theirs = agreed.find(name);
    if (theirs == agreed.end() || theirs->second == own) continue;
    if (is_label_term(name) && (own.empty() || theirs->second.empty())) continue;
    differences += cat(differences.empty() ? "" : "; ", "--", name, " is ", shown_term(own), " here and ",
                       shown_term(theirs->second), " there");
  }
  if (differences.empty()) return {};
  return invalid_argument(cat("other processes share ", options.data_directory, " with other options: ",
                              differences, ". Use theirs, or stop all of them first"));
}

}  // namespace ringkv
