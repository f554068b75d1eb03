#include "c_api/queue.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include "base/text.h"

namespace ringkv::c_api {

FinishedTags::FinishedTags() : descriptor_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  if (descriptor_ < 0) refuse(RINGKV_INTERNAL, "no file descriptor is left");
}

FinishedTags::~FinishedTags() { ::close(descriptor_); }

void FinishedTags::push(CallId call) {
  const std::lock_guard lock(mutex_);
  tags_.push_back(call);
  if (tags_.size() == 1) ::eventfd_write(descriptor_, 1);
}

std::optional<CallId> FinishedTags::pop() {
  const std::lock_guard lock(mutex_);
  if (tags_.empty()) return std::nullopt;
  const CallId call = tags_.front();
  tags_.pop_front();
  if (eventfd_t count = 0; tags_.empty()) ::eventfd_read(descriptor_, &count);
  return call;
}

void require_answer(const Status& status, const ClosableStore* store) {
  if (status.code() == StatusCode::kUnknownOutcome) throw error_from(status);
  if (status.code() == StatusCode::kUnavailable && store != nullptr) store->require_open();
  if (status.reason() == StatusReason::kStoreClosed) refuse(RINGKV_CLOSED, status.message());
  if (status.reason() == StatusReason::kWaitCancelled) refuse_cancelled_wait(status.message());
  require_ok(status);
}

}  // namespace ringkv::c_api

using ringkv::c_api::clear_output;
using ringkv::c_api::guarded;
using ringkv::c_api::refuse;

ringkv_queue_t::Call& ringkv_queue_t::add(uint64_t tag, Call call) {
  if (process.is_inherited())
    refuse(RINGKV_FORBIDDEN, "the queue was made before a fork, and belongs to the parent");
  const auto added = calls.try_emplace(tag);
  if (!added.second) refuse(RINGKV_INVALID_ARGUMENT, ringkv::cat("tag ", tag, " is in use in this queue"));
  added.first->second = std::move(call);
  return added.first->second;
}

ringkv_queue_t* ringkv_queue_create() { return ringkv::c_api::create<ringkv_queue_t>(); }

int ringkv_queue_fd(const ringkv_queue_t* queue) { return queue ? queue->finished->descriptor() : -1; }

int ringkv_queue_next(ringkv_queue_t* queue, uint64_t* tag, void** result, ringkv_error_t** error) {
  clear_output(result);
  clear_output(error);
  if (!queue || !tag || !result || !error || queue->process.is_inherited()) return 0;
  while (const std::optional<ringkv::c_api::CallId> finished = queue->finished->pop()) {
    const auto found = queue->calls.find(finished->tag);
    if (found == queue->calls.end() || found->second.serial != finished->serial) continue;
    const auto call = queue->calls.extract(found);
    *tag = finished->tag;
    const auto take = [&] { *result = call.mapped().take_result(); };
    guarded(error, take, call.mapped().unexpected);
    return 1;
  }
  return 0;
}

void ringkv_queue_cancel(ringkv_queue_t* queue, uint64_t tag) {
  if (queue == nullptr || queue->process.is_inherited()) return;
  const auto call = queue->calls.find(tag);
  if (call != queue->calls.end()) guarded(nullptr, [&] { call->second.wait.cancel(); });
}

void ringkv_queue_free(ringkv_queue_t* queue) {
  if (queue == nullptr || queue->process.is_inherited()) return;
  for (const auto& call : queue->calls) ringkv_queue_cancel(queue, call.first);
  delete queue;
}
