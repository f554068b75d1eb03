// The keyring of a node whose cluster has its own CA. It keeps these files in DIR/tls:
//
//   node.key   The node's key. It is made once.
//   node.crt   The node's certificate, followed by its CA's.
//   ca.crt     The CAs that the ring lists, in the ring's order.
//   ca.key     The keys of those CAs, and of the latest few that this node made but no ring has listed.
//
// Each file is replaced atomically, and a crash between two of them does no harm. Keys are matched to
// certificates by their content. A key leaves ca.key before its CA leaves ca.crt, so it is never mistaken for
// one that has yet to be listed.
//
// With a cluster secret there is no ca.key. The keys of the CAs are then only in memory.
#include <algorithm>
#include <optional>
#include <utility>

#include "base/text.h"
#include "runtime/private_files.h"
#include "runtime/tls/tls_certificate.h"
#include "runtime/tls/tls_cluster_secret.h"
#include "runtime/tls/tls_issuer.h"
#include "runtime/tls/tls_keyring.h"
#include "runtime/tls/tls_names.h"
#include "runtime/tls/tls_pem.h"

namespace ringkv {
namespace {

constexpr const char* kNodeKeyFile = "tls/node.key";
constexpr const char* kNodeCertificateFile = "tls/node.crt";
constexpr const char* kCaKeyFile = "tls/ca.key";
constexpr const char* kCaCertificateFile = "tls/ca.crt";

constexpr size_t kUnlistedKeysMax = 4;
constexpr Duration kSaveAgainAfter = std::chrono::seconds(10);
constexpr Duration kLookAtSecretEvery = std::chrono::seconds(2);

using PrivateKeys = std::vector<PrivateKey>;

std::vector<std::string> hosts_for_certificate(std::vector<std::string> given) {
  given.insert(given.end(), {"localhost", "127.0.0.1", "::1"});
  std::vector<std::string> hosts;
  for (const std::string& one : given) {
    std::string host = certificate_host(one);
    if (fits_certificate(host) && !is_any_address(host) && std::count(hosts.begin(), hosts.end(), host) == 0)
      hosts.push_back(std::move(host));
  }
  return hosts;
}

bool belongs_to_any(const PrivateKey& key, const Certificates& certificates) {
  return std::any_of(certificates.begin(), certificates.end(),
                     [&](const Certificate& certificate) { return is_key_of(key, certificate); });
}

PrivateKey key_for(const Certificate& certificate, const PrivateKeys& keys) {
  const auto found = std::find_if(keys.begin(), keys.end(),
                                  [&](const PrivateKey& key) { return is_key_of(key, certificate); });
  return found == keys.end() ? nullptr : *found;
}

// We sign with ECDSA and SHA-256, which a key of another type may not be able to do.
Result<PrivateKeys> only_ecdsa(Result<PrivateKeys> keys, std::string_view source) {
  if (!keys.ok()) return keys;
  for (const PrivateKey& key : *keys) {
    if (EVP_PKEY_get_base_id(key.get()) != EVP_PKEY_EC)
      return invalid_argument(cat(source, " holds a key that is not an ECDSA key"));
  }
  return keys;
}

size_t digest_of_secret(const Result<std::string>& text) {
  return std::hash<std::string>()(text.ok() ? *text : text.status().message());
}

class OwnCaKeyring final : public TlsKeyring {
 public:
  OwnCaKeyring(KeyringHost host, const OwnCaSettings& settings)
      : TlsKeyring(std::move(host)),
        hosts_(hosts_for_certificate(settings.hosts)),
        lifetime_ms_(static_cast<uint64_t>(settings.lifetime.count())),
        secret_file_(settings.cluster_secret_file) {}

  Status open() {
    if (!secret_file_.empty()) {
      if (Status status = take_secret(read_secret_file(secret_file_)); !status.ok()) return status;
    }
    if (Status status = load_keys(); !status.ok()) return status;
    if (may_exist(path_of(kCaCertificateFile))) {
      Result<Certificates> listed = read_certificates(path_of(kCaCertificateFile));
      if (!listed.ok()) return listed.status();
      listed_ = *std::move(listed);
    }
    if (Status status = present_stored_certificate() ? Status() : issue(); !status.ok()) return status;
    save_or_warn();
    return {};
  }

  std::string ca_bundle() const override { return pem_of(listed_); }

