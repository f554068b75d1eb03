#include "tools/simulation/machines/simulated_network.h"

#include <algorithm>
#include <utility>

#include "wire/frame.h"

namespace ringkv::simulation {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration kLatencyMin = microseconds(80);
constexpr Duration kJitterMax = microseconds(400);
constexpr Duration kReorderMax = milliseconds(5);
constexpr Duration kDelayMax = milliseconds(500);
constexpr Duration kRetransmitAfter = milliseconds(200);
constexpr Duration kConnectAgainAfter = seconds(1);
constexpr Duration kSilenceMax = seconds(20);  // then the kernel gives a connection up
constexpr size_t kSegmentBytesMax = size_t{64} << 10;
constexpr size_t kWindowBytes = size_t{256} << 10;
constexpr uint64_t kSplitOneIn = 8;  // segments that arrive in two parts
constexpr uint64_t kEchoOneIn = 3;   // turns, until a message is sent once more
constexpr Duration kDripMax = seconds(20);
constexpr Duration kDripPauseMax = milliseconds(10);
constexpr size_t kDripBytesMax = 64;
constexpr size_t kDripWindowBytes = size_t{4} << 10;

// For greetings and for clients' requests, also those that are handed on, the protocol relies on TCP: who
// sends a put again says so, and a first try that was refused isn't remembered.
bool may_come_twice(FrameType type) {
  return type >= FrameType::kProbe && type != FrameType::kForwardedRequest;
}

}  // namespace

// ---- one machine

SimulatedHost::SimulatedHost(SimulatedNetwork& network, std::string name)
    : network_(network), name_(std::move(name)) {}

void SimulatedHost::attach(TransportHandler& handler, std::function<void()> end_turn) {
  handler_ = &handler;
  end_turn_ = std::move(end_turn);
  powered_ = true;
}

void SimulatedHost::listen(const Address& address, const Listener& listener) {
  addresses_.push_back(address);
  network_.doors_[address] = {this, listener.id};
  network_.machines_[address] = this;
}

void SimulatedHost::stop_listening() {
  for (const Address& address : addresses_) network_.doors_.erase(address);
  addresses_.clear();
}

SimulatedHost::~SimulatedHost() {
  for (auto& [id, end] : ends_) end->peer.reset();
}

SimulatedHost::End* SimulatedHost::usable_end(ConnectionId connection) const {
  End* const end = connection < network_.usable_ends_.size() ? network_.usable_ends_[connection] : nullptr;
  return end != nullptr && end->host == this ? end : nullptr;
}

void SimulatedHost::drop(ConnectionId connection) {
  network_.usable_ends_[connection] = nullptr;
  ends_.erase(connection);
}

void SimulatedHost::drop_all() {
  stop_listening();
  handler_ = nullptr;
  end_turn_ = nullptr;
  for (auto& [id, end] : ends_) {
    if (std::exchange(end->state, State::kGone) == State::kOpen) end->peer.reset();
  }
  while (!ends_.empty()) drop(ends_.begin()->first);
  dirty_.clear();
}

void SimulatedHost::detach_killed() {
  for (auto& [id, end] : ends_) network_.send(end, {{}, Signal::kReset});
  drop_all();
}

void SimulatedHost::detach_without_power() {
  for (auto& [id, end] : ends_) {
    if (end->peer != nullptr) network_.end_later(end->peer, kSilenceMax, "Connection timed out");
  }
  drop_all();
  powered_ = false;
}

void SimulatedHost::flush() {
  for (const EndPointer& end : dirty_) {
    end->dirty = false;
    if (end->state != State::kOpen) continue;
    bytes_sent_ += end->output.size() - std::min(end->output.size(), end->output_before_turn);
    network_.intercept(end);
    network_.duplicate(*end);
    network_.pump(end);
  }
  dirty_.clear();
}

ConnectionId SimulatedHost::connect(const Address& to, const VerifiedIdentity& expected) {
  const EndPointer end = network_.add_end(*this, State::kConnecting);
  end->identity = expected;
  if (tls_ != nullptr && tls_->always_dials_tls()) end->identity.encrypted = true;
  network_.connect(end, to);
  return end->id;
}

std::string& SimulatedHost::output(ConnectionId connection) {
  End* const end = usable_end(connection);
  if (end == nullptr) {
    nowhere_.clear();
    return nowhere_;
  }
  if (!std::exchange(end->dirty, true)) {
    dirty_.push_back(end->shared_from_this());
    end->output_before_turn = end->output.size();
  }
  return end->output;
}

