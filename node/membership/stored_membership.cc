#include "node/membership/stored_membership.h"

namespace ringkv {

Result<StoredMembership> load_membership(const PeerHello& self, const MembershipRecords& records) {
  StoredMembership stored{
      .book = PeerBook(identity_of(self), {.protocol = self.protocol, .format = self.format}),
      .abandoned = {},
      .older_copy = OlderCopy(self.node, records.known_boots),
      .sync_progress = SyncProgress(self.node)};
  Status status = stored.book.load(records.peers);
  if (status.ok()) status = stored.abandoned.load(records.abandoned_writes);
  if (status.ok()) status = stored.older_copy.load(records.older_copy);
  if (status.ok()) status = stored.sync_progress.load(records.sync_progress);
  if (!status.ok()) return status;
  std::vector<Boot> earlier = records.known_boots;
  std::erase(earlier, self.boot);  // An opening that has failed is repeated with the same boot.
  stored.sync_progress.close_own_boots(earlier, records.last_batch);
  return stored;
}

}  // namespace ringkv
