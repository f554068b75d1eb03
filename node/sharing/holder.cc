#include "node/sharing/holder.h"

#include <pthread.h>
#include <unistd.h>

#include <chrono>
#include <utility>

#include "base/option_names.h"
#include "base/text.h"
#include "client/api/calls/own_thread.h"
#include "client/api/calls/start_thread.h"
#include "node/embedded_peer.h"
#include "storage/rocksdb/rocksdb_forks.h"
#include "util/store_user.h"

namespace ringkv {
namespace {

// A store that can't be opened must not keep all its processes busy.
constexpr Duration kFailedTakeoverPauseMax = std::chrono::seconds(2);

thread_local const Holder* holder_of_this_thread = nullptr;

}  // namespace

Status Holder::check_may_hold(const std::string& directory) {
  if (const auto user = store_user_of(directory); user && user->first != ::geteuid())
    return forbidden(cat("only user ", user->first, " may run its node, not user ", ::geteuid(),
                         "; to hand the store over, stop its processes and run `chown -R` on it"));
  return check_may_use_rocksdb();
}

Status Holder::try_to_open() {
  // Another user may have founded the store meanwhile.
  if (peer() != nullptr || !check_may_hold(options_.data_directory).ok() || !group_.try_to_hold()) return {};
  Options options = options_;
  const bool is_lone = options.join.empty() && options.peer_address.empty() && !options.bootstrap_expect;
  const Result<Identity> identity = read_identity(system_files(), options.data_directory);
  if (is_lone && !options.bootstrap && identity.ok() && !identity->founded) {
    options.bootstrap = true;
    options.replicas = options.replicas.value_or(1);
  }
  return open_node(options);
}

// The caller has become the holder.
Status Holder::open_node(const Options& options) {
  Result<std::unique_ptr<Db>> opened = open_peer(options);
  if (!opened.ok()) {
    group_.stop_holding();
    return opened.status();
  }
  const MutexLock lock(mutex_);
  peer_ = *std::move(opened);
  return {};
}

Status Holder::stand_by(const Identity& identity) {
  if (peer() != nullptr) return {};
  const Status started =
      start_thread(thread_, "a shared store ", [this, identity] { take_over_when_needed(identity); });
  return started.ok() ? started : unavailable(started.message());
}

void Holder::on_served(bool is_served) {
  const MutexLock lock(mutex_);
  is_served_ = is_served;
  if (is_served) failure_ = {};
  changed_.notify_all();
}

void Holder::take_over_when_needed(const Identity& identity) {
  ::pthread_setname_np(::pthread_self(), "ringkv-takeover");
  holder_of_this_thread = this;
  while (wait_until_unserved()) {
    const auto began_at = std::chrono::steady_clock::now();
    Status before;
    for (bool tries = true; tries;) {
      const Status status = take_over(identity);
      if (!status.ok() && status.message() != before.message() && !is_stopped())
        log_.error("node", cat("this process can't take over the shared store: ", status.message()));
      if (!status.ok()) before = status;
      const auto waited = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - began_at);
      const Duration pause = status.ok()
                                 ? pause_in_takeover(waited)
                                 : std::clamp(waited / 2, pause_in_takeover(waited), kFailedTakeoverPauseMax);
      tries = pause_after_try(status, pause);
    }
  }
}

bool Holder::wait_until_unserved() {
  const MutexLock lock(mutex_);
  while (peer_ == nullptr && !is_stopped_ && is_served_) changed_.wait(mutex_);
  return needs_takeover();
}

bool Holder::pause_after_try(const Status& outcome, Duration pause) {
  const auto until = std::chrono::steady_clock::now() + pause;
  const MutexLock lock(mutex_);
  if (!outcome.ok()) failure_ = outcome;
  while (needs_takeover() && changed_.wait_until(mutex_, until) == std::cv_status::no_timeout) continue;
  return needs_takeover();
}

// The checks come before anything is opened, so a directory that is gone is not made again.
Status Holder::take_over(const Identity& identity) {
  if (group_.has_other_holder()) return {};
  const std::string& directory = options_.data_directory;
  const Result<Identity> found = read_identity(system_files(), directory);
  if (!found.ok()) return found.status();
  if (*found != identity || !group_.is_in_place()) {
    return unavailable(cat(directory, " no longer holds the store that this process has opened, by its file ",
                           "IDENTITY or SHARED; move it back, or restart the program"));
  }
  if (Status status = check_may_hold(directory); !status.ok()) return status;
  if (!group_.try_to_hold()) return {};
  Options options = options_;
  options.bootstrap = false;
  options.bootstrap_expect.reset();
  // The labels were right at the open, and a plan may have changed them since.
  options.keep_labels = true;
  options.site.reset();
  options.is_open_cancelled = [this] { return is_stopped(); };
  Status status = open_node(options);
  if (status.ok()) log_.info("node", cat("process ", ::getpid(), " has taken over the shared store"));
  return status;
}

bool Holder::is_stopped() const {
  const MutexLock lock(mutex_);
  return is_stopped_;
}

void Holder::stop_standing_by() {
  std::call_once(stopped_, [this] {
    {
      const MutexLock lock(mutex_);
      is_stopped_ = true;
    }
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
  });
}

Status Holder::close() {
  stop_standing_by();
  const std::shared_ptr<Db> own = peer();
  if (own == nullptr) return {};
  Status status = own->close();
  group_.stop_holding();
  const MutexLock lock(mutex_);
  peer_.reset();
  return status;
}

bool Holder::is_own_thread() const {
  const std::shared_ptr<Db> own = peer();
  return holder_of_this_thread == this || (own != nullptr && is_thread_of(*own));
}

std::shared_ptr<Db> Holder::peer() const {
  const MutexLock lock(mutex_);
  return peer_;
}

Status Holder::failure() const {
  const MutexLock lock(mutex_);
  return with_option_names(failure_, options_.option_names);
}

}  // namespace ringkv
