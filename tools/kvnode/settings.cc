#include "tools/kvnode/settings.h"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <optional>
#include <utility>

#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvnode/join_token.h"
#include "tools/kvnode/setting_kinds.h"

namespace ringkv::tools {
namespace {

Setting placer_setting() {
  return choice_setting(
      {.name = "placer",
       .help = "How partitions are assigned to nodes (default: balanced)\n"
               "balanced gives each node a share that matches its weight. hashed is classic consistent "
               "hashing. It is used when the cluster is created. A joining node takes the value from the "
               "cluster, and is refused if it was given a different one.",
       .names = {"balanced", "hashed"},
       .get = [](const Settings& settings) -> std::optional<size_t> {
         const std::optional<Placer>& placer = settings.options.placer;
         return placer ? std::optional(static_cast<size_t>(*placer)) : std::nullopt;
       },
       .set = [](Settings& settings, size_t at) { settings.options.placer = static_cast<Placer>(at); }});
}

Setting durability_setting() {
  return choice_setting(
      {.name = "durability",
       .help = "When a write is acknowledged (default: synced)\n"
               "synced acknowledges a write after it is synced to disk. buffered acknowledges it earlier, so "
               "a power failure can lose the latest writes on this node.",
       .names = {"synced", "buffered"},
       .get = [](const Settings& settings) { return static_cast<size_t>(settings.options.durability); },
       .set = [](Settings& settings,
                 size_t at) { settings.options.durability = static_cast<Durability>(at); }});
}

// The two bits of a name's position are the two remedies.
Setting hot_keys_setting() {
  return choice_setting(
      {.name = "hot-keys",
       .help = "Remedies for the gets of hot keys (default: both)\n"
               "coalesce lets concurrent gets of a key share one quorum read. spread asks the key's less "
               "loaded owners. Turn them off only to measure what they bring.",
       .names = {"off", "coalesce", "spread", "both"},
       .get =
           [](const Settings& settings) {
             return size_t{(settings.options.coalesce_gets ? 1U : 0U) |
                           (settings.options.spread_gets ? 2U : 0U)};
           },
       .set =
           [](Settings& settings, size_t at) {
             settings.options.coalesce_gets = (at & 1U) != 0;
             settings.options.spread_gets = (at & 2U) != 0;
           }});
}

Setting log_setting() {
  return choice_setting(
      {.name = "log",
       .help = "Lowest severity that is logged (default: info)",
       .names = {"debug", "info", "warning", "error"},
       .aliases = {{"warn", "warning"}, {"err", "error"}},
       .get = [](const Settings& settings) { return static_cast<size_t>(settings.options.log_severity); },
       .set = [](Settings& settings,
                 size_t at) { settings.options.log_severity = static_cast<LogSeverity>(at); }});
}

// Codes above 125 are the shell's.
Setting corruption_exit_code_setting() {
  const auto set = [](Settings& settings, const std::string& text) {
    int code = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), code);
    if (error != std::errc() || end != text.data() + text.size() || code < 1 || code > 125)
      return invalid_argument("'" + escaped(text) + "' isn't an exit code from 1 to 125");
    settings.corruption_exit_code = code;
    return Status();
  };
  return {.name = "corruption-exit-code",
          .value_name = "CODE",
          .help =
              "Exit code for a damaged data directory (default: 3)\n"
              "The node exits with this code, from 1 to 125, when its data directory is damaged beyond "
              "repair. Temporary failures also exit with 3, so set another code if a supervisor should stop "
              "restarting the node.",
          .kind = Setting::Kind::kNumber,
          .set = set,
          .text = [](const Settings& settings) { return std::to_string(settings.corruption_exit_code); }};
}

Settings default_settings() {
  Settings settings;
  settings.options.peer_address = "127.0.0.1:7400";
  settings.options.client_address = "127.0.0.1:7401";
  return settings;
}

// Of a node that stays alone: nobody has to find it.
Settings dev_settings() {
  Settings settings = default_settings();
  settings.dev = true;
  settings.options.data_directory = "./ringkv-data";
  settings.options.bootstrap = true;
  settings.options.replicas = 1;
  settings.options.peer_address = "";
  return settings;
}

