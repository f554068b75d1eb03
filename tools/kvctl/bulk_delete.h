// del --prefix and del --stdin.
#pragma once

#include <string>

#include "tools/kvctl/data.h"
#include "tools/kvctl/session.h"

namespace ringkv::tools {

struct DeletePrefixVerb {
  std::string prefix;
  std::string after;  // decoded
  bool yes = false;
  WriteFlags write;
  bool strict = true;
};

// The keys come from standard input.
struct DeleteListVerb {
  bool raw = false;  // each key is known to end with a zero byte
  WriteFlags write;
};

int run_delete_prefix(Session& session, const DeletePrefixVerb& verb);
int run_delete_list(Session& session, const DeleteListVerb& verb);

}  // namespace ringkv::tools
