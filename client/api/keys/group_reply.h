// Turns a node's reply to the watch of a group into its result.
#pragma once

#include "base/requests/client_message.h"
#include "ringkv/group_watch.h"

namespace ringkv {

Result<GroupChanges> group_changes_from(ClientReply reply);

}  // namespace ringkv
