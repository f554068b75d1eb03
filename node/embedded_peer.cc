#include "node/embedded_peer.h"

#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <new>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "base/check.h"
#include "base/environment/forks.h"
#include "base/environment/listeners.h"
#include "base/requests/client_message.h"
#include "base/text.h"
#include "client/api/calls/call_backlog.h"
#include "client/api/calls/client_wording.h"
#include "client/api/calls/closed_store.h"
#include "client/api/calls/inherited_store.h"
#include "client/api/calls/own_thread.h"
#include "client/api/mirror/mirror_host.h"
#include "node/closing_at_exit.h"
#include "node/db_options.h"
#include "node/host_security.h"
#include "node/ignored_options.h"
#include "node/monitoring/recent_warnings.h"
#include "node/node.h"
#include "node/open_ports.h"
#include "node/process_limits.h"
#include "node/session.h"
#include "node/sharing/socket_keeper.h"
#include "ringkv/version.h"
#include "runtime/asio_runtime.h"
#include "runtime/brief_spin.h"
#include "runtime/process_metrics.h"
#include "runtime/sharing_group.h"
#include "runtime/system_random.h"
#include "runtime/threads.h"
#include "storage/engine/data_directory.h"
#include "storage/engine/unkept_directory.h"
#include "storage/rocksdb/rocksdb_engine.h"
#include "storage/rocksdb/rocksdb_forks.h"

namespace ringkv {
namespace {

constexpr Duration kStopPatience = std::chrono::seconds(20);
constexpr Duration kDiskSpacePause = std::chrono::seconds(1);
constexpr Duration kCancelCheckPause = std::chrono::milliseconds(50);
constexpr std::chrono::microseconds kQuickCall{100};
// A Db without ports rests this long once its disk has been quiet for kQuietBeforeLongRest. Its buffered
// writes have been synced by then.
constexpr Duration kLongRest = std::chrono::milliseconds(500);
constexpr Duration kQuietBeforeLongRest = std::chrono::seconds(2);
// The last one gives disk back, which may take hours.
constexpr unsigned kReadWorkers = DiskReads::kForClientsMax + DiskReads::kInBackground + 1;

// Leaves the lines of an inline write to the loop, because the caller may hold a lock that Options::log
// needs.
class LogOffCallers final : public Log {
 public:
  static inline thread_local bool is_caller = false;

  LogOffCallers(Log& next, AsioRuntime& runtime) : next_(next), runtime_(runtime) {}

  bool wants(LogLevel level) const override { return next_.wants(level); }
  void write(LogLevel level, std::string_view room, std::string_view message) override {
    if (!is_caller) return next_.write(level, room, message);
    runtime_.post([&next = next_, level, from = std::string(room), text = std::string(message)] {
      next.write(level, from, text);
    });
  }

 private:
  Log& next_;
  AsioRuntime& runtime_;
};

class Peer final : public Db, public MirrorHost, private LoopHandler {
 public:
  Peer(const Options& options, std::unique_ptr<DataDirectory> directory, Identity identity)
      : durability_(options.durability),
        inline_writes_(options.inline_writes),
        audits_data_(options.audit_data),
        callback_log_(options),
        directory_(std::move(directory)),
        identity_(std::move(identity)),
        runtime_(identity_.name, kReadWorkers),
        security_(options, runtime_, log_) {}

  ~Peer() override {
    CHECK(node_ == nullptr || !is_thread_of(*this));  // a callback must not destroy its store
    closing_at_exit_.reset();
    (void)close();
  }

  // A child of fork() must not run the destructor, which would wait for threads that only the parent has.
  static void operator delete(Peer* peer, std::destroying_delete_t) {
    if (peer->process_.is_inherited()) return;
    if (peer->closing_at_exit_ && peer->closing_at_exit_->is_abandoned()) return;
    ::delete peer;
  }

