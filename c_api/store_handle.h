// The store behind a ringkv_store_t. It can be closed while other threads are in calls.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "base/environment/forks.h"
#include "c_api/cancellation.h"
#include "c_api/store_lock.h"
#include "ringkv/c.h"
#include "ringkv/db.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv::c_api {

// Each call holds a reference to the store while it runs. A Client has no close(), so it disconnects when the
// last of those references is gone. Any thread may use this class.
class ClosableStore {
 public:
  explicit ClosableStore(std::shared_ptr<Db> peer);
  explicit ClosableStore(std::shared_ptr<Store> client);

  // Both throw RINGKV_CLOSED after close().
  std::shared_ptr<Store> borrow() const;
  void require_open() const;

  // close() releases the locks that have been added, so that none is renewed afterwards.
  void add_lock(const std::shared_ptr<StoreLock>& added);  // Throws RINGKV_CLOSED after close().
  void remove_lock(const std::shared_ptr<StoreLock>& removed);

  Status close();
  // close() triggers this cancellation. Otherwise a watch would keep a client connected until its wait has
  // passed.
  Cancellation& closing() { return closing_; }

 private:
  const std::shared_ptr<Db> peer_;  // null for a client
  mutable ForkSafeMutex mutex_;
  std::shared_ptr<Store> store_;                // under the mutex; null after close()
  std::set<std::shared_ptr<StoreLock>> locks_;  // under the mutex
  Cancellation closing_;
};

// Throws if the handle is NULL or closed.
std::shared_ptr<Store> borrow(const ringkv_store_t* store);
// Like borrow(), but a closed store throws RINGKV_UNKNOWN_OUTCOME if the write has an operation id. Such a
// write may be a retry, and the first attempt may have succeeded.
std::shared_ptr<Store> borrow_for_write(const ringkv_store_t* store, const std::string& operation_id);

}  // namespace ringkv::c_api

struct ringkv_store_t {
  std::shared_ptr<ringkv::c_api::ClosableStore> closable;  // shared with scans, which may outlive the handle
  std::string name;
  std::string peer_address;
  std::string client_address;
  std::string http_address;
  std::string resp_address;
};
