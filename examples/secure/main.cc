// Two peers that require TLS, and a client that may only read. Usage: secure EMPTY_DATA_DIRECTORY
#include <ringkv/admin.h>
#include <ringkv/client.h>
#include <ringkv/db.h>

#include <cstdlib>
#include <iostream>
#include <string>
#include <utility>

namespace {

template <class T>
T checked(ringkv::Result<T> result) {
  if (result.ok()) return *std::move(result);
  std::cerr << result.status().to_string() << '\n';
  std::_Exit(1);
}

ringkv::Options peer_options(const std::string& directory, const std::string& name) {
  return {.data_directory = directory + "/" + name,
          .name = name,
          .peer_address = "127.0.0.1:0",
          .client_address = "127.0.0.1:0"};
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: secure EMPTY_DATA_DIRECTORY\n";
    return 2;
  }
  // The founder makes the cluster's CA.
  ringkv::Options founding = peer_options(argv[1], "n1");
  founding.bootstrap = true;
  founding.tls = true;
  const auto founder = checked(ringkv::Db::open(founding));

  // Calls inside a peer's own process need no token.
  ringkv::Admin admin(*founder);
  const ringkv::NewToken reader = checked(admin.create_token("reader", {"read"}));

  // A join token is all that another peer needs.
  ringkv::Options joining = peer_options(argv[1], "n2");
  joining.join = {founder->peer_address()};
  joining.join_token = checked(admin.create_join_token()).token;
  const auto joiner = checked(ringkv::Db::open(joining));

  // Two peers are a majority of the three copies, so the new cluster now serves keys.
  checked(founder->put("greeting", "hello"));

  const auto client = checked(
      ringkv::Client::connect({.nodes = reader.nodes, .ca_pem = reader.ca_pem, .token = reader.token}));
  for (const std::string& value : checked(client->get("greeting")).values) std::cout << value << '\n';

  const ringkv::Status refused = client->put("greeting", "changed").status();
  std::cout << refused.to_string() << '\n';
  return refused.code() == ringkv::StatusCode::kForbidden ? 0 : 1;
}
