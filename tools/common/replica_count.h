// The value of --r or --w. It is a number, or a word whose number depends on the cluster.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "ringkv/admin.h"
#include "ringkv/client.h"
#include "ringkv/status.h"

namespace ringkv::tools {

inline constexpr uint32_t kReplicaCountMax = 1000;  // A ring has at most this many members.

// These stand for the words until one of the functions below replaces them.
inline constexpr uint32_t kAllReplicas = UINT32_MAX;
inline constexpr uint32_t kQuorumOfReplicas = UINT32_MAX - 1;

// Returns the number for one request. The words refer to the copies that a key has now in the request's
// scope, which are fewer than N in a small cluster. The node is asked only if `typed` is a word.
Result<uint32_t> replicas_for_request(Client& client, uint32_t typed, const std::string& bucket,
                                      std::optional<Scope> scope,
                                      std::chrono::milliseconds timeout = kRequestTimeoutDefault);

// Returns the number to store in a bucket: 0 for "quorum", and N for "all". In a local bucket, "all" is the
// number of copies in the site that has the fewest. Without `scope`, the bucket's present one counts.
Result<uint32_t> replicas_for_bucket(Admin& admin, uint32_t typed, const std::string& bucket,
                                     std::optional<Scope> scope);

}  // namespace ringkv::tools
