#include "c_api/store_handle.h"

#include <mutex>
#include <utility>

#include "c_api/errors.h"
#include "c_api/settings.h"
#include "ringkv/client.h"
#include "ringkv/version.h"

namespace ringkv::c_api {

ClosableStore::ClosableStore(std::shared_ptr<Db> peer) : peer_(std::move(peer)), store_(peer_) {}
ClosableStore::ClosableStore(std::shared_ptr<Store> client) : store_(std::move(client)) {}

std::shared_ptr<Store> ClosableStore::borrow() const {
  const std::lock_guard lock(mutex_);
  require_open();
  return store_;
}

void ClosableStore::require_open() const {
  if (closing_.is_cancelled()) refuse(RINGKV_CLOSED, "the store is closed");
}

void ClosableStore::add_lock(const std::shared_ptr<StoreLock>& added) {
  const std::lock_guard lock(mutex_);
  require_open();
  locks_.insert(added);
}

void ClosableStore::remove_lock(const std::shared_ptr<StoreLock>& removed) {
  const std::lock_guard lock(mutex_);
  locks_.erase(removed);
}

Status ClosableStore::close() {
  closing_.cancel();
  std::shared_ptr<Store> released;  // A client must be destroyed outside the mutex.
  std::set<std::shared_ptr<StoreLock>> locks;
  {
    const std::lock_guard lock(mutex_);
    released = std::move(store_);
    locks.swap(locks_);
  }
  for (const std::shared_ptr<StoreLock>& lock : locks) (void)lock->release();
  return peer_ ? peer_->close() : Status();
}

std::shared_ptr<Store> borrow(const ringkv_store_t* store) {
  return required(store, "store").closable->borrow();
}

std::shared_ptr<Store> borrow_for_write(const ringkv_store_t* store, const std::string& operation_id) {
  try {
    return borrow(store);
  } catch (const ringkv_error_t& refusal) {
    if (refusal.code != RINGKV_CLOSED || operation_id.empty()) throw;
    throw ringkv_error_t{RINGKV_UNKNOWN_OUTCOME, "the write was not repeated, because the store is closed",
                         operation_id};
  }
}

}  // namespace ringkv::c_api

using ringkv::c_api::clear_output;
using ringkv::c_api::ClosableStore;
using ringkv::c_api::guarded;
using ringkv::c_api::required;
using ringkv::c_api::value_of;

const char* ringkv_version() { return ringkv::version(); }

ringkv_code_t ringkv_open(const char* directory, const ringkv_options_t* options, ringkv_store_t** store,
                          ringkv_error_t** error) {
  clear_output(store);
  return guarded(error, [&] {
    ringkv_store_t*& opened = required(store, "store");
    ringkv::Options complete = ringkv::c_api::or_defaults(options);
    if (directory != nullptr || !complete.in_memory)
      complete.data_directory = ringkv::c_api::text_from(directory, "directory");
    complete.option_names = ringkv::OptionNames::kC;
    complete.is_open_cancelled = [options] { return options != nullptr && options->cancelled; };
    auto outcome = ringkv::Db::open(complete);
    if (!outcome.ok() && complete.is_open_cancelled())
      ringkv::c_api::refuse(RINGKV_CANCELLED, outcome.status().message());
    const std::shared_ptr<ringkv::Db> peer = value_of(std::move(outcome));
    opened = new ringkv_store_t{.closable = std::make_shared<ClosableStore>(peer),
                                .name = peer->name(),
                                .peer_address = peer->peer_address(),
                                .client_address = peer->client_address(),
                                .http_address = peer->http_address(),
                                .resp_address = peer->resp_address()};
  });
}

ringkv_code_t ringkv_connect(const ringkv_client_options_t* options, ringkv_store_t** store,
                             ringkv_error_t** error) {
  clear_output(store);
  return guarded(error, [&] {
    ringkv_store_t*& connected = required(store, "store");
    const std::shared_ptr<ringkv::Store> client =
        value_of(ringkv::Client::connect(required(options, "options").checked()));
    connected = new ringkv_store_t{.closable = std::make_shared<ClosableStore>(client)};
  });
}

ringkv_code_t ringkv_close(ringkv_store_t* store, ringkv_error_t** error) {
  return guarded(error, [&] { ringkv::c_api::require_ok(required(store, "store").closable->close()); });
}

void ringkv_store_free(ringkv_store_t* store) {
  if (store == nullptr) return;
  ringkv_close(store, nullptr);
  delete store;
}

const char* ringkv_store_name(const ringkv_store_t* store) { return store ? store->name.c_str() : nullptr; }

const char* ringkv_store_peer_address(const ringkv_store_t* store) {
  return store ? store->peer_address.c_str() : nullptr;
}

const char* ringkv_store_client_address(const ringkv_store_t* store) {
  return store ? store->client_address.c_str() : nullptr;
}

const char* ringkv_store_http_address(const ringkv_store_t* store) {
  return store ? store->http_address.c_str() : nullptr;
}

const char* ringkv_store_resp_address(const ringkv_store_t* store) {
  return store ? store->resp_address.c_str() : nullptr;
}
