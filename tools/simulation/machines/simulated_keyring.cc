#include "tools/simulation/machines/simulated_keyring.h"

#include <algorithm>

#include "base/security/member_proof.h"
#include "base/text.h"
#include "tools/simulation/world/trace.h"

namespace ringkv::simulation {
namespace {

constexpr std::string_view kAuthorityLabel = "simulated CA ";
constexpr size_t kHashDigits = 64;
constexpr uint64_t kCenturyMs = uint64_t{100} * 365 * 24 * 3600 * 1000;

std::string drawn_hash(Random& random) {
  std::string digits;
  while (digits.size() < kHashDigits) digits += hex(random.next());
  return digits;
}

std::string authority_certificate(std::string_view root) { return cat(kAuthorityLabel, root, "\n"); }

std::string root_of(const std::string& certificate) {
  return certificate.substr(kAuthorityLabel.size(), kHashDigits);
}

std::string authority_key(const std::string& certificate) {
  return cat(kAuthorityKeyLabel, root_of(certificate), "\n");
}

std::string simulated_signature(const std::string& authority, std::string_view text) {
  return hex(hash_bytes(hash_bytes(0, authority_key(authority)), text));
}

bool is_listed(const std::vector<std::string>& list, const std::string& wanted) {
  return std::ranges::contains(list, wanted);
}

}  // namespace

SimulatedPki::SimulatedPki(std::string domain, uint64_t seed)
    : domain_(std::move(domain)), random_(seed), root_(drawn_hash(random_)) {}

OperatorFiles SimulatedPki::issue(std::string_view name, uint64_t starts_at_ms) {
  return {.domain = domain_,
          .roots = {root_},
          .certificate = {.key = drawn_hash(random_),
                          .root = root_,
                          .dns_names = {member_dns_name(name, domain_)},
                          .starts_at_ms = starts_at_ms,
                          .expires_at_ms = starts_at_ms + kCenturyMs}};
}

SimulatedSecretFolder::SimulatedSecretFolder(uint64_t seed)
    : random_(seed), admin_token_{random_.next() | 1, drawn_hash(random_).substr(0, kTokenSecretBytes)} {
  secret_.tokens = {{"admin", admin_token_.id, admin_token_.hash()}};
  append();
}

void SimulatedSecretFolder::append() {
  secret_.authorities.push_back(authority_certificate(drawn_hash(random_)));
}

void SimulatedSecretFolder::prune() {
  secret_.authorities.erase(secret_.authorities.begin(), secret_.authorities.end() - 1);
}

std::string SimulatedSecretFolder::ca_pem() const {
  std::string certificates;
  for (const std::string& certificate : secret_.authorities) certificates += certificate;
  return certificates;
}

void SimulatedKeyring::open() {
  if (operator_files_) return;
  if (files_.node_key.empty()) files_.node_key = drawn_hash(random_);
  // Renewal is not simulated, so this certificate is valid whatever the clocks say.
  issued_ = {.key = files_.node_key,
             .root = issued_.key == files_.node_key ? issued_.root : std::string(),
             .starts_at_ms = 0,
             .expires_at_ms = now_ms() + kCenturyMs};
  issue_if_possible();
}

void SimulatedKeyring::use_secret(SimulatedSecret secret) {
  secret_ = std::move(secret);
  issue_if_possible();
}

void SimulatedKeyring::issue_if_possible() {
  if (!files_.authorities.empty() && has_key_of(files_.authorities.front()))
    issued_.root = root_of(files_.authorities.front());
}

OwnCertificate SimulatedKeyring::certificate() const {
  const SimulatedCertificate& own = operator_files_ ? operator_files_->certificate : issued_;
  return {.fingerprint = own.key,
          .domain = operator_files_ ? operator_files_->domain : std::string(),
          .root = own.root,
          .starts_at_ms = own.starts_at_ms,
          .expires_at_ms = own.expires_at_ms};
}

std::string SimulatedKeyring::ca_bundle() const {
  std::string bundle;
  if (operator_files_) {
    for (const std::string& root : operator_files_->roots) bundle += authority_certificate(root);
  }
  for (const std::string& certificate : files_.authorities) bundle += certificate;
  return bundle;
}

std::string SimulatedKeyring::secret_bytes(size_t count) {
  std::string bytes;
  while (bytes.size() < count) bytes += static_cast<char>(random_.below(256));
  return bytes;
}

Result<std::string> SimulatedKeyring::make_authority(ClusterId /*cluster*/, uint64_t /*now_ms*/) {
  std::string certificate = authority_certificate(drawn_hash(random_));
  files_.authority_keys.insert(certificate);
  return certificate;
}

Status SimulatedKeyring::use_authorities(const std::vector<std::string>& certificates) {
  for (const std::string& earlier : files_.authorities) {
    if (!is_listed(certificates, earlier)) files_.authority_keys.erase(earlier);
  }
  files_.authorities = certificates;
  issue_if_possible();
  return {};
}

bool SimulatedKeyring::has_key_of(const std::string& certificate) const {
  return files_.authority_keys.contains(certificate) || is_listed(secret_.authorities, certificate);
}

std::string SimulatedKeyring::export_keys() const {
  std::string keys;
  for (const std::string& certificate : files_.authorities) {
    if (has_key_of(certificate)) keys += authority_key(certificate);
  }
  return keys;
}

Status SimulatedKeyring::import_keys(std::string_view pem) {
  ++imports_;
  for (const std::string& certificate : files_.authorities) {
    if (pem.contains(authority_key(certificate))) files_.authority_keys.insert(certificate);
  }
  issue_if_possible();
  return {};
}

std::string SimulatedKeyring::sign(const std::string& authority, std::string_view text) const {
  return is_listed(secret_.authorities, authority) ? simulated_signature(authority, text) : std::string();
}

bool SimulatedKeyring::is_signed_by(const std::string& authority, std::string_view text,
                                    std::string_view signature) const {
  return signature == simulated_signature(authority, text);
}

Status SimulatedKeyring::keep_join_token(std::string_view token) {
  files_.join_token = token;
  return {};
}

Status SimulatedKeyring::erase() {
  files_.node_key.clear();
  files_.authority_keys.clear();
  return {};
}

std::optional<SimulatedCertificate> SimulatedKeyring::presented() const {
  return operator_files_ ? operator_files_->certificate : issued_;
}

Result<VerifiedIdentity> SimulatedKeyring::verify(const SimulatedCertificate& other) const {
  VerifiedIdentity proved = proof_of_key(other);
  if (!operator_files_) return proved;
  proved.starts_at_ms = other.starts_at_ms;
  if (!is_listed(operator_files_->roots, other.root)) {
    proved.problem = "it does not chain to a trusted root";
    return proved;
  }
  proved.roots = operator_files_->roots;
  if (now_ms() < other.starts_at_ms) {
    proved.problem = "certificate is not yet valid";
  } else if (now_ms() >= other.expires_at_ms) {
    proved.problem = "certificate has expired";
  } else {
    proved.dns_names = other.dns_names;
  }
  return proved;
}

}  // namespace ringkv::simulation
