#include "tools/common/command_line.h"
#include "tools/common/login_flags.h"
#include "tools/common/replica_count.h"
#include "tools/common/typed_text.h"
#include "tools/common/units.h"
#include "tools/kvbench/flag_kinds.h"
#include "tools/kvbench/operation_mix.h"
#include "tools/kvbench/settings.h"

namespace ringkv::tools {
namespace {

// A flag that sends the load to other ports than the client ports.
struct PortFlag {
  const char* name;
  const char* protocol;
  const char* scheme;
  uint16_t default_port;
  std::vector<std::string> BenchSettings::* addresses;
};

constexpr PortFlag kHttpFlag{"--http", "HTTP", "http", kHttpPortDefault, &BenchSettings::http};
constexpr PortFlag kRespFlag{"--resp", "Redis", "redis", kRespPortDefault, &BenchSettings::resp};

std::string plain_only(const PortFlag& flag) {
  return std::string("kvbench speaks ") + flag.protocol +
         " only without TLS and tokens; measure a secured cluster through its client ports";
}

// A number without a unit means seconds.
std::chrono::milliseconds seconds_in(const char* flag, const std::string& text) {
  const bool bare = text.find_first_not_of("0123456789.") == std::string::npos;
  const Result<std::chrono::milliseconds> duration = parse_duration(bare ? text + "s" : text);
  if (!duration.ok()) throw CLI::ValidationError(flag, duration.status().message());
  if (*duration < std::chrono::milliseconds(100)) throw CLI::ValidationError(flag, "at least 100ms");
  return *duration;
}

void add_load_flags(CLI::App& app, BenchSettings& settings) {
  app.add_option("--connections", settings.connections,
                 "Connections to each node, up to 10000. About this many are busy in total (default: 8)")
      ->check(CLI::Range(1, 10'000).description(""))
      ->type_name("C");
  app.add_option("--depth", settings.depth,
                 "Maximum requests in flight on each connection, up to 10000 (default: 8)")
      ->check(CLI::Range(1, 10'000).description(""))
      ->type_name("D");
  app.add_flag(
      "--blocking", settings.blocking,
      "Make blocking calls. Each of the --connections, up to 256, is then a thread with its own client. "
      "It measures put, get or mixed in a closed loop");
  app.add_option_function<std::string>(
         "--value-size",
         [&settings](const std::string& text) {
           const Result<uint64_t> bytes = parse_size(text);
           if (!bytes.ok()) throw CLI::ValidationError("--value-size", bytes.status().message());
           if (*bytes > kValueBytesMax) throw CLI::ValidationError("--value-size", "at most 16MiB");
           settings.value_bytes = *bytes;
         },
         "Size of each value (default: 100 bytes)")
      ->type_name("B");
  app.add_option("--keys", settings.keys, "Number of keys, named bench:0 to bench:K-1 (default: 100000)")
      ->check(CLI::Range(uint64_t{1}, uint64_t{1} << 40).description(""))
      ->type_name("K");
  app.add_option_function<std::string>(
         "--duration",
         [&settings](const std::string& text) { settings.duration = seconds_in("--duration", text); },
         "Seconds to measure, after the warm-up (default: 10)")
      ->type_name("S");
  app.add_option_function<std::string>(
         "--warm-up",
         [&settings](const std::string& text) { settings.warm_up = seconds_in("--warm-up", text); },
         "Seconds of load before the measurement begins (default: 1)")
      ->type_name("S");
}

void add_range_and_watch_flags(CLI::App& app, BenchSettings& settings) {
  app.add_option("--bucket", settings.bucket,
                 "Use this bucket, which must exist. ycsb-e, tail and mirror need one that was created with "
                 "--separator /. cas, contended, atomic, sale and --compare need one that was created with "
                 "--conflict consistent (default: the default bucket)")
      ->type_name("NAME");
  app.add_option("--groups", settings.groups,
                 "Spread the keys evenly over this many groups, with names like bench:3/0000000000042 "
                 "(default: one group for every 1000 keys with ycsb-e and tail, and otherwise none)")
      ->check(CLI::Range(uint64_t{1}, uint64_t{1} << 40).description(""))
      ->type_name("G");
  app.add_option("--scan-length", settings.scan_length,
                 "Keys that tail reads, or the most that ycsb-e reads, up to 10000 (default: 20 for tail, "
                 "100 for ycsb-e)")
      ->check(CLI::Range(1, 10'000).description(""))
      ->type_name("N");
  app.add_option("--watches", settings.watches,
                 "Keep this many watches waiting for other keys, or for the group of the workload mirror, up "
                 "to 100000. The warm-up and --duration "
                 "may then add up to 9 minutes (default: 0)")
      ->check(CLI::Range(0, 100'000).description(""))
      ->type_name("N");
}

// --compare, --http and --resp use drivers of their own, which lack these features.
std::optional<std::string> unfit_for_sockets(const CLI::App& app, const std::string& mode) {
  for (const char* flag : {"--groups", "--scan-length", "--watches", "--warm-up", "--blocking"}) {
    if (app.count(flag) > 0) return mode + " can't be used with " + flag + "; leave out " + flag;
  }
  return std::nullopt;
}

bool is_put_get_or_mixed(Workload workload) {
  return workload == Workload::kPut || workload == Workload::kGet || workload == Workload::kMixed;
}

std::optional<std::string> unfit_for_blocking(const CLI::App& app, const BenchSettings& settings) {
  if (!is_put_get_or_mixed(settings.workload))
    return "--blocking measures only the workloads put, get and mixed";
  if (settings.rate_per_second) return "--blocking measures a closed loop; leave out --rate";
  if (app.count("--depth") > 0 && settings.depth > 1)
    return "--blocking sends one request at a time from each thread; leave out --depth";
  if (settings.connections > kBlockingClientsMax)
    return "--blocking runs up to " + std::to_string(kBlockingClientsMax) + " threads; lower --connections";
  return std::nullopt;
}

std::optional<std::string> unfit_for_conditions(const CLI::App& app, const BenchSettings& settings) {
  const std::string workload = "--workload " + name_of(settings.workload);
  if (settings.bucket.empty())
    return workload +
           " needs a consistent bucket; create one with `kvctl bucket create NAME --conflict consistent`, "
           "and give --bucket NAME";
  for (const char* flag : {"--r", "--w", "--read-first"}) {
    if (app.count(flag) > 0) return workload + " always uses a majority of a key's owners; leave out " + flag;
  }
  if (settings.scope == Scope::kLocal) return workload + " is always global; leave out --scope";
  if (settings.durability == Durability::kBuffered) return workload + " always syncs; leave out --durability";
  if (settings.workload == Workload::kAtomic && settings.keys < 2)
    return workload + " writes two different keys; raise --keys";
  if (!shares_one_key(settings.workload)) return std::nullopt;
  for (const char* flag : {"--keys", "--groups", "--distribution", "--rate"}) {
    if (app.count(flag) > 0) return workload + " measures one key in a closed loop; leave out " + flag;
  }
  if (app.count("--depth") > 0 && settings.depth > 1)
    return workload + " sends one request at a time from each client; leave out --depth";
  if (settings.connections > kContendersMax)
    return workload + " runs up to " + std::to_string(kContendersMax) + " clients; lower --connections";
  return std::nullopt;
}

std::optional<std::string> unfit_for_workload(const CLI::App& app, const BenchSettings& settings) {
  const std::string workload = "--workload " + name_of(settings.workload);
  if (settings.blocking) {
    if (auto unfit = unfit_for_blocking(app, settings)) return unfit;
  }
  if (settings.workload == Workload::kMirror) {
    for (const char* flag :
         {"--groups", "--distribution", "--connections", "--depth", "--r", "--scope", "--scan-length"}) {
      if (app.count(flag) > 0) return workload + " puts the keys of one group in turn; leave out " + flag;
    }
    if (app.count("--keys") > 0 && settings.keys > kMirroredKeysMax)
      return "a mirror holds up to " + std::to_string(kMirroredKeysMax) + " keys; lower --keys";
  }
  if (needs_ordered_bucket(settings.workload)) {
    if (settings.bucket.empty())
      return workload +
             " needs an ordered bucket; create one with `kvctl bucket create NAME --separator /`, and give "
             "--bucket NAME";
    if (app.count("--r") > 0) return workload + " scans with the bucket's r; leave out --r";
  } else if (app.count("--scan-length") > 0) {
    return "--scan-length is only for the workloads ycsb-e and tail";
  }
  if (settings.workload == Workload::kWatch) {
    for (const char* flag : {"--rate", "--connections", "--depth", "--r"}) {
      if (app.count(flag) > 0) return workload + " sends one put at a time to one watcher; leave out " + flag;
    }
    if (settings.scope) return workload + " uses the bucket's scope; leave out --scope";
  }
  if (needs_consistent_bucket(settings.workload)) {
    if (auto unfit = unfit_for_conditions(app, settings)) return unfit;
  }
  const bool measures_cas =
      settings.workload == Workload::kCas || (settings.compare && !settings.bucket.empty());
  if (measures_cas && settings.keys > kCasKeysMax)
    return "conditional writes are measured with up to " + std::to_string(kCasKeysMax) +
           " keys; lower --keys";
  if (settings.groups > settings.keys) return "--groups can't be more than --keys";
  // A watch waits for 10 minutes at most, and kvbench doesn't renew it.
  if (settings.watches > 0 && settings.warm_up + settings.duration > std::chrono::minutes(9))
    return "with --watches, --warm-up and --duration may add up to 9 minutes at most";
  return std::nullopt;
}

void set_range_defaults(const CLI::App& app, BenchSettings& settings) {
  if (settings.workload == Workload::kMirror) {
    settings.groups = 1;
    settings.read_first = true;
    if (app.count("--keys") == 0) settings.keys = 10'000;
    if (!settings.rate_per_second) settings.rate_per_second = 100;
  }
  if (!reads_ranges(mix_of(settings.workload))) return;
  if (settings.groups == 0) settings.groups = (settings.keys + 999) / 1000;
  if (settings.workload == Workload::kYcsbE && app.count("--scan-length") == 0) settings.scan_length = 100;
}

// What has no meaning for the other systems, or means something else there.
std::optional<std::string> unfit_for_compare(const CLI::App& app) {
  for (const char* flag : {"--workload", "--rate", "--distribution", "--durability", "--no-load", "--w",
                           "--r", "--http", "--resp", "--read-first", "--scope", "--site"}) {
    if (app.count(flag) > 0)
      return std::string("--compare measures puts, buffered and synced, and gets of ") +
             "uniform keys, in closed loops; leave out " + flag;
  }
  return unfit_for_sockets(app, "--compare");
}

void add_port_flag(CLI::App& app, const PortFlag& flag, const std::string& help, BenchSettings& settings) {
  app.add_option_function<std::string>(
         flag.name,
         [flag, &settings](std::string text) {
           const std::string scheme = flag.scheme;
           if (text.starts_with(scheme + "s://")) throw CLI::ValidationError(flag.name, plain_only(flag));
           if (const std::string prefix = scheme + "://"; text.starts_with(prefix))
             text.erase(0, prefix.size());
           if (text.ends_with('/')) text.pop_back();
           const Result<std::vector<std::string>> addresses = complete_addresses(text, flag.default_port);
           if (!addresses.ok()) throw CLI::ValidationError(flag.name, addresses.status().message());
           if (addresses->empty()) throw CLI::ValidationError(flag.name, "no address given");
           settings.*flag.addresses = *addresses;
         },
         help)
      ->type_name("HOST[:PORT][,…]");
}

void add_port_flags(CLI::App& app, BenchSettings& settings) {
  add_port_flag(
      app, kHttpFlag,
      "Use these HTTP ports in place of --node, with --connections keep-alive connections in total. It "
      "measures put, get or mixed on uniform keys, in a closed loop and without TLS. The default port is "
      "7403",
      settings);
  add_port_flag(
      app, kRespFlag,
      "Use these Redis ports in place of --node, with the same limits as --http. It sends SET and GET, "
      "which use the default quorums and durability. The default port is 7402",
      settings);
}

std::optional<std::string> unfit_for_port(const CLI::App& app, const PortFlag& port,
                                          const BenchSettings& settings) {
  const std::string name = port.name;
  for (const char* flag : {"--credentials", "--ca", "--token-file", "--data"}) {
    if (app.count(flag) > 0) return name + " can't be used with " + flag + ": " + plain_only(port);
  }
  if (!is_put_get_or_mixed(settings.workload))
    return name + " measures only the workloads put, get and mixed";
  if (settings.rate_per_second) return name + " measures a closed loop; leave out --rate";
  if (settings.distribution != Distribution())
    return name + " measures uniform keys; leave out --distribution";
  if (settings.read_first) return "with " + name + ", every put reads first; leave out --read-first";
  if (app.count("--bucket") > 0) return name + " can't be used with --bucket; leave out --bucket";
  if (app.count("--site") > 0) return "with " + name + ", each node serves its own site; leave out --site";
  return unfit_for_sockets(app, name);
}

std::optional<std::string> unfit_for_http(const CLI::App& app, const BenchSettings& settings) {
  if (auto unfit = unfit_for_port(app, kHttpFlag, settings)) return unfit;
  if (settings.r > kReplicaCountMax || settings.w > kReplicaCountMax)
    return "with --http, give --r and --w as numbers";
  return std::nullopt;
}

std::optional<std::string> unfit_for_resp(const CLI::App& app, const BenchSettings& settings) {
  if (!settings.http.empty()) return "give only one of --http and --resp";
  for (const char* flag : {"--r", "--w", "--durability", "--scope"}) {
    if (app.count(flag) > 0)
      return std::string("--resp uses the default quorums and durability; leave out ") + flag;
  }
  return unfit_for_port(app, kRespFlag, settings);
}

}  // namespace

std::variant<BenchSettings, int> parse_bench_flags(int argc, const char* const* argv) {
  CLI::App app(
      "Measure the throughput and latency of a node or cluster.\n"
      "By default, kvbench keeps --depth requests in flight on each connection (a closed loop). With --rate, "
      "it sends at a fixed rate. On a terminal, it prints a line every second.",
      "kvbench");
  describe(app,
           "kvbench --workload ycsb-a --connections 48 --depth 1 --keys 100000 --duration 10\n"
           "kvbench --workload get --rate 5000\n"
           "kvbench --workload put --blocking --connections 1\n"
           "kvbench --workload tail --bucket chat --groups 100 --scan-length 20\n"
           "kvbench --workload contended --bucket locks --connections 48\n"
           "kvbench --workload get --http 127.0.0.1:7403 --connections 48 --depth 1\n"
           "kvbench --workload put --resp 127.0.0.1:7402 --connections 48 --depth 1\n"
           "kvbench --compare --connections 48 --depth 1 --duration 3");
  app.footer(kUnitsHelp + app.get_footer());
  BenchSettings settings;
  std::string workload = "put";
  std::string distribution;
  bool no_load = false;
  LoginFlags login_flags;
  add_nodes(app, settings.nodes);
  add_login_flags(app, login_flags);
  add_port_flags(app, settings);
  app.add_option("--workload", workload,
                 "Mix of operations: put, get or one of the following (default: put)\n"
                 "mixed: half gets, half puts\n"
                 "ycsb-a: half reads, half updates\n"
                 "ycsb-b: 95 % reads, 5 % updates\n"
                 "ycsb-c: only reads\n"
                 "ycsb-d: 95 % reads of the latest keys, 5 % new keys\n"
                 "ycsb-e: 95 % scans within a group, 5 % new keys\n"
                 "ycsb-f: half reads, half read-modify-writes\n"
                 "append: only new keys, from number K on\n"
                 "tail: reads of the latest keys of a group\n"
                 "watch: the time until a watcher hears of a put\n"
                 "mirror: a mirror's reads and delay (default: 10000 keys, --rate 100)\n"
                 "cas: conditional puts of different keys\n"
                 "contended: compare-and-set on one key, by one client for each connection\n"
                 "atomic: atomic writes that put two keys\n"
                 "sale: atomic writes that take from one stock and create an order, by one client for each "
                 "connection")
      ->transform(CLI::IsMember(workload_names(), CLI::ignore_case).description(""))
      ->type_name("NAME");
  add_load_flags(app, settings);
  add_range_and_watch_flags(app, settings);
  app.add_option("--rate", settings.rate_per_second,
                 "Send this many requests per second in total (0.1 to 10000000), whether or not they are "
                 "answered. Latency counts from the time a request was due (default: a closed loop)")
      ->check(CLI::Range(0.1, 10'000'000.0).description(""))
      ->type_name("OPS");
  app.add_option_function<std::string>(
         "--distribution",
         [&distribution](const std::string& text) {
           const Result<Distribution> parsed = parse_distribution(keyword_of(text));
           if (!parsed.ok()) throw CLI::ValidationError("--distribution", parsed.status().message());
           distribution = keyword_of(text);
         },
         "How keys are chosen. hotspot:F sends the fraction F of all requests to bench:0 (default: uniform; "
         "latest for ycsb-d; zipfian for the other ycsb workloads)")
      ->type_name("uniform|zipfian|latest|hotspot:F");
  add_replica_count(app, "--w", settings.w, "Replicas that must acknowledge a put");
  add_replica_count(app, "--r", settings.r, "Replicas that must answer a get");
  add_scope(
      app, settings.scope,
      "Which replicas count in a cluster with several sites: those of all sites (global), or only those "
      "of the client's site (local) (default: the bucket's setting)");
  add_site(
      app, settings.site,
      "Send the load to the nodes of this site (default: $RINGKV_SITE, or the site of the first node that "
      "answers)");
  add_durability(
      app, "--durability", settings.durability,
      "When a replica acknowledges: after syncing the write to disk (synced), or before (buffered)");
  app.add_flag("--read-first", settings.read_first,
               "Make each put read --r replicas first and replace what they hold, as a Redis SET does");
  app.add_flag("--no-load", no_load,
               "Do not store the keys first, as every workload that reads keys otherwise does");
  app.add_flag("--compare", settings.compare,
               "Also measure a minimal baseline program, redis-server and RocksDB, and print a table. "
               "With --bucket, the table also has rows for that consistent bucket");
  app.add_flag("--json", settings.json, "Print the figures as JSON");
  if (const auto exit_code = parse(app, argc, argv)) return *exit_code;
  if (settings.compare) {
    if (const auto unfit = unfit_for_compare(app)) return refuse(app, *unfit);
  }
  settings.workload = *workload_named(workload);
  settings.distribution =
      distribution.empty() ? distribution_of(settings.workload) : *parse_distribution(distribution);
  settings.load = !no_load;
  if (!settings.resp.empty()) {
    if (const auto unfit = unfit_for_resp(app, settings)) return refuse(app, *unfit);
    return settings;
  }
  if (!settings.http.empty()) {
    if (const auto unfit = unfit_for_http(app, settings)) return refuse(app, *unfit);
    return settings;
  }
  if (const auto unfit = unfit_for_workload(app, settings)) return refuse(app, *unfit);
  set_range_defaults(app, settings);
  if (settings.blocking) settings.depth = 1;
  if (shares_one_key(settings.workload)) {
    settings.keys = 1;
    settings.depth = 1;
  }
  settings.site = client_site(settings.site);
  Result<Login> login = given_login(app, login_flags, settings.nodes);
  if (!login.ok()) return refuse(app, login.status().message());
  settings.login = *std::move(login);
  return settings;
}

}  // namespace ringkv::tools
