// The row that describes a kind of request. Each request has one, as its member `kTraits`.
//
// An administrative request also lists its fields, in a static function `fields(self, field)` that calls
// `field(member, reports::Field)` for each. Its codec (wire/client/admin_codec.h), its error for older
// releases and its HTTP route (ports/http/admin/command_routes.h) follow from the row and the fields.
// Released programs rely on the numbers and the names, so neither may ever change or be reused.
#pragma once

#include <cstdint>
#include <string>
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

// A node closes the connection on a request that it doesn't know. So a newer request comes with a harmless
// older one, which an older release answers instead. The values are the fields of those older requests.
enum class ComesWith : uint8_t {
  kNothing = 0,
  kRouting = 13,  // It needs no role.
  kHints = 15,    // These two carry the request's member `node`, so that older members forward the request.
  kPurge = 18,
};

// How an administrative request travels.
struct WireForm {
  uint32_t field = 0;
  WireContent content = WireContent::kFields;
  ComesWith comes_with = ComesWith::kNothing;
  std::string_view since = {};  // the first release that knows the field, if it comes with another
  std::string_view lack = {};   // It continues "a release before SINCE, which ".

  // Returns words such as "a release before 0.5.0, which has no indexes".
  std::string older_release() const {
    return "a release before " + std::string(since) + ", which " + std::string(lack);
  }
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
