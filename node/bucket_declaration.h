// Programs declare their buckets at each start. A declaration that changes nothing needs only a role on its
// bucket, and no majority. This function is pure.
#pragma once

#include <optional>

#include "base/requests/client_message.h"
#include "base/ring/ring_description.h"
#include "base/security/principal.h"

namespace ringkv {

// Returns the answer if the request declares a bucket that the caller may read, and `ring` shows that it
// would change nothing. Returns nothing for an administrator, whose request goes to the voters.
std::optional<Status> answer_to_declaration(const Principal& principal, const ClientRequest& request,
                                            const RingDescription& ring);

}  // namespace ringkv
