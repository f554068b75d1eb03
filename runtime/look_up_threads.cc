#include "runtime/look_up_threads.h"

#include <system_error>
#include <utility>

#include "base/text.h"
#include "runtime/threads.h"

namespace ringkv {

LookUpThreads::LookUpThreads(LookUp look_up, Post post) : look_up_(std::move(look_up)) {
  shared_->post = std::move(post);
}

LookUpThreads::~LookUpThreads() {
  const std::lock_guard lock(shared_->mutex);
  shared_->post = nullptr;
  for (auto& [number, thread] : threads_) thread.detach();
}

void LookUpThreads::start(const std::string& host, const HostNames::Found& found) {
  if (const Status status = start_look_up(host, found); !status.ok())
    shared_->post([found, status] { found(status); });
}

Status LookUpThreads::start_look_up(const std::string& host, const HostNames::Found& found) {
  if (threads_.size() == kThreadsMax)
    return unavailable(
        cat("the look-ups of ", kThreadsMax, " other host names have not ended; check the DNS"));
  const uint64_t number = ++started_;
  const auto body = [this, number, host, found, look_up = look_up_, shared = shared_] {
    const Result<HostNames::Addresses> answer = look_up(host);
    const std::lock_guard lock(shared->mutex);
    if (!shared->post) return;
    shared->post([this, number, found, answer] {
      threads_.at(number).join();
      threads_.erase(number);
      found(answer);
    });
  };
  try {
    threads_.emplace(number, start_thread("ringkv-look-up", body));
  } catch (const std::system_error& error) {
    return unavailable(cat("can't start a thread to look up the host name: ", error.what()));
  }
  return {};
}

}  // namespace ringkv
