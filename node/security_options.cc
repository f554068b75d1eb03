#include "node/security_options.h"

#include <chrono>
#include <string>
#include <utility>

#include "base/security/secret_tokens.h"
#include "base/text.h"
#include "runtime/tls/tls_names.h"

namespace ringkv {
namespace {

constexpr std::chrono::minutes kTlsLifetimeMin{1};
constexpr std::chrono::days kTlsLifetimeMax{3650};

Status check_pki_options(const Options& options) {
  std::string missing;
  for (const auto& [flag, value] : {std::pair{"--tls-cert", &options.tls_cert},
                                    {"--tls-key", &options.tls_key},
                                    {"--tls-ca", &options.tls_ca},
                                    {"--tls-domain", &options.tls_domain}}) {
    if (value->empty()) missing += cat(missing.empty() ? "" : ", ", flag);
  }
  if (!missing.empty()) {
    return invalid_argument(
        cat("your own PKI needs all four of --tls-cert, --tls-key, --tls-ca and --tls-domain; missing: ",
            missing));
  }
  if (!is_dns_name(certificate_host(options.tls_domain))) {
    return invalid_argument(
        cat("--tls-domain must be a DNS name such as kv.example.com, not ", display_key(options.tls_domain)));
  }
  return {};
}

Status check_tls_sans(const Options& options) {
  if (options.tls_san.size() > kTlsSansMax)
    return invalid_argument(
        cat("--tls-san takes at most ", kTlsSansMax, " names, not ", options.tls_san.size()));
  for (const std::string& name : options.tls_san) {
    const std::string host = certificate_host(name);
    if (fits_certificate(host) && !is_any_address(host)) continue;
    return invalid_argument(cat("--tls-san: ", display_key(name),
                                " is not a host name or a machine's IP address, without a port"));
  }
  return {};
}

}  // namespace

bool uses_own_pki(const Options& options) {
  return !options.tls_cert.empty() || !options.tls_key.empty() || !options.tls_ca.empty() ||
         !options.tls_domain.empty();
}

bool asks_for_tls(const Options& options) {
  return options.tls || !options.join_token.empty() || !options.cluster_secret_file.empty() ||
         uses_own_pki(options);
}

Status check_security_options(const Options& options) {
  if (options.tls_lifetime < kTlsLifetimeMin || options.tls_lifetime > kTlsLifetimeMax) {
    return invalid_argument(
        cat("--tls-lifetime must be at least 1 minute and at most ", kTlsLifetimeMax.count(), " days"));
  }
  if (options.require_tls && options.insecure_network)
    return invalid_argument(
        "--require-tls and --insecure-network contradict each other: give only one of them");
  if (Status status = check_tls_sans(options); !status.ok()) return status;
  if (!options.cluster_secret_file.empty() && (uses_own_pki(options) || !options.join_token.empty())) {
    return invalid_argument(cat("--cluster-secret-file replaces ",
                                uses_own_pki(options) ? "your own PKI" : "the join token",
                                ": give only one of them"));
  }
  return uses_own_pki(options) ? check_pki_options(options) : Status();
}

Status check_security_of_first_start(const Options& options) {
  if (!options.cluster_secret_file.empty()) return {};
  if (!options.join_token.empty()) {
    if (options.bootstrap)
      return invalid_argument(
                 "--bootstrap creates a cluster and a join token joins one: give only one of them")
          .with_reason(StatusReason::kJoinToken);
    if (options.join.empty())
      return invalid_argument("a join token needs --join, with the peer address of a member")
          .with_reason(StatusReason::kJoinToken);
    return join_token_from(options.join_token).status();
  }
  if (options.bootstrap_expect && asks_for_tls(options)) {
    return invalid_argument(
        "--bootstrap-expect can't found a cluster with TLS unless the empty nodes can prove who they are: "
        "give each the --cluster-secret-file that `kvctl secret create` writes. Or start "
        "one node with --tls --bootstrap, and give the others its join token with --join-token-file");
  }
  if (options.require_tls && !(options.bootstrap && asks_for_tls(options))) {
    return invalid_argument(
        "this node must use TLS: give it --cluster-secret-file, found a cluster with --tls and --bootstrap, "
        "or join one with a join token in --join-token-file. On a trusted network, --insecure-network allows "
        "plain "
        "connections");
  }
  return {};
}

}  // namespace ringkv