  Status start(const Options& options) {
    if (!directory_->privacy().ok()) {
      log_.warning("storage", cat(directory_->privacy().message(), "; other users may be able to change the ",
                                  "node's files. To avoid that, give it a subdirectory of the volume"));
    }
    if (Status status = security_.open(options, identity_); !status.ok()) return status;
    Node::Settings node_settings = settings(options);
    security_.add_to(node_settings, options);
    node_settings.process_usage = process_usage;
    node_settings.recent_warnings = [this] { return log_.lines(); };
    node_ = std::make_unique<Node>(environment(options), std::move(node_settings));
    session_ = std::make_unique<Session>(random_.next(), runtime_, *node_);
    runtime_.set_transport_handler(node_->transport_handler());
    Result<Address> peer = open_door(kPeerListener, options.peer_address, options.advertised_peer_address);
    if (!peer.ok()) return peer.status();
    Result<Address> client =
        open_door(kClientListener, options.client_address, options.advertised_client_address);
    if (!client.ok()) return client.status();
    if (!options.http_address.empty()) {
      Result<Address> http = listen(kHttpListener, options.http_address);
      if (!http.ok()) return http.status().with_reason(StatusReason::kHttpListenFailed);
      http_address_ = *http;
      runtime_.time_turns(turn_durations_);
    }
    if (!options.resp_address.empty()) {
      Result<Address> resp = listen(kRespListener, options.resp_address);
      if (!resp.ok()) return resp.status().with_reason(StatusReason::kRespListenFailed);
      resp_address_ = *resp;
      resp = advertised_resp(options, resp_address_, *client, *peer);
      if (!resp.ok()) return resp.status();
      node_->set_resp_address(*resp);
    }
    if (Status status = open_socket(options); !status.ok()) return status;
    peer_address_ = *peer;
    client_address_ = *client;
    node_->set_addresses(peer_address_, client_address_);
    node_->monitor().set_addresses(http_address_, resp_address_);
    const PortAddresses ports = {{"peer", peer_address_},
                                 {"client", client_address_},
                                 {"http", http_address_},
                                 {"resp", resp_address_}};
    security_.on_listening(options.shared ? ports : PortAddresses());
    std::promise<Status> ready;
    runtime_.post([this] {
      become_thread_of(*this);
      // The commit thread may run turns too.
      runtime_.run(Lane::kCommit, [this] { become_thread_of(*this); }, [] {});
    });
    runtime_.post([&] {
      node_->start([this, &options, &ready](Status status) {
        if (status.ok()) on_started(options);
        ready.set_value(std::move(status));
      });
    });
    runtime_.admit_callers([this] { return serves_ && is_alone_ && backlog_.is_idle(); });
    runtime_.start(*this);
    started_ = true;
    std::future<Status> outcome = ready.get_future();
    while (options.is_open_cancelled && outcome.wait_for(kCancelCheckPause) != std::future_status::ready) {
      if (options.is_open_cancelled()) runtime_.post([this] { node_->cancel_start(); });
    }
    Status status = outcome.get();
    if (status.ok()) on_engine_opened();
    if (status.ok() && !options.shared)
      closing_at_exit_.emplace(*this, ClosingAtExit::Hooks{[this] { return is_thread_of(*this); }});
    const std::lock_guard lock(mutex_);
    serves_ = status.ok();
    return status;
  }

  const std::string& name() const override { return identity_.name; }
  std::string peer_address() const override { return peer_address_; }
  std::string client_address() const override { return client_address_; }
  std::string http_address() const override { return http_address_; }
  std::string resp_address() const override { return resp_address_; }

  uint64_t epoch() const override {
    if (process_.is_inherited()) return 0;
    if (is_thread_of(*this)) {
      const std::lock_guard lock(mutex_);
      return serves_ ? node_->epoch() : 0;
    }
    std::promise<uint64_t> epoch;
    const auto tell = [&] { epoch.set_value(node_->epoch()); };
    if (!post_while_serving([&] { return tell; })) return 0;
    return epoch.get_future().get();
  }

