// kvctl load FILE.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "tools/formats/options.h"
#include "tools/kvctl/session.h"

namespace ringkv::tools {

struct LoadVerb {
  std::string file;  // "-": standard input
  bool resume = false;
  ReadOptions read;
  std::string key_prefix;
  std::optional<std::chrono::milliseconds> ttl;
  bool last_sibling = false;
  bool dry_run = false;
  std::string rejected;  // the file for bad rows, unless empty
  bool stop_on_error = false;
};

int run_load(Session& session, const LoadVerb& verb);
int run_dry_load(const Target& target, const LoadVerb& verb);

}  // namespace ringkv::tools
