#include "node/host_security.h"

#include <utility>

#include "base/environment/listeners.h"
#include "base/security/secret_tokens.h"
#include "base/text.h"
#include "node/security_options.h"
#include "runtime/local_node.h"
#include "runtime/tls/tls_names.h"
#include "runtime/tls/tls_random.h"
#include "util/address.h"

namespace ringkv {
namespace {

constexpr size_t kCertificateEventsMax = 64;
constexpr Duration kWriteLocalFileAgainAfter = std::chrono::seconds(5);

std::string host_of(const Address& address) {
  const Result<HostPort> parts = host_port_from(address);
  return parts.ok() ? parts->host : std::string();
}

AuditFile::Settings audit_settings_of(const Options& options) {
  AuditFile::Settings settings{.on_line = options.audit};
  if (!options.audit_file.empty()) {
    settings.path = options.audit_file;
  } else if (!options.audit && !options.data_directory.empty()) {
    settings.path = std::filesystem::path(options.data_directory) / "audit.log";
  }
  return settings;
}

// `bound` has an IP address in its canonical form.
bool is_bound_to_loopback(const Address& bound) {
  return bound.starts_with("127.") || bound.starts_with("[::1]") || bound.starts_with("[::ffff:127.");
}

Address reached_from_this_machine(const Address& bound) {
  Result<HostPort> parts = host_port_from(bound);
  if (!parts.ok() || !is_any_address(parts->host)) return bound;
  parts->host = parts->host == "0.0.0.0" ? "127.0.0.1" : "::1";
  return parts->to_text();
}

}  // namespace

std::vector<std::string> http_hosts_of(const Options& options) {
  std::vector<std::string> hosts = options.http_hosts;
  for (const Address& address :
       {options.http_address, options.client_address, options.peer_address, options.advertised_client_address,
        options.advertised_peer_address, options.resp_address, options.advertised_resp_address}) {
    if (std::string host = host_of(address); !host.empty()) hosts.push_back(std::move(host));
  }
  for (const std::string& name : options.tls_san) hosts.push_back(certificate_host(name));
  return hosts;
}

HostSecurity::HostSecurity(const Options& options, AsioRuntime& runtime, Log& log)
    : runtime_(runtime),
      log_(log),
      directory_(options.data_directory),
      audit_file_(audit_settings_of(options), log) {}

Status HostSecurity::open(const Options& options, const Identity& identity) {
  if (directory_.empty()) return {};
  const bool is_remembered = identity.cluster && has_node_key(directory_);
  if (!asks_for_tls(options) && !is_remembered) {
    // A founder removes a key from a failed start at once, or a restart would found the cluster with TLS. A
    // joiner keeps it until it has joined without it, because a cluster may have admitted that key.
    has_unused_key_ = has_node_key(directory_);
    const bool may_found = options.bootstrap || options.bootstrap_expect;
    return has_unused_key_ && may_found ? remove_node_keys(directory_) : Status();
  }
  if (Status status = check_openssl(); !status.ok()) return status;
  Result<std::unique_ptr<TlsKeyring>> keyring = open_keyring(options, identity.name);
  if (!keyring.ok()) return keyring.status();
  keyring_ = *std::move(keyring);
  runtime_.set_stream_opener(
      [this](int socket, const StreamOrigin& origin) { return keyring_->open_stream(socket, origin); });
  return {};
}

Result<std::unique_ptr<TlsKeyring>> HostSecurity::open_keyring(const Options& options,
                                                               const std::string& node_name) {
  KeyringHost host{directory_, node_name, runtime_, runtime_, log_, [this](AuditEvent event) {
                     if (certificate_events_.size() < kCertificateEventsMax)
                       certificate_events_.push_back(std::move(event));
                   }};
  if (!uses_own_pki(options)) {
    certificate_lifetime_s_ = static_cast<uint64_t>(options.tls_lifetime / std::chrono::seconds(1));
    return open_own_ca_keyring(std::move(host),
                               {http_hosts_of(options), options.tls_lifetime, options.cluster_secret_file});
  }
  if (!options.tls_san.empty())
    log_.warning("tls", "--tls-san does not change the certificate of --tls-cert");
  const bool is_advertised = !options.advertised_client_address.empty();
  return open_pki_keyring(
      std::move(host),
      {.certificate_file = options.tls_cert,
       .key_file = options.tls_key,
       .ca_file = options.tls_ca,
       .domain = certificate_host(options.tls_domain),
       .client_host = host_of(is_advertised ? options.advertised_client_address : options.client_address)});
}

void HostSecurity::add_to(Node::Settings& settings, const Options& options) {
  settings.security.keyring = keyring_.get();
  settings.security.require_tls = options.require_tls;
  settings.security.audit = [this](std::string line) { audit_file_.append(std::move(line)); };
  settings.security.audit_data = options.audit_data;
  settings.security.audit_without_tls = options.audit_data || !options.audit_file.empty() || options.audit;
  if (uses_own_pki(options))
    settings.http_hosts.push_back(certificate_host(cat(settings.identity.name, ".", options.tls_domain)));
  if (!settings.identity.cluster && !options.join_token.empty()) {
    settings.security.join_secret = *join_token_from(options.join_token);
    settings.founding_rules.nodes_expected = 0;
  }
}

void HostSecurity::on_listening(PortAddresses shared_ports) {
  if (directory_.empty()) return;
  shared_ports_ = std::move(shared_ports);
  if (Status status = write_local_file(); !status.ok())
    log_.warning("node",
                 cat(status.message(), "; `kvctl --data` may not find this node until that succeeds"));
}

void HostSecurity::on_local_file_gone() {
  if (!write_local_file_at_) (void)write_local_file();
}

// A failure must not end the start, because a node whose disk is full still answers its clients.
Status HostSecurity::write_local_file() {
  const TlsKeyring::Files files = keyring_ == nullptr ? TlsKeyring::Files() : keyring_->files();
  const Address address = reached_from_this_machine(runtime_.bound_address(kClientListener.id));
  Status status =
      local_file_.emplace().write(directory_, {address, files.certificate, files.key}, shared_ports_);
  write_local_file_at_.reset();
  if (!status.ok()) write_local_file_at_ = runtime_.now() + kWriteLocalFileAgainAfter;
  return status;
}

void HostSecurity::on_started(const Node& node) {
  if (node.life() == nullptr || node.life()->ring().description().security.is_on()) return;
  if (has_unused_key_) {
    if (Status status = remove_node_keys(directory_); !status.ok()) log_.warning("tls", status.message());
  }
  for (const Listener& listener : {kPeerListener, kClientListener, kHttpListener, kRespListener}) {
    const Address bound = runtime_.bound_address(listener.id);
    if (bound.empty() || is_bound_to_loopback(bound)) continue;
    log_.warning("node",
                 cat("the ", listener.name, " port listens on ", bound, " while TLS is off: whoever ",
                     "reaches it can read and change all data; docs/security.md says how to turn TLS on"));
  }
}

void HostSecurity::on_tick(Time now, Node& node) {
  if (write_local_file_at_ && now >= *write_local_file_at_) (void)write_local_file();
  if (keyring_ != nullptr) keyring_->on_tick(now);
  if (certificate_events_.empty() || !node.serving()) return;
  for (AuditEvent& event : std::exchange(certificate_events_, {})) node.audit(std::move(event));
}

void HostSecurity::close() {
  audit_file_.close();
  local_file_.reset();
}

Status HostSecurity::reload() {
  audit_file_.reopen();
  return keyring_ == nullptr ? Status() : keyring_->reload();
}

void HostSecurity::add_to(Metrics& metrics) const {
  const TlsKeyring::Figures figures = keyring_ == nullptr ? TlsKeyring::Figures() : keyring_->figures();
  const auto add_expiry = [&](const char* kind, uint64_t time_ms) {
    metrics
        .gauge("ringkv_certificate_expiry_timestamp_seconds", time_ms / 1000,
               "When the node's certificate, or the first of the CAs above it, expires; 0 if there is none.")
        .labels = {{"kind", kind}};
  };
  add_expiry("node", figures.node_expires_at_ms);
  add_expiry("ca", figures.ca_expires_at_ms);
  metrics.gauge("ringkv_certificate_lifetime_seconds", certificate_lifetime_s_,
                "The lifetime of the certificates that the node issues for itself; 0 if it issues none.");
  metrics.counter("ringkv_tls_reload_failures_total", figures.reload_failures,
                  "Reloads of certificate files that failed, and left the old ones in use.");
}

}  // namespace ringkv
