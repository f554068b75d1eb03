#include "node/sharing/shared_db.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <mutex>
#include <new>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>
#include <variant>

#include "base/check.h"
#include "base/environment/forks.h"
#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "client/api/calls/closed_store.h"
#include "client/api/calls/inherited_store.h"
#include "client/api/calls/own_thread.h"
#include "client/api/calls/reply_result.h"
#include "client/api/mirror/mirror_host.h"
#include "client/client_loop.h"
#include "node/closing_at_exit.h"
#include "node/embedded_peer.h"
#include "node/ignored_options.h"
#include "node/process_limits.h"
#include "node/sharing/holder.h"
#include "node/sharing/sharing_terms.h"
#include "ringkv/admin.h"
#include "runtime/local_node.h"
#include "runtime/threads.h"

namespace ringkv {
namespace {

constexpr Duration kSharedClosePatience = std::chrono::seconds(20);
// A holder that refuses connections may be starting, and gets Options::join_timeout instead.
constexpr Duration kSilentHolderPatience = std::chrono::seconds(10);
// The locks of a process that was killed end one after the other.
constexpr Duration kLocksEndWithin = std::chrono::milliseconds(250);

std::string process_with_lock(const std::string& directory) {
  const auto pid = system_files().read(std::filesystem::path(directory) / "LOCK");
  const std::string line = pid.ok() ? pid->value_or("") : "";
  return line.empty() ? "another process" : "process " + escaped(line.substr(0, line.find('\n')));
}

class SharedDb final : public Db, public MirrorHost {
 public:
  SharedDb(const Options& options, std::unique_ptr<SharingGroup> group)
      : directory_(options.data_directory),
        group_(std::move(group)),
        holder_(options, *group_),
        loop_(*this, login_by_socket({.requests_max = CallBacklog::kCallsMax, .data_directory = directory_}),
              [this](bool is_served) {
                is_served_ = is_served;
                holder_.on_served(is_served);
              }) {}

  ~SharedDb() override {
    CHECK(!is_thread_of(*this));  // a callback must not destroy its store
    closing_at_exit_.reset();
    (void)close();
  }

  // The destructor would wait for threads that a child of fork() lacks.
  static void operator delete(SharedDb* db, std::destroying_delete_t) {
    if (db->process_.is_inherited()) return;
    if (db->closing_at_exit_ && db->closing_at_exit_->is_abandoned()) return;
    ::delete db;
  }

  Status start(const Options& options, const Status& may_hold) {
    if (Status status = wait_until_served(options, may_hold); !status.ok()) return status;
    const Result<Identity> identity = read_identity(system_files(), directory_);
    if (!identity.ok()) return identity.status();
    name_ = identity->name;
    if (Status status = check_node_name(directory_, *identity, options); !status.ok()) return status;
    if (Status status = check_labels(options); !status.ok()) return status;
    if (Status status = may_hold.ok() ? holder_.stand_by(*identity) : Status(); !status.ok()) return status;
    if (holder_.peer() == nullptr) warn_of_ignored_options(options, Admin(*this));
    // A takeover during exit() would use RocksDB while its statics are being destroyed.
    closing_at_exit_.emplace(*this,
                             ClosingAtExit::Hooks{.is_own_thread = [this] { return is_own_thread(); },
                                                  .before_exit = [this] { holder_.stop_standing_by(); }});
    return {};
  }

  const std::string& name() const override { return name_; }
  std::string peer_address() const override { return read_port_address(directory_, "peer"); }
  std::string client_address() const override { return read_port_address(directory_, "client"); }
  std::string http_address() const override { return read_port_address(directory_, "http"); }
  std::string resp_address() const override { return read_port_address(directory_, "resp"); }

  uint64_t epoch() const override {
    if (process_.is_inherited() || is_closed_) return 0;
    auto& self = const_cast<SharedDb&>(*this);
    await_reply(self,
                [&](auto done) { self.submit({ClientBuckets{}, kRequestTimeoutDefault}, std::move(done)); });
    return epoch_;
  }

  Status reload_tls() override {
    if (process_.is_inherited()) return inherited_store_error();
    if (is_closed_) return closed_store_error(name_);
    const std::shared_ptr<Db> peer = holder_.peer();
    return peer == nullptr ? Status() : peer->reload_tls();
  }

  // The calls under way come first, because this process may have to take over for them.
  Status close() override {
    if (process_.is_inherited()) return inherited_store_error();
    if (is_own_thread())
      return invalid_argument("a callback can't close its own store: call from another thread");
    std::call_once(closed_, [this] {
      close_mirrors();
      is_closed_ = true;
      loop_.close(kSharedClosePatience);
      close_status_ = holder_.close();
      group_->leave();
    });
    return close_status_;
  }