  Result<std::string> make_authority(ClusterId cluster, uint64_t now_ms) override {
    const Issuer made = make_cluster_authority(cluster, now_ms);
    PrivateKeys keys = ca_keys_;
    keys.push_back(made.key);
    const auto is_unlisted = [this](const PrivateKey& key) { return !belongs_to_any(key, listed_); };
    while (static_cast<size_t>(std::count_if(keys.begin(), keys.end(), is_unlisted)) > kUnlistedKeysMax)
      keys.erase(std::find_if(keys.begin(), keys.end(), is_unlisted));
    if (Status status = keep_ca_keys(std::move(keys)); !status.ok()) return status;
    return pem_of(Certificates{made.certificate});
  }

  Status use_authorities(const std::vector<std::string>& certificates) override {
    if (certificates == listed_texts_) return {};
    Certificates listed;
    for (const std::string& text : certificates) {
      const Result<Certificates> one = certificates_from_pem(text, "a CA of the ring");
      if (!one.ok()) return one.status();
      listed.push_back(one->front());
    }
    listed_texts_ = certificates;
    // This is the usual case at a restart, which must also succeed on a full disk.
    if (pem_of(listed) == pem_of(listed_)) return {};
    std::erase_if(ca_keys_, [&](const PrivateKey& key) {
      return belongs_to_any(key, listed_) && !belongs_to_any(key, listed);
    });
    listed_ = std::move(listed);
    if (Status status = follow_first_authority(); !status.ok()) return status;
    return save();
  }

  bool has_key_of(const std::string& certificate) const override {
    const Certificate authority = decoded_authority(certificate);
    return authority != nullptr && key_of(authority) != nullptr;
  }

  Validity validity_of(const std::string& certificate) const override {
    const Certificate authority = decoded_authority(certificate);
    return authority == nullptr ? Validity{0, 0} : Validity{start_ms_of(authority), expiry_ms_of(authority)};
  }

  std::string export_keys() const override {
    PrivateKeys keys = ca_keys_;
    std::erase_if(keys, [this](const PrivateKey& key) { return !belongs_to_any(key, listed_); });
    return pem_of(keys);
  }

  Status import_keys(std::string_view pem) override {
    if (pem.empty() || !secret_file_.empty()) return {};
    constexpr std::string_view kSource = "the other member's answer";
    const Result<PrivateKeys> offered = only_ecdsa(keys_from_pem(pem, kSource), kSource);
    if (!offered.ok()) return offered.status();
    PrivateKeys keys = ca_keys_;
    for (const Certificate& authority : listed_) {
      const PrivateKey key = key_for(authority, *offered);
      if (key != nullptr && key_for(authority, keys) == nullptr) keys.push_back(key);
    }
    if (keys.size() == ca_keys_.size()) return {};
    if (Status status = keep_ca_keys(std::move(keys)); !status.ok()) return status;
    if (Status status = follow_first_authority(); !status.ok()) return status;
    save_or_warn();
    return {};
  }

  std::vector<std::string> secret_authorities() const override { return secret_texts_; }
  std::vector<FoundingToken> secret_tokens() const override { return secret_.tokens; }

  std::string sign(const std::string& authority, std::string_view text) const override {
    const Issuer* issuer = secret_issuer(authority);
    return issuer == nullptr ? std::string() : signature_of(text, issuer->key);
  }

  bool is_signed_by(const std::string& authority, std::string_view text,
                    std::string_view signature) const override {
    const Issuer* issuer = secret_issuer(authority);
    const Certificate signer = issuer == nullptr ? decoded_authority(authority) : issuer->certificate;
    return signer != nullptr && is_signature_of(signature, text, signer);
  }

  Status reload() override {
    return secret_file_.empty() ? Status() : reload_secret(read_secret_file(secret_file_));
  }

  Status erase() override {
    is_erased_ = true;
    ca_keys_.clear();
    if (Status status = remove_node_keys(host().directory); !status.ok()) return status;
    return keep_join_token({});
  }

  Files files() const override { return {kNodeCertificateFile, kNodeKeyFile}; }

  void on_tick(Time now) override {
    if (is_erased_) return;
    look_at_secret(now);
    const bool renews = is_due() && !would_lose_its_issuer();
    if (renews) {
      if (Status status = issue(); !status.ok()) host().log.error("tls", status.message());
    }
    if (renews || (save_again_at_ && now >= *save_again_at_)) save_or_warn();
  }

 private:
  std::filesystem::path path_of(const char* file) const { return host().directory / file; }

  // Returns nullptr if the text is no certificate. Decoding is slow, and callers usually ask about a listed
  // CA.
  Certificate decoded_authority(const std::string& certificate) const {
    for (size_t i = 0; listed_texts_ && i < listed_texts_->size(); ++i) {
      if ((*listed_texts_)[i] == certificate) return listed_[i];
    }
    const Result<Certificates> decoded = certificates_from_pem(certificate, "the CA");
    return decoded.ok() ? decoded->front() : nullptr;
  }

