#include "client/api/calls/call_backlog.h"

#include <chrono>
#include <thread>
#include <utility>

#include "base/requests/request_kinds.h"
#include "base/text.h"
#include "client/api/calls/client_wording.h"

namespace ringkv {
namespace {

size_t bytes_held_by(const ClientRequest& request) {
  if (const auto* put = std::get_if<ClientPut>(&request.body)) return bytes_of(*put);
  if (const auto* get = std::get_if<ClientGet>(&request.body)) return bytes_of(*get);
  const std::string* key = key_of(request);
  return key == nullptr ? 0 : key->size();
}

Status refusal_of(const ClientRequest& request, size_t calls, size_t bytes) {
  const std::string why = cat(calls, " calls of ", human_bytes(bytes),
                              " are already queued for this store; wait for some to finish");
  const auto* put = std::get_if<ClientPut>(&request.body);
  if (put != nullptr && put->first_tried) return unknown_put(request, why);
  return overloaded(cat(subject_of(request), why));
}

CallBacklog::SlowCallback subject_of_callback(const ClientRequest& request) {
  constexpr size_t kKeyBytesKept = 64;
  const auto of = [&request](const std::string& bucket, const std::string& key) {
    return CallBacklog::SlowCallback{traits_of(request).name, bucket, key.substr(0, kKeyBytesKept)};
  };
  if (const auto* put = std::get_if<ClientPut>(&request.body)) return of(put->bucket, put->key);
  if (const auto* get = std::get_if<ClientGet>(&request.body)) return of(get->bucket, get->key);
  if (const auto* watch = std::get_if<ClientWatch>(&request.body)) return of(watch->bucket, watch->key);
  if (const auto* scan = std::get_if<ClientScan>(&request.body)) return of(scan->bucket, scan->prefix);
  if (const auto* wait = std::get_if<ClientWaitingScan>(&request.body))
    return of(wait->scan.bucket, wait->scan.prefix);
  return of({}, {});
}

}  // namespace

CallBacklog::CallBacklog(Serve serve, size_t calls_max, OnSlowCallback on_slow_callback)
    : serve_(std::move(serve)), calls_max_(calls_max), on_slow_callback_(std::move(on_slow_callback)) {}

void CallBacklog::hold_up_caller() const {
  if (is_full(calls_, bytes_)) std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

std::function<void()> CallBacklog::task_for(ClientRequest&& request, Done&& done) {
  const size_t bytes = bytes_held_by(request);
  const size_t calls_before = calls_.fetch_add(1);
  const size_t bytes_before = bytes_.fetch_add(bytes);
  // A wait is cancelled at most once, so cancellations need no bound of their own.
  if (is_full(calls_before, bytes_before) && !std::holds_alternative<ClientCancelWait>(request.body)) {
    leave(bytes);
    return [refusal = refusal_of(request, calls_before, bytes_before), done = std::move(done)] {
      done({.status = refusal});
    };
  }
  return [this, bytes, request = std::move(request), done = std::move(done)]() mutable {
    leave(bytes);
    ++unanswered_;
    if (on_slow_callback_ && !request.caller_waits)
      return serve_and_time(std::move(request), std::move(done));
    serve_(std::move(request), [this, done = std::move(done)](ClientReply reply) {
      --unanswered_;
      done(std::move(reply));
    });
  };
}

void CallBacklog::serve_and_time(ClientRequest&& request, Done&& done) {
  auto timed = [this, call = subject_of_callback(request),
                done = std::move(done)](ClientReply reply) mutable {
    --unanswered_;
    const auto began_at = std::chrono::steady_clock::now();
    done(std::move(reply));
    call.took = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - began_at);
    if (call.took >= kSlowCallback) on_slow_callback_(call);
  };
  serve_(std::move(request), std::move(timed));
}

void CallBacklog::leave(size_t bytes) {
  --calls_;
  bytes_ -= bytes;
}

}  // namespace ringkv