  Status reload_tls() override {
    if (process_.is_inherited()) return inherited_store_error();
    if (is_thread_of(*this)) return security_.reload();
    std::promise<Status> reloaded;
    const auto reload = [&] { reloaded.set_value(security_.reload()); };
    if (!post_while_serving([&] { return reload; })) return closed_store_error(identity_.name);
    return reloaded.get_future().get();
  }

  Status close() override {
    if (process_.is_inherited()) return inherited_store_error();
    if (Status status = check_may_wait_for(*this); !status.ok()) return status;
    std::call_once(closed_, [this] {
      close_mirrors();
      if (started_) close_status_ = stop();
      security_.close();
      if (socket_) SocketKeeper::remove_socket_of(*directory_);
      if (!started_) directory_->discard_if_new();
      directory_.reset();
    });
    return close_status_;
  }

  bool submit_own_get(ClientRequest& request, CallBacklog::Done& done) {
    if (audits_data_ || !is_alone_.load(std::memory_order_relaxed) || is_thread_of(*this)) return false;
    submit(std::move(request), std::move(done));
    return true;
  }

 private:
  Status stop() {
    Status status;
    if (stop_serving()) {
      std::promise<Status> stopped;
      runtime_.post([&] {
        if (socket_) socket_->stop();
        runtime_.stop_listening();
        closing_ = {runtime_.now() + kStopPatience,
                    [&stopped](Status how) { stopped.set_value(std::move(how)); }};
      });
      status = stopped.get_future().get();
    }
    runtime_.stop();
    node_.reset();
    return status;
  }

  void on_started(const Options& options) {
    security_.on_started(*node_);
    warn_of_ignored_options(options, node_->life()->ring().description(), node_->identity().node, log_);
  }

  Status open_socket(const Options& options) {
    if (!options.in_memory) SocketKeeper::remove_socket_of(*directory_);
    if (!options.shared) return {};
    return socket_.emplace(*directory_, runtime_, log_, [this] { security_.on_local_file_gone(); }).listen();
  }

  Result<Address> listen(const Listener& listener, const Address& at) {
    has_ports_ = true;
    return runtime_.listen(at, listener,
                           [this](const std::string& complaint) { log_.warning("node", complaint); });
  }

  // "" when there is none; else as it is advertised, with the real port.
  Result<Address> open_door(const Listener& listener, const Address& at, const Address& given) {
    if (at.empty()) return Address();
    Result<Address> real = listen(listener, at);
    if (!real.ok()) return real;
    return advertised(listener.name, *real, given);
  }

  // Called on the loop, once, when the ring is on disk.
  Status keep_identity(const Identity& identity) {
    founded_ = true;
    if (identity_.founded) return {};
    return directory_->mark_founded(identity);
  }

  // Whether it served until now. What was posted before is still answered, nothing is posted afterwards.
  bool stop_serving() {
    const std::lock_guard lock(mutex_);
    return serves_.exchange(false);
  }

  // False: closed, and no task was made.
  template <class MakeTask>
  bool post_while_serving(MakeTask make_task) const {
    const std::lock_guard lock(mutex_);
    if (serves_) runtime_.post(make_task());
    return serves_;
  }

  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    if (process_.is_inherited()) return refuse_call(*this, request, inherited_store_error(), std::move(done));
    auto* const get = std::get_if<ClientGet>(&request.body);
    if (get != nullptr && local_reader_.was_forwarded(get->bucket, get->key)) get->wants_confirmation = true;
    if (get != nullptr && request.caller_waits && request.timeout > Duration()) {
      if (std::optional<ClientReply> reply = local_reader_.get(*get)) return done(*std::move(reply));
    }
    if (inline_writes_ && waits_for_this_node(request) && write_inline(request, done)) return;
    if (!is_quick(request) || is_spinning_.exchange(true))
      return submit_to_loop(std::move(request), std::move(done));
    // Only one caller spins, because more would take the cores from the threads that do the work.
    const uint64_t spin = ++last_spin_;
    runtime_.stay_awake_briefly();
    submit_to_loop(std::move(request), [this, spin, done = std::move(done)](ClientReply&& reply) {
      done(std::move(reply));
      answered_spin_ = spin;
    });
    spin_until(kQuickCall, [this, spin] { return answered_spin_ == spin; });
    is_spinning_ = false;
  }