Status set_from(const Setting& setting, const Given& given, Settings& settings) {
  Status status = check_holds_no_token(given.text);
  if (status.ok()) status = setting.set(settings, given.text);
  return status.ok() ? status : invalid_argument(given.place + ": " + status.message());
}

}  // namespace

const std::vector<Setting>& all_settings() {
  static const std::vector<Setting> settings = {
      path_setting({"data", "DIR",
                    "Directory for the data of this node\n"
                    "It is required, except with --dev."},
                   &Options::data_directory),
      text_setting({"name", "NAME",
                    "Name of this node (default: the host name)\n"
                    "A name is 1 to 64 of A-Z a-z 0-9 . _ - and must be unique in the cluster."},
                   &Options::name),
      optional_text_setting(
          {"rack", "RACK",
           "Rack or zone of this node (default: \"default\")\n"
           "The replicas of a key are spread over racks. After the first start, change it with `kvctl plan "
           "rack`; the node refuses to start with a rack that differs from the one in the ring."},
          &Options::rack),
      optional_text_setting(
          {"site", "SITE",
           "Data centre of this node (default: the cluster's only site)\n"
           "Each site keeps its own copies of every key. It is required for a new node once the cluster has "
           "several sites. The node refuses to start with a site that differs from the one in the ring. To "
           "move it to another site, remove it from the cluster and add it again."},
          &Options::site),
      optional_text_setting(
          {"host", "HOST",
           "Label of this node's machine (default: the node's name)\n"
           "Give the same label to all nodes of one machine, so that they don't hold copies of the same key. "
           "It is no address; see --peer and --client for those. After the first start, change it with "
           "`kvctl "
           "plan host`; the node refuses to start with a host that differs from the one in the ring."},
          &Options::host),
      optional_number_setting({"weight", "W",
                               "Share of the data, relative to other nodes (default: 1)\n"
                               "After the first start, change it with `kvctl plan weight`; the node refuses "
                               "to start with a weight that differs from the one in the ring."},
                              &Options::weight),
      switch_setting(
          "keep-labels",
          "Keep the ring's rack, host and weight if the flags differ\n"
          "The node then starts instead of refusing, and so does an empty node that takes a member's "
          "place. `kvctl health` warns of the difference. A different --site is still refused. Use "
          "this where a scheduler may move the node to another zone.",
          [](Settings& settings) -> bool& { return settings.options.keep_labels; }),
      address_setting({"peer", "HOST:PORT",
                       "Address to listen on for other nodes (default: 127.0.0.1:7400)\n"
                       "Port 0 picks a free port."},
                      &Options::peer_address, kPeerPortDefault),
      address_setting({"client", "HOST:PORT",
                       "Address to listen on for clients (default: 127.0.0.1:7401)\n"
                       "Port 0 picks a free port."},
                      &Options::client_address, kClientPortDefault),
      address_setting({"http", "HOST:PORT",
                       "Address for the REST API, metrics and the console (default: none)\n"
                       "Port 0 picks a free port. With --dev and without --client, the default is "
                       "127.0.0.1:7403 if that port is free. An empty address turns HTTP off."},
                      &Options::http_address, kHttpPortDefault),
      names_setting({"http-host", "NAME[,NAME…]",
                     "Further host names that HTTP clients may use\n"
                     "The HTTP port answers to IP addresses, localhost and the hosts in this node's own "
                     "addresses. It refuses other names, which protects against DNS rebinding. In the "
                     "configuration file, this may be a list."},
                    &Options::http_hosts),
      duration_setting({"http-idle-timeout", "DURATION",
                        "Close HTTP connections that idle for this long (default: 1m)\n"
                        "Behind a load balancer, it must be longer than the balancer's own limit. It is "
                        "between 1s and 24h."},
                       &Options::http_idle_timeout),
      address_setting({"resp", "HOST:PORT",
                       "Address to listen on for Redis clients (default: none)\n"
                       "Port 0 picks a free port. With --dev and without --client, the default is "
                       "127.0.0.1:7402 if that port is free. An empty address turns the Redis port off."},
                      &Options::resp_address, kRespPortDefault),
      switch_setting(
          "resp-cross-key",
          "Allow RENAME, and MULTI over several keys, on the Redis port\n"
          "The node carries them out key by key, so they are not atomic: other clients can see a part of "
          "the change, and a failure can leave a part of it behind. Without this setting, both are refused. "
          "In a consistent bucket, both are atomic and need no setting. There, the setting also allows "
          "commands on several keys that are too large to be atomic.",
          [](Settings& settings) -> bool& { return settings.options.resp_cross_key; }),
      switch_setting("resp-strict-select",
                     "Refuse a SELECT that ioredis would forget at a reconnect (default: on)\n"
                     "With --resp-strict-select=false, the node only logs a warning. The client name "
                     "bucket=NAME selects a bucket that ioredis keeps.",
                     [](Settings& settings) -> bool& { return settings.options.resp_strict_select; }),
      address_setting({"advertise-peer", "HOST:PORT",
                       "Address that other nodes connect to (default: same as --peer)\n"
                       "It is required if --peer is 0.0.0.0 or [::]."},
                      &Options::advertised_peer_address, kPeerPortDefault),
      address_setting({"advertise-client", "HOST:PORT",
                       "Address that clients connect to (default: same as --client)\n"
                       "It is required if --client is 0.0.0.0 or [::]."},
                      &Options::advertised_client_address, kClientPortDefault),
      address_setting({"advertise-resp", "HOST:PORT",
                       "Address that Sentinel names (default: same as --resp)\n"
                       "If --resp listens on every address, the default has the host of the advertised "
                       "client address, or else of the peer address."},
                      &Options::advertised_resp_address, kRespPortDefault),
      switch_setting(
          "bootstrap",
          "Create a new cluster with this node as its first member\n"
          "It matters only while the data directory is empty. The cluster serves no keys until a majority "
          "of --replicas nodes has joined, so a single node needs --replicas 1. A node that has lost its "
          "disk needs --join instead; --bootstrap-expect works at every start.",
          [](Settings& settings) -> bool& { return settings.options.bootstrap; }),
      optional_count_setting(
          {"bootstrap-expect", "N",
           "Join the nodes in --join, or form a cluster once N are up\n"
           "An empty node joins if any address in --join belongs to a cluster. A new cluster is created only "
           "if all the addresses answer as empty nodes and there are at least N nodes, counting this one. It "
           "is safe to give this flag and the same --join list to every node at every start. To create "
           "a cluster with TLS, give every node the same --cluster-secret-file."},
          &Options::bootstrap_expect),
      duration_setting({"bootstrap-timeout", "DURATION",
                        "Time limit for --bootstrap-expect (default: 0s, no limit)\n"
                        "The node exits if the other nodes have not appeared by then. 0s means no limit."},
                       &Options::bootstrap_timeout),
      duration_setting({"bootstrap-wait", "DURATION",
                        "Time to listen before creating a cluster (default: 3s)\n"
                        "If a member of an existing cluster connects during this time, the node does not "
                        "create a second cluster."},
                       &Options::bootstrap_wait),
      addresses_setting({"join", "HOST:PORT[,HOST:PORT…]",
                         "Peer addresses of nodes to join through\n"
                         "An empty node joins the cluster of any of these nodes. In the configuration file, "
                         "this may be a list."},
                        &Options::join),
      duration_setting({"join-timeout", "DURATION",
                        "Give up joining if no member answers for this long (default: 30s)\n"
                        "The time does not run while a member tells the node to wait."},
                       &Options::join_timeout),
      switch_setting("plan-only",
                     "Wait to be added by a plan instead of joining at once\n"
                     "An empty node waits until you run `kvctl plan join NAME` or `kvctl plan replace OLD "
                     "NAME`, and then `kvctl plan commit`.",
                     [](Settings& settings) -> bool& { return settings.options.plan_only; }),
      optional_count_setting(
          {"replicas", "N",
           "Number of copies of each key in a site (default: 3)\n"
           "It is used when the cluster is created. A joining node takes the value from the cluster, and is "
           "refused if it was given a different one. Change it later with `kvctl plan replicas`."},
          &Options::replicas),
      optional_count_setting({"partitions", "N",
                              "Number of partitions of the ring (default: 4096)\n"
                              "It must be a power of two, up to 65536, and can never be changed. It is used "
                              "when the cluster is created. A joining node takes the value from the cluster, "
                              "and is refused if it was given a different one."},
                             &Options::partitions),
      placer_setting(),
      durability_setting(),
      bytes_setting({"memory", "BYTES", "Memory for caches and write buffers together (default: 256MiB)"},
                    &Options::memory_bytes),
      switch_setting(
          "dev",
          "Run a single node for experiments; needs no other flag\n"
          "The node keeps one copy of each key in ./ringkv-data and has no peer port. Unless "
          "--client is given, it also serves Redis clients on 127.0.0.1:7402 and HTTP on 127.0.0.1:7403.",
          [](Settings& settings) -> bool& { return settings.dev; }),
      switch_setting(
          "in-memory",
          "With --dev, keep the data in memory and write no file\n"
          "The data is lost when the node stops. The node can't join a cluster or be joined, and has no TLS.",
          [](Settings& settings) -> bool& { return settings.options.in_memory; }),
      bytes_setting({"disk-reserve", "BYTES",
                     "Refuse puts below this much free disk space (default: 0, automatic)\n"
                     "0 means 5 % of the disk, but at least 128MiB (or an eighth of a disk below 1GiB), and "
                     "at least the write buffers (48MiB with the default --memory). It is at most half of "
                     "the disk, and at most 1GiB, or up to 8GiB with more --memory."},
                    &Options::disk_reserve_bytes),
      bytes_setting({"hint-budget", "BYTES",
                     "Space for hints for each unreachable node (default: 256MiB)\n"
                     "Hints are writes that this node keeps for a member that can't be reached. Anti-entropy "
                     "delivers the writes that exceed the budget. 0 turns hints off."},
                    &Options::hint_budget_bytes),
      duration_setting({"anti-entropy-interval", "DURATION",
                        "How often to compare data with each other owner (default: 10s)\n"
                        "With 0s, the node compares only on request, as with `kvctl repair`."},
                       &Options::round_interval),
      duration_setting({"scrub-interval", "DURATION",
                        "How often to read and check all stored data (default: 168h)\n"
                        "With 0s, the node checks only on `kvctl scrub`."},
                       &Options::scrub_interval),
      duration_setting({"drop-grace", "DURATION",
                        "How long to keep data that has moved to other nodes (default: 10m)\n"
                        "The time starts when the new owners have the data. The kept copy can't be read."},
                       &Options::drop_grace),
      duration_setting(
          {"auto-remove-after", "DURATION",
           "Remove a member that is down for this long (default: 0s, never)\n"
           "A member is removed when a majority has been unable to reach it for this long without a break. "
           "If it was only cut off from the network, the writes that it acknowledged in that time are lost."},
          &Options::auto_remove_after),
      overload_setting(
          {"queue-delay", "DURATION",
           "How long requests may take before others wait (default: 25ms)\n"
           "Under overload, the node queues requests so that those which run take about this "
           "long. On a slow disk, the default grows to four times the time of a sync, up to 500ms. "
           "Any other value stays as it is, and is at most 1s. "
           "With `off`, every request starts at once."},
          &Options::Overload::queue_delay, {}),
      overload_setting({"slow-after", "DURATION",
                        "Record longer requests for `kvctl slow` (default: 100ms)\n"
                        "It is at most 24h. With `off`, only failed requests are recorded."},
                       &Options::Overload::slow_after, std::chrono::hours(24)),
      switch_setting("enable-faults",
                     "Allow `kvctl fault`; for tests only\n"
                     "`kvctl fault` can then drop and delay traffic, skew clocks and simulate a full disk.",
                     [](Settings& settings) -> bool& { return settings.options.enable_faults; }),
      switch_setting(
          "insecure-network",
          "Allow addresses other than loopback without TLS\n"
          "Anyone who can reach the ports can then read and change all data, so use this only on a trusted "
          "network. A node with --tls needs it on loopback too, until its cluster requires TLS. It changes "
          "nothing in a cluster that requires TLS.",
          [](Settings& settings) -> bool& { return settings.options.insecure_network; }),
      switch_setting(
          "tls",
          "Give this node a key; with --bootstrap, create a cluster with TLS\n"
          "The new cluster gets its own CA and requires TLS and tokens on all ports. The node "
          "writes a join token "
          "for the other nodes to join.token in its data directory. A join token and --tls-cert "
          "imply this setting, "
          "and the data directory remembers it. In a cluster without TLS, it prepares the node "
          "for `kvctl tls enable`, and needs --insecure-network until `kvctl tls require` has run.",
          [](Settings& settings) -> bool& { return settings.options.tls; }),
      path_setting(
          {"cluster-secret-file", "FILE",
           "File cluster.secret that `kvctl secret create` writes\n"
           "With it, --bootstrap-expect or --bootstrap creates a cluster that requires TLS and tokens, and "
           "nodes join that cluster without a join token. Every start needs the file. Only its owner and "
           "its group may be able to read it. It is read again on SIGHUP, and within seconds of a change."},
          &Options::cluster_secret_file),
      path_setting({"join-token-file", "FILE",
                    "File with the join token of a cluster that uses TLS\n"
                    "It is read only until the node has joined, and may be deleted afterwards. It may have "
                    "at most 4 KiB. "
                    "Instead of a file, the variable RINGKV_JOIN_TOKEN may hold the token itself."},
                   &Settings::join_token_file),
      names_setting({"tls-san", "NAME[,NAME…]",
                     "Further host names and IP addresses for this node's certificate\n"
                     "The certificate always has the listening and advertised hosts, localhost, 127.0.0.1 "
                     "and ::1. In the "
                     "configuration file, this may be a list."},
                    &Options::tls_san),
      duration_setting({"tls-lifetime", "DURATION",
                        "Lifetime of the certificates that the node issues (default: 90d)\n"
                        "It must be at least 1m. The node renews its certificate at every start, and after "
                        "two thirds of this time."},
                       &Options::tls_lifetime),
      path_setting(
          {"tls-cert", "FILE",
           "Certificate of this node from your own PKI, as PEM\n"
           "Intermediate certificates may follow it. Give --tls-cert, --tls-key, --tls-ca and --tls-domain "
           "together, and "
           "on all members. The three files are read again on SIGHUP, and within 10 seconds of a change."},
          &Options::tls_cert),
      path_setting({"tls-key", "FILE",
                    "Private key for --tls-cert, as PEM\n"
                    "Only the owner and the group of the file may be able to read it."},
                   &Options::tls_key),
      path_setting({"tls-ca", "FILE", "Root certificates of your own PKI, as PEM"}, &Options::tls_ca),
      text_setting({"tls-domain", "DOMAIN",
                    "Domain of the members' certificates in your own PKI\n"
                    "The certificate of the member NAME must have the DNS name NAME.DOMAIN."},
                   &Options::tls_domain),
      path_setting(
          {"audit-file", "FILE",
           "File for the audit log (default: audit.log in --data)\n"
           "In a cluster without TLS, the log is written only with this setting or --audit-data. It is "
           "rotated at 64 MiB, and SIGHUP reopens it."},
          &Options::audit_file),
      switch_setting("audit-data",
                     "Also write reads and writes of keys to the audit log\n"
                     "The log then has the keys. It never has values.",
                     [](Settings& settings) -> bool& { return settings.options.audit_data; }),
      hot_keys_setting(),
      corruption_exit_code_setting(),
      log_setting(),
      path_setting({"log-file", "FILE",
                    "File to write the log to (default: standard error)\n"
                    "A new file gets mode 0600, because messages may name keys. SIGHUP reopens the file, for "
                    "log rotation."},
                   &Settings::log_file),
  };
  return settings;
}