size_t SimulatedHost::unsent_bytes(ConnectionId connection) const {
  const End* const end = usable_end(connection);
  return end == nullptr ? 0 : end->output.size();
}

Time SimulatedHost::arrival_of(ConnectionId connection, size_t bytes_behind, Time now) const {
  const End* const end = usable_end(connection);
  return end == nullptr ? now : now - end->waits.wait_of(bytes_behind);
}

bool SimulatedHost::has_hung_up(ConnectionId connection) const {
  const End* const end = usable_end(connection);
  return end == nullptr || end->hung_up;
}

void SimulatedHost::close(ConnectionId connection) {
  const auto found = ends_.find(connection);
  if (found == ends_.end()) return;
  const EndPointer end = found->second;
  drop(connection);
  if (std::exchange(end->state, State::kClosed) != State::kOpen) return;
  if (!end->output.empty()) network_.send(end, {std::exchange(end->output, {}), {}});
  network_.send(end, {{}, Signal::kFinished});
  end->peer.reset();
}

// ---- between machines

// A stalled segment owns its receiver, so the two ends of a cut connection can keep each other alive.
SimulatedNetwork::~SimulatedNetwork() {
  for (const EndPointer& from : stalled_) from->stalled.clear();
}

void SimulatedNetwork::cut(const Way& way) {
  ++conditions_[way].cuts;
  world_.trace.add(world_.events.now(), way.from, "is cut from", way.to);
}

void SimulatedNetwork::heal(const Way& way) {
  Condition& condition = conditions_.at(way);
  CHECK(condition.cuts > 0);
  if (--condition.cuts > 0) return;
  world_.trace.add(world_.events.now(), way.from, "reaches again", way.to);
  send_stalled();
}

void SimulatedNetwork::heal_all() {
  for (auto& [way, condition] : conditions_) condition = {.distance = condition.distance};
  send_stalled();
}

void SimulatedNetwork::send_stalled() {
  for (const EndPointer& from : std::exchange(stalled_, {})) {
    if (from->way->cuts > 0) {
      stalled_.push_back(from);
      continue;
    }
    // Sent again when the timer runs out next.
    from->last_arrival = std::max(from->last_arrival, world_.events.now() + world_.up_to(kRetransmitAfter));
    for (SimulatedHost::Stalled& stalled : std::exchange(from->stalled, {})) {
      transmit(from, stalled.to, std::move(stalled.segment));
    }
  }
}

void SimulatedNetwork::delay(const Way& way, Duration longer) { conditions_[way].longer = longer; }

void SimulatedNetwork::set_round_trip(const std::string& one, const std::string& other, Duration round_trip) {
  conditions_[{one, other}].distance = round_trip / 2;
  conditions_[{other, one}].distance = round_trip / 2;
}

SimulatedNetwork::EndPointer SimulatedNetwork::add_end(SimulatedHost& host, State state) {
  auto end = std::make_shared<End>();
  end->host = &host;
  end->id = usable_ends_.size();
  usable_ends_.push_back(end.get());
  end->state = state;
  host.ends_.emplace(end->id, end);
  return end;
}

Duration SimulatedNetwork::latency() {
  Duration latency = kLatencyMin + world_.up_to(kJitterMax);
  if (world_.happens(world_.faults.reordered)) latency += world_.up_to(kReorderMax);
  if (world_.happens(world_.faults.delayed)) latency += world_.up_to(kDelayMax);
  for (Duration pause = kRetransmitAfter; world_.happens(world_.faults.lost); pause *= 2) latency += pause;
  return latency;
}

Time SimulatedNetwork::arrival(End& from, bool in_order) {
  const Time time = world_.events.now() + latency() + from.way->longer + from.way->distance;
  if (!in_order) return time;
  const Duration pause = is_dripping(from) ? world_.up_to(kDripPauseMax) : Duration::zero();
  return from.last_arrival = std::max(time, from.last_arrival + pause);
}

void SimulatedNetwork::connect(const EndPointer& from, const Address& to) {
  const Time give_up_at = world_.events.now() + kSilenceMax;
  const auto machine = machines_.find(to);
  const Duration distance =
      machine == machines_.end() ? Duration::zero() : condition(*from->host, *machine->second).distance;
  // The whole handshake is charged here, except for the last answer. TLS adds a round trip to that of TCP.
  const Duration handshake = distance * (from->identity.encrypted ? 3 : 1);
  world_.events.after(latency() + handshake,
                      [this, from, to, give_up_at] { on_connect(from, to, give_up_at); });
}

