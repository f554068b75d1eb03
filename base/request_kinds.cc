#include "base/request_kinds.h"

#include <type_traits>
#include <variant>

#include "base/text.h"

namespace ringkv {

RequestTraits traits_of(const ClientRequest& request) {
  RequestTraits traits =
      std::visit([]<class Request>(const Request&) { return kTraitsOf<Request>; }, request.body);
  if (const auto* force = std::get_if<ClientForceRing>(&request.body); force != nullptr && !force->apply)
    traits.effect = Effect::kRead;
  if (const auto* stats = std::get_if<ClientStatistics>(&request.body);
      stats != nullptr && stats->reset_latencies) {
    traits.effect = Effect::kRepeatable;
    traits.role = Role::kAdmin;
  }
  return traits;
}

const std::string* target_of(const ClientRequest& request) {
  return std::visit(
      []<class Request>(const Request& body) -> const std::string* {
        if constexpr (kTraitsOf<Request>.forwarding != Forwarding::kToNamedNode) {
          return nullptr;
        } else if constexpr (std::is_same_v<Request, ClientFault>) {
          return body.kind == ClientFault::Kind::kClock ? &body.peer : nullptr;
        } else {
          return body.node.empty() ? nullptr : &body.node;
        }
      },
      request.body);
}

Status check_permitted(const Principal& principal, const ClientRequest& request) {
  if (principal.has(Role::kAdmin)) return {};
  const RequestTraits traits = traits_of(request);
  if (principal.has(traits.role)) return {};
  return forbidden(cat(traits.name, " needs the role ", name_of(traits.role), ", which ",
                       display_key(principal.name), " doesn't have"));
}

}  // namespace ringkv