std::vector<HelpGroup> setting_groups() {
  return {{"Basics",
           {"--dev", "--in-memory", "--data", "--name", "--rack", "--site", "--host", "--weight",
            "--keep-labels", "--config", "--print-config", "--offline"}},
          {"Network",
           {"--peer", "--client", "--http", "--http-host", "--http-idle-timeout", "--resp",
            "--resp-cross-key", "--resp-strict-select", "--advertise-peer", "--advertise-client",
            "--advertise-resp", "--insecure-network"}},
          {"Creating or joining a cluster",
           {"--bootstrap-expect", "--join", "--bootstrap", "--plan-only", "--bootstrap-timeout",
            "--bootstrap-wait", "--join-timeout"}},
          {"Security",
           {"--cluster-secret-file", "--tls", "--join-token-file", "--tls-san", "--tls-lifetime",
            "--tls-cert", "--tls-key", "--tls-ca", "--tls-domain", "--audit-file", "--audit-data"}},
          {"Settings of a new cluster", {"--replicas", "--partitions", "--placer"}},
          {"Memory and disk", {"--durability", "--memory", "--disk-reserve", "--hint-budget"}},
          {"Overload", {"--queue-delay", "--slow-after"}},
          {"Background work",
           {"--anti-entropy-interval", "--scrub-interval", "--drop-grace", "--auto-remove-after"}},
          {"Logging, supervision and testing",
           {"--log", "--log-file", "--corruption-exit-code", "--enable-faults", "--hot-keys"}}};
}