void SimulatedNetwork::on_connect(const EndPointer& from, const Address& to, Time give_up_at) {
  if (from->state != State::kConnecting) return;
  const auto machine = machines_.find(to);
  const bool answers = machine != machines_.end() && machine->second->powered_;
  if (answers && (is_cut(*from->host, *machine->second) || is_cut(*machine->second, *from->host))) {
    if (world_.events.now() >= give_up_at) return end_later(from, Duration::zero(), "Connection timed out");
    world_.events.after(kConnectAgainAfter,
                        [this, from, to, give_up_at] { on_connect(from, to, give_up_at); });
    return;
  }
  const auto listener = doors_.find(to);
  if (listener != doors_.end()) return accept(from, listener->second);
  end_later(from, answers ? latency() : kSilenceMax, answers ? "Connection refused" : "Connection timed out");
}

Result<SimulatedNetwork::Proofs> SimulatedNetwork::shake_hands(const End& dialer,
                                                               const SimulatedHost& acceptor) {
  if (!dialer.identity.encrypted) return Proofs();
  const SimulatedTls* const client = dialer.host->tls_;
  const SimulatedTls* const server = acceptor.tls_;
  if (client == nullptr) return unavailable("this machine speaks no TLS");
  const std::optional<SimulatedCertificate> shown = server == nullptr ? std::nullopt : server->presented();
  if (!shown) return unavailable("the other side speaks no TLS");
  const Result<VerifiedIdentity> of_server = client->verify(*shown);
  if (!of_server.ok()) return of_server.status();
  const std::optional<SimulatedCertificate> own = client->presented();
  if (!own) return Proofs{{.encrypted = true}, *of_server};
  const Result<VerifiedIdentity> of_client = server->verify(*own);
  if (!of_client.ok()) return of_client.status();
  return Proofs{*of_client, *of_server};
}

// By the kernel; the process hears of it when it runs.
void SimulatedNetwork::accept(const EndPointer& from, const Port& port) {
  SimulatedHost& host = *port.host;
  const Result<Proofs> proofs = shake_hands(*from, host);
  if (!proofs.ok()) return end_later(from, latency(), proofs.status().message());
  if (!from->identity.name.empty() && from->identity.name != proofs->acceptor.name)
    return end_later(from, latency(), "the other side hasn't proved the expected identity");
  const EndPointer accepted = add_end(host, State::kOpen);
  accepted->identity = proofs->dialer;
  from->identity = proofs->acceptor;
  accepted->identity.is_local = from->identity.is_local = host.is_local_;
  accepted->peer = from;
  accepted->way = &condition(host, *from->host);
  from->peer = accepted;
  from->way = &condition(*from->host, host);
  send(accepted, {{}, Signal::kConnected});
  host.gate_.pass([this, accepted, listener = port.listener, client = from->host->name()] {
    if (accepted->state != State::kOpen) return;
    SimulatedHost& host = *accepted->host;
    world_.trace.add(world_.events.now(), host.name(), "accepts", client);
    host.handler_->on_accepted(accepted->id, listener, {client, accepted->identity});
    host.end_turn_();
  });
}

// None any more where faults have ended.
bool SimulatedNetwork::is_dripping(const End& from) const {
  return world_.faults.dripping > 0 && world_.events.now() < from.drips_until;
}

void SimulatedNetwork::intercept(const EndPointer& from) {
  if (!interceptor_ || from->peer == nullptr || from->output_before_turn >= from->output.size()) return;
  const Way way{from->host->name(), from->peer->host->name()};
  const std::string written = from->output.substr(from->output_before_turn);
  from->output.resize(from->output_before_turn);
  for (std::string_view rest = written; !rest.empty();) {
    const auto frame = read_frame(rest, kFrameBytesMax);
    if (!frame.ok() || !frame->has_value()) {  // The connection has another protocol.
      from->output += rest;
      return;
    }
    const std::string_view bytes = rest.substr(0, (*frame)->bytes);
    rest.remove_prefix(bytes.size());
    const auto release = [this, from, bytes = std::string(bytes)] {
      if (from->state != State::kOpen) return;
      from->output += bytes;
      pump(from);
    };
    if (!interceptor_(way, **frame, release)) from->output += bytes;
  }
}

