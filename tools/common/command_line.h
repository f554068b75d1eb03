// What the tools' command lines have in common: every wrong use ends with exit code 2 and a message that
// names the nearest right word; --help and --version end with 0.
//
// Only files that define flags include this: CLI11 is slow to compile.
#pragma once

#include <CLI/CLI.hpp>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/store.h"
#include "tools/common/help_text.h"

namespace ringkv::tools {

// For the end of a program's --help.
inline constexpr const char* kUnitsHelp =
    "Sizes follow Kubernetes: Ki, Mi, Gi and Ti are powers of 1024; K, M, G and T are powers of 1000.\n"
    "Letter case and a final B make no difference. Durations look like 500ms, 10s, 1h30m or 7d.\n\n";

// Helps a user to find a verb or flag. A verb inside another is written with both words: "plan leave".
struct Guidance {
  std::vector<HelpGroup> groups = {};
  // From a word that other tools use to what is suggested in its place.
  std::map<std::string, std::string> synonyms = {};
  // These verbs delete something, so they are never suggested for a word that merely looks similar.
  std::set<std::string> destructive = {};
};

// "--version" with the commit, and an example under "--help". The example may have several lines.
void describe(CLI::App& app, const std::string& example);

// The exit code with which the tool ends right away, or nothing: go on. All flags and verbs must be defined.
std::optional<int> parse(CLI::App& app, int argc, const char* const* argv, const Guidance& guidance = {});

// To CLI11 the words "++" and "-5" mean something, to us they are keys or numbers like any other: parse()
// hides them, this brings them back.
std::string as_typed(const std::string& word);

// Names what is wrong on standard error; the exit code of a wrong use.
int refuse(const CLI::App& app, const std::string& message);

// Options whose text is checked as it is read. `target` must outlive the parse.
CLI::Option* add_duration(CLI::App& app, const std::string& name, std::chrono::milliseconds& target,
                          const std::string& help);
CLI::Option* add_duration(CLI::App& app, const std::string& name,
                          std::optional<std::chrono::milliseconds>& target, const std::string& help);
CLI::Option* add_durability(CLI::App& app, const std::string& name, std::optional<Durability>& target,
                            const std::string& help);

// Adds --scope.
CLI::Option* add_scope(CLI::App& app, std::optional<Scope>& target, const std::string& help);

// Adds --site, which must not be empty.
CLI::Option* add_site(CLI::App& app, std::string& target, const std::string& help);
// Returns `flag` if that is not empty, and otherwise RINGKV_SITE.
std::string client_site(const std::string& flag);

// For --r and --w. The words "all" and "quorum" become the constants of replica_count.h.
CLI::Option* add_replica_count(CLI::App& app, const std::string& name, uint32_t& target,
                               const std::string& help);
CLI::Option* add_replica_count(CLI::App& app, const std::string& name, std::optional<uint32_t>& target,
                               const std::string& help);

// HOST[:PORT][,…], then RINGKV_NODE, then 127.0.0.1:7401.
CLI::Option* add_nodes(CLI::App& app, std::vector<std::string>& target);

}  // namespace ringkv::tools
