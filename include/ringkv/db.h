// A full peer inside this process.
//
//   auto db = ringkv::Db::open({.data_directory = "data", .bootstrap = true, .replicas = 1});
//   if (!db.ok()) …
//   (void)(*db)->put("greeting", "hello");
//
// It has threads of its own and installs no signal handlers, changes no locale, never exits and writes to no
// stream.
//
// exit() closes every Db that is still open, before the destructors of the program's globals run. Calls from
// those destructors fail with StatusReason::kStoreClosed. Statics that were completed after the first
// Db::open are destroyed earlier, and can still use their Db.
//
// After fork(), a Db works only in the parent. In the child:
//   - Its calls and close() fail at once with FORBIDDEN, epoch() is 0, and pending callbacks never run.
//     Destroying it is safe and does nothing.
//   - Its directory lock and its sockets are closed, so the parent can close the Db and open it again.
//     Its data files stay open, and deleted ones keep their disk space, until the child calls exec() or ends.
//   - Db::open fails with FORBIDDEN if the parent ran a node at the fork. Client::connect works, and so does
//     Options::shared while another process runs the node. Once every Db is closed, no thread of a node
//     remains, and a later child can open any store.
//   - If the parent ran a node at the fork, exit() keeps its exit code and flushes stdio and std::cout.
//     It skips the atexit handlers and static destructors that were registered before the parent's first
//     Db::open returned.
// A child that was forked inside a callback must call exec() or exit, and must not return from the callback.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "ringkv/atomic.h"
#include "ringkv/bucket.h"
#include "ringkv/options.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

inline constexpr std::chrono::milliseconds kLeaveTimeoutDefault = std::chrono::minutes(10);

class Db : public Store {
 public:
  // Waits until it serves. Wrong options: INVALID_ARGUMENT; a directory in use: FORBIDDEN; and so on, naming
  // what to do.
  //
  // The tag keeps a program that was compiled for 0.2 or earlier from running with this library's structs.
  [[gnu::abi_tag("versioned")]] static Result<std::unique_ptr<Db>> open(const Options& options);

  virtual const std::string& name() const = 0;
  virtual std::string peer_address() const = 0;  // as advertised, with the real port; empty without that door
  virtual std::string client_address() const = 0;  // the same
  virtual uint64_t epoch() const = 0;

  // Finishes what was accepted, refuses what comes, flushes and closes. Not OK: something was not flushed;
  // what was acknowledged as synced is on disk all the same. Of two calls both wait, and say the same. The
  // destructor closes too.
  virtual Status close() = 0;

  // Hands this peer's data to the other members, and takes it out of the cluster for good. It serves until
  // the data has moved, finishes the requests that it has accepted, and refuses later ones with
  // StatusReason::kNodeLeft. Close it afterwards; its directory is then of no use. Peers that call this at
  // the same time leave one after another, and each call succeeds once its peer has left.
  //
  // FORBIDDEN: fewer members than copies of a key would remain, so the peer stays.
  // UNAVAILABLE: the timeout has passed. A leave that has begun goes on, and another call waits for it.
  Status leave(std::chrono::milliseconds timeout = kLeaveTimeoutDefault);

  // Where HTTP is served, with the real port. Empty if it is not.
  virtual std::string http_address() const { return {}; }

  // Reads the files of Options::tls_cert, tls_key and tls_ca again, and reopens the audit log. Connections
  // stay open. An error names the file and its fault, and the old files then stay in use.
  virtual Status reload_tls() { return {}; }

  // Where Redis clients are served, with the real port. Empty if they are not.
  virtual std::string resp_address() const { return {}; }
};

}  // namespace ringkv
#pragma GCC visibility pop