 private:
  Status wait_until_served(const Options& options, const Status& may_hold) {
    using SteadyClock = std::chrono::steady_clock;
    const auto since = [](SteadyClock::time_point time) {
      return std::chrono::duration_cast<Duration>(SteadyClock::now() - time);
    };
    const SteadyClock::time_point began_at = SteadyClock::now();
    SteadyClock::time_point heard_at = began_at;
    std::optional<SteadyClock::time_point> refused_at;
    const bool waits_without_limit =
        options.bootstrap_expect || options.plan_only || options.wait_for_disk_space;
    for (uint64_t refusals = 0; !is_served_;
         std::this_thread::sleep_for(pause_in_takeover(since(heard_at)))) {
      if (may_hold.ok() && holder_.peer() == nullptr) {
        const Status status = holder_.try_to_open();
        if (status.code() == StatusCode::kForbidden && !refused_at) refused_at = SteadyClock::now();
        const bool may_pass = status.code() == StatusCode::kForbidden && since(*refused_at) < kLocksEndWithin;
        if (!status.ok() && !may_pass) return status;
        if (holder_.peer() != nullptr) heard_at = SteadyClock::now();
      }
      if (options.is_open_cancelled && options.is_open_cancelled())
        return unavailable("the start was cancelled");
      const ClientLoop::Outage outage = loop_.outage();
      if (outage.failure.code() == StatusCode::kForbidden) return outage.failure;
      if (std::exchange(refusals, outage.refusals) != outage.refusals) heard_at = SteadyClock::now();
      const bool is_refused = refusals > 0 && holder_.peer() == nullptr;
      if (is_refused && !waits_without_limit && since(began_at) >= options.join_timeout)
        return outage.failure;
      if (since(heard_at) < kSilentHolderPatience) continue;
      return unavailable(
          cat(why_unserved(), may_hold.ok() ? "" : ", and this process can't: " + may_hold.message()));
    }
    return {};
  }

  // The holder's node has checked its own. During a change of the ring, the labels that it brings are right
  // too.
  Status check_labels(const Options& options) {
    const bool has_labels = options.rack || options.site || options.host || options.weight;
    if (!has_labels || holder_.peer() != nullptr) return {};
    const Result<RingInfo> ring = Admin(*this).ring();
    if (!ring.ok()) return ring.status();
    const auto own = std::find_if(ring->members.begin(), ring->members.end(),
                                  [this](const MemberInfo& member) { return member.name == name_; });
    const bool is_changing = ring->stage == "begun" || ring->stage == "switched";
    return own == ring->members.end() || is_changing ? Status() : check_shared_labels(options, *own);
  }

  std::string why_unserved() const {
    if (holder_.peer() != nullptr) return "this process runs the node, which is not serving";
    if (group_->has_other_holder())
      return cat(process_with_lock(directory_), " runs the node of ", directory_,
                 " but does not serve; it may be frozen");
    const Status failure = holder_.failure();
    return cat("no process runs the node of ", directory_, failure.ok() ? "" : ": " + failure.message());
  }

  bool has_left() const { return !is_served_ && loop_.outage().has_node_left; }

  bool is_own_thread() const { return is_thread_of(*this) || holder_.is_own_thread(); }

  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    if (process_.is_inherited()) return refuse_call(*this, request, inherited_store_error(), std::move(done));
    if (is_closed_) return refuse_call(*this, request, closed_store_error(name_), std::move(done));
    if (has_left()) return refuse_call(*this, request, left_cluster_error(name_), std::move(done));
    // Callbacks belong on the client's thread, and writes keep their order there.
    if (request.caller_waits && std::holds_alternative<ClientGet>(request.body)) {
      const std::shared_ptr<Db> peer = holder_.peer();
      if (peer != nullptr && submit_own_get(*peer, request, done)) return;
    }
    loop_.submit(std::move(request), [this, done = std::move(done)](ClientReply&& reply) {
      if (reply.epoch != 0) epoch_.store(reply.epoch, std::memory_order_relaxed);
      if (reply.status.code() == StatusCode::kUnavailable && !is_served_ && !is_closed_) {
        reply.status =
            has_left() ? left_cluster_error(name_)
                       : reply.status.with_message(cat(reply.status.message(), " (", why_unserved(), ")"));
      }
      done(std::move(reply));
    });
  }

  const ProcessMark process_;
  const std::string directory_;
  std::string name_;
  const std::unique_ptr<SharingGroup> group_;
  Holder holder_;
  std::atomic<bool> is_served_ = false;
  std::atomic<bool> is_closed_ = false;
  std::atomic<uint64_t> epoch_ = 0;  // of the latest reply
  ClientLoop loop_;
  std::once_flag closed_;
  Status close_status_;
  std::optional<ClosingAtExit> closing_at_exit_;
};

}  // namespace

Result<std::unique_ptr<Db>> open_shared_db(const Options& options) {
  const std::string& directory = options.data_directory;
  const Status may_hold = Holder::check_may_hold(directory);
  if (Status status = may_hold.ok() ? check_process_limits(options) : Status(); !status.ok()) return status;
  if (Status status = may_hold.ok() ? system_files().make_directory(directory) : Status(); !status.ok())
    return status;
  if (!may_hold.ok() && !SharingGroup::exists(directory))
    return forbidden(cat("no other process shares ", directory,
                         " now, and this one can't run its node: ", may_hold.message()));
  Result<std::unique_ptr<SharingGroup>> group =
      SharingGroup::join(directory, sharing_terms_of(options), may_hold.ok());
  if (!group.ok()) return group.status();
  if (Status status = check_sharing_terms(options, (*group)->terms()); !status.ok()) return status;
  try {
    auto db = std::make_unique<SharedDb>(options, *std::move(group));
    if (Status status = db->start(options, may_hold); !status.ok()) return status;
    return std::unique_ptr<Db>(std::move(db));
  } catch (const std::system_error& error) {
    return no_resources_error(error);
  } catch (const std::bad_alloc&) {
    return no_memory_error();
  }
}

}  // namespace ringkv
