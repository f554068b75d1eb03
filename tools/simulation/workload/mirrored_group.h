// The keys that a client has from the answers to its watch of a group. The caller makes the requests.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "base/requests/client_message.h"
#include "client/api/keys/group_reply.h"

namespace ringkv::simulation {

class MirroredGroup {
 public:
  MirroredGroup(std::string bucket, std::string prefix)
      : group_{.bucket = std::move(bucket), .prefix = std::move(prefix)} {}

  ClientWaitingScan request(uint64_t wait_ms) const { return {group_, wait_ms, /*watches_group=*/true}; }

  // A failure changes nothing.
  Status apply(const ClientReply& reply) {
    Result<GroupChanges> answer = group_changes_from(reply);
    if (!answer.ok()) return answer.status();
    std::erase_if(keys_, [&](const auto& key) {
      return std::count(answer->replaced.begin(), answer->replaced.end(), key.second.slice) > 0;
    });
    for (const GroupChange& change : answer->changes) {
      keys_.erase(change.entry.key);
      if (!change.deleted()) keys_.emplace(change.entry.key, change);
    }
    group_.after = answer->after;
    is_complete_ = !answer->more;
    return {};
  }

  bool is_complete() const { return is_complete_; }
  // Returns all keys, with the cursor of the last answer.
  ScanPage contents() const {
    ScanPage page{.after = group_.after};
    for (const auto& [name, key] : keys_) page.entries.push_back(key.entry);
    return page;
  }

 private:
  ClientScan group_;
  std::map<std::string, GroupChange> keys_;
  bool is_complete_ = false;
};

}  // namespace ringkv::simulation
