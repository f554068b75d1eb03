// The steps of a lock: taking its key, renewing it and giving it back. They use only a LeaseKey, so a test
// can supply the answers and the time.
//
// The key's value is "ID OWNER" after the acquisition, and "ID token=TOKEN OWNER" after a renewal. The id is
// random, so a get tells whether a write of unknown outcome was applied. Such a write never extends the
// lease, because the holder can't tell which of its tries it sees. The holder writes again on the revision
// that it read.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "client/api/calls/steps.h"
#include "ringkv/lock.h"
#include "ringkv/status.h"
#include "ringkv/store.h"
#include "util/boot_clock.h"

namespace ringkv {

// The calls on a lock's key.
class LeaseKey {
 public:
  virtual ~LeaseKey() = default;

  virtual Steps<Result<GetResult>> get(const GetOptions& options) = 0;
  virtual Steps<Result<WatchResult>> watch(const WatchOptions& options) = 0;
  virtual Steps<Result<PutReceipt>> put(const std::string& value, const PutOptions& options) = 0;
  virtual Steps<Result<PutReceipt>> remove(const PutOptions& options) = 0;

  virtual BootTime now() const = 0;
  // Returns true if it was interrupted.
  virtual Steps<bool> sleep_until(BootTime time) = 0;
  // While this is true, the step under way must end. The calls above may then return early.
  virtual bool is_interrupted() const = 0;
};

// "lock 'NAME': ", which begins each message about a lock.
std::string lock_subject(const std::string& name);
// Returns the error that acquire() gives when release() has been called.
Status lock_wait_cancelled(const std::string& name);

class Lease {
 public:
  Lease(LeaseKey& key, std::string name, LockOptions options, std::string holder_id);

  // Has the results of Lock::acquire.
  Steps<Status> take(std::optional<std::chrono::milliseconds> wait);
  // Sleeps until a renewal is due, and tries it until it succeeds. An error says why the lease has ended.
  Steps<Status> renew();
  // Deletes the key if it is this holder's, and tries that for `patience`.
  Steps<Status> give_back(std::chrono::milliseconds patience);

  uint64_t token() const { return token_; }
  // The last quarter of the lease is the margin for the nodes' clocks and for the holder's reaction.
  BootTime held_until() const { return written_at_ + options_.lease * 3 / 4; }

 private:
  Steps<Status> try_to_take(BootTime wait_end);
  Steps<Result<GetResult>> read_when_free(BootTime wait_end);
  Steps<Status> try_to_renew();
  Steps<Status> try_to_give_back();

  Steps<Result<GetResult>> read();
  Steps<Status> write(const std::string& value, uint64_t if_revision);
  bool is_mine(const GetResult& state) const;
  Status not_consistent() const;
  std::chrono::milliseconds request_timeout() const;
  Steps<bool> pause();

  LeaseKey& key_;
  const std::string name_;
  const LockOptions options_;
  const std::string holder_id_;

  uint64_t token_ = 0;
  BootTime written_at_;  // when the last successful write was sent
  // The key's revision after this holder's last write. Nothing: only a get can tell.
  std::optional<uint64_t> revision_;
  bool has_unknown_write_ = false;
  bool may_own_key_ =
      false;  // A write was or may have been applied, and no get has shown another state since.
};

}  // namespace ringkv
