#include "tools/kvctl/text/security_text.h"

#include <chrono>
#include <cstdint>
#include <optional>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/kvctl/text/table.h"

namespace ringkv::tools {
namespace {

std::string expiry_text(std::optional<uint64_t> expires_at_ms) {
  if (!expires_at_ms) return "never";
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  return utc_text(*expires_at_ms) +
         (*expires_at_ms <= static_cast<uint64_t>(now.count()) ? " (expired)" : "");
}

Row member_tls_row(const MemberTls& member) {
  if (!member.problem.empty())
    return {member.name, member.fingerprint.empty() ? "-" : member.fingerprint, "-", "-", "-"};
  return {member.name, member.fingerprint.empty() ? "no key" : member.fingerprint,
          member.expires_at_ms ? expiry_text(member.expires_at_ms) : "-",
          std::to_string(member.plain_requests), std::to_string(member.tokenless_requests)};
}

}  // namespace

std::string to_text(const std::vector<TokenInfo>& tokens) {
  if (tokens.empty()) return "no tokens\n";
  std::vector<Row> rows = {{"NAME", "ID", "ROLES", "CREATED", "EXPIRES"}};
  for (const TokenInfo& token : tokens) {
    rows.push_back({token.name, hex(token.id), listed(token.roles), utc_text(token.created_at_ms),
                    expiry_text(token.expires_at_ms)});
  }
  return table(rows);
}

std::string to_text(const std::vector<JoinTokenInfo>& tokens) {
  if (tokens.empty()) return "no join tokens\n";
  std::vector<Row> rows = {{"ID", "EXPIRES"}};
  for (const JoinTokenInfo& token : tokens) rows.push_back({hex(token.id), expiry_text(token.expires_at_ms)});
  return table(rows);
}

std::string to_text(const CallerInfo& caller) {
  return table({{"name:", caller.name},
                {"roles:", listed(caller.roles)},
                {"expires:", expiry_text(caller.expires_at_ms)},
                {"connection:", caller.encrypted ? "TLS" : "plain"},
                {"TLS mode:", caller.mode}});
}

std::string to_text(const TlsStatus& status) {
  std::string text = "mode: " + status.mode + '\n';
  if (!status.domain.empty()) {
    text += "CA: the operator's, for the domain " + status.domain + '\n';
  } else if (status.mode != "off") {
    text += status.rotating ? "CA: the cluster's own; a rotation is under way\n" : "CA: the cluster's own\n";
  }
  std::vector<Row> rows = {{"NAME", "KEY (SHA-256)", "CERTIFICATE EXPIRES", "PLAIN", "TOKENLESS"}};
  for (const MemberTls& member : status.members) rows.push_back(member_tls_row(member));
  text += '\n' + table(rows, {3, 4}) + "\nPLAIN and TOKENLESS count the requests of the last 10 minutes.\n";
  for (const MemberTls& member : status.members) {
    if (!member.problem.empty()) text += "no answer from " + member.name + ": " + member.problem + '\n';
  }
  for (const std::string& warning : status.warnings) text += "warning: " + warning + '\n';
  return text;
}

}  // namespace ringkv::tools
