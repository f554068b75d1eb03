// Describes a request for the audit log. The description never includes a value or a secret. These functions
// are pure.
#pragma once

#include <string>

#include "base/requests/client_message.h"

namespace ringkv {

struct AuditSubject {
  std::string action = {};
  std::string target = {};  // a bucket, BUCKET/KEY, a member, or a token's name or id
  std::string detail = {};  // the settings of a change
};

// True for the first page of a scan with values.
bool begins_dump(const ClientRequest& request);

// Without `with_keys`, the target of a read or a write is only its bucket.
AuditSubject audit_subject(const ClientRequest& request, bool with_keys);

}  // namespace ringkv
