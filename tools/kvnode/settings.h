// All that can be set of a kvnode: one table of names, from which the flags, the environment (RINGKV_…) and
// the configuration file are read and --print-config is written.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/options.h"
#include "ringkv/status.h"
#include "tools/common/help_group.h"

namespace ringkv::tools {

struct Settings {
  Options options;
  bool dev = false;
  std::string log_file;  // empty: standard error
  int corruption_exit_code = 3;
  bool http_is_optional = false;  // Only --dev asked for the HTTP port, so the node may start without it.
  bool resp_is_optional = false;  // The same holds for the Redis port.
  std::string join_token_file;
  bool offline = false;
};

struct Setting {
  enum class Kind { kText, kNumber, kSwitch };

  std::string name;        // --disk-reserve, RINGKV_DISK_RESERVE, disk-reserve = …
  std::string value_name;  // in --help
  std::string help;        // one line that ends in "(default: …)", then lines of detail
  Kind kind = Kind::kText;
  std::function<Status(Settings&, const std::string&)> set;
  std::function<std::optional<std::string>(const Settings&)> text;  // nothing: not given, and no default
  bool takes_list = false;  // A file may give a TOML list in place of comma-separated text.
};

const std::vector<Setting>& all_settings();
// The headings of --help, with their flags.
std::vector<HelpGroup> setting_groups();
const Setting* find_setting(std::string_view name);
std::vector<std::string> setting_names();
// Returns "RINGKV_DISK_RESERVE" for "disk-reserve".
std::string environment_name(const std::string& name);
// Returns the names of all environment variables that kvnode reads.
std::vector<std::string> setting_variables();

// Where a value was given, for messages.
struct Given {
  std::string text;
  std::string place;  // "--memory", "RINGKV_MEMORY", "node.toml:3: memory"
};

// By the setting's name. Later sources replace earlier ones: file, environment, flags.
using GivenSettings = std::map<std::string, Given>;

// The file is TOML in UTF-8, of at most 1 MiB.
Result<GivenSettings> settings_from_file(const std::string& path);
GivenSettings settings_from_environment();

// Defaults, then those of --dev where it is on, then what was given. Names the place of what is wrong.
Result<Settings> settings_of(const GivenSettings& given);

// As a configuration file that says the same.
std::string to_toml(const Settings& settings);

// Fails if the node has neither data nor a way to get some, or if it advertises an address to which nobody
// can connect. The error says what to do. Db::open checks the rest.
Status check_start(const Settings& settings);

}  // namespace ringkv::tools
