#include "base/security/principal.h"

#include <algorithm>

#include "base/ring/ring_description.h"
#include "base/text.h"

namespace ringkv {
namespace {

bool role_includes(Role held, Role needed) {
  return needed == Role::kNone || held == needed || held == Role::kAdmin ||
         (held == Role::kWrite && needed == Role::kRead);
}

}  // namespace

Result<Grant> grant_from(std::string_view text) {
  for (const Role role : {Role::kMonitor, Role::kAdmin}) {
    if (text == name_of(role)) return Grant{role};
  }
  const size_t colon = text.find(':');
  for (const Role role : {Role::kRead, Role::kWrite}) {
    if (text.substr(0, colon) != name_of(role)) continue;
    if (colon == std::string_view::npos) return Grant{role, ""};
    const std::string_view bucket = text.substr(colon + 1);
    if (bucket == "*") return Grant{role};
    if (const Status named = check_name("bucket", bucket); !named.ok())
      return invalid_argument(cat("role ", display_key(text), ": ", named.message()));
    return Grant{role, std::string(bucket)};
  }
  return invalid_argument(
      cat("there is no role ", display_key(text),
          ": use read, read:BUCKET, read:*, write, write:BUCKET, write:*, monitor or admin"));
}

std::string to_text(const Grant& grant) {
  std::string text(name_of(grant.role));
  if (grant.role != Role::kRead && grant.role != Role::kWrite) return text;
  if (!grant.bucket) return text + ":*";
  return grant.bucket->empty() ? text : text + ":" + *grant.bucket;
}

bool Principal::has(Role needed) const {
  return role_includes(role, needed) ||
         std::any_of(grants.begin(), grants.end(),
                     [needed](const Grant& grant) { return role_includes(grant.role, needed); });
}

bool Principal::has(Role needed, std::string_view bucket) const {
  return role_includes(role, needed) || std::any_of(grants.begin(), grants.end(), [&](const Grant& grant) {
           return role_includes(grant.role, needed) && (!grant.bucket || *grant.bucket == bucket);
         });
}

}  // namespace ringkv
