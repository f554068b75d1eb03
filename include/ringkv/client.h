// The same calls to nodes in other processes.
//
//   auto client = ringkv::Client::connect({.nodes = {"127.0.0.1:7401"}});
//   auto value = (*client)->get("greeting");
//
// One client serves any number of threads over pipelined connections. It learns the ring and the members'
// addresses from the node that it reaches first, and sends each request to an owner of its key. What is safe
// to repeat it repeats within the deadline, elsewhere when a node is gone; a write whose outcome is unknown
// it repeats only with its operation id. A get whose node stalls is asked of another owner too.
//
// Writes of one key by one client follow each other, in order of their calls, and each knows the ones before
// it: a put without a context replaces what this client has written or read of the key, through whichever
// node it goes. That is remembered for the 65,536 keys used last, at most 16 MiB of contexts; a blind put of
// another key may leave a sibling of the client's own earlier write, if its node hasn't heard of that one.
//
// A callback may be slow. Other answers wait meanwhile, and the node keeps the connection unless unread
// answers exceed its limits: 128 MiB for one connection, or 256 MiB for all. A large put that is half sent
// stalls too; after 10 s the node gives it up, and the client sends it again.
//
// After fork(), a Client works only in the parent. In the child its calls fail at once with FORBIDDEN, node()
// and owners_of() are empty, pending callbacks never run, and its sockets are closed. Destroying it there is
// safe and does nothing. The child can connect a Client of its own. A child that was forked inside a callback
// must call exec() or exit, and must not return from the callback.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/atomic.h"
#include "ringkv/bucket.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

struct ClientOptions {
  std::vector<std::string> nodes = {"127.0.0.1:7401"};  // HOST:PORT; the first that answers serves
  std::chrono::milliseconds connect_timeout{1000};      // for each of them
  uint32_t requests_max =
      10'000;                // under way at once, behind another write of their key too; more: OVERLOADED
  uint32_t connections = 1;  // to each node
  // False: asks only the given nodes, one at a time, and lets them forward: where no others can be reached
  // from here, or to see the cluster through one node's eyes.
  bool route = true;
  // A connection takes requests until so many are under way on it, then the one with the fewest does: what is
  // asked together leaves in one packet.
  uint32_t pipeline_depth = 16;

  // ---- For a cluster with TLS (docs/security.md). Give at most one of these three ways.

  // A JSON file with `nodes`, `ca` and `token`, as `kvctl token create --out` writes it. Its nodes are used
  // if `nodes` above is empty or has its default.
  std::string credentials_file = {};

  // The certificates to trust, as PEM text. With them the client speaks only TLS, and checks each node's
  // chain and host name.
  std::string ca_pem = {};
  std::string token = {};  // It needs `ca_pem`, because a token is never sent in plain.

  // The data directory of a node that runs on this machine. The client talks only to that node, as an
  // administrator. It uses the socket of a shared store, or else the client port with the node's own key.
  // `nodes` is ignored.
  std::string data_directory = {};

  // The gets of a hot key go to its less loaded owners (docs/hot-keys.md). False: always to its first owner.
  bool spread_gets = true;

  // The client's site (docs/sites.md). It sends its requests to that site's nodes, and no other site serves
  // its local requests. Empty: the site of the first node that answers. A later rename doesn't disturb the
  // client.
  std::string site = {};
};

class Client : public Store {
 public:
  // UNAVAILABLE when no node answers, naming them. FORBIDDEN when the nodes that answer belong to different
  // clusters, naming those. A client never uses a node of another cluster than its first.
  //
  // The tag keeps a program that was compiled for 0.2 or earlier from running with this library's structs.
  [[gnu::abi_tag("versioned")]] static Result<std::unique_ptr<Client>> connect(const ClientOptions& options);

  // The given node that serves now what isn't about one key, as HOST:PORT.
  virtual std::string node() const = 0;

  // The names of the members that own a key, in preference order, by the ring that this client knows now;
  // empty: it knows none.
  virtual std::vector<std::string> owners_of(std::string_view key, std::string_view bucket = "") const = 0;
};

}  // namespace ringkv
#pragma GCC visibility pop
