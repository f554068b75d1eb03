// The row that describes a kind of request. Each request has one, as its member `kTraits`.
//
// An administrative request also lists its fields, in a static function `fields(self, field)` that calls
// `field(member, reports::Field)` for each. Its codec (wire/client/admin_codec.h) and its HTTP route
// (ports/http/admin/command_routes.h) follow from the row and the fields.
// Released programs rely on the numbers and the names, so neither may ever change or be reused.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/requests/field.h"
#include "base/security/principal.h"

namespace ringkv {

// What happens if the request is served twice.
enum class Effect : uint8_t {
  kRead,        // nothing: it changes nothing
  kRepeatable,  // it changes something, but a second time does no harm
  kWrite,       // its operation id makes it apply once
  kChange,      // it may apply twice, so nobody repeats it without asking the user
};

enum class ServedBy : uint8_t { kCoordinator, kConvergence, kAdmin, kWatches };

enum class Forwarding : uint8_t {
  kNever,
  kToOwner,      // a node that doesn't own the key forwards the request to an owner
  kToNamedNode,  // if the request names another member; see target_of()
};

// What the request's field of the message ClientRequest (wire/client/wire.proto) holds.
enum class WireContent : uint8_t {
  kFields,     // a message with the request's fields
  kOnlyField,  // the value of its only field
  kNode,       // a message whose field 1 is the request's member `node`
  kTrue,
};

// How an administrative request travels. The numbers are those of fields of ClientRequest.
struct WireForm {
  uint32_t field = 0;
  WireContent content = WireContent::kFields;
  // If it is not zero, the request's member `node` travels in this further field, as with WireContent::kNode.
  // Nodes of release 0.8.0 demand that for some requests. A new request lists `node` among its fields
  // instead.
  uint32_t node_field = 0;
};

struct RequestTraits {
  std::string_view name;
  Effect effect = Effect::kChange;
  Role role = Role::kAdmin;
  ServedBy served_by = ServedBy::kAdmin;
  Forwarding forwarding = Forwarding::kNever;
  WireForm wire = {};  // The requests that read and write keys have codecs of their own.
  // Such as "POST /v1/purge". If the request names a type `Report`, the route sends it to each member in
  // turn. Otherwise the route makes one change. Any other route is written by hand.
  std::string_view route = {};
};

// A request may have no list of fields.
template <class Request>
void each_request_field(Request& request, const auto& visit) {
  if constexpr (requires { Request::fields(request, visit); }) Request::fields(request, visit);
}

}  // namespace ringkv