  // Returns false, and moves nothing, if the call must be posted.
  bool write_inline(ClientRequest& request, CallBacklog::Done& done) noexcept {
    // A write uses thread-local buffers, which are gone when a static object's destructor makes a call.
    thread_local bool thread_is_ending = false;
    struct EndMark {
      ~EndMark() { thread_is_ending = true; }
    };
    const auto* put = std::get_if<ClientPut>(&request.body);
    if (put == nullptr || put->first_tried || thread_is_ending) return false;
    const auto write = [&] { session_->submit(std::move(request), std::move(done)); };
    LogOffCallers::is_caller = true;
    const bool is_taken = runtime_.write_on_this_thread(std::cref(write));
    LogOffCallers::is_caller = false;
    if (!is_taken) return false;
    thread_local const EndMark mark;  // It is made after those buffers, so it is destroyed before them.
    return true;
  }

  bool waits_for_this_node(const ClientRequest& request) const {
    return request.caller_waits && is_alone_.load(std::memory_order_relaxed);
  }

  // Whether the caller blocks for a request that waits neither for a sync nor for another node.
  bool is_quick(const ClientRequest& request) const {
    const auto* put = std::get_if<ClientPut>(&request.body);
    return waits_for_this_node(request) &&
           (put == nullptr || put->durability.value_or(durability_) == Durability::kBuffered);
  }

  void submit_to_loop(ClientRequest&& request, CallBacklog::Done&& done) {
    if (const auto* put = std::get_if<ClientPut>(&request.body); put != nullptr && put->first_tried)
      done = of_repetition(*put, std::move(done));
    if (!is_thread_of(*this)) backlog_.hold_up_caller();
    if (post_while_serving([&] { return backlog_.task_for(std::move(request), std::move(done)); })) return;
    const Status closed = closed_store_error(identity_.name);
    call_back_in_turn(*this, [done = std::move(done), closed] { done({.status = closed}); });
  }

  static std::function<void(ClientReply)> of_repetition(const ClientPut& put,
                                                        std::function<void(ClientReply)> done) {
    return [named = name_of_write(put), done = std::move(done)](ClientReply reply) {
      keep_repetition_unknown(named, reply);
      done(std::move(reply));
    };
  }

  void on_slow_callback(const CallBacklog::SlowCallback& call) {
    log_.warning("node", cat("the program's callback of a ", call.operation, " of ", display_key(call.key),
                             call.bucket.empty() ? "" : " in bucket " + display_key(call.bucket),
                             " has stalled the node for ", text_of(call.took),
                             "; a callback must hand slow work to another thread"));
    node_->slow_log().add({.party = "embedded",
                           .operation = "callback",
                           .bucket = call.bucket,
                           .key = call.key,
                           .total = call.took});
  }

  void on_tick(Time now) override {
    if (has_used_disk() || node_->life()->off_loop()) disk_used_at_ = now;
    if (node_->serving()) commits_at_tick_ = node_->life()->commits();
    is_quiet_ = !has_ports_ && now - disk_used_at_ >= kQuietBeforeLongRest;
    node_->on_tick(now);
    session_->on_tick(now);
    security_.on_tick(now, *node_);
    if (socket_) socket_->on_tick(now);
  }
  Time tick_due_at() const override {
    return closing_ || session_->has_waiting() ? Time::min() : node_->tick_due_at();
  }
  Duration rest_max() const override {
    return is_quiet_ && !has_used_disk() && backlog_.is_idle() ? kLongRest : kLoopRestMax;
  }
  bool has_used_disk() const { return !node_->serving() || node_->life()->commits() != commits_at_tick_; }
  void on_turn_end() override {
    if (closing_) stop_node_once_it_has_all_writes();
    node_->on_turn_end();
    is_alone_.store(node_->serving() && node_->life()->ring().description().members.size() == 1,
                    std::memory_order_relaxed);
  }

