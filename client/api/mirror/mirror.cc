#include "ringkv/mirror.h"

#include <future>
#include <utility>

#include "base/requests/wait_rules.h"
#include "client/api/calls/closed_store.h"
#include "client/api/calls/own_thread.h"
#include "client/api/mirror/mirror_feed.h"

namespace ringkv {
namespace {

template <class T, class Start>
Result<T> await_result(const Status& may_wait, const Start& start) {
  if (!may_wait.ok()) return may_wait;
  const auto promise = std::make_shared<std::promise<Result<T>>>();
  std::future<Result<T>> future = promise->get_future();
  start([promise](Result<T> result) { promise->set_value(std::move(result)); });
  return future.get();
}

}  // namespace

WaitHandle Store::mirror(const MirrorOptions& options, Callback<Mirror> done) {
  auto* const host = dynamic_cast<MirrorHost*>(this);
  if (host == nullptr) {
    done(invalid_argument("a mirror needs a store from Db::open or Client::connect"));
    return {};
  }
  const auto feed = std::make_shared<MirrorFeed>(*this, *host, options);
  feed->open([feed, done = std::move(done)](const Status& status) {
    done(status.ok() ? Result<Mirror>(Mirror(feed)) : Result<Mirror>(status));
  });
  return WaitHandle([weak = std::weak_ptr(feed)] {
    if (const auto opening = weak.lock()) opening->fail_opening(wait_cancelled());
  });
}

Result<Mirror> Store::mirror(const MirrorOptions& options) {
  return await_result<Mirror>(check_may_wait_for(*this),
                              [&](auto done) { mirror(options, std::move(done)); });
}

Mirror::Mirror(std::shared_ptr<MirrorFeed> feed) : feed_(std::move(feed)) {}

Mirror& Mirror::operator=(Mirror&& other) noexcept {
  Mirror(std::move(other)).feed_.swap(feed_);
  return *this;
}

Mirror::Entry Mirror::get(std::string_view key) const { return feed_->table().get(key); }
std::vector<Mirror::Entry> Mirror::entries() const { return feed_->table().entries(); }
size_t Mirror::size() const { return feed_->table().size(); }
Status Mirror::error() const { return feed_->error(); }

Result<Mirror::Keys> Mirror::changes(std::chrono::milliseconds wait) {
  return await_result<Keys>(feed_->check_may_wait(), [&](auto done) { changes(wait, std::move(done)); });
}

WaitHandle Mirror::changes(std::chrono::milliseconds wait, Store::Callback<Keys> done) {
  return WaitHandle(feed_->wait_for_changes(wait, std::move(done)));
}

std::chrono::milliseconds Mirror::age() const {
  return std::chrono::floor<std::chrono::milliseconds>(feed_->age());
}

void Mirror::close() {
  if (feed_) feed_->close(closed_store_error("the mirror"));
}

}  // namespace ringkv
