// The keyring of a node that uses the operator's PKI. It only reads the operator's files, and has no CA.
#include <algorithm>
#include <functional>
#include <utility>

#include "base/security/member_proof.h"
#include "base/text.h"
#include "runtime/private_files.h"
#include "runtime/tls/tls_certificate.h"
#include "runtime/tls/tls_keyring.h"
#include "runtime/tls/tls_names.h"
#include "runtime/tls/tls_pem.h"
#include "runtime/tls/tls_trust.h"

namespace ringkv {
namespace {

constexpr Duration kLookAtFilesEvery = std::chrono::seconds(2);

// Changes whenever the contents of a file do, or the reason why it can't be read. Unlike a modification time,
// it also notices a symbolic link that was swapped.
size_t digest_of_files(const PkiSettings& files) {
  std::string all;
  for (const Result<std::string>& text : {read_small_file(files.certificate_file),
                                          read_secret_file(files.key_file), read_small_file(files.ca_file)})
    all += cat(text.ok() ? *text : text.status().message(), '\0');
  return std::hash<std::string>()(all);
}

Status has_no_own_ca() { return invalid_argument("this node uses your own PKI, and has no CA of its own"); }

class PkiKeyring final : public TlsKeyring {
 public:
  PkiKeyring(KeyringHost host, PkiSettings settings)
      : TlsKeyring(std::move(host)), settings_(std::move(settings)) {}

  Status open() {
    Status status = load();
    if (status.ok())
      report_certificate("load-certificate", cat("loaded the certificate ", files().certificate));
    return status;
  }

  std::string ca_bundle() const override { return ca_bundle_; }
  Result<std::string> make_authority(ClusterId, uint64_t) override { return has_no_own_ca(); }
  Status use_authorities(const std::vector<std::string>& certificates) override {
    return certificates.empty() ? Status() : has_no_own_ca();
  }
  bool has_key_of(const std::string&) const override { return false; }
  Validity validity_of(const std::string&) const override { return {}; }
  std::string export_keys() const override { return {}; }
  Status import_keys(std::string_view) override { return {}; }
  Status erase() override { return keep_join_token({}); }

  Files files() const override { return {settings_.certificate_file.string(), settings_.key_file.string()}; }

  Status reload() override {
    Status status = load();
    report_reload(status);
    return status;
  }

  // The files may be on a slow network volume, so the regular look happens off the loop.
  void on_tick(Time now) override {
    if (is_looking_ || now < look_at_) return;
    is_looking_ = true;
    const auto digest = std::make_shared<size_t>();
    host().executor.run(
        Lane::kRead, [digest, files = settings_] { *digest = digest_of_files(files); },
        [this, digest] { on_looked(*digest); });
  }

 private:
  // Files are replaced one after another, so we wait until two looks agree.
  void on_looked(size_t digest) {
    is_looking_ = false;
    look_at_ = host().clock.now() + kLookAtFilesEvery;
    if (std::exchange(seen_digest_, digest) != digest) return;
    if (digest != tried_digest_) {
      report_reload(load());
    } else if (has_failed_ && load().ok()) {
      report_reload({});  // The certificate was not yet valid before.
    }
    warn_once_of_expiry();
  }

  void report_reload(const Status& status) {
    if (!status.ok()) return report_failed_reload(status);
    report_certificate("reload-certificate", cat("reloaded the certificate ", files().certificate));
  }

  void warn_once_of_expiry() {
    const uint64_t expiry = certificate().expires_at_ms;
    if (now_ms() < expiry || std::exchange(warned_of_expiry_ms_, expiry) == expiry) return;
    host().log.error("tls",
                     cat("the certificate ", files().certificate, " expired on ", date_for_messages(expiry),
                         "; members and clients refuse new connections until you replace it"));
  }

  Status load() {
    tried_digest_ = digest_of_files(settings_);
    Status status = check_and_present();
    has_failed_ = !status.ok();
    return status;
  }

  Status check_and_present() {
    Result<KeyAndChain> own = read_key_and_chain(settings_.key_file, settings_.certificate_file);
    if (!own.ok()) return own.status();
    Result<Certificates> authorities = read_certificates(settings_.ca_file);
    if (!authorities.ok()) return authorities.status();
    const auto roots = std::make_shared<const TrustedRoots>(*std::move(authorities));

    const std::string subject = cat("the certificate in ", files().certificate);
    Result<Certificates> path = roots->verify_member(own->chain, now_ms());
    if (!path.ok()) {
      return invalid_argument(cat(subject, " can't be used: ", path.status().message(),
                                  " (checked against --tls-ca ", settings_.ca_file.string(), ")"));
    }
    own->chain = *std::move(path);
    const std::string wanted = member_dns_name(host().node_name, settings_.domain);
    const std::vector<std::string> names = dns_names_of(own->chain.front());
    if (!std::ranges::contains(names, wanted)) {
      return invalid_argument(cat(subject, " lacks the DNS name ", wanted,
                                  ", which is this node's name and --tls-domain. It must be a subject ",
                                  "alternative name; a wildcard or a common name does not count"));
    }
    // A start refuses a certificate that is older than the one that the node was admitted with. So one that
    // is not older than the one of this start can't lock the node out.
    const uint64_t start_ms = start_ms_of(own->chain.front());
    if (start_ms < first_start_ms_) {
      return invalid_argument(
          cat(subject, " starts earlier than the one that this node was started with, so the other members ",
              "may refuse it: issue a new one, or restart the node to go back to this one"));
    }
    if (Status status = present(*own, roots, settings_.domain); !status.ok())
      return invalid_argument(cat(subject, " can't be used for TLS 1.3: ", status.message()));
    if (first_start_ms_ == 0) first_start_ms_ = start_ms;
    ca_bundle_ = pem_of(roots->certificates());

    const Status covers =
        roots->verify(own->chain, {.host = certificate_host(settings_.client_host)}).status();
    if (!covers.ok()) {
      host().log.warning("tls", cat("clients that connect to this node's client address will refuse ",
                                    subject, ": ", covers.message()));
    }
    return {};
  }

  const PkiSettings settings_;
  std::string ca_bundle_;
  uint64_t first_start_ms_ = 0;  // of the certificate that was loaded first

  Time look_at_{};
  bool is_looking_ = false;
  size_t seen_digest_ = 0;   // at the last look
  size_t tried_digest_ = 0;  // at the last load
  bool has_failed_ = false;  // the last load
  uint64_t warned_of_expiry_ms_ = 0;
};

}  // namespace

Result<std::unique_ptr<TlsKeyring>> open_pki_keyring(KeyringHost host, PkiSettings settings) {
  auto keyring = std::make_unique<PkiKeyring>(std::move(host), std::move(settings));
  if (Status status = keyring->open(); !status.ok()) return status;
  return std::unique_ptr<TlsKeyring>(std::move(keyring));
}

}  // namespace ringkv