// What a turn has written are whole frames.
void SimulatedNetwork::duplicate(End& from) {
  if (world_.faults.duplicated == 0) return;
  if (world_.happens(world_.faults.duplicated) && from.output_before_turn < from.output.size()) {
    const std::string_view written = std::string_view(from.output).substr(from.output_before_turn);
    const auto frame = read_frame(written, kFrameBytesMax);
    if (frame.ok() && *frame && may_come_twice((*frame)->type))
      from.echo = written.substr(0, (*frame)->bytes);
  }
  if (from.echo.empty() || !world_.random.one_in(kEchoOneIn)) return;
  from.output += std::exchange(from.echo, {});
  world_.sightings.saw(sighting::kDuplicated);
}

void SimulatedNetwork::pump(const EndPointer& from) {
  // Bytes can leave before their turn has been flushed. The interceptor must see their frames first.
  const bool is_unflushed = interceptor_ && from->dirty;
  if (is_unflushed) intercept(from);
  if (world_.happens(world_.faults.dripping)) {
    from->drips_until = world_.events.now() + world_.up_to(kDripMax);
    world_.sightings.saw(sighting::kDripped);
  }
  const bool drips = is_dripping(*from);
  const size_t window = drips ? kDripWindowBytes : kWindowBytes;
  while (!from->output.empty() && from->in_flight < window) {
    size_t bytes = std::min(from->output.size(), drips ? kDripBytesMax : kSegmentBytesMax);
    if (bytes > 1 && (drips || world_.random.one_in(kSplitOneIn))) bytes = 1 + world_.random.below(bytes);
    std::string segment = from->output.substr(0, bytes);
    from->output.erase(0, bytes);
    send(from, {std::move(segment), {}});
  }
  if (is_unflushed) from->output_before_turn = from->output.size();
}

void SimulatedNetwork::send(const EndPointer& from, Segment&& segment) {
  const EndPointer& to = from->peer;
  if (to == nullptr) return;
  from->in_flight += segment.bytes.size();
  if (!segment.signal && world_.happens(world_.faults.silenced)) silence(from, to);
  if (from->silenced) return;
  const bool is_last = !segment.signal && world_.happens(world_.faults.half_open);
  pass_on(from, to, std::move(segment));
  if (is_last) lose(from, to);
}

void SimulatedNetwork::pass_on(const EndPointer& from, const EndPointer& to, Segment&& segment) {
  if (from->stalled.empty() && from->way->cuts == 0) return transmit(from, to, std::move(segment));
  // A reset isn't sent again; its receiver learns by keep-alive.
  if (segment.signal == Signal::kReset) return end_later(to, kSilenceMax, "Connection timed out");
  stall(from, to, std::move(segment));
}

void SimulatedNetwork::silence(const EndPointer& from, const EndPointer& to) {
  from->silenced = to->silenced = true;
  end_later(from, kSilenceMax, "Connection timed out");
  end_later(to, kSilenceMax, "Connection timed out");
}

// Its machine has lost an end: to the other one this segment was as good as any.
void SimulatedNetwork::lose(const EndPointer& lost, const EndPointer& other) {
  lost->lost = lost->silenced = true;
  end_later(lost, Duration::zero(), "Connection reset by peer");
  end_later(other, kSilenceMax, "Connection timed out");
  world_.sightings.saw(sighting::kHalfOpen);
}

void SimulatedNetwork::stall(const EndPointer& from, const EndPointer& to, Segment segment) {
  if (from->stalled.empty()) {
    const Time since = from->stalled_since = world_.events.now();
    stalled_.push_back(from);
    world_.events.after(kSilenceMax, [this, from, since] {
      if (!from->stalled.empty() && from->stalled_since == since) give_up(from);
    });
  }
  from->stalled.push_back({to, std::move(segment)});
}

void SimulatedNetwork::give_up(const EndPointer& from) {
  const EndPointer to = from->stalled.front().to;
  from->stalled.clear();
  std::erase(stalled_, from);
  end_later(from, Duration::zero(), "Connection timed out");
  end_later(to, Duration::zero(), "Connection timed out");
}

void SimulatedNetwork::transmit(const EndPointer& from, const EndPointer& to, Segment&& segment) {
  if (!segment.signal) return transmit_bytes(from, to, std::move(segment.bytes));
  // A reset overtakes what is under way.
  const Time time = arrival(*from, segment.signal != Signal::kReset);
  world_.events.at(time, [this, to, signal = *segment.signal] {
    if (signal != Signal::kConnected) to->hung_up = true;
    to->host->gate_.pass([this, to, signal] { on_signal(to, signal); });
  });
}

