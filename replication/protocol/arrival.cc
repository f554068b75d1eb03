#include "replication/protocol/arrival.h"

#include <utility>

namespace ringkv {

ClientReply refusal(Status status) {
  ClientReply reply;
  reply.status = std::move(status);
  return reply;
}

Conflict conflict_of(const BucketDescription& bucket) {
  return bucket.conflict == BucketConflict::kSiblings ? Conflict::kSiblings : Conflict::kLastWriterWins;
}

}  // namespace ringkv
