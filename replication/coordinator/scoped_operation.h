// An operation id together with the API token that it was sent with. Clients choose their ids themselves, so
// an id counts only within one token. Otherwise a client could make another's put look like a retry.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include "base/ids.h"
#include "base/requests/data_requests.h"

namespace ringkv {

struct ScopedOperation {
  ScopedOperation() = default;
  // An id alone converts to an operation without a token.
  ScopedOperation(OperationId operation, uint64_t token_id = 0) : id(operation), api_token(token_id) {}
  ScopedOperation(uint64_t client, uint64_t sequence) : id{client, sequence} {}

  // Returns the id that the put's version carries. A record has no room for the token, so it is mixed into
  // the upper half of the client's id. A client that forges such an id needs write access to the same key,
  // and so gains nothing.
  OperationId stored() const { return id ? OperationId{id.client ^ (api_token << 32), id.sequence} : id; }

  friend bool operator==(const ScopedOperation&, const ScopedOperation&) = default;

  OperationId id;
  uint64_t api_token = 0;  // the token's id, or zero if there is no token
};

inline ScopedOperation scoped_operation(const ClientPut& put) { return {put.operation, put.token}; }

}  // namespace ringkv

template <>
struct std::hash<ringkv::ScopedOperation> {
  size_t operator()(const ringkv::ScopedOperation& operation) const noexcept {
    return std::hash<ringkv::OperationId>()(operation.stored());
  }
};
