#include "runtime/tls/tls_pem.h"

#include <openssl/pem.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/text.h"
#include "runtime/private_files.h"
#include "runtime/tls/tls_certificate.h"

namespace ringkv {
namespace {

// Returns the bytes of each block whose label ends with `kind`. OpenSSL's own reader silently skips a block
// that is indented or follows another on the same line, and it would ask the terminal for a passphrase.
Result<std::vector<std::string>> pem_blocks(std::string_view original, std::string_view kind,
                                            std::string_view source) {
  constexpr std::string_view kBegin = "-----BEGIN";
  constexpr std::string_view kDashes = "-----";
  std::string text(original);
  std::erase_if(text, [](unsigned char byte) { return byte <= ' ' || byte > '~'; });
  std::string suffix = cat(kind, kDashes);
  std::erase(suffix, ' ');
  const std::string noun = lower_case(kind);

  std::vector<std::string> blocks;
  for (size_t begin = text.find(kBegin); begin != std::string::npos; begin = text.find(kBegin, begin + 1)) {
    const size_t label_end = text.find(kDashes, begin + kBegin.size());
    const size_t body_begin = label_end == std::string::npos ? text.size() : label_end + kDashes.size();
    const std::string_view label = std::string_view(text).substr(begin, body_begin - begin);
    if (label_end != std::string::npos && !label.ends_with(suffix)) continue;
    const size_t end = text.find(kDashes, body_begin);
    const std::string_view body = std::string_view(text).substr(body_begin, end - body_begin);
    if (label.contains("ENCRYPTED") || body.starts_with("Proc-Type:4,ENCRYPTED")) {
      return invalid_argument(cat(source, " is encrypted with a passphrase, which ringkv can't ask for: ",
                                  "write a decrypted copy with `openssl pkey`, and give it mode 0600"));
    }
    const bool is_closed = end != std::string::npos && text.compare(end, 8, "-----END") == 0;
    std::optional<std::string> bytes = is_closed ? from_base64(body) : std::nullopt;
    if (!bytes) {
      return invalid_argument(cat(source, " is malformed: ", noun, " ", blocks.size() + 1,
                                  is_closed ? " is not valid base64" : " has no END line"));
    }
    blocks.push_back(*std::move(bytes));
  }
  if (!blocks.empty()) return blocks;
  return invalid_argument(
      cat(source, " holds no ", noun, " in PEM format: it has no line -----BEGIN ", kind, "-----"));
}

template <class Object, class Decode>
Result<std::vector<Object>> decode_pem(std::string_view text, std::string_view kind, std::string_view source,
                                       Decode decode) {
  const Result<std::vector<std::string>> blocks = pem_blocks(text, kind, source);
  if (!blocks.ok()) return blocks.status();
  std::vector<Object> objects;
  for (const std::string& block : *blocks) {
    const OpenSslScope scope;
    const auto* bytes = reinterpret_cast<const unsigned char*>(block.data());
    objects.push_back(decode(&bytes, static_cast<long>(block.size())));
    if (objects.back() == nullptr) {
      return invalid_argument(
          cat(source, " is malformed: ", lower_case(kind), " ", objects.size(), " can't be decoded"));
    }
  }
  return objects;
}

template <class Object, class Write>
std::string encode_pem(const std::vector<Object>& objects, Write write) {
  if (objects.empty()) return {};
  const OpenSslScope scope;
  const OpenSslPtr<BIO, BIO_free> memory(BIO_new(BIO_s_mem()));
  for (const Object& object : objects) CHECK(write(memory.get(), object.get()) == 1);
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(memory.get(), &bytes);
  return {bytes, static_cast<size_t>(size)};
}

}  // namespace

Result<Certificates> certificates_from_pem(std::string_view text, std::string_view source) {
  return decode_pem<Certificate>(text, "CERTIFICATE", source, [](const unsigned char** bytes, long size) {
    return adopt_certificate(d2i_X509(nullptr, bytes, size));
  });
}

Result<std::vector<PrivateKey>> keys_from_pem(std::string_view text, std::string_view source) {
  return decode_pem<PrivateKey>(text, "PRIVATE KEY", source, [](const unsigned char** bytes, long size) {
    return adopt_key(d2i_AutoPrivateKey(nullptr, bytes, size));
  });
}

Result<Certificates> read_certificates(const std::filesystem::path& path) {
  const Result<std::string> text = read_small_file(path);
  if (!text.ok()) return text.status();
  return certificates_from_pem(*text, path.string());
}

Result<std::vector<PrivateKey>> read_keys(const std::filesystem::path& path) {
  const Result<std::string> text = read_secret_file(path);
  if (!text.ok()) return text.status();
  return keys_from_pem(*text, path.string());
}

std::string pem_of(const Certificates& certificates) { return encode_pem(certificates, PEM_write_bio_X509); }

std::string pem_of(const std::vector<PrivateKey>& keys) {
  return encode_pem(keys, [](BIO* out, EVP_PKEY* key) {
    return PEM_write_bio_PrivateKey(out, key, nullptr, nullptr, 0, nullptr, nullptr);
  });
}

Result<KeyAndChain> read_key_and_chain(const std::filesystem::path& key_file,
                                       const std::filesystem::path& certificate_file) {
  Result<Certificates> chain = read_certificates(certificate_file);
  if (!chain.ok()) return chain.status();
  const Result<std::vector<PrivateKey>> keys = read_keys(key_file);
  if (!keys.ok()) return keys.status();
  const PrivateKey& key = keys->front();
  const auto leaf =
      std::find_if(chain->begin(), chain->end(), [&](const Certificate& one) { return is_key_of(key, one); });
  if (leaf == chain->end()) {
    return invalid_argument(cat("the key in ", key_file.string(), " does not match the certificate in ",
                                certificate_file.string()));
  }
  std::rotate(chain->begin(), leaf, leaf + 1);
  return KeyAndChain{key, *std::move(chain)};
}

}  // namespace ringkv
