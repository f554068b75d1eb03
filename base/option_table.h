// The one table of the options of a peer. The C setters (c_api/peer_options.cc), the names in messages
// (base/option_names.cc) and the terms of a shared store (node/sharing/sharing_terms.cc) follow from it. It
// is a macro, because each setter is an exported function.
#pragma once

#include <cstdint>

namespace ringkv {

// Whether all processes of a shared store must give the same value.
enum class OptionSharing : uint8_t { kOwn, kSame, kSamePath };

// A row has these columns:
//   - the member of Options, whose last part is also the keyword in Python;
//   - the flag of kvnode, with which the library words its messages, even if kvnode has no such flag;
//   - the C setter behind "ringkv_options_", and the type of its value;
//   - the OptionSharing.
// clang-format off
#define RINGKV_OPTION_TABLE(ROW) \
  ROW(advertised_client_address, "advertise-client",      set_advertised_client_address, const char*, kSame) \
  ROW(advertised_peer_address,   "advertise-peer",        set_advertised_peer_address,   const char*, kSame) \
  ROW(advertised_resp_address,   "advertise-resp",        set_advertised_resp_address,   const char*, kSame) \
  ROW(audit_data,                "audit-data",            set_audit_data,                int,         kSame) \
  ROW(audit_file,                "audit-file",            set_audit_file,                const char*, kSamePath) \
  ROW(auto_remove_after,         "auto-remove-after",     set_auto_remove_after,         uint64_t,    kOwn) \
  ROW(bootstrap,                 "bootstrap",             set_bootstrap,                 int,         kOwn) \
  ROW(bootstrap_expect,          "bootstrap-expect",      set_bootstrap_expect,          uint32_t,    kOwn) \
  ROW(bootstrap_timeout,         "bootstrap-timeout",     set_bootstrap_timeout,         uint64_t,    kOwn) \
  ROW(bootstrap_wait,            "bootstrap-wait",        set_bootstrap_wait,            uint64_t,    kOwn) \
  ROW(client_address,            "client",                set_client_address,            const char*, kSame) \
  ROW(cluster_secret_file,       "cluster-secret-file",   set_cluster_secret_file,       const char*, kSamePath) \
  ROW(disk_reserve_bytes,        "disk-reserve",          set_disk_reserve_bytes,        uint64_t,    kOwn) \
  ROW(drop_grace,                "drop-grace",            set_drop_grace,                uint64_t,    kOwn) \
  ROW(durability,                "durability",            set_durability,                int,         kSame) \
  ROW(hint_budget_bytes,         "hint-budget",           set_hint_budget_bytes,         uint64_t,    kOwn) \
  ROW(host,                      "host",                  set_host,                      const char*, kOwn) \
  ROW(http_address,              "http",                  set_http_address,              const char*, kSame) \
  ROW(http_hosts,                "http-host",             add_http_host,                 const char*, kOwn) \
  ROW(http_idle_timeout,         "http-idle-timeout",     set_http_idle_timeout,         uint64_t,    kOwn) \
  ROW(in_memory,                 "in-memory",             set_in_memory,                 int,         kOwn) \
  ROW(inline_writes,             "inline-writes",         set_inline_writes,             int,         kOwn) \
  ROW(insecure_network,          "insecure-network",      set_insecure_network,          int,         kSame) \
  ROW(join,                      "join",                  add_join,                      const char*, kOwn) \
  ROW(join_timeout,              "join-timeout",          set_join_timeout,              uint64_t,    kOwn) \
  ROW(join_token,                "join-token-file",       set_join_token,                const char*, kOwn) \
  ROW(keep_labels,               "keep-labels",           set_keep_labels,               int,         kOwn) \
  ROW(log_severity,              "log",                   set_log_severity,              int,         kOwn) \
  ROW(memory_bytes,              "memory",                set_memory_bytes,              uint64_t,    kOwn) \
  ROW(name,                      "name",                  set_name,                      const char*, kOwn) \
  ROW(overload.queue_delay,      "queue-delay",           set_queue_delay,               uint64_t,    kOwn) \
  ROW(overload.slow_after,       "slow-after",            set_slow_after,                uint64_t,    kOwn) \
  ROW(partitions,                "partitions",            set_partitions,                uint32_t,    kOwn) \
  ROW(peer_address,              "peer",                  set_peer_address,              const char*, kSame) \
  ROW(placer,                    "placer",                set_placer,                    int,         kOwn) \
  ROW(plan_only,                 "plan-only",             set_plan_only,                 int,         kOwn) \
  ROW(rack,                      "rack",                  set_rack,                      const char*, kOwn) \
  ROW(replicas,                  "replicas",              set_replicas,                  uint32_t,    kOwn) \
  ROW(require_tls,               "require-tls",           set_require_tls,               int,         kSame) \
  ROW(resp_address,              "resp",                  set_resp_address,              const char*, kSame) \
  ROW(resp_cross_key,            "resp-cross-key",        set_resp_cross_key,            int,         kOwn) \
  ROW(resp_strict_select,        "resp-strict-select",    set_resp_strict_select,        int,         kOwn) \
  ROW(round_interval,            "anti-entropy-interval", set_round_interval,            uint64_t,    kOwn) \
  ROW(scrub_interval,            "scrub-interval",        set_scrub_interval,            uint64_t,    kOwn) \
  ROW(shared,                    "shared",                set_shared,                    int,         kOwn) \
  ROW(site,                      "site",                  set_site,                      const char*, kOwn) \
  ROW(tls,                       "tls",                   set_tls,                       int,         kSame) \
  ROW(tls_ca,                    "tls-ca",                set_tls_ca,                    const char*, kSamePath) \
  ROW(tls_cert,                  "tls-cert",              set_tls_cert,                  const char*, kSamePath) \
  ROW(tls_domain,                "tls-domain",            set_tls_domain,                const char*, kSame) \
  ROW(tls_key,                   "tls-key",               set_tls_key,                   const char*, kSamePath) \
  ROW(tls_lifetime,              "tls-lifetime",          set_tls_lifetime,              uint64_t,    kOwn) \
  ROW(tls_san,                   "tls-san",               add_tls_san,                   const char*, kSame) \
  ROW(wait_for_disk_space,       "wait-for-disk-space",   set_wait_for_disk_space,       int,         kOwn) \
  ROW(weight,                    "weight",                set_weight,                    double,      kOwn)
// clang-format on

}  // namespace ringkv
