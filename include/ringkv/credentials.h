// Reads the files with which a client logs in to a cluster that uses TLS (docs/security.md). A program needs
// these functions only if it fills in ClientOptions::ca_pem and token itself.
//
// A file may have at most 1 MiB. It may begin with a byte order mark, and its lines may end with CRLF. All
// errors are INVALID_ARGUMENT. They name the file and its fault, and never quote a token.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"

#pragma GCC visibility push(default)
namespace ringkv {

struct Credentials {
  std::vector<std::string> nodes = {};  // HOST:PORT; there may be none
  std::string ca_pem = {};
  std::string token = {};  // Empty if the file has none.
};

// Reads the JSON that `kvctl token create --out` writes.
Result<Credentials> read_credentials_file(const std::string& path);

// Returns the certificates to trust, as PEM.
Result<std::string> read_ca_file(const std::string& path);

// Reads a file that holds one API token and nothing else.
Result<std::string> read_token_file(const std::string& path);

// Checks the form of an API token, and returns it without the white space around it.
Result<std::string> parse_token(std::string_view text);

}  // namespace ringkv
#pragma GCC visibility pop