void SimulatedNetwork::transmit_bytes(const EndPointer& from, const EndPointer& to, std::string&& bytes) {
  const bool reset = world_.happens(world_.faults.reset);
  const size_t sent = bytes.size();
  if (reset) bytes.resize(bytes.size() / 2);
  const Time time = arrival(*from, true);
  world_.events.at(time, [this, from = from, to = to, sent, bytes = std::move(bytes)]() mutable {
    from->in_flight -= std::min(from->in_flight, sent);
    // Nobody has this connection any more; the machine says so, if it has power.
    if ((to->state == State::kGone || to->lost) && to->host->powered_)
      end_later(from, latency(), "Connection reset by peer");
    arrive(to, std::move(bytes));
    Gate& gate = from->host->gate_;
    gate.pass([this, from = std::move(from)] { on_output_left(from); });
  });
  if (!reset) return;
  end_at(to, time, "Connection reset by peer");
  end_later(from, latency(), "Connection reset by peer");
}

void SimulatedNetwork::end_later(const EndPointer& ended, Duration delay, const std::string& why) {
  end_at(ended, world_.events.now() + delay, why);
}

void SimulatedNetwork::end_at(const EndPointer& ended, Time time, const std::string& why) {
  world_.events.at(time, [this, ended, why] {
    ended->hung_up = true;
    ended->host->gate_.pass([this, ended, why] { end(ended, why); });
  });
}

// ---- in a process

void SimulatedNetwork::arrive(const EndPointer& to, std::string&& bytes) {
  if (!to->host->gate_.closed()) return on_bytes(to, std::move(bytes), {});
  to->host->gate_.pass([this, to, bytes = std::move(bytes), since = world_.events.now()] {
    on_bytes(to, bytes, world_.events.now() - since);
  });
}

void SimulatedNetwork::on_bytes(const EndPointer& to, std::string bytes, Duration waited) {
  if (to->state != State::kOpen) return;
  world_.trace.add(world_.events.now(), to->host->name(), "receives", bytes);
  to->waits.keep_last(to->input.size());
  if (waited > Duration::zero() && !to->paused) to->waits.on_stall({waited, bytes.size(), waited});
  to->waits.on_read(bytes.size());
  if (to->input.empty()) {
    to->input = std::move(bytes);
  } else {
    to->input += bytes;
  }
  if (to->output.size() > kUnsentBytesMax) to->paused = true;
  if (!to->paused) deliver_input(to);
}

void SimulatedNetwork::on_signal(const EndPointer& to, Signal signal) {
  switch (signal) {
    case Signal::kConnected:
      if (to->state != State::kConnecting) {  // it was given up meanwhile
        send(to, {{}, Signal::kReset});
        to->peer.reset();
        return;
      }
      to->state = State::kOpen;
      world_.trace.add(world_.events.now(), to->host->name(), "is connected");
      to->host->handler_->on_connected(to->id, to->identity);
      to->host->end_turn_();
      return;
    case Signal::kFinished:
      return end(to, "the other side closed the connection");
    case Signal::kReset:
      return end(to, "Connection reset by peer");
  }
}

void SimulatedNetwork::deliver_input(const EndPointer& to) {
  SimulatedHost& host = *to->host;
  const size_t used = host.handler_->on_bytes(to->id, to->input);
  CHECK(used <= to->input.size());
  to->input.erase(0, used);
  host.end_turn_();
}

void SimulatedNetwork::on_output_left(const EndPointer& from) {
  if (from->state != State::kOpen) return;
  pump(from);
  if (from->output.size() >= kUnsentBytesMax / 2) return;
  from->paused = false;
  if (!from->input.empty()) deliver_input(from);
}

void SimulatedNetwork::end(const EndPointer& end, const std::string& why) {
  if (end->state != State::kOpen && end->state != State::kConnecting) return;
  end->state = State::kClosed;
  end->peer.reset();
  SimulatedHost& host = *end->host;
  host.drop(end->id);
  world_.trace.add(world_.events.now(), host.name(), "loses a connection", why);
  host.handler_->on_closed(end->id, unavailable(why));
  host.end_turn_();
}

}  // namespace ringkv::simulation
