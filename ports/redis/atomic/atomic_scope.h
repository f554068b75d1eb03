// Decides whether a command or a transaction of the Redis port becomes an atomic write.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <utility>

#include "ports/redis/resp_command.h"
#include "ports/redis/resp_session.h"
#include "ringkv/status.h"

namespace ringkv {

class AtomicScope {
 public:
  void add_key(const std::string& bucket, const std::string& key);
  void add(const RespCall& call, const RespSession& session);

  bool is_possible() const { return is_possible_; }
  // One key needs no atomic write, because its commands are one update.
  bool is_atomic_write() const { return is_possible_ && (keys_.size() > 1 || needs_copies_); }
  size_t held_bytes() const { return key_bytes_; }

 private:
  std::set<std::pair<std::string, std::string>> keys_;  // pairs of bucket and key
  size_t key_bytes_ = 0;
  size_t argument_bytes_ = 0;
  bool needs_copies_ = false;
  bool is_possible_ = true;
};

// True if what the command does to one key can depend on another.
bool resp_needs_copies(const RespCall& call);
// Returns true if a command outside a transaction must run as an atomic write.
bool resp_is_atomic_write(const RespCall& call, const RespSession& session);
// Fails if the port refuses the command when it is not part of an atomic write.
Status resp_check_key_by_key(const RespCall& call, const RespSession& session);

}  // namespace ringkv
