// How kvctl and kvbench log in to a cluster: by flags, by environment variables, or not at all.
#pragma once

#include <string>
#include <vector>

#include "ringkv/client.h"
#include "ringkv/status.h"
#include "tools/common/environment.h"

namespace ringkv::tools {

// The paths that were given with the flags of these names.
struct LoginFlags {
  std::string credentials = {};
  std::string ca = {};
  std::string token_file = {};
  std::string data = {};
};

// All fields are empty for a plain connection.
struct Login {
  std::string ca_pem = {};
  std::string token = {};
  std::string data_directory = {};
  std::vector<std::string> nodes = {};  // of a credentials file
  std::string credentials_file = {};    // only if the CA and the token are that file's, and it is no pipe

  ClientOptions options_for(const std::vector<std::string>& addresses) const;
};

// Reads the files that the flags or the variables name. A flag wins over a variable. Among flags, and among
// variables, a CA or token that is given by itself wins over that of a credentials file. With --ca,
// RINGKV_CREDENTIALS is ignored, because its token may belong to another cluster. RINGKV_TOKEN wins over
// RINGKV_TOKEN_FILE.
Result<Login> read_login(const LoginFlags& flags, const Variables& variables);

}  // namespace ringkv::tools
