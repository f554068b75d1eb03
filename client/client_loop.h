// Runs a ClientPool on a thread of its own, for a Client or a shared Db. Any thread may call it.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "base/environment/loop.h"
#include "client/api/calls/call_backlog.h"
#include "client/client_login.h"
#include "client/client_pool.h"
#include "client/cluster_check.h"
#include "ringkv/store.h"
#include "runtime/asio_runtime.h"
#include "runtime/system_random.h"

namespace ringkv {

class ClientLoop final : private LoopHandler {
 public:
  // Called on the loop when the node begins or ceases to serve.
  using OnServed = std::function<void(bool is_served)>;

  // The loop is the thread of `store`. With `on_served`, it stays connected even while no call waits.
  // Throws like AsioRuntime.
  ClientLoop(const Store& store, const ClientLogin& login, OnServed on_served = {});
  ~ClientLoop() override { close(Duration()); }

  // Tries each given node once.
  Status wait_until_served(const ClientOptions& options);
  void submit(ClientRequest request, CallBacklog::Done done);
  // Gives the requests under way this long, fails the others, and ends the thread. Only one thread may call
  // it.
  void close(Duration patience);

  std::string node() const;
  std::shared_ptr<const ClientRoutes> routes() const;

  // What is known of a node that doesn't serve. Only a loop with `on_served` keeps it.
  struct Outage {
    Status failure;         // of the latest try; OK before the first
    uint64_t refusals = 0;  // A node that refuses is alive.
    bool has_node_left = false;
  };
  Outage outage() const;

 private:
  void on_tick(Time now) override;
  Time tick_due_at() const override;
  void on_turn_end() override;
  void show();
  void watch_node();

  const Store& store_;
  const OnServed on_served_;
  SystemRandom random_;
  AsioRuntime runtime_;
  ClientPool pool_;
  ClusterCheck check_{runtime_.transport(), runtime_, random_, pool_};
  CallBacklog backlog_;

  // These belong to the loop.
  std::optional<Time> unserved_since_ = runtime_.now();
  Time dial_at_;
  struct Closing {
    Time until;
    std::function<void()> done;
  };
  std::optional<Closing> closing_;
  bool is_shut_down_ = false;

  mutable std::mutex mutex_;  // guards the fields below
  bool takes_calls_ = true;
  std::string shown_node_;
  std::shared_ptr<const ClientRoutes> shown_routes_;
  Outage outage_;
};

}  // namespace ringkv
