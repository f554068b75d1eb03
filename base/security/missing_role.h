// The refusal of a caller that lacks a role. All ports use the same words.
#pragma once

#include <optional>
#include <string_view>

#include "base/security/principal.h"
#include "base/text.h"
#include "ringkv/status.h"

namespace ringkv {

// `bucket` is given for the roles read and write. An empty name is the default bucket.
inline Status missing_role(std::string_view action, const Principal& principal, Role role,
                           std::optional<std::string_view> bucket) {
  const std::string scope = !bucket           ? ""
                            : bucket->empty() ? " for the default bucket"
                                              : " for bucket " + display_key(*bucket);
  return forbidden(cat(action, " needs the role ", name_of(role), scope, ", which ",
                       display_key(principal.name), " doesn't have"));
}

}  // namespace ringkv
