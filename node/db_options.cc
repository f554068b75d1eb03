#include "node/db_options.h"

#include <unistd.h>

#include <array>
#include <filesystem>
#include <utility>

#include "base/option_names.h"
#include "base/text.h"
#include "node/closing_at_exit.h"
#include "node/security_options.h"
#include "ports/http/browser_guard.h"
#include "runtime/system_random.h"
#include "util/address.h"
#include "util/local_path.h"

namespace ringkv {
namespace {

constexpr size_t kRingSecretBytes = 32;

std::string host_name() {
  std::array<char, 65> name{};
  if (gethostname(name.data(), name.size() - 1) != 0) return "node";
  return name.data();
}

// This asks the kernel, because a node without TLS need not pay the time and memory of starting OpenSSL.
std::string drawn_ring_secret() {
  SystemRandom random;
  std::string secret(kRingSecretBytes, '\0');
  for (char& byte : secret) byte = static_cast<char>(random.next());
  return secret;
}

bool is_wildcard_host(std::string_view host) { return host == "0.0.0.0" || host == "::"; }

Identity drawn_identity(const Options& options, Random& random) {
  return {.node = NodeId{random.next()},
          .disk = DiskId{random.next()},
          .name = options.name.empty() ? host_name() : options.name};
}

Status check_bootstrap_expect(const Options& options) {
  if (!options.bootstrap_expect) return {};
  const uint32_t expected = *options.bootstrap_expect;
  if (options.bootstrap || options.plan_only) {
    return invalid_argument(
        cat("--bootstrap-expect can't be combined with ", options.bootstrap ? "--bootstrap" : "--plan-only"));
  }
  if (expected < 1 || expected > kMembersMax)
    return invalid_argument(cat("--bootstrap-expect must be 1 to ", kMembersMax, ", not ", expected));
  if (options.join.size() + 1 >= expected) return {};
  return invalid_argument(cat("--bootstrap-expect ", expected, " needs the peer addresses of at least ",
                              expected - 1, " other nodes in --join, which has ", options.join.size()));
}

Status check_overload_options(const Options::Overload& overload) {
  if (overload.queue_delay.count() < 0 || overload.queue_delay > std::chrono::seconds(1))
    return invalid_argument("--queue-delay must be between 0 and 1s");
  if (overload.slow_after.count() < 0 || overload.slow_after > std::chrono::hours(24))
    return invalid_argument("--slow-after must be between 0 and 24h");
  return {};
}

Status check_label_option(std::string_view label, const std::optional<std::string>& name) {
  if (!name) return {};
  const Status status = check_name(label, *name);
  if (!name->empty()) return status;
  return status.with_message(
      cat(status.message(), ". --", label,
          " is set but empty. If it comes from a variable or a zone label, check that this has a value. "
          "Otherwise leave the setting out"));
}

// Every start checks these, because `keep_labels` must not hide a label that is missing or malformed.
Status check_label_options(const Options& options) {
  if (Status status = check_label_option("rack", options.rack); !status.ok()) return status;
  if (Status status = check_label_option("site", options.site); !status.ok()) return status;
  if (Status status = check_label_option("host", options.host); !status.ok()) return status;
  if (options.weight && !(*options.weight > 0 && *options.weight <= 100))
    return invalid_argument(cat("weight must be above 0 and at most 100, not ", *options.weight));
  return {};
}

// What stands against a first start with these options.
Status check_first_start(const std::string& directory, const Options& options) {
  if (options.bootstrap && !options.join.empty())
    return invalid_argument("--bootstrap creates a cluster and --join joins one: give only one of them");
  if (Status status = check_security_of_first_start(options); !status.ok()) return status;
  if (options.bootstrap || (options.bootstrap_expect && options.join.empty())) return {};
  if (options.join.empty()) {
    return invalid_argument(cat(directory,
                                " holds no data yet. Use --bootstrap to create a cluster, or --join with a "
                                "member's peer address to join one"));
  }
  if (options.peer_address.empty())
    return invalid_argument(
        "to join a cluster, this node needs an address that the members can reach: set --peer");
  for (const std::string& seed : options.join) {
    if (const Result<HostPort> address = host_port_from(seed); !address.ok())
      return invalid_argument(cat("--join: ", address.status().message()));
  }
  return {};
}

Status check_in_memory_options(const Options& options) {
  const auto refuse = [](std::string_view why) { return invalid_argument(cat("--in-memory ", why)); };
  if (!options.data_directory.empty()) return refuse("uses no directory: leave out the data directory");
  if (options.shared) return refuse("keeps the store in this process: leave out --shared");
  for (const auto& [flag, is_given] : {std::pair{"--join", !options.join.empty()},
                                       {"--peer", !options.peer_address.empty()},
                                       {"--advertise-peer", !options.advertised_peer_address.empty()},
                                       {"--bootstrap-expect", options.bootstrap_expect.has_value()},
                                       {"--plan-only", options.plan_only}}) {
    if (is_given)
      return refuse(
          cat("can't join or be joined, because a member must not forget its votes: leave out ", flag));
  }
  const bool needs_audit_file = !options.audit_file.empty() || (options.audit_data && !options.audit);
  if (asks_for_tls(options) || options.require_tls || needs_audit_file)
    return refuse("has no TLS and no audit log, because they need files: use a data directory instead");
  return {};
}

template <class SomeOptions>
auto paths_of(SomeOptions& options) {
  return std::array{&options.data_directory, &options.audit_file, &options.cluster_secret_file,
                    &options.tls_cert,       &options.tls_key,    &options.tls_ca};
}

}  // namespace

void CallbackLog::write(LogLevel level, std::string_view room, std::string_view message) {
  if (!is_exiting()) log_(static_cast<LogSeverity>(level), room, with_option_names(message, names_));
}

Options with_implied_options(Options options) {
  const std::string given = (std::filesystem::path(absolute_path(options.data_directory)) / "").string();
  options.data_directory = resolved_path(options.data_directory);
  for (std::string* path : paths_of(options)) {
    *path = absolute_path(*path);
    const bool is_inside = !given.empty() && path != &options.data_directory && path->starts_with(given);
    if (is_inside) *path = cat(options.data_directory, "/", path->substr(given.size()));
  }
  if (!options.in_memory) return options;
  options.bootstrap = true;
  options.inline_writes = true;
  options.replicas = options.replicas.value_or(1);
  return options;
}

Status check_db_options(const Options& options) {
  if (Status status = options.in_memory ? check_in_memory_options(options) : Status(); !status.ok())
    return status;
  if (options.data_directory.empty() && !options.in_memory)
    return invalid_argument("a data directory is needed");
  for (const std::string* path : paths_of(options)) {
    if (Status status = check_local_path(*path); !status.ok()) return status;
  }
  if (options.memory_bytes < kMemoryBytesMin) {
    return invalid_argument(cat("--memory must be at least ", human_bytes(kMemoryBytesMin), ", not ",
                                human_bytes(options.memory_bytes)));
  }
  if (Status status = check_label_options(options); !status.ok()) return status;
  if (Status status = check_bootstrap_expect(options); !status.ok()) return status;
  if (Status status = check_overload_options(options.overload); !status.ok()) return status;
  if (options.http_idle_timeout < std::chrono::seconds(1) ||
      options.http_idle_timeout > std::chrono::hours(24))
    return invalid_argument("--http-idle-timeout must be between 1s and 24h");
  if (Status status = check_security_options(options); !status.ok()) return status;
  return BrowserGuard::check_host_names(options.http_hosts);
}

std::optional<PlacerKind> placer_kind(std::optional<Placer> placer) {
  if (!placer) return std::nullopt;
  return *placer == Placer::kHashed ? PlacerKind::kHashed : PlacerKind::kBalanced;
}

Founding founding_of(const Options& options) {
  const Founding defaults;
  return {.bootstrap = options.bootstrap,
          .replicas = options.replicas.value_or(defaults.replicas),
          .partitions = options.partitions.value_or(defaults.partitions),
          .placer = placer_kind(options.placer).value_or(defaults.placer),
          .rack = options.rack.value_or(defaults.rack),
          .weight = options.weight.value_or(defaults.weight),
          .secret = drawn_ring_secret(),
          .site = options.site.value_or(""),
          .host = options.host.value_or("")};
}

// No cluster can know a peer port that the system has just picked.
FoundingRules founding_rules_of(const Options& options) {
  const Result<HostPort> peer = host_port_from(options.peer_address);
  const bool may_be_known = peer.ok() && (peer->port != 0 || !options.advertised_peer_address.empty());
  return {.nodes_expected = options.bootstrap_expect.value_or(0),
          .listen_for = may_be_known ? Duration(options.bootstrap_wait) : Duration(),
          .timeout = options.bootstrap_timeout};
}

Status check_node_name(const std::string& directory, const Identity& identity, const Options& options) {
  if (options.name.empty() || options.name == identity.name) return {};
  return invalid_argument(cat(directory, " belongs to node ", display_key(identity.name), ", not ",
                              display_key(options.name), ": use that name, or another data directory"));
}

Result<Identity> identity_for_start(DataDirectory& directory, const Options& options, Random& random) {
  const bool renamed = !options.name.empty() && options.name != directory.identity().name;
  if (directory.has_identity() && directory.identity().cluster) {
    if (Status status = check_node_name(directory.path(), directory.identity(), options); !status.ok())
      return status;
    return directory.identity();
  }
  if (Status status = check_first_start(directory.path().string(), options); !status.ok()) return status;
  if (directory.has_identity() && !renamed && !options.bootstrap) return directory.identity();
  const Identity made = drawn_identity(options, random);
  if (Status status = check_name("node name", made.name); !status.ok()) return status;
  // Before it is bound to a name: a start with a wrong flag leaves nothing behind.
  if (options.bootstrap || options.bootstrap_expect) {
    if (Status status = check_founding(made, founding_of(options)); !status.ok()) return status;
  }
  if (Status status = directory.write_identity(made); !status.ok()) return status;
  return made;
}

Result<Address> advertised(std::string_view flag, const Address& listening, const Address& given) {
  if (!given.empty()) {
    const Result<HostPort> address = host_port_from(given);
    if (!address.ok()) return address.status();
    if (given.size() > kAddressBytesMax)
      return invalid_argument(cat("--advertise-", flag, " has more than ", kAddressBytesMax, " bytes"));
    return given;
  }
  const Result<HostPort> address = host_port_from(listening);
  if (!address.ok()) return address.status();
  if (is_wildcard_host(address->host)) {
    return invalid_argument(cat(listening, " listens on every address of this machine: add --advertise-",
                                flag, " to say which one others should connect to"));
  }
  return listening;
}

Result<Address> advertised_resp(const Options& options, const Address& listening, const Address& client,
                                const Address& peer) {
  if (!options.advertised_resp_address.empty())
    return advertised("resp", listening, options.advertised_resp_address);
  Result<HostPort> address = host_port_from(listening);
  if (!address.ok()) return address.status();
  // The client port listens on loopback by default, which other machines can't reach.
  const bool is_local = options.advertised_client_address.empty() &&
                        (client.starts_with("127.") || client.starts_with("[::1]"));
  const Address& other = client.empty() || (is_local && !peer.empty()) ? peer : client;
  const Result<HostPort> named =
      host_port_from(is_wildcard_host(address->host) ? other : options.resp_address);
  address->host = named.ok() ? named->host : "localhost";
  return address->to_text();
}

}  // namespace ringkv
