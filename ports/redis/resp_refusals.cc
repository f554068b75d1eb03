#include "ports/redis/resp_refusals.h"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "base/requests/update_codec.h"
#include "base/security/redaction.h"
#include "base/text.h"
#include "ports/redis/command_table.h"
#include "ports/redis/resp_counts.h"
#include "ports/redis/resp_errors.h"

namespace ringkv {
namespace {

constexpr size_t kErrorBytesReadMax = 512;
constexpr std::string_view kDoWithout = "; turn off the feature of the application that uses it";

// The text behind `mark` is the client's own, as far as it stands in quotes.
struct KnownRefusal {
  std::string_view mark;
  std::string_view cause;
};

constexpr std::array kKnownRefusals = {
    KnownRefusal{"unknown command ",
                 "ringkv does not know it; turn off the feature of the application that uses it"},
    KnownRefusal{"unknown subcommand ",
                 "ringkv does not know this subcommand; turn off the feature that uses it"},
    KnownRefusal{"Unknown Redis command called from script",
                 "the script calls a command that ringkv does not know; change the script"},
    KnownRefusal{"a script can use only the keys in KEYS, but it has used ",
                 "the script uses a key that is not in KEYS; pass every key in KEYS"},
    KnownRefusal{"nonexistent global variable ",
                 "the script uses a global that ringkv lacks, such as cmsgpack or struct; change the script"},
    KnownRefusal{"This Redis command is not allowed from script",
                 "the script calls a command that has no key, such as SCAN or KEYS; change the script"},
    KnownRefusal{"AUTH <password> called without any password",
                 "passwords need TLS and tokens; remove the password, or see docs/security.md"},
    KnownRefusal{"there is no bucket ", "there is no such bucket; `kvctl bucket create` creates it"}};

std::string_view quoted_start(std::string_view text) {
  const size_t end = text.starts_with('\'') ? text.find('\'', 1) : std::string_view::npos;
  return end == std::string_view::npos ? std::string_view() : text.substr(1, end - 1);
}

std::string shown_command(std::string_view name) {
  std::string shown = resp_upper_case(name);
  std::replace(shown.begin(), shown.end(), '|', ' ');
  return shown;
}

// A script can return any text, such as a key. So nothing of its error is copied.
std::string reason_for_script(const RespCommand& refused) {
  if (refused.is_refused()) return std::string(std::get<RespRefusal>(refused.action).reason);
  if (refused.name.starts_with("eval")) return cat("a script can use only one key, or ", kRespAtomicLimits);
  return "it needs a consistent bucket";
}

std::optional<RespRefusalFound> unsupported_command_in(std::string_view rest, std::string_view command) {
  std::string name = lower_case(quoted_start(rest));
  const size_t reason_at = name.size() + 4;
  std::replace(name.begin(), name.end(), ' ', '|');
  const RespCommand* refused = find_resp_command(name);
  if (refused == nullptr || rest.size() <= reason_at) return std::nullopt;
  const bool is_of_script = command.starts_with("eval");
  // The details in parentheses may name a key.
  const std::string_view reason = rest.substr(reason_at);
  std::string cause =
      is_of_script ? reason_for_script(*refused) : std::string(reason.substr(0, reason.find(" (")));
  if (cause.starts_with("ringkv has no") && cause.find(';') == std::string::npos) cause += kDoWithout;
  const bool is_in_script = is_of_script && !name.starts_with("eval");
  return RespRefusalFound{name,
                          {cat(shown_command(name), is_in_script ? " in a script" : ""), std::move(cause)}};
}

}  // namespace

bool resp_is_probe(std::span<const std::string> arguments) {
  constexpr std::array<std::string_view, 8> kProbes = {
      "client capa",       "client maint_notifications",
      "cluster info",      "cluster nodes",
      "latency histogram", "latency latest",
      "module list",       "subscribe __booksleeve_masterchanged"};
  if (arguments.size() < 2) return false;
  const std::string words = lower_case(cat(resp_shown(arguments[0]), " ", resp_shown(arguments[1])));
  return std::ranges::contains(kProbes, words);
}

std::optional<RespRefusalFound> resp_refusal_in(std::string_view error, std::string_view command,
                                                std::string_view key) {
  error = error.substr(0, std::min(error.find('\r'), kErrorBytesReadMax));
  const auto text_behind = [error](std::string_view mark) {
    const size_t at = error.find(mark);
    return at == std::string_view::npos ? std::nullopt : std::optional(error.substr(at + mark.size()));
  };
  const auto found = [command](std::string cause, std::string_view subject) {
    return RespRefusalFound{
        command.empty() ? kRespUnknownCommand : std::string(command),
        {.command = command.empty() ? kUnnamedCommand : shown_command(command),
         .cause = std::move(cause),
         .subject = subject.empty() ? "" : display_key(without_tokens(std::string(subject)))}};
  };
  for (const KnownRefusal& known : kKnownRefusals) {
    if (const auto rest = text_behind(known.mark))
      return found(std::string(known.cause), quoted_start(*rest));
  }
  if (const auto rest = text_behind("unsupported command ")) return unsupported_command_in(*rest, command);
  const std::string_view limits = message_of(OperationFault::kTooLarge);
  if (text_behind(limits)) return found(cat(limits, "; remove entries, or split the key"), key);
  return std::nullopt;
}

}  // namespace ringkv
