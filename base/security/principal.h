// Who makes a request, and what they may do.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/listeners.h"
#include "base/environment/transport.h"
#include "ringkv/status.h"

namespace ringkv {

enum class Role : uint8_t {
  kNone,     // what every caller may do
  kRead,     // read keys and values
  kWrite,    // read, put and delete
  kMonitor,  // see the state of the cluster, but no key or value
  kAdmin,    // everything
};

constexpr std::string_view name_of(Role role) {
  switch (role) {
    case Role::kNone:
      return "none";
    case Role::kRead:
      return "read";
    case Role::kWrite:
      return "write";
    case Role::kMonitor:
      return "monitor";
    case Role::kAdmin:
      return "admin";
  }
  return "unknown";
}

// One role of an API token.
struct Grant {
  Role role = Role::kNone;
  // Only for kRead and kWrite. Nothing means all buckets, and an empty name is the default bucket.
  std::optional<std::string> bucket = {};

  friend bool operator==(const Grant&, const Grant&) = default;
};

// Reads "read", "read:BUCKET", "read:*", the same with "write", "monitor" and "admin".
Result<Grant> grant_from(std::string_view text);
std::string to_text(const Grant& grant);

struct Principal {
  std::string name;
  Role role = Role::kNone;         // for all buckets
  std::vector<Grant> grants = {};  // in addition
  uint64_t token = 0;              // the id of its API token; zero: it has none

  // For kRead and kWrite, this asks whether it has the role for at least one bucket.
  bool has(Role needed) const;
  bool has(Role needed, std::string_view bucket) const;
};

struct Caller {
  Principal principal;
  Address from;                   // empty: not over the network
  ListenerId door = kNoListener;  // the port that the request came through
  bool encrypted = false;         // its connection
  bool anonymous = false;         // It has proved neither a token nor a member's key.
};

// Unless the cluster requires tokens, whoever reaches a port may do everything.
inline Caller anonymous_caller(const Address& from, ListenerId door = kClientListener.id) {
  return {.principal = {"anonymous", Role::kAdmin}, .from = from, .door = door, .anonymous = true};
}
// The program that embeds the node.
inline Caller this_process() { return {{"this process", Role::kAdmin}, {}}; }
// Another member forwards a request. It has checked the original caller.
inline Caller forwarding_member() { return {{"another member", Role::kAdmin}, {}}; }

}  // namespace ringkv
