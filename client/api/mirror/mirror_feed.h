// Keeps a mirror's table current with one watch after another, and hands out the keys that have changed.
// Any thread may use this class. It calls neither the store nor a callback while it holds its mutex.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "client/api/mirror/mirror_host.h"
#include "client/api/mirror/mirror_table.h"

namespace ringkv {

class MirrorFeed : public std::enable_shared_from_this<MirrorFeed> {
 public:
  using Opened = std::function<void(const Status&)>;

  MirrorFeed(Store& store, MirrorHost& host, const MirrorOptions& options);

  void open(Opened opened);
  void fail_opening(const Status& why);  // It does nothing once the mirror is complete.
  void close(const Status& why);
  // Sends the request and ends the waits that are due. The store must exist during this call.
  void advance();

  // Returns the function that cancels the wait.
  std::function<void()> wait_for_changes(std::chrono::milliseconds wait, Store::Callback<Mirror::Keys> done);
  Status check_may_wait() const;

  const MirrorTable& table() const { return table_; }
  MirrorClock::duration age() const {
    const Instant complete_at = complete_at_;
    return MirrorClock::now() - complete_at;
  }
  Status error() const;

 private:
  using Instant = MirrorClock::time_point;
  using Guard = std::unique_lock<std::mutex>;

  void ask_if_due();
  void on_answer(Result<GroupChanges> answer);
  void note(const MirrorTable::Difference& difference);
  void end_due_waits();

  const ProcessMark process_;  // In a child of fork(), the mutex may be locked for ever.
  Store& store_;               // The store and the host may be gone once the mirror is closed.
  MirrorHost& host_;
  const Instant open_by_;

  MirrorTable table_;
  std::atomic<Instant> complete_at_;
  mutable std::mutex mutex_;
  Opened opened_;  // It is empty once the opening has ended.
  GroupWatchOptions next_request_;
  Instant ask_at_ = Instant::min();  // It is max() while a request is under way.
  WaitHandle request_;
  uint64_t requests_ = 0;
  Status error_;
  bool is_closed_ = false;
  std::map<std::string, bool> unreported_;  // True marks a key that was absent at the last report.
  std::map<std::pair<Instant, uint64_t>, Store::Callback<Mirror::Keys>> waits_;  // by deadline and number
  uint64_t last_wait_ = 0;
};

}  // namespace ringkv
