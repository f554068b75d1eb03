// A peer in this process: a Node on the real loop, disk and network.
#pragma once

#include <functional>
#include <memory>

#include "base/requests/client_message.h"
#include "ringkv/db.h"

namespace ringkv {

// The options must have passed check_db_options() and with_implied_options(). With `shared`, the peer also
// listens on its directory's socket, and the caller must close it at exit.
Result<std::unique_ptr<Db>> open_peer(const Options& given);

// Gives a get of a shared store to its peer in this process, which came from open_peer(). Returns false, and
// moves nothing, if the get must go through the socket. That is so if the audit log needs its caller, or if
// the cluster has other members, because the client's next put may then need the context of this get.
bool submit_own_get(Db& peer, ClientRequest& request, std::function<void(ClientReply)>& done);

}  // namespace ringkv
