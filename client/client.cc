#include "ringkv/client.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <system_error>
#include <thread>
#include <utility>

#include "base/check.h"
#include "base/environment/forks.h"
#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "client/api/calls/inherited_store.h"
#include "client/api/calls/own_thread.h"
#include "client/api/calls/reply_result.h"
#include "client/api/mirror/mirror_host.h"
#include "client/client_login.h"
#include "client/client_loop.h"
#include "client/client_routes.h"
#include "ringkv/ring_outline.h"
#include "runtime/sharing_group.h"
#include "runtime/threads.h"
#include "util/address.h"

namespace ringkv {
namespace {

constexpr size_t kGivenSiteBytesMax = 64;

class AsioClient final : public Client, public MirrorHost {
 public:
  explicit AsioClient(const ClientLogin& login) : loop_(*this, login) {}

  ~AsioClient() override {
    CHECK(!is_thread_of(*this));  // a callback must not destroy its store
    close_mirrors();
    loop_.close(Duration());
  }

  // A child of fork() must not run the destructor, which would wait for threads that only the parent has.
  static void operator delete(AsioClient* client, std::destroying_delete_t) {
    if (client->process_.is_inherited()) return;
    ::delete client;
  }

  Status wait_until_served(const ClientOptions& options) { return loop_.wait_until_served(options); }

  std::string node() const override { return process_.is_inherited() ? std::string() : loop_.node(); }

  std::vector<std::string> owners_of(std::string_view key, std::string_view bucket) const override {
    if (process_.is_inherited()) return {};
    const std::shared_ptr<const ClientRoutes> routes = loop_.routes();
    return routes ? routes->names_of_owners(bucket, key) : std::vector<std::string>();
  }

  Result<RoutingTable> ask_for_routes(Duration timeout) {
    return result_from<RoutingTable>(
        await_reply(*this, [&](auto done) { submit({ClientRouting{}, timeout}, std::move(done)); }));
  }

 private:
  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    if (process_.is_inherited()) return refuse_call(*this, request, inherited_store_error(), std::move(done));
    loop_.submit(std::move(request), std::move(done));
  }

  const ProcessMark process_;
  ClientLoop loop_;
};

Result<std::unique_ptr<Client>> connect_once(const ClientLogin& login) {
  try {
    auto client = std::make_unique<AsioClient>(login);
    if (Status served = client->wait_until_served(login.options); !served.ok()) return served;
    return std::unique_ptr<Client>(std::move(client));
  } catch (const std::system_error& error) {
    return no_resources_error(error);
  }
}

// For a moment after its holder has ended, a shared store has no node.
Result<std::unique_ptr<Client>> connect_to_shared_store(const ClientLogin& login) {
  const auto began_at = std::chrono::steady_clock::now();
  while (true) {
    Result<std::unique_ptr<Client>> client = connect_once(login);
    const auto waited = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - began_at);
    const bool may_serve_soon = client.status().code() == StatusCode::kUnavailable &&
                                waited < kRequestTimeoutDefault &&
                                SharingGroup::exists(login.options.data_directory);
    if (!may_serve_soon) return client;
    std::this_thread::sleep_for(pause_in_takeover(waited));
  }
}

}  // namespace

Result<std::unique_ptr<Client>> Client::connect(const ClientOptions& options) {
  const Result<ClientLogin> login = login_of(options);
  if (!login.ok()) return login.status();
  if (options.site.size() > kGivenSiteBytesMax)
    return invalid_argument(
        cat("a site's name has at most ", kGivenSiteBytesMax, " bytes, not ", options.site.size()));
  if (login->is_shared) return connect_to_shared_store(*login);
  if (login->options.nodes.empty()) return invalid_argument("no node was given to connect to");
  for (const std::string& node : login->options.nodes) {
    const Result<HostPort> address = host_port_from(node);
    if (!address.ok()) return address.status();
  }
  return connect_once(*login);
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
