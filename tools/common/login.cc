#include "tools/common/login.h"

#include <filesystem>
#include <system_error>
#include <utility>

#include "ringkv/credentials.h"
#include "tools/common/home_path.h"

namespace ringkv::tools {
namespace {

// Where each part of a login comes from. Empty: from nowhere.
struct LoginSources {
  LoginFlags files;
  std::string token;  // of RINGKV_TOKEN
  std::string token_place = "--token-file";
};

LoginSources login_sources(const LoginFlags& flags, const Variables& variables) {
  LoginSources sources{.files = flags};
  if (!flags.data.empty() || !flags.credentials.empty()) return sources;
  const auto variable = [&](const std::string& name) {
    return variables.contains(name) ? variables.at(name) : std::string();
  };
  if (flags.ca.empty()) {
    sources.files.credentials = variable("RINGKV_CREDENTIALS");
    sources.files.ca = variable("RINGKV_CA");
  }
  if (flags.token_file.empty()) {
    sources.token = variable("RINGKV_TOKEN");
    if (sources.token.empty()) sources.files.token_file = variable("RINGKV_TOKEN_FILE");
    sources.token_place = sources.token.empty() ? "RINGKV_TOKEN_FILE" : "RINGKV_TOKEN";
  }
  return sources;
}

Result<Login> login_from_credentials(const LoginSources& sources) {
  const std::string& path = sources.files.credentials;
  if (path.empty()) return Login{};
  const Result<Credentials> file = read_credentials_file(path);
  if (!file.ok()) return file.status();
  Login login{.ca_pem = file->ca_pem, .token = file->token, .nodes = file->nodes};
  const bool is_all = sources.files.ca.empty() && sources.files.token_file.empty() && sources.token.empty();
  std::error_code ignored;
  if (is_all && std::filesystem::is_regular_file(path, ignored)) login.credentials_file = path;
  return login;
}

Result<Login> login_from_files(const LoginSources& sources) {
  Result<Login> login = login_from_credentials(sources);
  if (!login.ok()) return login;
  if (!sources.files.ca.empty()) {
    Result<std::string> ca = read_ca_file(sources.files.ca);
    if (!ca.ok()) return ca.status();
    login->ca_pem = *std::move(ca);
  }
  if (!sources.files.token_file.empty()) {
    Result<std::string> token = read_token_file(sources.files.token_file);
    if (!token.ok()) return token.status();
    login->token = *std::move(token);
  } else if (!sources.token.empty()) {
    Result<std::string> token = parse_token(sources.token);
    if (!token.ok()) return invalid_argument("RINGKV_TOKEN: " + token.status().message());
    login->token = *std::move(token);
  }
  if (login->token.empty() || !login->ca_pem.empty()) return login;
  return invalid_argument(sources.token_place +
                          " needs --ca or RINGKV_CA too, because a token is never sent without TLS");
}

}  // namespace

ClientOptions Login::options_for(const std::vector<std::string>& addresses) const {
  ClientOptions options{.nodes = addresses, .data_directory = data_directory};
  // With the file's name, the client follows a CA rotation. But it would replace the default address with the
  // file's nodes, although the user has asked for that address.
  const bool would_be_replaced = addresses == ClientOptions().nodes && addresses != nodes;
  if (!credentials_file.empty() && !would_be_replaced) {
    options.credentials_file = credentials_file;
  } else {
    options.ca_pem = ca_pem;
    options.token = token;
  }
  return options;
}

Result<Login> read_login(const LoginFlags& flags, const Variables& variables) {
  LoginSources sources = login_sources(flags, variables);
  LoginFlags& files = sources.files;
  for (std::string* path : {&files.credentials, &files.ca, &files.token_file, &files.data}) {
    Result<std::string> expanded = expand_home(*path);
    if (!expanded.ok()) return expanded.status();
    *path = *std::move(expanded);
  }
  if (files.data.empty()) return login_from_files(sources);
  if (!files.credentials.empty() || !files.ca.empty() || !files.token_file.empty())
    return invalid_argument(
        "--data logs in with the node's own key; leave out --credentials, --ca and --token-file");
  return Login{.data_directory = files.data};
}

}  // namespace ringkv::tools
