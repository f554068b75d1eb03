#include "ringkv/credentials.h"

#include <cerrno>
#include <cstdio>
#include <memory>
#include <system_error>
#include <utility>

#include "base/security/secret_tokens.h"
#include "base/text.h"
#include "client/api/json/json_credentials.h"
#include "runtime/tls/tls_client.h"
#include "util/address.h"
#include "util/local_path.h"

namespace ringkv {
namespace {

constexpr size_t kLoginFileBytesMax = size_t{1} << 20;
constexpr std::string_view kCertificateBegins = "-----BEGIN CERTIFICATE-----";

bool holds_token(std::string_view text) { return text.contains("rkt1.") || text.contains("rkj1."); }

// Windows PowerShell writes UTF-16. Everything that matters in these files is ASCII.
std::string without_byte_order_mark(std::string text) {
  if (text.starts_with("\xEF\xBB\xBF")) return text.substr(3);
  const bool little_endian = text.starts_with("\xFF\xFE");
  if (!little_endian && !text.starts_with("\xFE\xFF")) return text;
  std::string ascii;
  for (size_t at = 2; at + 1 < text.size(); at += 2) {
    const auto low = static_cast<unsigned char>(text[little_endian ? at : at + 1]);
    const char high = text[little_endian ? at + 1 : at];
    ascii += high == 0 && low < 0x80 ? static_cast<char>(low) : '?';
  }
  return ascii;
}

// The file may be a pipe, so its size is not known beforehand.
Result<std::string> text_of_login_file(const std::string& path) {
  const auto failure = [] {
    const int error = errno;
    return invalid_argument("it can't be read: " + std::generic_category().message(error));
  };
  const auto close = [](std::FILE* file) { (void)std::fclose(file); };
  const std::unique_ptr<std::FILE, decltype(close)> file(std::fopen(path.c_str(), "rbe"), close);
  if (!file) return failure();
  std::string text(kLoginFileBytesMax + 1, '\0');
  const size_t bytes = std::fread(text.data(), 1, text.size(), file.get());
  if (std::ferror(file.get()) != 0) return failure();
  if (bytes > kLoginFileBytesMax)
    return invalid_argument(cat("it is larger than ", human_bytes(kLoginFileBytesMax)));
  text = without_byte_order_mark(text.substr(0, bytes));
  if (without_blanks(text).empty()) return invalid_argument("it is empty");
  return text;
}

template <class Value>
Result<Value> read_login_file(std::string_view kind, const std::string& path,
                              Result<Value> (*parse)(std::string_view)) {
  if (Status status = check_local_path(path); !status.ok()) return status;
  const Result<std::string> text = text_of_login_file(path);
  if (!text.ok() && (holds_token(path) || path.contains("-----BEGIN")))
    return invalid_argument(cat("the name of a ", kind, " file is needed, but its content was given"));
  Result<Value> value = text.ok() ? parse(without_blanks(*text)) : Result<Value>(text.status());
  if (value.ok()) return value;
  return invalid_argument(cat(kind, " file ", escaped(path), ": ", value.status().message()));
}

Result<std::string> parse_ca(std::string_view text) {
  if (text.starts_with('{')) return invalid_argument("it holds JSON, but PEM certificates are needed");
  if (!text.contains(kCertificateBegins))
    return invalid_argument("it holds no PEM certificate; `kvctl tls ca` prints the cluster's");
  std::string pem = std::string(text) + '\n';
  if (const Result<StreamOpener> opener = tls_client_opener({.ca_pem = pem}); !opener.ok())
    return opener.status();
  return pem;
}

Result<std::string> parse_token_file(std::string_view text) {
  if (text.starts_with('{')) return invalid_argument("it holds JSON, but only the token is needed");
  return parse_token(text);
}

Result<Credentials> parse_credentials(std::string_view text) {
  if (text.starts_with("rkt1.") || text.starts_with("rkj1.") || text.starts_with("-----BEGIN")) {
    return invalid_argument(cat("it holds ", text.starts_with('-') ? "PEM text" : "only a token",
                                ", but the JSON of `kvctl token create --out` is needed"));
  }
  Result<Credentials> credentials = credentials_from_json(text);
  if (!credentials.ok()) return credentials;
  Result<std::string> ca = parse_ca(without_blanks(credentials->ca_pem));
  if (!ca.ok()) return invalid_argument("`ca`: " + ca.status().message());
  credentials->ca_pem = *std::move(ca);
  if (!credentials->token.empty()) {
    Result<std::string> token = parse_token(credentials->token);
    if (!token.ok()) return invalid_argument("`token`: " + token.status().message());
    credentials->token = *std::move(token);
  }
  for (size_t i = 0; i < credentials->nodes.size(); ++i) {
    std::string& node = credentials->nodes[i];
    node = std::string(without_blanks(node));
    if (holds_token(node) || !host_port_from(node).ok())
      return invalid_argument(cat("entry ", i + 1, " of `nodes` is not HOST:PORT"));
  }
  return credentials;
}

}  // namespace

Result<Credentials> read_credentials_file(const std::string& path) {
  return read_login_file("credentials", path, parse_credentials);
}

Result<std::string> read_ca_file(const std::string& path) { return read_login_file("CA", path, parse_ca); }

Result<std::string> read_token_file(const std::string& path) {
  return read_login_file("token", path, parse_token_file);
}

Result<std::string> parse_token(std::string_view text) {
  const Result<TokenSecret> token = api_token_from(text);
  if (!token.ok()) return token.status();
  return api_token_text(*token);
}

}  // namespace ringkv
