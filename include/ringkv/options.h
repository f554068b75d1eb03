// How a peer is set up: what kvnode's flags say, for a program that opens one inside itself.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

enum class Placer : uint8_t { kBalanced, kHashed };
enum class LogSeverity : uint8_t { kDebug, kInfo, kWarning, kError };
// How a message names an option: Options::peer_address, ringkv_options_set_peer_address, or --peer.
enum class OptionNames : uint8_t { kCpp, kC, kFlags };

// Db::open resolves relative paths at once, so the program may change its working directory afterwards.
struct Options {
  std::string data_directory = {};

  // First start only: found a cluster, or join one through any of its members (HOST:PORT of their peer
  // doors). A later start finds what it needs in its directory, and asks these as well.
  // A new cluster with a `peer_address` serves no keys until a majority of `replicas` nodes has joined.
  bool bootstrap = false;
  std::vector<std::string> join = {};
  std::chrono::milliseconds join_timeout{30'000};
  // Joins no ring by itself but waits, as long as it hears members, until a plan takes it in (Admin::plan).
  bool plan_only = false;

  // Of the ring; a joiner that gives one must give the ring's.
  std::optional<uint32_t> replicas = {};  // 3
  std::optional<uint32_t> partitions =
      {};                             // 4096; a power of two, up to 65,536; fixed for the cluster's life
  std::optional<Placer> placer = {};  // balanced

  // Unique in the cluster; empty: the host's name at the first start, later the kept one.
  std::string name = {};
  // At the first start; afterwards the ring's hold, and one that is given and differs is refused: a plan
  // changes them (PlanRack, PlanWeight).
  std::optional<std::string> rack = {};  // "default"
  std::optional<double> weight = {};     // 1

  // HOST:PORT where other nodes are heard; port 0 picks one; empty: a cluster of one.
  std::string peer_address = {};
  // HOST:PORT where clients of other processes are served; port 0 picks one; empty: only this process.
  std::string client_address = {};
  // Where others find those two; empty: at the listening address. Required where that is 0.0.0.0 or [::].
  std::string advertised_peer_address = {};
  std::string advertised_client_address = {};

  bool enable_faults = false;  // takes Admin's faults

  Durability durability = Durability::kSynced;
  uint64_t memory_bytes = uint64_t{256} << 20;  // block cache, write buffers and caches of records together

  // Below this much free disk puts are refused by name. Zero means 5 % of the disk, or more of a small one.
  // That is at most 1 GiB with the default memory_bytes, and up to 8 GiB with more.
  uint64_t disk_reserve_bytes = 0;

  // What this node keeps for each node that can't be reached; past it the gap is closed when that node
  // returns. Zero: no hints.
  uint64_t hint_budget_bytes = uint64_t{256} << 20;
  // How often it compares itself with each other owner; zero: only when asked to.
  std::chrono::milliseconds round_interval{10'000};
  // How often all data are read and checked; zero: only when asked to.
  std::chrono::milliseconds scrub_interval{std::chrono::hours(7 * 24)};
  // After a change of the ring: what lies here of partitions that the node doesn't own any more is kept so
  // long, unreadable, once their owners have it.
  std::chrono::milliseconds drop_grace{std::chrono::minutes(10)};

  // A member that this node couldn't reach for so long, without a break, may go by itself: the ring changes
  // without it once a majority of the voters say so, each by its own setting. Zero: this node never does.
  std::chrono::milliseconds auto_remove_after{0};

  // Called once, from a thread of the Db, when this node stops serving for good. The status is OK if it has
  // left its cluster as it was told to. Otherwise its joining was cancelled, or it has founded a second
  // cluster at the address of a member of another. Don't close the Db from within.
  std::function<void(const Status&)> on_left = {};

  // Called from any thread; nothing: no log.
  std::function<void(LogSeverity, std::string_view room, std::string_view message)> log = {};
  LogSeverity log_severity = LogSeverity::kInfo;

  // An alternative to `bootstrap` that is safe on every node at every start. Give all nodes the same `join`
  // list. An empty node joins if one of those addresses belongs to a cluster. A cluster is founded only when
  // all of them answer as empty nodes, and there are at least this many (1 to 1000, counting this node).
  // Db::open blocks until then, so peers of one program must be opened from separate threads.
  std::optional<uint32_t> bootstrap_expect = {};
  // How long an empty node waits for the expected nodes before open fails. Zero: no limit.
  std::chrono::milliseconds bootstrap_timeout{0};
  // Before a node with a fixed peer port founds a cluster, it listens this long for the members of an
  // existing cluster that expect a node at its address. They dial at least every two seconds.
  std::chrono::milliseconds bootstrap_wait{3'000};

  // If the disk is too full to open the store, Db::open waits until there is room instead of failing with
  // OUT_OF_SPACE. kvnode always waits.
  bool wait_for_disk_space = false;

  // Db::open asks this function on the caller's thread, about 20 times a second, while it waits. Once it
  // returns true, Db::open fails with UNAVAILABLE. A store that is being opened from disk is opened first.
  std::function<bool()> is_open_cancelled = {};

  // HOST:PORT for the REST API, the metrics and the console (docs/http.md). Port 0 picks one. Empty: no HTTP.
  std::string http_address = {};
  // Host names under which that port is reached, besides IP addresses, localhost and the hosts of the
  // addresses above. Requests for other names are refused, which protects against DNS rebinding.
  std::vector<std::string> http_hosts = {};

  // ---- Security (docs/security.md)

  // Gives the node a key. With `bootstrap`, the new cluster gets a CA and requires TLS and tokens on its
  // ports. A join token and `tls_cert` imply it, and the data directory remembers it. If an existing cluster
  // doesn't require TLS, Db::open fails unless the node has no port or `insecure_network` is set.
  bool tls = false;
  // Admits this node to a cluster that uses TLS. It is only read at the first start.
  std::string join_token = {};
  // More host names and IP addresses for the certificates that the node issues to itself. They always have
  // the listening and advertised hosts, localhost, 127.0.0.1 and ::1.
  std::vector<std::string> tls_san = {};
  // Of those certificates; at least one minute.
  std::chrono::milliseconds tls_lifetime{std::chrono::hours(90 * 24)};

  // Your own PKI instead of the cluster's CA. Give all four or none, and do the same on all members. The
  // first three are PEM files. The certificate must have the DNS name NAME.DOMAIN.
  std::string tls_cert = {};
  std::string tls_key = {};
  std::string tls_ca = {};
  std::string tls_domain = {};

  // Db::open fails with INVALID_ARGUMENT unless the cluster requires TLS and tokens, whatever ports the node
  // has. It can't be combined with `insecure_network`.
  bool require_tls = false;

  // The audit log is written if the cluster uses TLS, or if one of these three options is set.
  // Empty: audit.log in the data directory.
  std::string audit_file = {};
  bool audit_data = false;  // Reads and writes of keys are logged too.
  // Gets each line of the audit log, without its newline, on a thread of its own. If it is set, a file is
  // written only if `audit_file` names one.
  std::function<void(std::string_view json)> audit = {};

  // HOST:PORT for Redis clients (docs/redis.md). Port 0 picks one. Empty: there is no such port.
  std::string resp_address = {};
  // Allows RENAME, and MULTI over several keys. They are carried out key by key, and are not atomic.
  bool resp_cross_key = false;

  // ---- Remedies for hot keys (docs/hot-keys.md). Turn them off only to measure what they bring.

  bool coalesce_gets = true;  // Concurrent gets of a hot key share one quorum read.
  bool spread_gets = true;    // The gets of a hot key ask its less loaded owners.

  // ---- Sites and hosts (docs/sites.md). Like `rack`, both are read at the first start. Afterwards, one that
  // is given and differs from the ring's is refused.

  // The node's data centre. It may be left out while the cluster has only one site, which is first "default".
  std::optional<std::string> site = {};
  // The node's machine, by default its name. Nodes of one host don't share a key if that can be avoided.
  std::optional<std::string> host = {};

  // The file cluster.secret of create_cluster_secret(). With it, `bootstrap_expect` or `bootstrap` founds a
  // cluster that requires TLS and tokens, and nodes join that cluster without a join token. Every start needs
  // the file.
  std::string cluster_secret_file = {};

  // If `rack`, `host` or `weight` differs from the ring's, the node starts with the ring's instead of
  // failing. So does an empty directory that takes a member's place. The cluster's health then has a warning.
  // A different `site` is still refused.
  bool keep_labels = false;

  // See "A slow cluster" in docs/operations.md.
  struct Overload {
    // The node queues requests so that those which run take about this long. It is at most 1 s. With zero,
    // every request starts at once. The default grows by itself on a disk whose syncs are slow.
    std::chrono::milliseconds queue_delay{25};
    // A request that takes longer is recorded for `kvctl slow`. It is at most 24 hours.
    std::chrono::milliseconds slow_after{100};
  };
  Overload overload = {};

  // HOST:PORT at which the sentinels tell Redis clients to reach this node. The default is `resp_address`. If
  // that is a wildcard, the host comes from the advertised client address, or else from the peer address.
  std::string advertised_resp_address = {};
  // Refuses a SELECT of a bucket's name from a client that would forget it at a reconnect (docs/redis.md).
  // If this is false, the node only logs a warning.
  bool resp_strict_select = true;

  // The HTTP port closes a connection that has been idle for this long. It is between 1 s and 24 hours.
  std::chrono::milliseconds http_idle_timeout{60'000};

  // If this Db is the only member of its cluster, a blocking write may run on the caller's thread, with its
  // sync. That is faster. But if the disk hangs, that caller waits as long as the disk does, whatever its
  // timeout is.
  bool inline_writes = false;

  // Opens a new, empty store that touches no file, for tests (docs/embedding.md). Its data is lost when it is
  // closed. It can't join a cluster or be joined, and `data_directory` must be empty. It implies `bootstrap`
  // and `inline_writes`, and `replicas` is 1 by default. It has no TLS.
  bool in_memory = false;

  // Lets several processes open the directory at once (docs/embedded-stores.md). One of them runs the node,
  // all of them call it through a Unix socket in the directory, and another takes over when that one ends.
  // All must give the same durability, TLS settings and addresses. Without `bootstrap`, `join` and
  // `peer_address`, a new directory becomes a lone store, and `replicas` is 1 by default. `inline_writes` has
  // no effect.
  bool shared = false;

  OptionNames option_names = OptionNames::kCpp;  // in the errors of Db::open, and in the log

  // Lets the node open its ports although its cluster doesn't require TLS and tokens. Anyone who reaches a
  // port can then read and change all data. Without this option, Db::open of such a node fails with
  // INVALID_ARGUMENT if an address is not loopback, or if the node has a port and `tls` is set or implied.
  bool insecure_network = false;
};

}  // namespace ringkv
#pragma GCC visibility pop