const Setting* find_setting(std::string_view name) {
  const auto& settings = all_settings();
  const auto found = std::find_if(settings.begin(), settings.end(),
                                  [name](const Setting& setting) { return setting.name == name; });
  return found == settings.end() ? nullptr : &*found;
}

std::vector<std::string> setting_names() {
  std::vector<std::string> names;
  for (const Setting& setting : all_settings()) names.push_back(setting.name);
  return names;
}

std::string environment_name(const std::string& name) {
  std::string variable = "RINGKV_" + name;
  for (char& c : variable) c = c == '-' ? '_' : (c >= 'a' && c <= 'z') ? static_cast<char>(c - 'a' + 'A') : c;
  return variable;
}

std::vector<std::string> setting_variables() {
  std::vector<std::string> variables = {"RINGKV_CONFIG"};
  for (const Setting& setting : all_settings()) variables.push_back(environment_name(setting.name));
  return variables;
}

GivenSettings settings_from_environment() {
  GivenSettings given;
  for (const Setting& setting : all_settings()) {
    const std::string variable = environment_name(setting.name);
    if (const char* text = std::getenv(variable.c_str())) given[setting.name] = {text, variable};
  }
  return given;
}

Result<Settings> settings_of(const GivenSettings& given) {
  Settings asked;
  if (const auto dev = given.find("dev"); dev != given.end()) {
    const Status status = set_from(*find_setting("dev"), dev->second, asked);
    if (!status.ok()) return status;
  }
  Settings settings = asked.dev ? dev_settings() : default_settings();
  if (asked.dev && !given.contains("client") && !given.contains("http")) {
    settings.options.http_address = "127.0.0.1:" + std::to_string(kHttpPortDefault);
    settings.http_is_optional = true;
  }
  if (asked.dev && !given.contains("client") && !given.contains("resp")) {
    settings.options.resp_address = "127.0.0.1:" + std::to_string(kRespPortDefault);
    settings.resp_is_optional = true;
  }
  for (const auto& [name, value] : given) {
    const Status status = set_from(*find_setting(name), value, settings);
    if (!status.ok()) return status;
  }
  if (settings.options.in_memory && !given.contains("data")) settings.options.data_directory.clear();
  return settings;
}

}  // namespace ringkv::tools
