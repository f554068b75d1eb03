// Who makes a request, and what they may do.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/listeners.h"
#include "base/transport.h"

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

struct Principal {
  std::string name;
  Role role = Role::kNone;

  bool has(Role needed) const {
    return needed == Role::kNone || role == needed || role == Role::kAdmin ||
           (role == Role::kWrite && needed == Role::kRead);
  }
};

struct Caller {
  Principal principal;
  Address from;                   // empty: not over the network
  ListenerId door = kNoListener;  // the port that the request came through
};

// Nobody is authenticated, so whoever reaches a port may do everything.
inline Caller anonymous_caller(const Address& from, ListenerId door = kClientListener.id) {
  return {{"anonymous", Role::kAdmin}, from, door};
}
// The program that embeds the node.
inline Caller this_process() { return {{"this process", Role::kAdmin}, {}}; }
// Another member forwards a request. It has checked the original caller.
inline Caller forwarding_member() { return {{"another member", Role::kAdmin}, {}}; }

}  // namespace ringkv
