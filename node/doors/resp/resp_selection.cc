#include "node/doors/resp/resp_selection.h"

#include <optional>
#include <utility>

namespace ringkv {
namespace {

// Returns nothing if the principal may use no bucket, or more than one.
std::optional<std::string> only_bucket_of(const Principal& principal) {
  // No bucket can have this name, so only a role for all buckets matches it.
  if (principal.has(Role::kRead, "*")) return std::nullopt;
  std::optional<std::string> only;
  for (const Grant& grant : principal.grants) {
    if (!grant.bucket) continue;
    if (only && only != grant.bucket) return std::nullopt;
    only = grant.bucket;
  }
  return only;
}

}  // namespace

void RespSelection::select(std::string bucket) {
  bucket_ = std::move(bucket);
  status_ = {};
  follows_token_ = false;
}

void RespSelection::on_select_failed() {
  status_ =
      invalid_argument("this connection has no bucket, because its last SELECT failed: send SELECT again");
  follows_token_ = false;
}

void RespSelection::on_login(const Principal& principal) {
  if (!follows_token_) return;
  bucket_ = only_bucket_of(principal).value_or("");
  status_ = {};
}

void RespSelection::on_first_login_failed() {
  if (!follows_token_) return;
  status_ =
      invalid_argument("this connection has no bucket, because its AUTH failed: send AUTH again, or SELECT");
}

}  // namespace ringkv
