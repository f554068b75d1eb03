// An owner answers a get that names its reads with their results, instead of with the values
// (docs/internals/typed-values.md#partial-reads).
#pragma once

#include "replication/protocol/messages.h"

namespace ringkv {

// Turns a reply that has the whole record into an excerpt. It stays as it is if the reads fail, if their
// results are too large, or if the asker needs the record itself.
void make_excerpt(const ReplicaGet& get, ReplicaGetReply& reply);

}  // namespace ringkv
