// One entry of the audit log. It must never hold a secret or a value.
#pragma once

#include <functional>
#include <string>

namespace ringkv {

struct AuditEvent {
  std::string who;   // the name of a token or of a node
  std::string from;  // an address; empty: not over the network
  std::string door;  // "client", "http" or "peer"; empty: not through a port
  std::string action;
  std::string target;
  std::string outcome;      // "ok", or the name of a status code, a colon and the message
  bool is_refusal = false;  // Repeats from one address are counted, and share one line a second.
};

// Called on the loop thread.
using Audit = std::function<void(AuditEvent)>;

}  // namespace ringkv
