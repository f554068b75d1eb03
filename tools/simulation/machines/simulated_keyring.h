// A node's Keyring without cryptography. Keys are random numbers, and a CA's certificate is a line of text
// that holds its own hash. Like the real keyring, it has every change on disk before the call returns.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/environment/random.h"
#include "base/security/keyring.h"
#include "base/security/secret_tokens.h"
#include "base/time.h"
#include "tools/simulation/machines/simulated_tls.h"

namespace ringkv::simulation {

// The files and the domain that an operator with their own PKI gives to one node.
struct OperatorFiles {
  std::string domain;
  std::vector<std::string> roots;  // that the node trusts
  SimulatedCertificate certificate;
};

// The operator's CA.
class SimulatedPki {
 public:
  SimulatedPki(std::string domain, uint64_t seed);

  // Makes a new key, and a certificate for NAME.DOMAIN that lasts 100 years.
  OperatorFiles issue(std::string_view name, uint64_t starts_at_ms);

 private:
  const std::string domain_;
  SeededRandom random_;
  const std::string root_;
};

// Every key of a simulated CA begins with this text, so a checker can find one anywhere.
inline constexpr std::string_view kAuthorityKeyLabel = "key of simulated CA ";

// The file cluster.secret. Whoever has it has the keys of these CAs.
struct SimulatedSecret {
  std::vector<std::string> authorities;  // their certificates, oldest first; empty if there is no file
  std::vector<FoundingToken> tokens = {};
};

// The folder that `kvctl secret create` writes.
class SimulatedSecretFolder {
 public:
  explicit SimulatedSecretFolder(uint64_t seed);

  // These two work like the flags --append and --prune.
  void append();
  void prune();

  const SimulatedSecret& secret() const { return secret_; }
  std::string ca_pem() const;
  std::string admin_token() const { return api_token_text(admin_token_); }

 private:
  SeededRandom random_;
  const TokenSecret admin_token_;
  SimulatedSecret secret_;
};

class SimulatedKeyring final : public Keyring, public SimulatedTls {
 public:
  // What the keyring has in the data directory.
  struct Files {
    std::string node_key;
    std::vector<std::string> authorities;  // their certificates, as the ring listed them last
    std::set<std::string> authority_keys;  // each named by its certificate
    std::string join_token;
  };

  SimulatedKeyring(const Clock& clock, uint64_t seed) : clock_(clock), random_(seed) {}

  // A process starts. Without the operator's files, it makes a key if the directory has none.
  void open();
  // These files lie outside the data directory, so a wipe keeps them. A running node uses them at once.
  void use_operator_files(OperatorFiles files) { operator_files_ = std::move(files); }
  // The same holds for the cluster secret.
  void use_secret(SimulatedSecret secret);

  const Files& files() const { return files_; }
  void set_files(Files files) { files_ = std::move(files); }
  uint64_t imports() const { return imports_; }  // the calls of import_keys()
  const std::optional<OperatorFiles>& operator_files() const { return operator_files_; }

  OwnCertificate certificate() const override;
  std::string ca_bundle() const override;
  std::string secret_bytes(size_t count) override;
  Result<std::string> make_authority(ClusterId cluster, uint64_t now_ms) override;
  Status use_authorities(const std::vector<std::string>& certificates) override;
  bool has_key_of(const std::string& certificate) const override;
  // A simulated CA is always valid.
  Validity validity_of(const std::string& /*certificate*/) const override { return {}; }
  // Unlike the real keyring, these two also export and store the keys of the cluster secret. The checks
  // therefore fail if a node ever asks for that.
  std::string export_keys() const override;
  Status import_keys(std::string_view pem) override;
  std::vector<std::string> secret_authorities() const override { return secret_.authorities; }
  std::vector<FoundingToken> secret_tokens() const override { return secret_.tokens; }
  // A signature is a hash of the key and the text. Nothing else in the simulator makes one.
  std::string sign(const std::string& authority, std::string_view text) const override;
  bool is_signed_by(const std::string& authority, std::string_view text,
                    std::string_view signature) const override;
  std::string kept_join_token() const override { return files_.join_token; }
  Status keep_join_token(std::string_view token) override;
  Status erase() override;

  std::optional<SimulatedCertificate> presented() const override;
  Result<VerifiedIdentity> verify(const SimulatedCertificate& other) const override;

 private:
  void issue_if_possible();
  uint64_t now_ms() const { return clock_.wall_now() / 1000; }

  const Clock& clock_;
  SeededRandom random_;
  Files files_;
  std::optional<OperatorFiles> operator_files_;
  SimulatedSecret secret_;
  SimulatedCertificate issued_;  // by the node itself
  uint64_t imports_ = 0;
};

}  // namespace ringkv::simulation