  const Issuer* secret_issuer(const std::string& authority) const {
    const auto found = std::find(secret_texts_.begin(), secret_texts_.end(), authority);
    return found == secret_texts_.end()
               ? nullptr
               : &secret_.authorities[static_cast<size_t>(found - secret_texts_.begin())];
  }

  PrivateKey key_of(const Certificate& authority) const {
    for (const Issuer& issuer : secret_.authorities) {
      if (is_key_of(issuer.key, authority)) return issuer.key;
    }
    return key_for(authority, ca_keys_);
  }

  Status take_secret(const Result<std::string>& text) {
    tried_secret_ = digest_of_secret(text);
    if (!text.ok()) return text.status().with_message("--cluster-secret-file: " + text.status().message());
    Result<ClusterSecret> secret =
        cluster_secret_from(*text, "--cluster-secret-file " + secret_file_.string());
    if (!secret.ok()) return secret.status();
    secret_ = *std::move(secret);
    secret_texts_.clear();
    for (const Certificate& certificate : secret_.certificates())
      secret_texts_.push_back(pem_of(Certificates{certificate}));
    return {};
  }

  // After a failure the former secret stays in use.
  Status reload_secret(const Result<std::string>& text) {
    Status status = take_secret(text);
    if (status.ok()) status = follow_first_authority();
    if (!status.ok()) {
      report_failed_reload(status);
      return status;
    }
    host().log.info("tls", cat("reread the cluster secret; the number of its CAs is ", secret_texts_.size()));
    save_or_warn();
    return {};
  }

  // The file may be on a slow network volume, so it is read off the loop.
  void look_at_secret(Time now) {
    if (secret_file_.empty() || now < look_at_secret_at_) return;
    look_at_secret_at_ = Time::max();
    const auto text = std::make_shared<Result<std::string>>(std::string());
    host().executor.run(
        Lane::kRead, [text, file = secret_file_] { *text = read_secret_file(file); },
        [this, text] {
          look_at_secret_at_ = host().clock.now() + kLookAtSecretEvery;
          if (digest_of_secret(*text) != tried_secret_ && !is_erased_) (void)reload_secret(*text);
        });
  }

  Result<PrivateKeys> stored_keys(const char* file) const {
    if (!may_exist(path_of(file))) return PrivateKeys();
    return only_ecdsa(read_keys(path_of(file)), path_of(file).string());
  }

  Status load_keys() {
    Result<PrivateKeys> ca_keys = stored_keys(kCaKeyFile);
    if (!ca_keys.ok()) return ca_keys.status();
    ca_keys_ = *std::move(ca_keys);
    const Result<PrivateKeys> node_keys = stored_keys(kNodeKeyFile);
    if (!node_keys.ok()) return node_keys.status();
    own_.key = node_keys->empty() ? make_key() : node_keys->front();
    if (!node_keys->empty()) return {};
    return write_private_file(path_of(kNodeKeyFile), pem_of(PrivateKeys{own_.key}));
  }

  // A node that waits for its cluster issues from the secret, so that clients can verify who tells them to
  // wait.
  std::optional<Issuer> first_authority() const {
    if (listed_.empty() && !secret_.authorities.empty()) return secret_.authorities.back();
    const PrivateKey key = listed_.empty() ? nullptr : key_of(listed_.front());
    if (key == nullptr) return std::nullopt;
    return Issuer{key, listed_.front()};
  }

  // A node that missed a rotation lacks the key of the first CA. Until it gets that key, its certificate from
  // the former CA serves clients better than a self-signed one.
  bool present_stored_certificate() {
    if (listed_.empty() || first_authority()) return false;
    Result<KeyAndChain> stored = read_key_and_chain(path_of(kNodeKeyFile), path_of(kNodeCertificateFile));
    if (!stored.ok() || stored->chain.size() < 2 || !present(*stored, nullptr, {}).ok()) return false;
    own_ = *std::move(stored);
    renew_at_ms_ = expiry_ms_of(own_.chain.front());
    renew_before_ms_ = 0;
    report_certificate("load-certificate",
                       "the CA's key is not here, so the stored certificate stays in use");
    return true;
  }

  Status follow_first_authority() {
    if (listed_.empty()) return own_.chain.size() > 1 ? issue() : Status();
    const bool is_current = certificate().root == certificate_hash(listed_.front());
    return !is_current && first_authority() ? issue() : Status();
  }

