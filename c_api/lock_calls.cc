#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "c_api/errors.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "c_api/store_lock.h"
#include "ringkv/c.h"

struct ringkv_lock_t {
  std::shared_ptr<ringkv::c_api::ClosableStore> closable;
  std::shared_ptr<ringkv::c_api::StoreLock> shared;  // The store has it too, and releases it when it closes.
};

namespace {

std::optional<std::chrono::milliseconds> lock_wait_from(uint64_t ms) {
  if (ms == RINGKV_WAIT_FOR_EVER) return std::nullopt;
  return std::chrono::milliseconds(std::min<uint64_t>(ms, INT64_MAX));
}

}  // namespace

using ringkv::c_api::guarded;
using ringkv::c_api::required;

ringkv_code_t ringkv_lock(ringkv_store_t* store, const ringkv_request_options_t* options, const char* name,
                          size_t name_size, uint64_t lease_ms, const char* owner, ringkv_lock_t** lock,
                          ringkv_error_t** error) {
  ringkv::c_api::clear_output(lock);
  return guarded(error, [&] {
    ringkv_lock_t*& output = required(lock, "lock");
    const ringkv::PutOptions& put = ringkv::c_api::or_defaults(options).put;
    const ringkv::LockOptions settings{
        .bucket = put.bucket,
        .lease = lease_ms == 0 ? ringkv::kLeaseDefault : ringkv::c_api::duration_from(lease_ms),
        .owner = owner == nullptr ? "" : owner,
        .timeout = put.timeout};
    auto made = std::make_unique<ringkv_lock_t>();
    made->closable = required(store, "store").closable;
    made->shared = std::make_shared<ringkv::c_api::StoreLock>(
        made->closable->borrow(), std::string(ringkv::c_api::bytes_from(name, name_size, "name")), settings);
    made->closable->add_lock(made->shared);
    output = made.release();
  });
}

ringkv_code_t ringkv_lock_acquire(ringkv_lock_t* lock, uint64_t wait_ms, ringkv_error_t** error) {
  return guarded(error, [&] {
    const ringkv::Status status =
        required(lock, "lock").shared->lock().acquire(lock_wait_from(wait_ms)).status();
    if (status.code() != ringkv::StatusCode::kUnknownOutcome) lock->closable->require_open();
    if (status.reason() == ringkv::StatusReason::kWaitCancelled)
      ringkv::c_api::refuse_cancelled_wait(status.message());
    ringkv::c_api::require_ok(status);
  });
}

uint64_t ringkv_lock_token(const ringkv_lock_t* lock) { return lock ? lock->shared->lock().token() : 0; }

uint64_t ringkv_lock_remaining_ms(const ringkv_lock_t* lock) {
  return lock ? static_cast<uint64_t>(lock->shared->lock().remaining().count()) : 0;
}

ringkv_code_t ringkv_lock_check(const ringkv_lock_t* lock, ringkv_error_t** error) {
  return guarded(error, [&] { ringkv::c_api::require_ok(required(lock, "lock").shared->lock().check()); });
}

int ringkv_lock_wait_lost(const ringkv_lock_t* lock, uint64_t wait_ms) {
  return lock == nullptr || lock->shared->lock().wait_lost(lock_wait_from(wait_ms));
}

ringkv_code_t ringkv_lock_release(ringkv_lock_t* lock, ringkv_error_t** error) {
  return guarded(error, [&] { ringkv::c_api::require_ok(required(lock, "lock").shared->release()); });
}

void ringkv_lock_free(ringkv_lock_t* lock) {
  if (lock == nullptr) return;
  ringkv_lock_release(lock, nullptr);
  lock->closable->remove_lock(lock->shared);
  delete lock;
}
