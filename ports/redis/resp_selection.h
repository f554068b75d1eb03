// The bucket that a connection to the Redis port acts on.
//
// Redis never fails a SELECT of a valid database, so most clients ignore its error and carry on. A connection
// whose SELECT has failed therefore has no bucket, rather than the one that it had before.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/security/principal.h"
#include "ringkv/status.h"

namespace ringkv {

// Reads a client name of the form bucket=NAME.
std::optional<std::string_view> bucket_of_client_name(std::string_view name);

class RespSelection {
 public:
  // Fails while the connection has no bucket. A command on keys must then not run.
  const Status& status() const { return status_; }
  // The bucket may not exist. The node checks that for each request.
  const std::string& bucket() const { return bucket_; }

  void select(std::string bucket);
  // Database 0 is the bucket of the client name, else that of the token, else the default bucket. Some
  // clients send SELECT 0 by themselves. This fails if the name was invalid or the login has failed.
  Status select_database_zero();
  void on_select_failed();
  // The client name bucket=NAME selects that bucket, even if it doesn't exist. An invalid NAME leaves the
  // connection without a bucket.
  void on_client_name(std::string_view name);
  // Returns the bucket that a new connection with the same client name and token would use.
  const std::string& bucket_after_reconnect() const { return named_bucket_ ? *named_bucket_ : token_bucket_; }

  // Until its first SELECT, a connection uses the only bucket of its token, or else the default bucket.
  void on_login(const Principal& principal);
  // Leaves the connection without a bucket, unless it has selected one. If tokens are optional, the client
  // can continue after a failed login, but it may expect to be in the token's bucket.
  void on_first_login_failed();

 private:
  std::string bucket_;
  std::optional<std::string> named_bucket_;
  std::string token_bucket_;
  Status status_;
  Status name_status_;
  Status login_status_;
  bool follows_token_ = true;
};

}  // namespace ringkv
