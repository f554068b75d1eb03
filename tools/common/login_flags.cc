#include "tools/common/login_flags.h"

#include "tools/common/environment.h"

namespace ringkv::tools {

void add_login_flags(CLI::App& app, LoginFlags& target) {
  const auto add_path = [&app](const std::string& name, std::string& path, const std::string& help) {
    // An unset shell variable must not silently select another login.
    const auto take = [name, &path](const std::string& text) {
      if (text.empty()) throw CLI::ValidationError(name, "the path is empty");
      path = text;
    };
    return app.add_option_function<std::string>(name, take, help)->type_name("FILE");
  };
  add_path("--credentials", target.credentials,
           "Use TLS and log in with this file, which `kvctl token create --out` writes. Its nodes are used "
           "unless --node or RINGKV_NODE names others (default: $RINGKV_CREDENTIALS)");
  add_path("--ca", target.ca, "Use TLS and trust the certificates in this PEM file (default: $RINGKV_CA)");
  add_path("--token-file", target.token_file,
           "Log in with the API token in this file (default: the token in $RINGKV_TOKEN, or else the file "
           "$RINGKV_TOKEN_FILE)");
  add_path("--data", target.data,
           "Talk to the node that runs in this data directory as admin, through the socket of a shared store "
           "or else the client port")
      ->type_name("DIR");
}

Result<Login> given_login(const CLI::App& app, const LoginFlags& flags, std::vector<std::string>& nodes) {
  const Variables variables = ringkv_variables();
  // CLI11 counts a value from the environment like a flag.
  const std::vector<std::string>& given = app.get_option("--node")->results();
  const auto variable = variables.find("RINGKV_NODE");
  const bool has_node_flag =
      !given.empty() && (variable == variables.end() || variable->second != given.back());
  if (!flags.data.empty() && has_node_flag)
    return invalid_argument("--data finds its node by itself; leave out --node");
  Result<Login> login = read_login(flags, variables);
  if (login.ok() && given.empty() && !login->nodes.empty()) nodes = login->nodes;
  return login;
}

}  // namespace ringkv::tools
