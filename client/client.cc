#include "ringkv/client.h"

#include <algorithm>
#include <functional>
#include <future>
#include <mutex>
#include <new>
#include <utility>

#include "base/check.h"
#include "base/environment/forks.h"
#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "client/api/calls/call_backlog.h"
#include "client/api/calls/inherited_store.h"
#include "client/api/calls/own_thread.h"
#include "client/api/calls/reply_result.h"
#include "client/api/mirror/mirror_host.h"
#include "client/client_login.h"
#include "client/client_pool.h"
#include "client/client_routes.h"
#include "client/cluster_check.h"
#include "ringkv/ring_outline.h"
#include "runtime/asio_runtime.h"
#include "runtime/system_random.h"
#include "util/address.h"

namespace ringkv {
namespace {

constexpr size_t kGivenSiteBytesMax = 64;

class AsioClient final : public Client, public MirrorHost, private LoopHandler {
 public:
  AsioClient(const ClientOptions& options, StreamOpener opener)
      : runtime_("ringkv-client", 0),
        pool_(options, runtime_.transport(), runtime_, random_),
        backlog_(std::bind_front(&ClientPool::submit, &pool_),
                 std::max<size_t>(CallBacklog::kCallsMax, options.requests_max)) {
    runtime_.set_transport_handler(check_);
    runtime_.set_stream_opener(std::move(opener));
    // A node stops reading from us while a slow callback leaves its answers unread.
    runtime_.set_stalls_of_dialed(Stalls::kTolerated);
    runtime_.admit_callers([this] { return backlog_.is_idle(); });
    runtime_.post([this] { become_thread_of(*this); });
    runtime_.start(*this);
  }

  ~AsioClient() override {
    CHECK(!is_thread_of(*this));  // a callback must not destroy its store
    close_mirrors();
    // Waited for: what callbacks have posted until then is served before the loop stops, and later they
    // don't.
    std::promise<void> shut_down;
    runtime_.post([&] {
      closed_ = true;
      pool_.shut_down();
      shut_down.set_value();
    });
    shut_down.get_future().wait();
    runtime_.stop();
  }

  // A child of fork() must not run the destructor, which would wait for threads that only the parent has.
  static void operator delete(AsioClient* client, std::destroying_delete_t) {
    if (client->process_.is_inherited()) return;
    ::delete client;
  }

  Status wait_until_served(const ClientOptions& options) {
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

  std::string node() const override {
    if (process_.is_inherited()) return {};
    const std::lock_guard lock(mutex_);
    return shown_node_;
  }

  std::vector<std::string> owners_of(std::string_view key, std::string_view bucket) const override {
    if (process_.is_inherited()) return {};
    const std::shared_ptr<const ClientRoutes> routes = shown_routes();
    return routes ? routes->names_of_owners(bucket, key) : std::vector<std::string>();
  }

  Result<RoutingTable> ask_for_routes(Duration timeout) {
    return result_from<RoutingTable>(await_reply(*this, [&](auto done) {
      submit({ClientRouting{}, timeout}, std::move(done));
    }));
  }

 private:
  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    if (process_.is_inherited()) return refuse_inherited_call(*this, request, std::move(done));
    if (request.caller_waits && serve_on_this_thread(request, done)) return;
    if (!is_thread_of(*this)) backlog_.hold_up_caller();
    std::function<void()> call = backlog_.task_for(std::move(request), std::move(done));
    if (is_thread_of(*this) && closed_) return call_back_in_turn(*this, std::move(call));
    runtime_.post(std::move(call));
  }

  // Returns false, and moves nothing, if the call must be posted. No user's code runs in these turns.
  bool serve_on_this_thread(ClientRequest& request, CallBacklog::Done& done) {
    return runtime_.run_on_this_thread([&] { backlog_.task_for(std::move(request), std::move(done))(); });
  }

  void on_tick(Time now) override {
    pool_.on_tick(now);
    check_.on_tick(now);
  }
  Time tick_due_at() const override { return check_.is_under_way() ? Time::min() : pool_.tick_due_at(); }
  void on_turn_end() override {
    if (pool_.node() != shown_node_ || pool_.routes() != shown_routes_) show();
  }

  void show() {
    const std::lock_guard lock(mutex_);
    shown_node_ = pool_.node();
    shown_routes_ = pool_.routes();
  }

  std::shared_ptr<const ClientRoutes> shown_routes() const {
    const std::lock_guard lock(mutex_);
    return shown_routes_;
  }

  const ProcessMark process_;
  SystemRandom random_;
  AsioRuntime runtime_;
  ClientPool pool_;
  ClusterCheck check_{runtime_.transport(), runtime_, random_, pool_};
  CallBacklog backlog_;
  bool closed_ = false;  // of the loop
  mutable std::mutex mutex_;
  // Written by the loop under the mutex, read by others under it.
  std::string shown_node_;
  std::shared_ptr<const ClientRoutes> shown_routes_;
};

}  // namespace

Result<std::unique_ptr<Client>> Client::connect(const ClientOptions& options) {
  const Result<ClientLogin> login = login_of(options);
  if (!login.ok()) return login.status();
  if (login->options.nodes.empty()) return invalid_argument("no node was given to connect to");
  for (const std::string& node : login->options.nodes) {
    const Result<HostPort> address = host_port_from(node);
    if (!address.ok()) return address.status();
  }
  if (options.site.size() > kGivenSiteBytesMax)
    return invalid_argument(
        cat("a site's name has at most ", kGivenSiteBytesMax, " bytes, not ", options.site.size()));
  auto client = std::make_unique<AsioClient>(login->options, login->opener);
  const Status served = client->wait_until_served(login->options);
  if (!served.ok()) return served;
  return std::unique_ptr<Client>(std::move(client));
}

Result<RingOutline> ring_outline(Client& client, std::chrono::milliseconds timeout) {
  auto* const connected = dynamic_cast<AsioClient*>(&client);
  if (connected == nullptr) return invalid_argument("the client does not come from Client::connect");
  const Result<RoutingTable> table =
      connected->ask_for_routes(std::min<std::chrono::milliseconds>(timeout, std::chrono::hours(24)));
  if (!table.ok()) return table.status();
  const Result<std::shared_ptr<const ClientRoutes>> routes = ClientRoutes::from(*table, nullptr);
  if (!routes.ok()) return routes.status();
  RingOutline outline{.copies = (*routes)->copies(),
                      .site_copies = static_cast<uint32_t>((*routes)->ring().read_list(0).size()),
                      .local_buckets = table->local_buckets};
  for (const RoutingTable::ClientAddress& member : table->addresses)
    outline.member_ids.push_back(member.node.value);
  return outline;
}

}  // namespace ringkv
