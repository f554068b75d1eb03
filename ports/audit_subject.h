// Describes a request for the audit log. The description never includes a value or a secret. These functions
// are pure.
#pragma once

#include <string>
#include <vector>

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

// Returns one subject for each key of a load's bulk import, as if the keys had come singly. It returns none
// for any other request, which includes a restore's bulk import.
std::vector<AuditSubject> audit_subjects_of_load(const ClientRequest& request);

}  // namespace ringkv