  // Those that wait behind another were accepted too, and a node that stops would refuse them.
  void stop_node_once_it_has_all_writes() {
    const Duration left = std::max(Duration(), closing_->until - runtime_.now());
    if (session_->has_waiting() && left > Duration()) return;
    node_->stop(left, std::exchange(closing_, std::nullopt)->done);
  }

  Environment environment(const Options& options) {
    RocksdbOptions engine{.path = directory_->db_path(),
                          .memory_bytes = MemoryShares(options.memory_bytes).engine,
                          .may_create = true,
                          .memory_env = options.in_memory ? new_rocksdb_memory_env() : nullptr,
                          .disk_reserve_bytes = options.disk_reserve_bytes};
    return {.clock = runtime_,
            .transport = runtime_.transport(),
            .executor = runtime_,
            .random = random_,
            .log = log_,
            .open_engine = [this, engine](OpenMode mode) mutable -> Result<OpenedEngine> {
              if (Status status = directory_->check_in_place(); !status.ok()) return status;
              engine.may_create = !founded_;
              return open_rocksdb_fork_safe(engine, mode);
            },
            .turns = runtime_.turns()};
  }

  // The node outlasts the open, and must keep neither a secret nor a callback that is only valid until then.
  static Options options_for_node(Options options) {
    options.join_token = {};
    options.is_open_cancelled = {};
    options.log = {};
    options.audit = {};
    return options;
  }

  Node::Settings settings(const Options& options) {
    const MemoryShares memory(options.memory_bytes);
    return {.options = options_for_node(options),
            .identity = identity_,
            .founding = founding_of(options),
            .founding_rules = founding_rules_of(options),
            .disputed = directory_->is_disputed(),
            .placer_expected = placer_kind(options.placer),
            .labels = {.rack = options.rack,
                       .weight = options.weight,
                       .site = options.site,
                       .host = options.host,
                       .keep = options.keep_labels},
            .release = cat(version(), "+", commit()),
            .keep_identity = [this](const Identity& identity) { return keep_identity(identity); },
            .keep_cluster = [this](const Identity& identity) { return directory_->write_identity(identity); },
            .keep_dispute = [this](std::string_view why) { return directory_->write_dispute(why); },
            .life = {.cache_bytes = memory.heads,
                     .record_cache_bytes = memory.records,
                     .token = &token_of,
                     // The audit log must have every read.
                     .local_reader = options.audit_data ? nullptr : &local_reader_,
                     .map_limits = {.positions_max = memory.positions / sizeof(MapPosition)}},
            .write_buffer_bytes = rocksdb_write_buffer_bytes(memory.engine),
            .http_hosts = http_hosts_of(options),
            .add_host_metrics = [this](Metrics& metrics) { add_host_metrics(metrics); }};
  }

  void add_host_metrics(Metrics& metrics) const {
    for (const Listener& listener : {kClientListener, kHttpListener, kPeerListener, kRespListener}) {
      metrics
          .counter("ringkv_connections_refused_total", runtime_.connections_refused(listener.id),
                   "Connections that were closed at once, because too many were open.")
          .labels = {{"door", std::string(listener.name)}};
    }
    metrics.histogram("ringkv_loop_turn_duration_seconds", {}, turn_durations_,
                      "Time that the event loop worked in one turn.");
    security_.add_to(metrics);
    add_process_metrics(metrics);
  }

