// A node: joins its cluster if it must, opens its store, lives, and after a failure of the disk lives again
// as another boot. Joins doors, links and cores to the environment; the same on Asio and RocksDB as on a
// simulated clock, network and disk. It routes and never decides.
//
// All calls on the loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/environment/loop.h"
#include "base/requests/client_message.h"
#include "base/security/audit_event.h"
#include "base/statistics/metrics.h"
#include "node/data_plane/environment.h"
#include "node/data_plane/life.h"
#include "node/data_plane/store_opener.h"
#include "node/disk_space_watch.h"
#include "node/leave_drain.h"
#include "node/lifecycle.h"
#include "node/membership/cluster_member.h"
#include "node/monitoring/monitor.h"
#include "node/node_settings.h"
#include "node/peer/peer_door.h"
#include "node/peer/peer_links.h"
#include "node/ports.h"
#include "node/security/node_security.h"
#include "node/skewed_clock.h"
#include "node/store_recovery.h"
#include "ports/redis/resp_counts.h"
#include "ports/redis/scripts/resp_programs.h"
#include "ports/request_counts.h"
#include "ports/request_service.h"
#include "ports/slow/client_warnings.h"
#include "ports/slow/slow_log.h"
#include "storage/engine/data_directory.h"

namespace ringkv {

class AdmissionGate;
class ClusterEntry;
class NodeRequests;
class NodeStop;

class Node final : public LoopHandler, public RequestService, private PeerReception {
 public:
  using Settings = NodeSettings;

  Node(Environment environment, Settings settings);

  // Before start: where it is found, once the doors are open.
  void set_addresses(Address peer_address, Address client_address);
  void set_resp_address(Address advertised) { settings_.resp_address = std::move(advertised); }

  // Joins if it must, opens the store, introduces itself; `ready` is called once: it serves, or why it can't.
  void start(std::function<void(Status)> ready);

  // Fails a start that is waiting. Does nothing while the store is being opened, or once the start has ended.
  void cancel_start();

  // Takes no more requests, finishes what was accepted (for at most `patience`), then calls `done`: nothing
  // runs off the loop any more and all that was acknowledged is on disk.
  void stop(Duration patience, std::function<void(Status)> done);

  void submit(const Caller& caller, ClientRequest request, Done done) override;
  void submit_numbered(const Caller& caller, ClientRequest request, const Requester& requester) override;
  bool may_read_at_once() const override;
  std::optional<UpdateOutcome> read_at_once(const Caller& caller, const KeyReads& reads) override;
  void end_waits_of(uint64_t connection, const Status& why) override;
  void drop_reads_of(const Caller& caller, uint64_t connection) override;
  bool holds_back(uint64_t connection) const override;
  bool is_crowded() const override;
  bool is_leaving() const override { return drain_.is_refusing(); }
  Boot latest_boot() const override { return next_boot_; }

  // Adds an entry to the audit log.
  void audit(AuditEvent event);

  // Only while the node serves.
  Metrics metrics() const;
  Monitor& monitor() { return monitor_; }
  SlowLog& slow_log() { return slow_log_; }

  TransportHandler& transport_handler() { return ports_.transport_handler(); }

  void on_tick(Time now) override;
  void on_turn_end() override;
  Time tick_due_at() const override;

  bool serving() const { return lifecycle_.serves(); }
  uint64_t epoch() const { return life_ == nullptr ? 0 : life_->ring().epoch(); }
  const Identity& identity() const { return identity_; }
  const Life* life() const { return life_.get(); }
  const ClusterMember* member() const { return member_.get(); }
  ClusterMember* member() { return member_.get(); }

 private:
  // ---- From nothing to serving
  void open();
  void on_opened(Result<OpenedStore> opened);
  Status enter_cluster(OpenedStore& opened);
  Life::Callbacks life_callbacks();
  ClusterMember::Callbacks member_callbacks();
  void on_greeted(Status status);
  void warn_of_labels();
  void fail_start(Status status);
  void on_fenced(const Status& why);
  void stop_serving(const Status& why);
  void on_left(const Status& why);
  bool is_disputed_by(const PeerHello& hello) const;
  void on_disputed(const Status& why);
  void set_dispute(std::string_view why);
  // Returns nullptr while the store is closed.
  const RingDescription* ring() const { return life_ == nullptr ? nullptr : &life_->ring().description(); }
  Boot boot() const { return life_ == nullptr ? Boot() : life_->boot(); }
  PeerHello hello() const;
  Result<Welcome> welcome() const;
  std::string why_not_serving() const { return refusal_for_clients().message(); }
  // Empty while the node takes requests of clients.
  std::string why_not_ready() const;
  std::string why_clients_should_leave() const;
  Status refusal_for_clients() const;
  std::unique_ptr<AdmissionGate> make_gate();
  bool takes(const ClientRequest& request) const;
  RequestTicket ticket_for(const ClientRequest& request);
  void admit(const RequestTicket& ticket, const Caller& caller, ClientRequest&& request,
             const Requester& requester);
  void serve(const Caller& caller, ClientRequest&& request, const Requester& requester, bool is_taken);
  Requester with_login_check(const Caller& caller, const ClientRequest& wait, const Requester& requester);
  void count_local_reads();
  void add_lasting_metrics(Metrics& metrics) const;
  Monitor::Sources monitor_sources();
  NodeSecurity::Sources security_sources();
  Ports::Parts port_parts();

  // ---- A disk that fails or is damaged
  void on_failed(const Status& why);
  bool on_damaged(const Status& why);
  void end_life(const Status& reason);
  void reopen_when_quiet(Time now);

  // ---- Other nodes
  PeerLinks::Callbacks link_callbacks();
  void on_hello(const PeerHello& hello, std::function<void(Result<PeerWelcome>)> answer) override;
  void on_join(const JoinRequest& request, std::function<void(JoinAnswer)> answer) override;
  void on_peer_message(NodeId from, uint64_t lineage, uint64_t epoch, PeerMessage&& message) override;
  void on_handed_over(const Requester& requester, ClientRequest request);

  SkewedClock clock_;
  Environment environment_;
  Settings settings_;
  Identity identity_;
  Lifecycle lifecycle_;
  LeaveDrain drain_;
  RequestCounts request_counts_;
  SlowLog slow_log_{clock_, environment_.log, settings_.options.overload.slow_after};
  RespCounts resp_counts_;
  ClientWarnings client_warnings_{clock_, environment_.log};
  RespPrograms programs_{clock_, environment_.random, &client_warnings_};
  NodeSecurity security_;
  Ports ports_;
  StoreRecovery recovery_;
  DiskSpaceWatch disk_space_;
  Monitor monitor_;

  const std::unique_ptr<AdmissionGate> gate_;
  std::unique_ptr<ClusterEntry> entry_;
  std::unique_ptr<Life> life_;              // nullptr: joining, opening
  std::unique_ptr<PeerTraffic> traffic_;    // beside the life
  std::unique_ptr<ClusterMember> member_;   // beside the life, unless the start has failed
  std::unique_ptr<NodeRequests> requests_;  // beside the member
  std::vector<std::string> labels_warned_;  // what was last said of them
  std::function<void(Status)> ready_;       // until the start has succeeded or failed
  Boot next_boot_;
  std::unique_ptr<NodeStop> stopping_;

  // Continuations of work off the loop look here whether their node is still there.
  const std::shared_ptr<bool> alive_;

 public:
  ~Node() override;
};

}  // namespace ringkv
