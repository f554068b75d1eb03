#include "client/api/mirror/mirror_feed.h"

#include <utility>

#include "base/requests/wait_rules.h"
#include "client/api/calls/inherited_store.h"
#include "client/api/calls/own_thread.h"
#include "client/api/calls/request_timeout.h"
#include "ringkv/units.h"

namespace ringkv {
namespace {

constexpr std::chrono::seconds kMirrorWait{10};
constexpr std::chrono::seconds kMirrorRetryAfter{1};
constexpr size_t kUnreportedKeysKept = 20'000;

}  // namespace

MirrorFeed::MirrorFeed(Store& store, MirrorHost& host, const MirrorOptions& options)
    : store_(store),
      host_(host),
      open_by_(MirrorClock::now() + timeout_from(options.timeout)),
      next_request_{
          .bucket = options.bucket, .prefix = options.prefix, .wait = {}, .timeout = options.timeout} {}

void MirrorFeed::open(Opened opened) {
  opened_ = std::move(opened);
  const Status added = host_.add_mirror(shared_from_this());
  if (added.ok()) return ask_if_due();
  call_back_in_turn(store_, [self = shared_from_this(), added] { self->close(added); });
}

void MirrorFeed::fail_opening(const Status& why) {
  if (process_.is_inherited()) return;
  Guard lock(mutex_);
  const Opened opened = std::exchange(opened_, nullptr);
  lock.unlock();
  if (!opened) return;
  close(why);
  opened(why);
}

void MirrorFeed::close(const Status& why) {
  if (process_.is_inherited()) return;
  const auto self = shared_from_this();  // A callback may destroy the mirror.
  Guard lock(mutex_);
  if (std::exchange(is_closed_, true)) return;
  error_ = why;
  const auto waits = std::exchange(waits_, {});
  lock.unlock();
  request_.cancel();
  fail_opening(why);
  for (const auto& [name, done] : waits) done(why);
}

void MirrorFeed::advance() {
  ask_if_due();
  end_due_waits();
}

void MirrorFeed::ask_if_due() {
  Guard lock(mutex_);
  if (is_closed_) return;
  const Instant now = MirrorClock::now();
  if (now < ask_at_) return host_.wake_mirrors_at(ask_at_);
  ask_at_ = Instant::max();
  GroupWatchOptions options = next_request_;
  const bool continues_opening = opened_ && requests_ > 0;
  const uint64_t number = ++requests_;
  lock.unlock();
  if (continues_opening) {
    if (now >= open_by_)
      return fail_opening(unavailable("the mirror was not complete after " + duration_text(options.timeout)));
    options.timeout = std::chrono::ceil<std::chrono::milliseconds>(open_by_ - now);
  }
  WaitHandle request =
      store_.watch_group(options, std::bind_front(&MirrorFeed::on_answer, shared_from_this()));
  lock.lock();
  if (is_closed_) {
    lock.unlock();
    request.cancel();
  } else if (number == requests_) {
    request_ = std::move(request);
  }
}

void MirrorFeed::on_answer(Result<GroupChanges> answer) {
  if (!answer.ok()) fail_opening(answer.status());
  Guard lock(mutex_);
  if (is_closed_) return;
  const Instant now = MirrorClock::now();
  const bool is_complete = answer.ok() && !answer->more;
  error_ = answer.status();
  ask_at_ = answer.ok() ? now : now + kMirrorRetryAfter;
  // A retry doesn't wait for a change, so the error ends as soon as its cause does.
  next_request_.wait = is_complete ? kMirrorWait : std::chrono::seconds(0);
  if (answer.ok()) {
    next_request_.after = std::move(answer->after);
    for (const MirrorTable::Difference& difference : table_.apply(*std::move(answer))) note(difference);
  }
  if (is_complete) complete_at_ = now;
  const Opened opened = is_complete ? std::exchange(opened_, nullptr) : nullptr;
  lock.unlock();
  if (opened) opened({});
  advance();
}

// A reader may have seen a key that has come and gone, so it is reported as long as there is room.
void MirrorFeed::note(const MirrorTable::Difference& difference) {
  if (opened_) return;
  const auto noted = unreported_.try_emplace(difference.entry->key, difference.is_new).first;
  if (noted->second && difference.entry->values.empty() && unreported_.size() > kUnreportedKeysKept)
    unreported_.erase(noted);
}

void MirrorFeed::end_due_waits() {
  while (true) {
    Guard lock(mutex_);
    if (waits_.empty()) return;
    const Instant deadline = waits_.begin()->first.first;
    if (unreported_.empty() && MirrorClock::now() < deadline) return host_.wake_mirrors_at(deadline);
    const auto wait = waits_.extract(waits_.begin());
    Mirror::Keys keys;
    for (const auto& [key, is_new] : std::exchange(unreported_, {})) keys.push_back(key);
    lock.unlock();
    wait.mapped()(std::move(keys));
  }
}

std::function<void()> MirrorFeed::wait_for_changes(std::chrono::milliseconds wait,
                                                   Store::Callback<Mirror::Keys> done) {
  const auto refuse = [&done](const Status& why) {
    done(why);
    return nullptr;
  };
  if (process_.is_inherited()) return refuse(error());
  if (wait.count() < 0 || wait > kWaitMax)
    return refuse(invalid_argument("the wait must be between 0 and " + duration_text(kWaitMax)));
  const auto self = shared_from_this();  // A callback may destroy the mirror.
  Guard lock(mutex_);
  if (is_closed_) {
    lock.unlock();
    return refuse(error());
  }
  const std::pair name(MirrorClock::now() + wait, ++last_wait_);
  waits_.emplace(name, std::move(done));
  lock.unlock();
  end_due_waits();
  return [weak = weak_from_this(), name] {
    const auto feed = weak.lock();
    if (!feed || feed->process_.is_inherited()) return;
    Guard guard(feed->mutex_);
    const auto cancelled = feed->waits_.extract(name);
    guard.unlock();
    if (cancelled) cancelled.mapped()(wait_cancelled());
  };
}

Status MirrorFeed::check_may_wait() const {
  if (process_.is_inherited()) return inherited_store_error();
  const Guard lock(mutex_);
  return is_closed_ ? error_ : check_may_wait_for(store_);
}

Status MirrorFeed::error() const {
  if (process_.is_inherited()) return inherited_store_error();
  const Guard lock(mutex_);
  return error_;
}

}  // namespace ringkv
