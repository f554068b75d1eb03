#include "node/node.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/requests/request_kinds.h"
#include "base/security/redaction.h"
#include "base/text.h"
#include "client/api/calls/closed_store.h"
#include "node/admission/admission_gate.h"
#include "node/bucket_declaration.h"
#include "node/cluster_entry.h"
#include "node/data_plane/life_metrics.h"
#include "node/monitoring/serving.h"
#include "node/node_requests.h"
#include "node/node_stop.h"
#include "node/reads_at_once.h"
#include "ports/redis/sentinel/candidates.h"

namespace ringkv {
namespace {

Boot draw_boot(Random& random, const Identity& identity) {
  if (planted(Plant::kReuseActor)) return Boot{identity.node.value};
  return Boot{std::min(random.next(), kAnyBoot.value - 1)};
}

bool is_served_in_handover(const ClientRequest& request) {
  return traits_of(request).served_by == ServedBy::kCoordinator || holds_body<ClientRouting>(request.body);
}

std::vector<const PeerState*> others_of_site(const ClusterMember& member) {
  const RingDescription& ring = member.ring().description();
  const Member* self = ring.find_member(member.self());
  std::vector<const PeerState*> others;
  for (const Member& other : ring.members) {
    if (self != nullptr && &other != self && other.site == self->site)
      others.push_back(member.states().find(other.node));
  }
  return others;
}

std::string address_or_none(const Address& address) { return address.empty() ? "none" : address; }

}  // namespace

Node::Node(Environment environment, Settings settings)
    : clock_(environment.clock),
      environment_{clock_,
                   environment.transport,
                   environment.executor,
                   environment.random,
                   environment.log,
                   std::move(environment.open_engine),
                   environment.turns},
      settings_(std::move(settings)),
      identity_(settings_.identity),
      request_counts_(clock_, [this](const RequestTicket& ticket,
                                     const ClientReply& reply) { return gate_->on_answered(ticket, reply); }),
      security_(environment_, settings_.security, security_sources()),
      ports_(environment_, port_parts()),
      recovery_(environment_.clock, environment_.log),
      disk_space_(environment_.log, {.name = identity_.name,
                                     .reserve_bytes = settings_.options.disk_reserve_bytes,
                                     .write_buffer_bytes = settings_.write_buffer_bytes,
                                     .is_serving = [this] { return serving(); }}),
      monitor_(monitor_sources(), ports_.http_routes()),
      gate_(make_gate()),
      entry_(std::make_unique<ClusterEntry>(environment_, settings_, identity_, ports_.links(), security_)),
      alive_(std::make_shared<bool>(true)) {
  settings_.life.programs = &programs_;
  // The role `monitor` gets these, and must not see a key.
  settings_.life.client_warnings = [this] {
    return client_warnings_.lines(identity_.name, !ring()->security.is_on());
  };
  settings_.life.admission = gate_.get();
}

Node::~Node() {
  *alive_ = false;
  security_.stop_keeping_keys();
}

NodeSecurity::Sources Node::security_sources() {
  return {.identity = identity_,
          .ring = [this] { return ring(); },
          .hello = [this] { return hello(); },
          .is_serving = [this] { return serving(); },
          .cluster_time = [this] { return life_ ? life_->moment().wall_now : clock_.wall_now(); }};
}

Ports::Parts Node::port_parts() {
  return {.service = *this,
          .counts = request_counts_,
          .gatekeeper = security_.access().gatekeeper(),
          .welcome = [this] { return welcome(); },
          .http_hosts = settings_.http_hosts,
          .http_idle_timeout = settings_.options.http_idle_timeout,
          .resp = {.ring = [this] { return ring(); },
                   .token = settings_.life.token,
                   .node_name = identity_.name,
                   .cross_key = settings_.options.resp_cross_key,
                   .why_not_ready = [this] { return why_not_ready(); },
                   .programs = &programs_,
                   .slow_log = &slow_log_,
                   .strict_select = settings_.options.resp_strict_select,
                   .own_address = [this] { return settings_.resp_address; },
                   .sentinel_view =
                       [this] {
                         if (member_ == nullptr) return SentinelView();
                         return sentinel_view(others_of_site(*member_), member_->view(),
                                              settings_.resp_address, why_not_ready().empty(),
                                              !why_cut_off(life_->ring_view()).empty());
                       },
                   .why_clients_should_leave = [this] { return why_clients_should_leave(); },
                   .estimate_size =
                       [this](const BucketDescription& bucket) {
                         const BucketUsage::KeyEstimate size = monitor_.estimate_keys(bucket);
                         return RespKeyspace{size.keys, size.expiring_keys};
                       },
                   .counts = &resp_counts_,
                   .warnings = &client_warnings_,
                   .process = settings_.process_usage},
          .reception = *this,
          .guard = security_.guard(),
          .links = link_callbacks()};
}

void Node::set_addresses(Address peer_address, Address client_address) {
  settings_.peer_address = std::move(peer_address);
  settings_.client_address = std::move(client_address);
}

void Node::start(std::function<void(Status)> ready) {
  lifecycle_.on_started();
  ready_ = std::move(ready);
  next_boot_ = draw_boot(environment_.random, identity_);
  entry_->start(hello(), [this](Status status) { status.ok() ? open() : fail_start(std::move(status)); });
}

void Node::cancel_start() {
  if (!ready_ || lifecycle_.phase() == Lifecycle::Phase::kOpening) return;
  fail_start(unavailable("the start was cancelled"));
}

void Node::audit(AuditEvent event) { security_.access().audit(std::move(event)); }

void Node::open() {
  const bool founds = ready_ && settings_.founding.bootstrap && !identity_.founded && !entry_->has_joined();
  if (Status status = founds ? security_.found(settings_.founding) : Status(); !status.ok())
    return fail_start(std::move(status));
  lifecycle_.on_open_begun();
  if (life_ != nullptr) {
    next_boot_ = draw_boot(environment_.random, identity_);
    monitor_.page().keep_counts_of(*life_);
  }
  auto opened = std::make_shared<std::optional<Result<OpenedStore>>>();
  // A failed life's engine must be closed before its files are opened again; both may wait for the disk.
  std::shared_ptr<Engine> old = life_ == nullptr ? nullptr : life_->release_engine();
  security_.stop_keeping_keys();
  requests_.reset();
  member_.reset();
  ports_.links().close_all();  // what the life before has dialed: refusals of it are not the next one's
  traffic_.reset();
  life_.reset();
  environment_.executor.run(
      Lane::kCommit,
      [open_engine = environment_.open_engine, identity = identity_, founding = settings_.founding,
       old = std::move(old), boot = next_boot_, mode = recovery_.open_mode(),
       map_limits = settings_.life.map_limits, opened]() mutable {
        old.reset();
        opened->emplace(open_store(open_engine, identity, boot, founding, mode, map_limits));
      },
      [this, alive = alive_, opened] {
        if (*alive) on_opened(std::move(**opened));
      });
}

void Node::on_opened(Result<OpenedStore> opened) {
  lifecycle_.on_open_ended();
  Status status = opened.status();
  if (status.ok()) recovery_.on_opened(*opened);
  if (status.ok()) status = enter_cluster(*opened);
  if (status.ok()) return;
  const bool waits = settings_.options.wait_for_disk_space && status.code() == StatusCode::kOutOfSpace;
  if (ready_ && !waits) return fail_start(std::move(status));
  recovery_.on_reopen_failed(status);
}

Status Node::enter_cluster(OpenedStore& opened) {
  if (settings_.keep_identity) {
    if (Status status = settings_.keep_identity(identity_); !status.ok()) return status;
    settings_.keep_identity = nullptr;
  }
  if (settings_.disputed) set_dispute("");
  if (Status status = check_features(opened.ring, identity_.name, settings_.features); !status.ok())
    return status;
  if (Status status = security_.on_opened(opened.ring); !status.ok()) return status;
  const Life::DiskSpace space{opened.engine->disk_free_bytes(), opened.engine->disk_size_bytes()};
  if (settings_.peer_address.empty() && opened.ring.members.size() > 1) {
    return invalid_argument(cat(identity_.name, " has ", opened.ring.members.size() - 1,
                                " other members in its cluster and needs a peer address: set --peer"))
        .with_reason(StatusReason::kNeedsPeerAddress);
  }
  ClusterMember::Settings member{.self = {.protocol = kProtocolVersion,
                                          .format = kFormatVersion,
                                          .cluster = identity_.cluster,
                                          .node = identity_.node,
                                          .disk = identity_.disk,
                                          .boot = next_boot_,
                                          .generation = opened.generation,
                                          .name = identity_.name,
                                          .peer_address = settings_.peer_address,
                                          .client_address = settings_.client_address,
                                          .features = settings_.features,
                                          .past_boots = std::move(opened.past_boots)},
                                 .seeds = settings_.options.join,
                                 .peers = entry_->joined_peers(),
                                 .records = {.acceptor = std::move(opened.acceptor_record),
                                             .peers = std::move(opened.peers_record),
                                             .older_copy = std::move(opened.older_copy_record),
                                             .abandoned_writes = std::move(opened.abandoned_writes_record),
                                             .sync_progress = std::move(opened.sync_progress_record),
                                             .known_boots = opened.recovered.known_boots,
                                             .last_batch = opened.last_batch},
                                 .auto_remove_after = settings_.options.auto_remove_after,
                                 .release = settings_.release,
                                 .backups = opened.backups,
                                 .labels = settings_.labels};
  life_ = std::make_unique<Life>(environment_, identity_.node, settings_.options, settings_.life,
                                 std::move(opened), life_callbacks());
  traffic_ = std::make_unique<PeerTraffic>(
      identity_.node, environment_.clock, *life_, ports_.links(),
      [this](NodeId from, GossipMessage message) { member_->on_gossip(from, std::move(message)); });
  Result<std::unique_ptr<ClusterMember>> entered = ClusterMember::make(
      environment_, std::move(member), *life_, ports_.links(), *traffic_, member_callbacks());
  Status status = entered.status();
  if (status.ok()) {
    member_ = *std::move(entered);
    status = security_.start_keeping_keys(ports_.doors(), *life_, *member_);
  }
  if (!status.ok()) {
    security_.stop_keeping_keys();
    member_.reset();
    traffic_.reset();
    life_.reset();
    return status;
  }
  lifecycle_.on_life_begun();
  requests_ = std::make_unique<NodeRequests>(
      environment_, *life_, *member_, ports_.doors(),
      AdminService::Parts{
          .name = identity_.name,
          .enable_faults = settings_.options.enable_faults,
          .faults = ports_.faults(),
          .clock = clock_,
          .disk_space = disk_space_,
          .slow_log = slow_log_,
          .metrics =
              [this] {
                Metrics all = metrics();
                monitor_.add_statistics(all);
                return all;
              },
          .history = [this] { return monitor_.history(); },
          .links = ports_.links(),
          .keyring = settings_.security.keyring,
          .fill_open_use = [this](MemberTls& report) { security_.access().fill_open_use(report); }},
      settings_.first_members());
  request_counts_.by_bucket().set_buckets(ring()->buckets);
  disk_space_.on_opened(*life_, space);
  member_->start([this](Status greeted) { on_greeted(std::move(greeted)); });
  return {};
}

Life::Callbacks Node::life_callbacks() {
  return {.answer = [this](const Requester& to,
                           ClientReply&& reply) { ports_.doors().answer(to, std::move(reply)); },
          .answer_watch = [this](const Requester& to,
                                 const ClientReply& reply) { ports_.doors().answer(to, reply); },
          .send =
              [this](NodeId to, const PeerMessage& message) {
                if (!lifecycle_.has_ended()) traffic_->send(to, message);
              },
          .gossip =
              [this](GossipMessage message) {
                if (!lifecycle_.has_ended()) member_->on_gossip(identity_.node, std::move(message));
              },
          .serve = [this](const Requester& requester,
                          ClientRequest request) { on_handed_over(requester, std::move(request)); },
          .damaged = [this](const Status& why) { return on_damaged(why); },
          .failed = [this](const Status& why) { on_failed(why); },
          .committed =
              [this](Duration took, bool is_synced) {
                monitor_.page().on_committed(took);
                if (is_synced) gate_->on_synced_commit(took);
              },
          .read_for_watch = [this](WatchRead read) { requests_->waits().read(std::move(read)); }};
}

ClusterMember::Callbacks Node::member_callbacks() {
  return {.on_ring =
              [this] {
                if (const Status status = security_.on_ring(life_->ring().description()); !status.ok())
                  return on_fenced(status);
                request_counts_.by_bucket().set_buckets(ring()->buckets);
                ports_.check_peer_proofs();
                security_.update_keys();
                warn_of_labels();
                requests_->on_ring();
              },
          .on_boot = [this](NodeId node, Boot boot) { ports_.peer_door().keep_only(node, boot); },
          .on_fenced = [this](const Status& why) { on_fenced(why); },
          .on_left = [this](const Status& why) { on_left(why); },
          .on_removed = [this](NodeId node, const Status& why) { ports_.peer_door().refuse(node, why); },
          .resp_address =
              [this] { return why_clients_should_leave().empty() ? settings_.resp_address : Address(); },
          .before_gossip =
              [this](PeerState& state) {
                drain_.hold_back(*ring(), life_->has_requests() || gate_->waiting() > 0, state);
              }};
}

// By the latest ring that those it has reached hold: a plan may have changed it while this node was away.
void Node::on_greeted(Status status) {
  if (status.ok() && ready_) {
    status = check_labels(settings_.labels, life_->ring().description(), identity_.node);
    if (!status.ok()) environment_.log.error("node", status.message());
  }
  if (!status.ok()) {
    if (ready_) return fail_start(std::move(status));
    return on_fenced(status);
  }
  lifecycle_.on_greeted();
  traffic_->start_serving_reads();
  life_->catch_up().start(environment_.clock.now());
  warn_of_labels();
  environment_.log.info("node",
                        cat("serving: ringkv ", settings_.release, ", cluster ", hex(identity_.cluster.value),
                            ", peer ", address_or_none(settings_.peer_address), ", client ",
                            address_or_none(settings_.client_address), ", epoch ", epoch(), ", ",
                            life_->store().leaves().keys(), " keys, run ", hex(life_->boot().value)));
  if (ready_) std::exchange(ready_, nullptr)({});
}

// The labels differ if the node keeps the ring's, or if a plan has changed them while it runs.
void Node::warn_of_labels() {
  if (lifecycle_.phase() != Lifecycle::Phase::kServing) return;
  const RingDescription& ring = life_->ring().description();
  std::vector<std::string> lines =
      label_warnings(unused_labels(settings_.labels, ring, identity_.node), ring, identity_.node);
  if (const Status status = check_labels(settings_.labels, ring, identity_.node); !status.ok())
    lines.push_back(cat("the next start would be refused: ", status.message()));
  if (std::exchange(labels_warned_, lines) == lines) return;
  for (const std::string& line : lines) environment_.log.warning("node", line);
}

void Node::fail_start(Status status) {
  lifecycle_.on_ended(status);
  entry_->cancel();
  security_.stop_keeping_keys();
  requests_.reset();
  member_.reset();
  std::exchange(ready_, nullptr)(std::move(status));
}

// Nothing is acknowledged from here on. The ring that says so gets on the disk yet: a later start must know.
void Node::on_fenced(const Status& why) {
  if (lifecycle_.has_ended()) return;
  environment_.log.error("node", why.message());
  stop_serving(why);
}

void Node::stop_serving(const Status& why) {
  lifecycle_.on_ended(why);
  member_->fail_all(why);
  member_->end_roll_call(why);
  life_->answer_all(why);
  ports_.close_peers();
}

void Node::on_left(const Status& why) {
  if (lifecycle_.has_ended()) return;
  if (why.ok()) {
    const Status left = left_cluster_error(identity_.name);
    environment_.log.info("node", left.message());
    stop_serving(left);
    security_.on_left();
  } else {
    on_fenced(forbidden(cat("the join of ", identity_.name, " was cancelled: ", why.message())));
  }
  if (settings_.options.on_left) settings_.options.on_left(why.ok() ? Status() : lifecycle_.end());
}

// The members of the first cluster could not reach this node while it founded a second one. A cluster that
// has grown since is left alone, because a forgotten node of an old cluster must not be able to stop it.
bool Node::is_disputed_by(const PeerHello& hello) const {
  if (!claims_this_address(hello, identity_.cluster) || life_->ring().description().members.size() > 1)
    return false;
  return hello.to_name == identity_.name ||
         (settings_.founding.bootstrap && settings_.founding_rules.listen_for != Duration());
}

void Node::on_disputed(const Status& why) {
  on_fenced(why);
  set_dispute(why.message() + "\n");
  if (settings_.options.on_left) settings_.options.on_left(why);
}

void Node::set_dispute(std::string_view why) {
  const Status kept = settings_.keep_dispute ? settings_.keep_dispute(why) : Status();
  if (!kept.ok()) return environment_.log.error("node", kept.message());
  settings_.disputed = !why.empty();
}

void Node::on_failed(const Status& why) {
  recovery_.on_failed(why);
  end_life(Status(why.code(), cat("the store failed: ", why.to_string())));
}

// True: this life ends, and the next one begins without the file. Else what can't be read is answered as
// such.
bool Node::on_damaged(const Status& why) {
  if (lifecycle_.phase() == Lifecycle::Phase::kFailed) return true;
  if (lifecycle_.is_stopping() || lifecycle_.has_ended()) return false;
  if (!recovery_.on_damaged(why)) return false;
  end_life(unavailable(
      cat(identity_.name, " is setting a damaged file aside: ask another node, or try again soon")));
  return true;
}

void Node::end_life(const Status& reason) {
  lifecycle_.on_life_failed();
  disk_space_.on_failed(*life_, reason);
  life_->fail_all(reason);
  life_->end_compactions();
  // A start that was refused has none, and its last write may fail yet.
  if (member_ != nullptr) {
    member_->fail_all(unknown_outcome(reason.message()));
    member_->end_roll_call(unavailable(reason.message()));
  }
  // What was sent to this life and is still under way must not come to the next one as if it were new.
  gate_->fail_all(refusal_for_clients());
  ports_.abandon_requests(reason.message());
}

void Node::reopen_when_quiet(Time now) {
  if (lifecycle_.may_reopen() && recovery_.may_reopen(now) && (life_ == nullptr || !life_->off_loop()))
    open();
}

// A stopping node still serves the requests that it has queued.
std::unique_ptr<AdmissionGate> Node::make_gate() {
  return std::make_unique<AdmissionGate>(
      AdmissionGate::Settings{settings_.options.overload.queue_delay, settings_.admission_places_min,
                              settings_.options.overload.queue_delay == Options::Overload().queue_delay},
      AdmissionGate::Parts{
          .clock = clock_,
          .slow_log = slow_log_,
          .coordinator = [this] { return serving() ? &life_->coordinator() : nullptr; },
          .start =
              [this](const Caller& caller, ClientRequest&& request, const Requester& requester) {
                serve(caller, std::move(request), requester,
                      serving() && (!stopping_ || stopping_->has_time()));
              },
          .refuse =
              [this](const Requester& requester, Status why) {
                ports_.doors().answer(requester, {.status = std::move(why), .epoch = epoch()});
              },
          .has_given_up =
              [this](ListenerId door, uint64_t connection, Duration waited) {
                return ports_.doors().has_given_up(door, connection, waited);
              },
          .is_cluster_idle = [this] { return serving() && life_->is_cluster_idle(); },
          .turns = environment_.turns});
}

bool Node::takes(const ClientRequest& request) const {
  return serving() && !drain_.refuses(request) &&
         (!stopping_ || (stopping_->is_handing_over() && is_served_in_handover(request)));
}

// Waits and administration are not counted, and bypass admission.
RequestTicket Node::ticket_for(const ClientRequest& request) {
  RequestTicket ticket = request_counts_.ticket_for(request);
  if (ticket.series != 0 && ((!stopping_ && !drain_.is_refusing()) || takes(request))) gate_->number(ticket);
  return ticket;
}

void Node::submit(const Caller& caller, ClientRequest request, Done done) {
  const RequestTicket ticket = ticket_for(request);
  const Requester requester = ports_.doors().add_call(request, boot(), environment_.clock.now(),
                                                      std::move(done), ticket, caller.door);
  admit(ticket, caller, std::move(request), requester);
}

void Node::submit_numbered(const Caller& caller, ClientRequest request, const Requester& requester) {
  Requester counted = requester;
  counted.ticket = ticket_for(request);
  admit(counted.ticket, caller, std::move(request), counted);
}

// A read must not pass the requests that wait for admission.
bool Node::may_read_at_once() const {
  return serving() && !stopping_ && gate_->waiting() == 0 && keeps_one_copy(life_->coordinator().view());
}

std::optional<UpdateOutcome> Node::read_at_once(const Caller& caller, const KeyReads& reads) {
  if (!may_read_at_once()) return std::nullopt;
  return ringkv::read_at_once({*life_, security_.access(), request_counts_, slow_log_}, caller, reads);
}

bool Node::holds_back(uint64_t connection) const { return gate_->holds_back(connection); }
void Node::drop_reads_of(const Caller& caller, uint64_t connection) {
  gate_->drop_reads_of(caller, connection);
}
bool Node::is_crowded() const { return gate_->is_crowded(); }

void Node::admit(const RequestTicket& ticket, const Caller& caller, ClientRequest&& request,
                 const Requester& requester) {
  if (ticket.admission != 0) return gate_->submit(ticket, caller, std::move(request), requester);
  const bool is_taken = takes(request);
  serve(caller, std::move(request), requester, is_taken);
}

// A refusal names no boot, because nobody has checked whether an earlier try of the request was written.
void Node::serve(const Caller& caller, ClientRequest&& request, const Requester& requester, bool is_taken) {
  if (holds_body<ClientStatistics>(request.body)) count_local_reads();
  if (is_taken) {
    std::optional<Status> declared = answer_to_declaration(caller.principal, request, *ring());
    if (declared && security_.access().gatekeeper().check(caller).ok())
      return Replies(ports_.doors(), *life_).answer(requester, *std::move(declared));
  }
  Status status = security_.access().admit(caller, request);
  const Requester asker =
      status.ok() ? security_.audited(ports_.doors(), boot(), caller, request, requester) : requester;
  // A leave must learn that it can never succeed, while other requests may go to another node.
  if (status.ok() && holds_body<ClientLeave>(request.body)) status = lifecycle_.end();
  if (status.ok() && !is_taken) status = refusal_for_clients();
  if (status.ok() && asks_for(request, SecurityAction::kWhoAmI)) {
    return Replies(ports_.doors(), *life_)
        .answer(asker, {}, SecurityReport{.caller = security_.access().gatekeeper().describe(caller)});
  }
  if (status.ok() && is_wait(request)) {
    const Requester checked = with_login_check(caller, request, asker);
    return requests_->route(checked, std::move(request));
  }
  if (status.ok()) return requests_->route(asker, std::move(request));
  if (asker.forwarded_by) return Replies(ports_.doors(), *life_).answer(asker, std::move(status));
  ports_.doors().answer(asker, {.status = std::move(status), .epoch = epoch()});
}

// The ports notice an ended login only after a while. A wait must not show a write of that time.
Requester Node::with_login_check(const Caller& caller, const ClientRequest& wait,
                                 const Requester& requester) {
  if (caller.door == kNoListener || security_.access().gatekeeper().mode() == TlsMode::kOff) return requester;
  return ports_.doors().add_call(
      wait, boot(), environment_.clock.now(), [this, caller, requester](const ClientReply& reply) {
        Status login = security_.access().gatekeeper().check(caller);
        if (login.ok()) return ports_.doors().answer(requester, reply);
        ports_.doors().answer(requester, {.status = std::move(login), .epoch = reply.epoch});
      });
}

void Node::end_waits_of(uint64_t connection, const Status& why) {
  if (life_ != nullptr) life_->end_waits({connection, 0}, {connection, ~uint64_t{0}}, why);
}

// Another member may only forward a request that names this node, so that no request travels in a circle.
void Node::on_handed_over(const Requester& requester, ClientRequest request) {
  const std::string* target = target_of(request);
  if (target == nullptr || *target != identity_.name) {
    return Replies(ports_.doors(), *life_)
        .answer(requester, invalid_argument("this request cannot be forwarded to another node"));
  }
  admit({}, forwarding_member(), std::move(request), requester);
}

Metrics Node::metrics() const {
  Metrics metrics;
  add_metrics(*life_, metrics);
  add_engine_metrics(*life_, metrics);
  member_->add_to(metrics);
  traffic_->add_to(metrics);
  resp_counts_.add_to(metrics);
  add_lasting_metrics(metrics);
  return metrics;
}

void Node::add_lasting_metrics(Metrics& metrics) const {
  ports_.add_to(metrics);
  gate_->add_to(metrics);
  recovery_.add_to(metrics);
  disk_space_.add_to(metrics);
}

Monitor::Sources Node::monitor_sources() {
  return {.clock = clock_,
          .requests = request_counts_,
          .node =
              [this] {
                return NodeSight{.identity = identity_,
                                 .life = life_.get(),
                                 .member = member_.get(),
                                 .why_not_ready = why_not_ready(),
                                 .is_out_of_space = recovery_.is_out_of_space(),
                                 .first_members = settings_.first_members()};
              },
          .why_not_caught_up = [this] { return life_->catch_up().ask(); },
          .lasting_statistics =
              [this] {
                Metrics metrics;
                add_lasting_metrics(metrics);
                return metrics.statistics();
              },
          .add_host_metrics =
              [this](Metrics& metrics) {
                security_.access().add_to(metrics);
                resp_counts_.add_to(metrics);
                if (settings_.add_host_metrics) settings_.add_host_metrics(metrics);
              },
          .bucket_map = [this]() -> BucketMap& { return life_->bucket_map(); },
          .recent_warnings = settings_.recent_warnings,
          .set_bucket_sizes = [this](BucketSizes sizes) { life_->set_bucket_sizes(std::move(sizes)); }};
}

void Node::on_tick(Time now) {
  // A ring that came while it introduced itself doesn't have it any more.
  if (ready_ && lifecycle_.has_ended()) return fail_start(Status(lifecycle_.end()));
  entry_->on_tick(now);
  if (lifecycle_.talks_to_members()) {
    life_->on_tick(now);
    member_->on_tick(now);
  }
  count_local_reads();
  if (requests_ != nullptr) requests_->on_tick(now);
  // Between two lives nobody introduces himself.
  if (entry_->is_under_way() || lifecycle_.talks_to_members()) ports_.links().on_tick(now);
  reopen_when_quiet(now);
  security_.on_tick(now, lifecycle_.takes_new_work());
  if (lifecycle_.takes_new_work()) disk_space_.on_tick(*life_, now);
  if (serving()) gate_->set_backlog(life_->cluster_backlog(), life_->engine().load().memtable_bytes, now);
  gate_->on_tick(now);
  ports_.on_tick(now, lifecycle_.end());
  request_counts_.by_bucket().on_tick(now);
  monitor_.on_tick(now);
  slow_log_.on_tick(now);
  client_warnings_.on_tick(now);
  if (!stopping_) return;
  stopping_->advance({.life = life_.get(),
                      .member = member_.get(),
                      .is_serving = serving(),
                      .is_opening = lifecycle_.phase() == Lifecycle::Phase::kOpening,
                      .has_failed = lifecycle_.phase() == Lifecycle::Phase::kFailed,
                      .disk_failure = recovery_.failure(),
                      .why_not_serving = why_not_serving()},
                     now);
}

// The ports, the monitor and the watches of the disk and the keys only have periodic work.
Time Node::tick_due_at() const {
  if (!lifecycle_.takes_new_work() || entry_->is_under_way()) return Time::min();
  if (planted(Plant::kRestWhileBusy)) return Time::max();
  if (!requests_->is_idle() || gate_->waiting() > 0) return Time::min();
  return std::min({life_->tick_due_at(), member_->tick_due_at(), ports_.links().tick_due_at()});
}

void Node::on_turn_end() {
  programs_.on_turn_end();
  if (life_ == nullptr) return;
  life_->update_local_reader(lifecycle_.takes_new_work());
  if (lifecycle_.phase() != Lifecycle::Phase::kFailed) life_->on_turn_end();
}

// They are not timed, and count as taking no time.
void Node::count_local_reads() {
  if (settings_.life.local_reader == nullptr || life_ == nullptr) return;
  const LocalReader::Counts counts = settings_.life.local_reader->take_counts();
  request_counts_.count_local_gets(counts.gets + counts.exists);
  life_->coordinator().statistics().count_local(RequestKind::kGet, counts.gets);
  life_->coordinator().statistics().count_local(RequestKind::kExists, counts.exists);
  life_->registers().count_quick_gets(counts.of_registers);
}

void Node::stop(Duration patience, std::function<void(Status)> done) {
  environment_.log.info("node", "stopping: finishing the requests in progress");
  lifecycle_.on_stop_begun();
  stopping_ =
      std::make_unique<NodeStop>(environment_, ports_, identity_.name, environment_.clock.now() + patience,
                                 [this, done = std::move(done)](Status status) {
                                   security_.access().on_stopped();
                                   done(std::move(status));
                                 });
  entry_->cancel();
  if (life_ != nullptr) life_->stop_converging();
  if (life_ != nullptr) life_->end_cuts(why_not_serving());
  if (life_ != nullptr) life_->end_all_waits(why_not_serving());
  if (requests_ != nullptr) requests_->refuse_waiting(why_not_serving());
  if (planted(Plant::kStopWithoutHandover)) return;
  if (serving() && (ring()->members.size() > 1 || ports_.has_local_clients()))
    stopping_->begin_handover(*member_, why_not_serving());
}

// A node that is passed over serves its clients from the other owners' copies.
std::string Node::why_not_ready() const {
  if (!lifecycle_.takes_new_work() || drain_.is_refusing()) return why_not_serving();
  if (life_->disk_fitness() != Fitness::kDiskHangs || life_->ring_view().is_passed_over(identity_.node))
    return "";
  return cat("the disk of ", identity_.name, " hangs: check it, and ask another node");
}

std::string Node::why_clients_should_leave() const {
  const std::string why = why_not_ready();
  return why.empty() ? why_cut_off(life_->ring_view()) : why;
}

Status Node::refusal_for_clients() const {
  if (drain_.is_refusing() && lifecycle_.takes_new_work()) {
    return unavailable(cat(identity_.name, " is leaving its cluster; the other members hold its data"))
        .with_reason(StatusReason::kNodeLeft);
  }
  return lifecycle_.refusal({.name = identity_.name,
                             .disk_failure = without_keys(recovery_.failure()),
                             .is_out_of_space = recovery_.is_out_of_space(),
                             .why_entry_waits = entry_->is_under_way() ? entry_->why_waiting() : ""});
}

Result<Welcome> Node::welcome() const {
  // A boot that has failed, or isn't there yet, must not be taken for the one that a client's puts go to.
  if (!serving()) return refusal_for_clients();
  return Welcome{.protocol = kProtocolVersion,
                 .cluster = identity_.cluster,
                 .node = identity_.node,
                 .name = identity_.name,
                 .boot = life_->boot(),
                 .site = life_->ring_view().own_site()};
}

PeerHello Node::hello() const {
  if (member_ != nullptr) return member_->greetings().hello();
  return {.protocol = kProtocolVersion,
          .format = kFormatVersion,
          .cluster = identity_.cluster,
          .node = identity_.node,
          .disk = identity_.disk,
          .boot = next_boot_,
          .name = identity_.name,
          .peer_address = settings_.peer_address,
          .client_address = settings_.client_address,
          .features = settings_.features};
}

PeerLinks::Callbacks Node::link_callbacks() {
  return {.hello = [this] { return hello(); },
          .on_welcome =
              [this](const PeerWelcome& welcome, const Address& address) {
                return member_ != nullptr && member_->greetings().on_welcome(welcome, address);
              },
          .on_refused =
              [this](NodeId node, const Status& why) {
                if (member_ != nullptr) member_->greetings().on_refused(node, why);
              },
          .on_unreachable =
              [this](NodeId node, const Status& why) {
                if (member_ != nullptr) member_->greetings().on_unreachable(node, why);
              },
          .on_reachable =
              [this](NodeId node, bool maybe_lost) {
                if (member_ != nullptr) member_->greetings().on_reachable(node, maybe_lost);
              },
          .name_of =
              [this](NodeId node) {
                return life_ != nullptr ? log_name(life_->ring().description(), node) : log_name({}, node);
              },
          .member_name_of =
              [this](NodeId node) {
                const Member* member =
                    life_ == nullptr ? nullptr : life_->ring().description().find_member(node);
                return member == nullptr ? std::string() : member->name;
              }};
}

void Node::on_hello(const PeerHello& hello, std::function<void(Result<PeerWelcome>)> answer) {
  if (!identity_.cluster && !settings_.disputed && greets_as_member(hello, identity_.name))
    set_dispute(claim_text(hello) + "\n");
  if (lifecycle_.talks_to_members()) {
    if (is_disputed_by(hello)) return on_disputed(second_cluster_error(hello, identity_.name, true));
    return member_->greetings().on_hello(hello, std::move(answer));
  }
  if (std::optional<Result<PeerWelcome>> given = entry_->on_hello(hello)) return answer(*std::move(given));
  answer(unavailable(why_not_serving()));
}

void Node::on_join(const JoinRequest& request, std::function<void(JoinAnswer)> answer) {
  if (!lifecycle_.takes_new_work()) return answer({.status = unavailable(why_not_serving())});
  member_->on_join(request, [this, alive = alive_, request, answer = std::move(answer)](JoinAnswer given) {
    if (!*alive) return;
    security_.on_join_answered(request, given);
    answer(std::move(given));
  });
}

void Node::on_peer_message(NodeId from, uint64_t lineage, uint64_t epoch, PeerMessage&& message) {
  if (!lifecycle_.talks_to_members()) return;
  if (planted(Plant::kCountForwardedPut)) {
    if (const auto* forwarded = std::get_if<ForwardedRequest>(&message))
      request_counts_.count(request_counts_.ticket_for(forwarded->body), kNoListener, {});
  }
  traffic_->on_message(from, {lineage, epoch}, std::move(message));
}

}  // namespace ringkv
