#include "base/option_names.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <type_traits>
#include <utility>

#include "base/option_table.h"
#include "base/text.h"

namespace ringkv {
namespace {

struct OptionName {
  std::string_view member;
  std::string_view flag;
  std::string_view setter;
  bool is_switch = false;
};

#define RINGKV_OPTION_NAME(member, flag, setter, Value, sharing) \
  OptionName{#member, "--" flag, "ringkv_options_" #setter,      \
             std::is_same_v<decltype(std::declval<Options>().member), bool>},
constexpr std::array kPeerOptions = {RINGKV_OPTION_TABLE(RINGKV_OPTION_NAME)};
#undef RINGKV_OPTION_NAME

// The flags are those of `kvctl backup` and `kvctl restore`.
constexpr std::array kBackupOptions = {
    OptionName{"full", "--full", "ringkv_backup_options_set_full", true},
    OptionName{"strict", "--strict", "ringkv_backup_options_set_strict", true},
    OptionName{"moment", "--moment", "ringkv_backup_options_set_moment"},
    OptionName{"mode", "--mode", "ringkv_restore_options_set_mode"},
    OptionName{"into", "--into", "ringkv_restore_options_set_into"},
    OptionName{"bucket", "--bucket", "ringkv_restore_options_set_bucket"},
    OptionName{"exclude_buckets", "--exclude-bucket", "ringkv_restore_options_exclude_bucket"},
    OptionName{"id", "--id", "ringkv_restore_options_set_id"},
    OptionName{"prefix", "--prefix", "ringkv_restore_options_set_prefix"},
};

struct PythonCall {
  std::string_view command;  // It may have one *, which matches a word and is repeated in the call.
  std::string_view call;
};

// The first command that matches counts.
constexpr std::array kPythonCalls = {
    PythonCall{"bucket create NAME --conflict consistent", R"(create_bucket(NAME, conflict="consistent"))"},
    PythonCall{"bucket create * --conflict consistent", R"(create_bucket("*", conflict="consistent"))"},
    PythonCall{"bucket create NAME --separator /", R"(create_bucket(NAME, separator="/"))"},
    PythonCall{"bucket create NAME --force", "create_bucket(NAME, force=True)"},
    PythonCall{"bucket create", "create_bucket"},
    PythonCall{R"(bucket set "" --max-size SIZE)", R"(change_bucket("", max_bytes=SIZE))"},
    PythonCall{"bucket set * --max-size SIZE", R"(change_bucket("*", max_bytes=SIZE))"},
    PythonCall{R"(bucket set "")", R"(change_bucket(""))"},
    PythonCall{"bucket set", "change_bucket"},
    PythonCall{"index create", "change_bucket(NAME, indexes=...)"},
    PythonCall{"put", "put"},
    PythonCall{"del", "delete"},
    PythonCall{"backup create", "create_backup"},
    PythonCall{"restore", "restore_backup"},
    PythonCall{"site list", "sites"},
    PythonCall{"token create", "create_token"},
    PythonCall{"join-token create", "create_join_token"},
};

template <class Names>
const OptionName* option_by(const Names& names, std::string_view OptionName::* column,
                            std::string_view word) {
  const auto found =
      std::find_if(names.begin(), names.end(), [&](const OptionName& one) { return one.*column == word; });
  return found == names.end() ? nullptr : &*found;
}

using Respell = std::function<std::optional<std::string>(std::string_view word)>;

bool fits_name(char letter) { return (letter >= 'a' && letter <= 'z') || letter == '-' || letter == '_'; }

// `respell` gets each flag or name, and each text in quotes or backticks as a whole. So a user's text and the
// flags of a command stay as they are. A command may also directly follow the name of its program.
std::string with_words_replaced(std::string_view message, const Respell& respell) {
  std::string text;
  for (size_t at = 0; at < message.size();) {
    const bool begins_word = text.empty() || text.back() == ' ' || text.back() == '(';
    size_t end = at + 1;
    if (begins_word && (message[at] == '`' || message[at] == '\'' || message[at] == '"')) {
      end = std::min(message.find(message[at], end), message.size() - 1) + 1;
    } else if (begins_word && fits_name(message[at])) {
      while (end < message.size() && fits_name(message[end])) ++end;
    }
    const std::string_view word = message.substr(at, end - at);
    const bool may_change = begins_word && !text.ends_with("kvctl ") && !text.ends_with("kvnode ");
    const std::optional<std::string> replacement = may_change ? respell(word) : std::nullopt;
    text += replacement ? *replacement : word;
    at = end;
  }
  return text;
}

std::optional<std::string> python_call_of(std::string_view command) {
  for (const auto& [pattern, call] : kPythonCalls) {
    if (command == pattern) return std::string(call);
    const size_t star = pattern.find('*');
    if (star == std::string_view::npos || command.size() < pattern.size()) continue;
    if (!command.starts_with(pattern.substr(0, star)) || !command.ends_with(pattern.substr(star + 1)))
      continue;
    const std::string_view word = command.substr(star, command.size() - pattern.size() + 1);
    if (!word.contains(' ')) return std::string(call).replace(call.find('*'), 1, word);
  }
  return std::nullopt;
}

std::optional<std::string> python_name_of(std::string_view word) {
  constexpr std::string_view kCommandStart = "`kvctl ";
  if (word.starts_with(kCommandStart) && word.ends_with('`')) {
    const auto call =
        python_call_of(word.substr(kCommandStart.size(), word.size() - kCommandStart.size() - 1));
    return call ? std::optional("`" + *call + "`") : std::nullopt;
  }
  const OptionName* option = option_by(kPeerOptions, &OptionName::setter, word);
  if (option == nullptr) option = option_by(kBackupOptions, &OptionName::setter, word);
  if (option == nullptr) return std::nullopt;
  const std::string_view keyword = option->member.substr(option->member.rfind('.') + 1);
  return option->is_switch ? cat(keyword, "=True") : cat("`", keyword, "`");
}

}  // namespace

std::string with_option_names(std::string_view message, OptionNames names) {
  if (names == OptionNames::kFlags) return std::string(message);
  return with_words_replaced(message, [names](std::string_view word) -> std::optional<std::string> {
    const OptionName* option = option_by(kPeerOptions, &OptionName::flag, word);
    if (option == nullptr) return std::nullopt;
    return names == OptionNames::kCpp ? cat("Options::", option->member) : cat(option->setter);
  });
}

Status with_option_names(const Status& status, OptionNames names) {
  return status.ok() ? status : status.with_message(with_option_names(status.message(), names));
}

std::string with_c_backup_options(std::string_view message) {
  return with_words_replaced(message, [](std::string_view word) -> std::optional<std::string> {
    const OptionName* option = option_by(kBackupOptions, &OptionName::flag, word);
    return option == nullptr ? std::nullopt : std::optional(std::string(option->setter));
  });
}

std::string with_python_names(std::string_view c_message) {
  return with_words_replaced(c_message, &python_name_of);
}

}  // namespace ringkv
