#include "tools/kvnode/join_token.h"

#include <cstdlib>

#include "tools/kvnode/offline.h"
#include "tools/kvnode/text_file.h"

namespace ringkv::tools {
namespace {

constexpr size_t kJoinTokenFileBytesMax = 4096;

std::string without_white_space(const std::string& text) {
  constexpr const char* kWhiteSpace = " \t\r\n";
  const size_t first = text.find_first_not_of(kWhiteSpace);
  return first == std::string::npos ? "" : text.substr(first, text.find_last_not_of(kWhiteSpace) + 1 - first);
}

std::string token_in_variable() {
  const char* variable = std::getenv(kJoinTokenVariable);
  return without_white_space(variable == nullptr ? "" : variable);
}

}  // namespace

bool names_join_token(const Settings& settings) {
  return !settings.join_token_file.empty() || !token_in_variable().empty();
}

Result<GivenJoinToken> read_join_token(const Settings& settings) {
  if (holds_store(settings.options.data_directory)) return GivenJoinToken();
  const GivenJoinToken from_variable{token_in_variable(), kJoinTokenVariable};
  const std::string& file = settings.join_token_file;
  if (file.empty()) return from_variable;
  if (!from_variable.text.empty())
    return invalid_argument("--join-token-file and " + from_variable.place + " are both set: give only one");

  const Result<std::string> text = read_text_file(file, "a join token file", kJoinTokenFileBytesMax);
  if (!text.ok()) return invalid_argument("--join-token-file " + text.status().message());
  const GivenJoinToken from_file{without_white_space(*text), "--join-token-file " + file};
  if (!from_file.text.empty()) return from_file;
  return invalid_argument(from_file.place + ": the file is empty; `kvctl join-token create` prints a token");
}

Status with_token_place(const Status& status, const GivenJoinToken& token) {
  if (token.text.empty() || status.reason() != StatusReason::kJoinToken) return status;
  return status.with_message(token.place + ": " + status.message());
}

Status check_holds_no_token(std::string_view text) {
  // The second text is the beginning of a cluster secret in base64, as Kubernetes stores it.
  for (const std::string_view sign : {"PRIVATE KEY-----", "cmluZ2t2IGNsdXN0ZXIgc2VjcmV0"}) {
    if (!text.contains(sign)) continue;
    return invalid_argument(
        "no flag or setting takes a private key or a cluster secret itself: give the path of its file");
  }
  constexpr size_t kIdDigits = 16;
  for (const std::string_view prefix : {"rkj1.", "rkt1."}) {
    const size_t at = text.find(prefix);
    if (at == std::string_view::npos) continue;
    const std::string_view digits = text.substr(at + prefix.size(), kIdDigits);
    if (digits.size() < kIdDigits || digits.find_first_not_of("0123456789abcdef") != std::string_view::npos)
      continue;
    return invalid_argument(
        "no flag or setting takes a token itself, because other users could see it. Put a join token into a "
        "file and name that with --join-token-file, or set " +
        std::string(kJoinTokenVariable));
  }
  return {};
}

}  // namespace ringkv::tools
