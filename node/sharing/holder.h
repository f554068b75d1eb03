// Runs the node of a shared store in this process, whenever no other process does.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <thread>

#include "node/db_options.h"
#include "ringkv/db.h"
#include "runtime/sharing_group.h"
#include "storage/engine/data_directory.h"

namespace ringkv {

// Any thread may call it.
class Holder {
 public:
  // Not OK if this process must never run the node: it is not the store's user, or fork() has left it without
  // the storage engine.
  static Status check_may_hold(const std::string& directory);

  // `group` outlives it.
  Holder(const Options& options, SharingGroup& group) : options_(options), log_(options), group_(group) {}
  ~Holder() { (void)close(); }

  // For Db::open. It may found the store. Returns OK without a node if another process is the holder.
  Status try_to_open();
  // From now on, a thread takes over whenever no node serves. It opens only the store with this identity.
  Status stand_by(const Identity& identity);
  void on_served(bool is_served);

  // Ends that thread, and cancels a takeover that is under way.
  void stop_standing_by();
  // Also closes the node, so that another process can take over.
  Status close();

  // Whether the caller is on a thread that close() waits for.
  bool is_own_thread() const;
  // Null unless this process runs the node.
  std::shared_ptr<Db> peer() const;
  // Why the latest takeover has failed. It is OK while a node serves.
  Status failure() const;

 private:
  Status open_node(const Options& options);
  void take_over_when_needed(const Identity& identity);
  Status take_over(const Identity& identity);
  bool is_stopped() const;

  const Options options_;
  CallbackLog log_;
  SharingGroup& group_;
  std::once_flag stopped_;
  std::thread thread_;

  mutable std::mutex mutex_;  // guards the fields below
  std::condition_variable changed_;
  bool is_served_ = false;
  bool is_stopped_ = false;
  std::shared_ptr<Db> peer_;
  Status failure_;
};

}  // namespace ringkv
