// Makes the files from which equal nodes found a cluster with TLS (docs/security.md). These calls need no
// cluster. Whoever has cluster.secret can become a member.
#pragma once

#include <string>

#include "ringkv/status.h"

#pragma GCC visibility push(default)
namespace ringkv {

// Writes cluster.secret, ca.crt, admin.token, monitor.token and backup.token into the directory, which it
// creates if it is missing. Only their owner may read them. INVALID_ARGUMENT if one of them exists.
Status create_cluster_secret(const std::string& directory);

// Adds a new CA to cluster.secret and ca.crt, as the first step of a rotation. A secret holds at most four.
Status append_to_cluster_secret(const std::string& directory);

// Removes all CAs but the newest from those two files. Call it once the rotation has finished.
Status prune_cluster_secret(const std::string& directory);

}  // namespace ringkv
#pragma GCC visibility pop
