#include "runtime/tls/tls_cluster_secret.h"

#include <algorithm>
#include <optional>
#include <set>
#include <sstream>

#include "base/check.h"
#include "base/security/secret_proof.h"
#include "base/security/secret_tokens.h"
#include "base/text.h"
#include "runtime/private_files.h"
#include "runtime/tls/tls_certificate.h"
#include "runtime/tls/tls_pem.h"

namespace ringkv {
namespace {

constexpr std::string_view kSecretHeading = "ringkv cluster secret ";

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

// A hash has the length of a token's secret, so both are written alike.
std::optional<FoundingToken> token_of_line(std::istringstream& words) {
  std::string name;
  std::string id;
  std::string hash;
  words >> name >> id >> hash;
  const Result<TokenSecret> parts = api_token_from(cat("rkt1.", id, ".", hash));
  if (!parts.ok()) return std::nullopt;
  return FoundingToken{name, parts->id, parts->secret};
}

Result<std::vector<FoundingToken>> founding_tokens_in(std::string_view text, std::string_view source) {
  const Status damaged =
      invalid_argument(cat(source, " is damaged: it must list the tokens admin, backup and monitor"));
  std::vector<FoundingToken> tokens;
  std::set<std::string> missing = {"admin", "backup", "monitor"};
  std::set<uint64_t> ids;
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    if (std::string kind; !(words >> kind) || kind != "token") continue;
    const std::optional<FoundingToken> token = token_of_line(words);
    if (!token || missing.erase(token->name) == 0 || !ids.insert(token->id).second) return damaged;
    tokens.push_back(*token);
  }
  if (!missing.empty()) return damaged;
  return tokens;
}

Result<std::vector<Issuer>> secret_authorities_in(std::string_view text, std::string_view source) {
  const Result<Certificates> certificates = certificates_from_pem(text, source);
  if (!certificates.ok()) return certificates.status();
  const Result<std::vector<PrivateKey>> keys = keys_from_pem(text, source);
  if (!keys.ok()) return keys.status();
  if (certificates->size() > kSecretAuthoritiesMax)
    return invalid_argument(cat(source, " has more than ", kSecretAuthoritiesMax, " CAs"));
  const Status damaged =
      invalid_argument(cat(source, " is damaged: each of its CAs needs its own ECDSA key"));
  if (keys->size() != certificates->size()) return damaged;
  std::vector<Issuer> authorities;
  for (size_t i = 0; i < keys->size(); ++i) {
    const Issuer& authority = authorities.emplace_back(Issuer{(*keys)[i], (*certificates)[i]});
    if (!is_key_of(authority.key, authority.certificate) ||
        EVP_PKEY_get_base_id(authority.key.get()) != EVP_PKEY_EC)
      return damaged;
  }
  return authorities;
}

}  // namespace

Certificates ClusterSecret::certificates() const {
  Certificates all;
  for (const Issuer& authority : authorities) all.push_back(authority.certificate);
  return all;
}

std::string cluster_secret_text(const ClusterSecret& secret) {
  std::string text = cat(kSecretHeading, "1\n");
  for (const FoundingToken& token : secret.tokens) {
    const std::string like_a_token = api_token_text({token.id, token.secret_hash});
    text += cat("token ", token.name, " ", hex(token.id), " ",
                like_a_token.substr(like_a_token.rfind('.') + 1), "\n");
  }
  for (const Issuer& authority : secret.authorities)
    text += pem_of(Certificates{authority.certificate}) + pem_of(std::vector<PrivateKey>{authority.key});
  return text;
}

Result<ClusterSecret> cluster_secret_from(std::string_view text, std::string_view source) {
  const size_t heading = text.find(kSecretHeading);
  if (heading == std::string_view::npos) {
    return invalid_argument(cat(source,
                                " is not the cluster.secret that `kvctl secret create` writes: it must be ",
                                "ASCII text with the line \"", kSecretHeading, "1\""));
  }
  const std::string_view rest = text.substr(heading + kSecretHeading.size());
  const std::string_view format = rest.substr(0, rest.find_first_of(" \t\r\n"));
  if (format.empty() || format.find_first_not_of("0123456789") != std::string_view::npos)
    return invalid_argument(cat(source, " is damaged: its first line has stray characters"));
  if (format != "1")
    return invalid_argument(cat(source, " has a format that this release doesn't know; it reads format 1"));
  Result<std::vector<FoundingToken>> tokens = founding_tokens_in(text, source);
  if (!tokens.ok()) return tokens.status();
  Result<std::vector<Issuer>> authorities = secret_authorities_in(text, source);
  if (!authorities.ok()) return authorities.status();
  return ClusterSecret{*std::move(authorities), *std::move(tokens)};
}

Result<ClusterSecret> read_cluster_secret(const std::filesystem::path& path) {
  const Result<std::string> text = read_secret_file(path);
  if (!text.ok()) return text.status();
  return cluster_secret_from(*text, path.string());
}

std::string signature_of(std::string_view text, const PrivateKey& key) {
  const OpenSslScope scope;
  const OpenSslPtr<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  std::string signature(static_cast<size_t>(EVP_PKEY_get_size(key.get())), '\0');
  size_t size = signature.size();
  CHECK(EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key.get()) == 1);
  CHECK(EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(signature.data()), &size,
                       unsigned_bytes(text), text.size()) == 1);
  signature.resize(size);
  return signature;
}

bool is_signature_of(std::string_view signature, std::string_view text, const Certificate& signer) {
  const OpenSslScope scope;
  const OpenSslPtr<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  EVP_PKEY* const key = X509_get0_pubkey(signer.get());
  return key != nullptr && EVP_DigestVerifyInit(context.get(), nullptr, EVP_sha256(), nullptr, key) == 1 &&
         EVP_DigestVerify(context.get(), unsigned_bytes(signature), signature.size(), unsigned_bytes(text),
                          text.size()) == 1;
}

}  // namespace ringkv
