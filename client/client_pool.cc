#include "client/client_pool.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/wait_rules.h"
#include "base/text.h"

namespace ringkv {
namespace {

// After a question for the ring that brought nothing new, however many answers carry newer epochs.
constexpr Duration kFetchPauseMin = std::chrono::milliseconds(50);
constexpr Duration kFetchAgainAfter = std::chrono::seconds(1);
// While the address of a member isn't known or doesn't answer: members move without a new epoch.
constexpr Duration kRefreshPauseFirst = std::chrono::seconds(1);
constexpr Duration kRefreshPauseMax = std::chrono::seconds(60);
// A loop that was held up longer than this says nothing about the quiet of others.
constexpr Duration kHeldUp = std::chrono::milliseconds(200);

}  // namespace

ClientPool::ClientPool(const ClientOptions& options, Transport& transport, Clock& clock, Random& random)
    : ground_{options, transport, random},
      clock_(clock),
      router_(ground_),
      requests_(ground_, router_, clock, codec_),
      waits_(ground_, router_, clock, codec_, requests_.seen()),
      refresh_pause_(kRefreshPauseFirst),
      last_tick_(clock.now()) {}

void ClientPool::connect(std::function<void(const Status&)> done) {
  on_connected_ = std::move(done);
  router_.home().want(clock_.now());
}

void ClientPool::submit(ClientRequest&& request, Done done) {
  if (is_wait(request)) return waits_.submit(std::move(request), std::move(done));
  if (auto* routing = get_body_if<ClientRouting>(&request.body)) routing->site = ground_.site;
  const auto* cancel = std::get_if<ClientCancelWait>(&request.body);
  if (cancel == nullptr) return requests_.submit(std::move(request), std::move(done));
  waits_.cancel(cancel->number);
  done({});
}

void ClientPool::shut_down() {
  requests_.shut_down();
  waits_.shut_down();
}

void ClientPool::dial() {
  router_.home().want(clock_.now());
  router_.home().node().dial(clock_.now());
}

Status ClientPool::failure() const {
  const ClientHome& home = router_.home();
  return home.failures().empty() ? Status() : home.failure(home.failure_text());
}

void ClientPool::tell_connected() {
  if (!on_connected_) return;
  const ClientHome& home = router_.home();
  if (home.round_failed()) {
    std::exchange(on_connected_, nullptr)(home.failure(home.failure_text()));
  } else if (home.serving() && (fetched_ || !ground_.options.route) && !ground_.must_resolve_site()) {
    std::exchange(on_connected_, nullptr)({});
  }
}

// ---- connections

ClientLink* ClientPool::link_of(ConnectionId connection) const {
  const auto found = ground_.links.find(connection);
  return found == ground_.links.end() ? nullptr : found->second;
}

void ClientPool::on_connected(ConnectionId connection, const VerifiedIdentity& identity) {
  ClientLink* const link = link_of(connection);
  if (link == nullptr) return;
  link->set_local(identity.is_local);
  link->greet(codec_, identity.encrypted ? ground_.options.token : std::string(), clock_.now());
}

size_t ClientPool::on_bytes(ConnectionId connection, std::string_view available) {
  ClientLink* const link = link_of(connection);
  if (link == nullptr) return available.size();
  link->on_heard(clock_.now());
  size_t used = 0;
  while (link_of(connection) == link) {
    const auto frame = read_frame(available.substr(used), kFrameBytesMax);
    Status wrong = frame.status();
    if (frame.ok()) {
      if (!frame->has_value()) break;
      used += (*frame)->bytes;
      wrong = take_frame(*link, **frame);
    }
    if (wrong.ok() || link_of(connection) != link) continue;
    const bool served = link->serving();
    link->close();
    if (served) {
      on_lost(*link, false, cat(link->node().address(), " sent ", wrong.message()));
    } else {
      on_failed(*link, unavailable(cat("it doesn't speak ringkv's protocol: it sent ", wrong.message()))
                           .with_reason(wrong.reason()));
    }
  }
  if (link_of(connection) == link && link->is_ready_for_handover()) {
    link->close();
    on_lost(*link, false, cat("the node at ", link->node().address(), " is stopping"));
  }
  requests_.send_waiting(*link);
  return link_of(connection) == link ? used : available.size();
}

// Not OK: the connection can't be used any more.
Status ClientPool::take_frame(ClientLink& link, const Frame& frame) {
  if (link.serving()) {
    const Status status =
        ClientWaits::owns(frame) ? waits_.on_frame(link, frame) : requests_.on_frame(link, frame);
    const bool newer = routes() && frame.epoch > routes()->epoch();
    if (requests_.await_routes() || newer) want_routes(link);
    return status;
  }
  const Result<Welcome> welcome = codec_.decode_welcome(frame);
  const Status wrong = welcome.ok() ? link.node().welcome(link, *welcome) : welcome.status();
  if (wrong.ok()) {
    link.note_answer_time(clock_.now() - link.greeted_at());
    on_served(link);
  } else {
    ++refusals_;
    link.close();
    // A node of another cluster or release has not judged our login.
    on_failed(link, welcome.ok() ? unavailable(wrong.to_string()).with_reason(wrong.reason())
                                 : wrong.with_message(wrong.to_string()));
  }
  return {};
}

void ClientPool::on_served(ClientLink& link) {
  router_.on_served(link);
  link.node().dial_more(clock_.now());
  if (!routes()) want_routes(link);
  tell_connected();
  requests_.send_waiting(link);
}

void ClientPool::on_closed(ConnectionId connection, const Status& why) {
  ClientLink* const link = link_of(connection);
  if (link == nullptr) return;
  const bool served = link->serving();
  link->end();
  if (served) {
    on_lost(*link, false,
            cat("the connection to ", link->node().address(), " was lost (", why.message(), ")"));
  } else {
    on_failed(*link, why);
  }
}

void ClientPool::on_failed(ClientLink& link, const Status& why) {
  link.node().set_disk_full(why.code() == StatusCode::kOutOfSpace);
  link.node().set_denied(why.code() == StatusCode::kForbidden);
  link.node().set_failure_reason(why.reason());
  router_.on_failed(link, why.message(), clock_.now());
  if (routes()) fetch_later(refresh_pause_);
  requests_.on_failed(link);
  tell_connected();
  requests_.send_waiting();
}

void ClientPool::on_lost(ClientLink& link, bool silent, const std::string& why) {
  router_.on_lost(link, silent, clock_.now());
  waits_.on_lost(link, why);
  requests_.on_lost(link, why);
  requests_.send_waiting();
  waits_.send_due();
}

// ---- time

void ClientPool::on_tick(Time now) {
  watch(now);
  router_.on_tick(now);
  if (now >= fetch_at_ && router_.any_serving()) fetch_routes(nullptr);
  requests_.on_tick(now);
  waits_.on_tick(now);
}

Time ClientPool::tick_due_at() const {
  if (!requests_.is_idle() || on_connected_) return Time::min();
  for (const auto& [connection, link] : ground_.links) {
    if (link->awaits_answer()) return Time::min();
  }
  return waits_.tick_due_at();
}

void ClientPool::watch(Time now) {
  const bool held_up = now - std::exchange(last_tick_, now) > kHeldUp;
  for (ClientLink* link : router_.links()) {
    if (link->idle()) continue;
    if (link->overdue(now)) {
      link->close();
      on_failed(*link, unavailable(cat("no answer within ", ground_.options.connect_timeout.count(), " ms")));
      continue;
    }
    if (held_up) link->on_heard(now);
    ClientLink::Quiet quiet = link->listen(now);
    if (quiet == ClientLink::Quiet::kNo) continue;
    if (quiet == ClientLink::Quiet::kGone &&
        (requests_.is_patient_with(*link, now) || waits_.is_patient_with(*link, now)))
      quiet = ClientLink::Quiet::kSilent;
    requests_.on_quiet(*link, quiet);
    waits_.on_quiet(*link, quiet);
    if (quiet != ClientLink::Quiet::kGone) continue;
    link->close();
    on_lost(*link, true, cat(link->node().address(), " has stopped responding"));
  }
}

// ---- routes

// `link` knows of something newer.
void ClientPool::want_routes(ClientLink& link) {
  if (fetching_ || (!ground_.options.route && !ground_.must_resolve_site())) return;
  const Time now = clock_.now();
  if (now >= fetch_not_before_) return fetch_routes(&link);
  fetch_later(fetch_not_before_ - now);
}

void ClientPool::fetch_later(Duration pause) { fetch_at_ = std::min(fetch_at_, clock_.now() + pause); }

void ClientPool::fetch_routes(ClientLink* link) {
  if (fetching_) return;
  fetching_ = true;
  fetch_at_ = Time::max();
  const ClientRouting routing{ground_.site, ground_.must_resolve_site() ? ground_.options.site : ""};
  requests_.ask(link, routing, ground_.options.connect_timeout,
                [this](const ClientReply& reply) { on_routes(reply); });
}

// Learns the number of the site that the options name.
Status ClientPool::resolve_site(const ClientReply& reply) {
  if (!reply.status.ok()) return reply.status;
  const auto* table = get_body_if<RoutingTable>(&reply.body);
  if (table == nullptr) return corruption("the node's reply does not match the type of the request");
  ground_.site = table->site == kNoSite ? kFirstSite : table->site;
  return {};
}

void ClientPool::adopt(const RoutingTable& table) {
  const auto fetched = ClientRoutes::from(table, routes().get());
  if (!fetched.ok() || (*fetched)->ring().description().cluster != ground_.cluster) return;
  if (ground_.site == kNoSite) ground_.site = (*fetched)->site();  // No welcome has named one.
  router_.adopt(*fetched);
}

void ClientPool::on_routes(const ClientReply& reply) {
  fetching_ = false;
  if (ground_.must_resolve_site()) {
    if (const Status unresolved = resolve_site(reply); !unresolved.ok()) {
      fetch_not_before_ = clock_.now() + kFetchAgainAfter;
      fetch_later(kFetchAgainAfter);
      if (on_connected_) std::exchange(on_connected_, nullptr)(unresolved);
      return;
    }
    if (!ground_.options.route) return tell_connected();
  }
  fetched_ = true;
  const uint64_t before = routes() ? routes()->epoch() : 0;
  if (const auto* table = get_body_if<RoutingTable>(&reply.body)) adopt(*table);
  const bool changed = routes() && routes()->epoch() != before;
  if (!changed) fetch_not_before_ = clock_.now() + kFetchPauseMin;
  refresh_pause_ = changed ? kRefreshPauseFirst : std::min(refresh_pause_ * 2, kRefreshPauseMax);
  if (!routes()) {
    fetch_later(kFetchAgainAfter);
  } else if (!routes()->complete()) {
    fetch_later(refresh_pause_);
  }
  requests_.on_routes();
  tell_connected();
}

}  // namespace ringkv