  const ProcessMark process_;
  const Durability durability_;
  const bool inline_writes_;
  const bool audits_data_;
  CallbackLog callback_log_;
  SystemRandom random_;
  std::unique_ptr<DataDirectory> directory_;  // outlives the engine: holds the lock
  const Identity identity_;
  std::atomic<bool> founded_ = identity_.founded;  // from then on db/ is never made anew
  DurationHistogram turn_durations_;
  mutable AsioRuntime runtime_;
  LogOffCallers log_off_callers_{callback_log_, runtime_};
  RecentWarnings log_{log_off_callers_, [this] { return runtime_.wall_now(); }};
  HostSecurity security_;
  LocalReader local_reader_{runtime_};
  std::atomic<bool> is_alone_ = false;  // The cluster has no other member.
  std::atomic<bool> is_spinning_ = false;
  uint64_t last_spin_ = 0;  // of the caller that spins
  std::atomic<uint64_t> answered_spin_ = 0;
  uint64_t commits_at_tick_ = 0;  // These three belong to the loop.
  Time disk_used_at_;
  bool is_quiet_ = false;
  std::unique_ptr<Node> node_;
  std::unique_ptr<Session> session_;  // beside the node
  CallBacklog backlog_{[this](ClientRequest&& request, CallBacklog::Done&& done) {
                         session_->submit(std::move(request), std::move(done));
                       },
                       CallBacklog::kCallsMax, std::bind_front(&Peer::on_slow_callback, this)};
  struct Closing {
    Time until;
    std::function<void(Status)> done;
  };
  std::optional<Closing> closing_;  // of the loop; until the node is told to stop
  Address peer_address_;
  Address client_address_;
  Address http_address_;
  Address resp_address_;
  mutable std::mutex mutex_;
  std::atomic<bool> serves_ = false;  // It changes under the mutex.
  bool has_ports_ = false;
  std::optional<SocketKeeper> socket_;
  bool started_ = false;
  std::once_flag closed_;
  Status close_status_;
  std::optional<ClosingAtExit> closing_at_exit_;
};

Result<std::unique_ptr<Db>> try_to_open_peer(const Options& options) {
  Result<std::unique_ptr<DataDirectory>> directory =
      options.in_memory ? open_unkept_directory() : DataDirectory::open(options.data_directory);
  if (!directory.ok()) return directory.status();
  // Between two holders nobody has the lock, and this process would keep all others from taking over.
  if (!options.shared && !options.in_memory && SharingGroup::exists(options.data_directory)) {
    (*directory)->discard_if_new();
    return forbidden(cat(options.data_directory, " is in use by processes that share it; stop them first, ",
                         "or open it with the option `shared` too"));
  }
  SystemRandom random;
  Result<Identity> identity = identity_for_start(**directory, options, random);
  if (!identity.ok()) {
    (*directory)->discard_if_new();
    return identity.status();
  }
  try {
    auto peer = std::make_unique<Peer>(options, std::move(*directory), std::move(*identity));
    if (Status status = peer->start(options); !status.ok()) return status;
    return std::unique_ptr<Db>(std::move(peer));
  } catch (const std::system_error& error) {
    return no_resources_error(error);
  } catch (const std::bad_alloc&) {
    return no_memory_error();
  }
}

}  // namespace

bool submit_own_get(Db& peer, ClientRequest& request, std::function<void(ClientReply)>& done) {
  return static_cast<Peer&>(peer).submit_own_get(request, done);
}

Result<std::unique_ptr<Db>> open_peer(const Options& given) {
  const Result<bool> requires_tls = must_require_tls(given);
  if (!requires_tls.ok()) return requires_tls.status();
  Options options = given;
  options.require_tls = *requires_tls;
  if (Status status = check_may_use_rocksdb(); !status.ok()) return status;
  if (Status status = check_process_limits(options); !status.ok()) return status;
  const RocksdbUse opening;
  // A node that has its identity waits for space by itself, and tells its clients meanwhile. This loop is for
  // the few small files that a first start writes before that.
  Result<std::unique_ptr<Db>> db = try_to_open_peer(options);
  const auto must_wait = [&] {
    return options.wait_for_disk_space && db.status().code() == StatusCode::kOutOfSpace;
  };
  if (must_wait())
    CallbackLog(options).error("node", cat("waiting for disk space: ", db.status().to_string()));
  while (must_wait()) {
    if (options.is_open_cancelled && options.is_open_cancelled())
      return unavailable("the start was cancelled");
    std::this_thread::sleep_for(kDiskSpacePause);
    db = try_to_open_peer(options);
  }
  return db;
}

}  // namespace ringkv