  // A certificate is also due if the clock has been set back to before its start.
  bool is_due() const { return now_ms() >= renew_at_ms_ || now_ms() < renew_before_ms_; }

  // A secret may have been pruned too early. The present certificate then serves until it expires.
  bool would_lose_its_issuer() const {
    return !secret_file_.empty() && own_.chain.size() > 1 && now_ms() < certificate().expires_at_ms &&
           !first_authority();
  }

  Status issue() {
    const uint64_t now = now_ms();
    renew_at_ms_ = now + lifetime_ms_ / 3 * 2;
    renew_before_ms_ = now - std::min(now, kBackdatedMs);
    const std::optional<Issuer> issuer = first_authority();
    KeyAndChain own{own_.key, {}};
    own.chain.push_back(issue_certificate({.key = own.key,
                                           .name = host().node_name,
                                           .hosts = hosts_,
                                           .now_ms = now,
                                           .lifetime_ms = lifetime_ms_},
                                          issuer ? &*issuer : nullptr));
    if (issuer) own.chain.push_back(issuer->certificate);
    if (Status status = present(own, nullptr, {}); !status.ok()) {
      return invalid_argument(
          cat("the key in ", path_of(kNodeKeyFile).string(), " can't be used for TLS: ", status.message()));
    }
    own_ = std::move(own);
    report_certificate(
        "issue-certificate",
        issuer ? "issued a certificate from the cluster's CA"
        : secret_file_.empty()
            ? "issued a self-signed certificate, because no CA's key is here yet"
            : "issued a self-signed certificate, because the cluster secret lacks the cluster's CA");
    return {};
  }

  Status write_or_remove(const char* file, const std::string& contents) const {
    if (is_erased_) return forbidden("this node has left its cluster, and keeps no keys any more");
    return contents.empty() ? remove_private_file(path_of(file))
                            : write_private_file(path_of(file), contents);
  }

  Status keep_ca_keys(PrivateKeys keys) {
    Status status = write_or_remove(kCaKeyFile, pem_of(keys));
    if (status.ok()) ca_keys_ = std::move(keys);
    return status;
  }

  // After a failure the node goes on with what it has in memory, and on_tick() tries again.
  Status save() {
    if (is_erased_) return {};
    Status status = write_or_remove(kCaKeyFile, pem_of(ca_keys_));
    if (status.ok()) status = write_or_remove(kCaCertificateFile, pem_of(listed_));
    if (status.ok()) status = write_or_remove(kNodeCertificateFile, pem_of(own_.chain));
    save_again_at_.reset();
    if (!status.ok()) save_again_at_ = host().clock.now() + kSaveAgainAfter;
    return status;
  }

  void save_or_warn() {
    const bool has_failed_before = save_again_at_.has_value();
    if (Status status = save(); !status.ok() && !has_failed_before)
      host().log.warning("tls", cat(status.message(), "; the node goes on, and will try again"));
  }

  const std::vector<std::string> hosts_;
  const uint64_t lifetime_ms_;
  const std::filesystem::path secret_file_;

  ClusterSecret secret_;
  std::vector<std::string> secret_texts_;  // the certificates of its CAs, as PEM
  size_t tried_secret_ = 0;                // the digest of the file as it was read last
  Time look_at_secret_at_{};

  KeyAndChain own_;
  Certificates listed_;
  std::optional<std::vector<std::string>> listed_texts_;  // nothing: `listed_` came from ca.crt
  PrivateKeys ca_keys_;                                   // oldest first
  uint64_t renew_at_ms_ = 0;
  uint64_t renew_before_ms_ = 0;
  std::optional<Time> save_again_at_;
  bool is_erased_ = false;
};

}  // namespace

Result<std::unique_ptr<TlsKeyring>> open_own_ca_keyring(KeyringHost host, const OwnCaSettings& settings) {
  auto keyring = std::make_unique<OwnCaKeyring>(std::move(host), settings);
  if (Status status = keyring->open(); !status.ok()) return status;
  return std::unique_ptr<TlsKeyring>(std::move(keyring));
}

bool has_node_key(const std::filesystem::path& directory) { return may_exist(directory / kNodeKeyFile); }

Status remove_node_keys(const std::filesystem::path& directory) {
  for (const char* file : {kCaKeyFile, kCaCertificateFile, kNodeCertificateFile, kNodeKeyFile}) {
    if (Status status = remove_private_file(directory / file); !status.ok()) return status;
  }
  return {};
}

}  // namespace ringkv
