#include "base/option_names.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>

#include "base/text.h"

namespace ringkv {
namespace {

struct NodeOption {
  std::string_view flag;
  std::string_view field = {};   // of Options; empty: the flag, with underscores for its dashes
  std::string_view setter = {};  // behind "ringkv_options_"; empty: "set_" and the field
};

constexpr std::array<NodeOption, 44> kNodeOptions = {{
    {"advertise-client", "advertised_client_address"},
    {"advertise-peer", "advertised_peer_address"},
    {"advertise-resp", "advertised_resp_address"},
    {"audit-data"},
    {"audit-file"},
    {"auto-remove-after"},
    {"bootstrap"},
    {"bootstrap-expect"},
    {"bootstrap-timeout"},
    {"bootstrap-wait"},
    {"client", "client_address"},
    {"cluster-secret-file"},
    {"drop-grace"},
    {"durability"},
    {"hint-budget", "hint_budget_bytes"},
    {"host"},
    {"http", "http_address"},
    {"http-host", "http_hosts", "add_http_host"},
    {"http-idle-timeout"},
    {"in-memory"},
    {"join", "join", "add_join"},
    {"join-token-file", "join_token"},
    {"memory", "memory_bytes"},
    {"name"},
    {"partitions"},
    {"peer", "peer_address"},
    {"placer"},
    {"plan-only"},
    {"queue-delay", "overload.queue_delay", "set_queue_delay"},
    {"rack"},
    {"replicas"},
    {"require-tls"},
    {"resp", "resp_address"},
    {"shared"},
    {"site"},
    {"slow-after", "overload.slow_after", "set_slow_after"},
    {"tls"},
    {"tls-ca"},
    {"tls-cert"},
    {"tls-domain"},
    {"tls-key"},
    {"tls-lifetime"},
    {"tls-san", "tls_san", "add_tls_san"},
    {"weight"},
}};

constexpr std::array<std::string_view, 5> kRestoreFlags = {"mode", "into", "bucket", "id", "prefix"};

using Respell = std::function<std::optional<std::string>(std::string_view flag)>;

bool fits_flag(char letter) { return (letter >= 'a' && letter <= 'z') || letter == '-'; }

// A command stands in backticks, or directly follows the name of its program. A user's text stands in quotes.
std::string with_flags_replaced(std::string_view message, const Respell& respell) {
  std::string text;
  for (size_t at = 0; at < message.size();) {
    const bool begins_word = text.empty() || text.back() == ' ' || text.back() == '(';
    size_t end = at + 1;
    if (begins_word && (message[at] == '`' || message[at] == '\'' || message[at] == '"')) {
      end = std::min(message.find(message[at], end), message.size() - 1) + 1;
    } else if (begins_word && message.substr(at, 2) == "--") {
      while (end < message.size() && fits_flag(message[end])) ++end;
      const bool is_of_command = text.ends_with("kvctl ") || text.ends_with("kvnode ");
      if (const auto name = is_of_command ? std::nullopt : respell(message.substr(at + 2, end - at - 2))) {
        text += *name;
        at = end;
        continue;
      }
    }
    text += message.substr(at, end - at);
    at = end;
  }
  return text;
}

}  // namespace

std::string with_option_names(std::string_view message, OptionNames names) {
  if (names == OptionNames::kFlags) return std::string(message);
  return with_flags_replaced(message, [names](std::string_view flag) -> std::optional<std::string> {
    // This flag of kvnode turns the option off.
    const std::string_view turned_off = flag == "insecure-network" ? " = false" : "";
    if (!turned_off.empty()) flag = "require-tls";
    const auto* option = std::find_if(kNodeOptions.begin(), kNodeOptions.end(),
                                      [flag](const NodeOption& one) { return one.flag == flag; });
    if (option == kNodeOptions.end()) return std::nullopt;
    std::string field(option->field.empty() ? flag : option->field);
    std::replace(field.begin(), field.end(), '-', '_');
    if (names == OptionNames::kCpp) return cat("Options::", field, turned_off);
    return cat("ringkv_options_", option->setter.empty() ? "set_" + field : std::string(option->setter),
               turned_off);
  });
}

Status with_option_names(const Status& status, OptionNames names) {
  return status.ok() ? status : status.with_message(with_option_names(status.message(), names));
}

std::string with_c_backup_options(std::string_view message) {
  return with_flags_replaced(message, [](std::string_view flag) -> std::optional<std::string> {
    if (flag == "full" || flag == "strict" || flag == "moment")
      return cat("ringkv_backup_options_set_", flag);
    if (std::find(kRestoreFlags.begin(), kRestoreFlags.end(), flag) == kRestoreFlags.end())
      return std::nullopt;
    return cat("ringkv_restore_options_set_", flag);
  });
}

}  // namespace ringkv
