// The real Keyring, and the streams of a node that has one.
//
// After it has been opened, all calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/executor.h"
#include "base/environment/log.h"
#include "base/security/audit_event.h"
#include "base/security/keyring.h"
#include "base/time.h"
#include "ringkv/status.h"
#include "runtime/stream.h"

namespace ringkv {

struct KeyAndChain;
class TrustedRoots;

// What the references point to must outlive the keyring.
struct KeyringHost {
  std::filesystem::path directory;  // the node's data directory
  std::string node_name;
  const Clock& clock;
  Executor& executor;
  Log& log;
  Audit audit;  // is told of every change of the certificate
};

// The part that the cluster's CA and the operator's PKI have in common.
class TlsKeyring : public Keyring {
 public:
  struct Files {
    std::string certificate;  // Relative names are relative to the data directory.
    std::string key;
  };

  struct Figures {
    uint64_t node_expires_at_ms = 0;
    uint64_t ca_expires_at_ms = 0;  // the earliest in the chain; zero: the certificate is self-signed
    uint64_t reload_failures = 0;
  };

  ~TlsKeyring() override;

  OwnCertificate certificate() const final { return certificate_; }
  std::string secret_bytes(size_t count) final;
  std::string kept_join_token() const final;
  Status keep_join_token(std::string_view token) final;

  virtual Files files() const = 0;
  // Renews the certificate when it is due, or looks for changed files.
  virtual void on_tick(Time now) = 0;
  // Reads the operator's files again. After an error the old ones stay in use.
  virtual Status reload() { return {}; }

  // An accepted connection may be plain or TLS. A dialed one is TLS if `origin.expected.encrypted` is set.
  // The stream must not be used after the keyring is gone.
  std::unique_ptr<Stream> open_stream(int socket, const StreamOrigin& origin) const;
  const Figures& figures() const { return figures_; }

 protected:
  explicit TlsKeyring(KeyringHost host);

  // Makes new connections present `own`, whose chain must end with its root. `operator_roots` is nullptr and
  // `domain` is empty with the cluster's own CA.
  Status present(const KeyAndChain& own, std::shared_ptr<const TrustedRoots> operator_roots,
                 std::string domain);
  // Both tell the log and the audit log.
  void report_certificate(std::string_view action, std::string_view what_happened) const;
  void report_failed_reload(const Status& why);

  const KeyringHost& host() const { return host_; }
  uint64_t now_ms() const { return host_.clock.wall_now() / 1000; }

 private:
  struct Presented;

  std::unique_ptr<Stream> open_tls(int socket, const StreamOrigin& origin, std::string already_read) const;

  const KeyringHost host_;
  std::unique_ptr<const Presented> presented_;
  OwnCertificate certificate_;
  Figures figures_;
};

// ---- With the cluster's own CA

struct OwnCaSettings {
  // For the certificate, beside localhost, 127.0.0.1 and ::1. Hosts that don't fit a certificate are skipped.
  std::vector<std::string> hosts;
  std::chrono::milliseconds lifetime;
  std::filesystem::path cluster_secret_file = {};  // It is read again whenever it changes.
};

// Makes the node's key if the directory has none, and issues a certificate. A file that can't be used is
// INVALID_ARGUMENT.
Result<std::unique_ptr<TlsKeyring>> open_own_ca_keyring(KeyringHost host, const OwnCaSettings& settings);

bool has_node_key(const std::filesystem::path& directory);
// Removes the keys and certificates that such a keyring keeps in the directory.
Status remove_node_keys(const std::filesystem::path& directory);

// ---- With the operator's PKI

struct PkiSettings {
  std::filesystem::path certificate_file;
  std::filesystem::path key_file;
  std::filesystem::path ca_file;
  std::string domain;            // in lower case
  std::string client_host = {};  // The log warns if the certificate does not cover it.
};

// The error is INVALID_ARGUMENT, and names the file and the fault.
Result<std::unique_ptr<TlsKeyring>> open_pki_keyring(KeyringHost host, PkiSettings settings);

}  // namespace ringkv
