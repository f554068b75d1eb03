#include "client/client_loop.h"

#include <algorithm>
#include <future>
#include <utility>

#include "base/text.h"
#include "client/api/calls/client_wording.h"
#include "client/api/calls/inherited_store.h"
#include "client/api/calls/own_thread.h"
#include "runtime/sharing_group.h"

namespace ringkv {

ClientLoop::ClientLoop(const Store& store, const ClientLogin& login, OnServed on_served)
    : store_(store),
      on_served_(std::move(on_served)),
      runtime_("ringkv-client", 0),
      pool_(login.options, runtime_.transport(), runtime_, random_),
      backlog_(std::bind_front(&ClientPool::submit, &pool_),
               std::max<size_t>(CallBacklog::kCallsMax, login.options.requests_max)) {
  runtime_.set_transport_handler(check_);
  runtime_.set_stream_opener(login.opener);
  if (login.is_shared) runtime_.set_local_socket(login.options.nodes.front());
  // A node stops reading from us while a slow callback leaves its answers unread.
  runtime_.set_stalls_of_dialed(Stalls::kTolerated);
  runtime_.admit_callers([this] { return backlog_.is_idle(); });
  runtime_.post([this] { become_thread_of(store_); });
  runtime_.start(*this);
}

Status ClientLoop::wait_until_served(const ClientOptions& options) {
  std::promise<Status> served;
  std::promise<Status> checked;
  runtime_.post([&] {
    pool_.connect([&](const Status& status) {
      show();
      served.set_value(status);
    });
    check_.start(options, [&](const Status& status) { checked.set_value(status); });
  });
  const Status serving = served.get_future().get();
  const Status one_cluster = checked.get_future().get();
  return one_cluster.ok() ? serving : one_cluster;
}

void ClientLoop::submit(ClientRequest request, CallBacklog::Done done) {
  const auto call = [&] { return backlog_.task_for(std::move(request), std::move(done)); };
  // No user's code runs in the turns of a blocking caller.
  if (request.caller_waits && runtime_.run_on_this_thread([&] { call()(); })) return;
  if (!is_thread_of(store_)) backlog_.hold_up_caller();
  {
    const std::lock_guard lock(mutex_);
    if (takes_calls_) return runtime_.post(call());
  }
  const Status closed = unavailable(cat(subject_of(request), "this client was closed"));
  refuse_call(store_, request, closed.with_reason(StatusReason::kStoreClosed), std::move(done));
}

// The calls that were posted until then are served before the loop stops.
void ClientLoop::close(Duration patience) {
  std::promise<void> shut_down;
  {
    const std::lock_guard lock(mutex_);
    if (!std::exchange(takes_calls_, false)) return;
    runtime_.post([&] { closing_ = {runtime_.now() + patience, [&shut_down] { shut_down.set_value(); }}; });
  }
  shut_down.get_future().wait();
  runtime_.stop();
}

void ClientLoop::on_tick(Time now) {
  pool_.on_tick(now);
  check_.on_tick(now);
}

Time ClientLoop::tick_due_at() const {
  const bool seeks_node = on_served_ && unserved_since_ && !is_shut_down_;
  return check_.is_under_way() || seeks_node ? Time::min() : pool_.tick_due_at();
}

void ClientLoop::on_turn_end() {
  if (on_served_ && !is_shut_down_) watch_node();
  if (pool_.node() != shown_node_ || pool_.routes() != shown_routes_) show();
  if (!closing_ || (pool_.has_requests() && runtime_.now() < closing_->until)) return;
  is_shut_down_ = true;
  pool_.shut_down();
  if (on_served_) pool_.hang_up();  // A holder that closes waits for that.
  std::exchange(closing_, std::nullopt)->done();
}

void ClientLoop::watch_node() {
  const bool is_served = pool_.is_served();
  if (is_served == unserved_since_.has_value()) {
    unserved_since_ = is_served ? std::nullopt : std::optional(runtime_.now());
    on_served_(is_served);
  }
  if (!unserved_since_) return;
  const Time now = runtime_.now();
  if (now < dial_at_) return;
  dial_at_ = now + pause_in_takeover(now - *unserved_since_);
  pool_.dial();
  const std::lock_guard lock(mutex_);
  outage_ = {pool_.failure(), pool_.refusals(), pool_.has_node_left()};
}

void ClientLoop::show() {
  const std::lock_guard lock(mutex_);
  shown_node_ = pool_.node();
  shown_routes_ = pool_.routes();
}

std::string ClientLoop::node() const {
  const std::lock_guard lock(mutex_);
  return shown_node_;
}

std::shared_ptr<const ClientRoutes> ClientLoop::routes() const {
  const std::lock_guard lock(mutex_);
  return shown_routes_;
}

ClientLoop::Outage ClientLoop::outage() const {
  const std::lock_guard lock(mutex_);
  return outage_;
}

}  // namespace ringkv
