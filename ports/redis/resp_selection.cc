#include "ports/redis/resp_selection.h"

#include <optional>
#include <utility>

#include "base/ring/ring_description.h"
#include "base/text.h"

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

std::optional<std::string_view> bucket_of_client_name(std::string_view name) {
  constexpr std::string_view kPrefix = "bucket=";
  if (!name.starts_with(kPrefix)) return std::nullopt;
  return name.substr(kPrefix.size());
}

void RespSelection::on_client_name(std::string_view name) {
  named_bucket_.reset();
  name_status_ = {};
  const std::optional<std::string_view> bucket = bucket_of_client_name(name);
  if (!bucket) return;
  if (const Status status = check_name("bucket", *bucket); !status.ok()) {
    status_ = name_status_ = invalid_argument(
        cat("this connection has no bucket, because of its client name: ", status.message()));
    follows_token_ = false;
    return;
  }
  named_bucket_ = *bucket;
  select(*named_bucket_);
}

void RespSelection::select(std::string bucket) {
  bucket_ = std::move(bucket);
  status_ = {};
  follows_token_ = false;
}

Status RespSelection::select_database_zero() {
  bucket_ = bucket_after_reconnect();
  follows_token_ = !named_bucket_ && name_status_.ok();
  status_ = follows_token_ ? login_status_ : name_status_;
  return status_;
}

void RespSelection::on_select_failed() {
  status_ =
      invalid_argument("this connection has no bucket, because its last SELECT failed: send SELECT again");
  follows_token_ = false;
}

void RespSelection::on_login(const Principal& principal) {
  token_bucket_ = only_bucket_of(principal).value_or("");
  login_status_ = {};
  if (!follows_token_) return;
  bucket_ = token_bucket_;
  status_ = {};
}

void RespSelection::on_first_login_failed() {
  login_status_ = invalid_argument(
      "this connection has no bucket, because its AUTH failed: send a valid token, or connect without one");
  if (follows_token_) status_ = login_status_;
}

}  // namespace ringkv
