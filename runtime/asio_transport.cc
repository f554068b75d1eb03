#include "runtime/asio_transport.h"

#include <poll.h>

#include <algorithm>
#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/environment/input_waits.h"
#include "base/environment/loop.h"
#include "base/limits.h"
#include "base/text.h"
#include "runtime/asio_context.h"
#include "runtime/asio_dial.h"
#include "runtime/asio_door.h"
#include "runtime/asio_socket.h"
#include "runtime/handshake_queue.h"
#include "runtime/host_names.h"
#include "runtime/local_socket.h"
#include "runtime/look_up_threads.h"
#include "runtime/watched_socket.h"
#include "util/address.h"

namespace ringkv {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

constexpr size_t kReadBytes = size_t{64} << 10;
constexpr size_t kInputBytesMax = kFrameBytesMax + kReadBytes;
constexpr size_t kSpareBufferBytesMax = size_t{256} << 10;
constexpr size_t kOwnBufferBytesMax = size_t{4} << 10;  // that an idle connection keeps
constexpr size_t kSpareBuffersMax = 32;
// Of closed connections together; nobody else counts it any more.
constexpr size_t kRestBytesMax = size_t{256} << 20;
// No request is served during a step of a TLS handshake. A turn begins no further step after this time.
constexpr Duration kHandshakeTimeATurn = std::chrono::milliseconds(1);
constexpr Duration kSendRestWithin = std::chrono::seconds(5);
constexpr Duration kLingerFor = std::chrono::milliseconds(900);
// After a longer time without a tick or a read, a loop that doesn't rest has stood still.
constexpr Duration kStallMin = std::chrono::milliseconds(50);
// Linux first offers a receive window of about 64 KiB. With less than this unread, it has room left.
constexpr size_t kFullSocketBytesMin = size_t{48} << 10;

using Endpoints = std::vector<tcp::endpoint>;

// This call blocks. It has its own context, because it may outlast the runtime.
Result<HostNames::Addresses> look_up_host(const std::string& host) {
  asio::io_context context;
  error_code error;
  const auto entries = tcp::resolver(context).resolve(host, "0", tcp::resolver::numeric_service, error);
  if (error) return unavailable(error.message());
  HostNames::Addresses addresses;
  for (const auto& entry : entries) addresses.push_back(entry.endpoint().address().to_string());
  return addresses;
}

Stream::Wait wait_or(Stream::Wait wait, Stream::Wait otherwise) {
  return wait == Stream::Wait::kNothing ? otherwise : wait;
}

}  // namespace

// Events and callbacks carry the connection's number, never a pointer: the connection may be gone by then. A
// Connection dies only at the top of such a callback or of a tick, never while the handler runs for it.
struct AsioTransport::Impl {
  enum class State {
    kConnecting,  // was dialed, and its handshake hasn't ended
    kAccepting,   // was accepted, and its handshake hasn't ended; the handler doesn't know it yet
    kOpen,
    kHalfClosed,  // its input has ended, and the handler knows that; see keep_output()
    kClosing,     // sends the rest of its output
    kLingering,   // has said that it ends; reads and drops, so that a reset doesn't overtake the last answer
  };

  struct Connection {
    explicit Connection(ConnectionId number) : id(number) {}

    bool usable() const {
      return state == State::kConnecting || state == State::kOpen || state == State::kHalfClosed;
    }
    size_t unsent() const { return output.size() - sent; }

    const ConnectionId id;
    std::shared_ptr<AsioDial> dial;  // until the socket is connected
    std::optional<WatchedSocket> socket;
    std::unique_ptr<Stream> stream;  // once the socket is connected
    Remote remote;                   // its address, and the identity that is expected if it was dialed
    State state = State::kConnecting;
    AsioDoor* door = nullptr;  // through which it was accepted
    std::string input;         // what the handler has left
    std::string output;        // bytes before `sent` have left
    size_t sent = 0;
    bool established = false;   // its handshake has succeeded
    bool dirty = false;         // in dirty_
    bool reading = false;       // waits to be readable
    bool writing = false;       // waits to be writable
    bool paused = false;        // more than kUnsentBytesMax unsent, and not yet below half
    bool held = false;          // by pause_reading()
    bool has_yielded = false;   // by yield_reading(), which also holds it
    bool keeps_output = false;  // by keep_output()
    bool output_lost = false;   // a write has failed, and the rest of the input is still read
    // Why the input has ended, if it was read ahead and the handler has yet to use the rest.
    std::optional<Status> input_end;
    InputWaits waits;
    Duration stall_of_input{};   // the longest one since the handler began to yield with this input
    uint64_t rests_checked = 0;  // see check_rest()
    std::optional<Time> handshake_since;
    Time end_by{};  // closing, lingering
  };

  Impl(AsioContext& asio_context, const SocketPoller& socket_poller)
      : context(asio_context), poller(socket_poller) {}

  Connection* find(ConnectionId id) {
    const auto found = connections.find(id);
    return found == connections.end() ? nullptr : found->second.get();
  }
  Connection* find_usable(ConnectionId id) {
    Connection* connection = find(id);
    return connection != nullptr && connection->usable() ? connection : nullptr;
  }

  Connection& add() {
    const ConnectionId id = ++last_id;
    return *connections.emplace(id, std::make_unique<Connection>(id)).first->second;
  }

  void remove(ConnectionId id) {
    const auto found = connections.find(id);
    if (found == connections.end()) return;
    Connection& connection = *found->second;
    if (connection.door != nullptr && extra_connections[connection.door].erase(id) == 0)
      connection.door->on_connection_gone();
    costly_handshakes.remove(id);
    release_buffer(connection.input);
    release_buffer(connection.output);
    connection.stream.reset();
    connections.erase(found);
  }

  void fail(ConnectionId id, const Status& why) {
    const Connection* connection = find_usable(id);
    const bool tell = connection != nullptr && connection->state != State::kHalfClosed;
    remove(id);
    if (tell) handler->on_closed(id, why);
  }

  void defer(std::function<void()> step) { deferred.push_back(std::move(step)); }

  // Takes the socket away from Asio.
  void adopt(Connection& connection, tcp::socket connected) const {
    error_code ignored;
    connection.socket.emplace(poller, connection.id, connected.release(ignored));
  }

  void await(Connection& connection, WatchedSocket::Step step, Stream::Wait wait) {
    if (Status status = connection.socket->await(step, wait); !status.ok())
      defer([this, id = connection.id, status] { fail(id, status); });
  }

  // Each step may end the connection.
  void on_ready(const SocketPoller::Event& event) {
    const ConnectionId id = event.connection;
    Connection* connection = find(id);
    if (connection == nullptr) return;
    const WatchedSocket::Steps due = connection->socket->take_due(event.readiness);
    if (due.handshake && !costly_handshakes.mark_ready(id)) continue_handshake(id);
    if (due.read) on_readable(id);
    connection = find(id);
    if (connection == nullptr) return;
    if (due.write) {
      connection->writing = false;
      write(*connection);
    }
    connection->socket->stop_watching_the_rest();
  }

  void mark_dirty(Connection& connection) {
    if (connection.dirty) return;
    connection.dirty = true;
    dirty.push_back(connection.id);
  }

  // Buffers that busy connections hand around, so that idle ones need next to none.
  void take_buffer(std::string& buffer) {
    if (!buffer.empty() || buffer.capacity() > kOwnBufferBytesMax || spare_buffers.empty()) return;
    buffer.swap(spare_buffers.back());
    spare_buffers.pop_back();
  }
  void release_buffer(std::string& buffer) {
    const bool worth_keeping =
        buffer.capacity() > kOwnBufferBytesMax && buffer.capacity() <= kSpareBufferBytesMax;
    if (worth_keeping && spare_buffers.size() < kSpareBuffersMax) {
      buffer.clear();
      spare_buffers.push_back(std::move(buffer));
    }
    buffer.clear();
    // (To assign an empty string would keep the memory.)
    if (buffer.capacity() > kOwnBufferBytesMax) buffer.shrink_to_fit();
  }

  // ---- connecting

  void resolve(ConnectionId id, const Address& to) {
    if (find_usable(id) == nullptr) return;
    if (!local_socket.empty() && to == local_socket) return dial_locally(id);
    const Result<HostPort> address = host_port_from(to);
    if (!address.ok()) return fail(id, address.status());

    error_code not_numeric;
    const asio::ip::address numeric = asio::ip::make_address(address->host, not_numeric);
    if (!not_numeric) return dial(id, {tcp::endpoint(numeric, address->port)});

    names.find(address->host, [this, id, port = address->port](const Result<HostNames::Addresses>& found) {
      if (!found.ok()) return fail(id, found.status());
      Endpoints endpoints;
      for (const std::string& one : *found) {
        error_code wrong;
        const asio::ip::address parsed = asio::ip::make_address(one, wrong);
        if (!wrong) endpoints.emplace_back(parsed, port);
      }
      dial(id, std::move(endpoints));
    });
  }

  void dial_locally(ConnectionId id) {
    Result<FileDescriptor> socket = connect_to_local_socket(local_socket);
    if (!socket.ok()) return fail(id, socket.status());
    Connection& connection = *find(id);
    connection.socket.emplace(poller, id, socket->release());
    begin_handshake(connection, open_local_stream, {});
  }

  void dial(ConnectionId id, Endpoints endpoints) {
    Connection* connection = find_usable(id);
    if (connection == nullptr) return;
    if (endpoints.empty()) return fail(id, unavailable("the host name resolves to no address"));
    if (Status status = context.ensure_running(); !status.ok()) return fail(id, status);
    connection->dial = std::make_shared<AsioDial>(
        context, std::move(endpoints), stalls_of_dialed,
        [this, id](Result<tcp::socket> socket) { on_dialed(id, std::move(socket)); });
    connection->dial->start();
  }

  void on_dialed(ConnectionId id, Result<tcp::socket> socket) {
    Connection* connection = find_usable(id);
    if (connection == nullptr) return;
    if (!socket.ok()) return fail(id, socket.status());
    connection->dial.reset();
    adopt(*connection, *std::move(socket));
    begin_handshake(*connection, open_stream,
                    {.expected = connection->remote.identity, .dialed = connection->remote.address});
  }

  std::unique_ptr<AsioDoor> make_door(const Listener& listener, AsioDoor::Warn warn) {
    const ListenerId counted_as = listener.counts_with == ListenerId() ? listener.id : listener.counts_with;
    return std::make_unique<AsioDoor>(
        context, listener, accepted_counts[counted_as],
        [this](AsioDoor& door, tcp::socket socket, Remote from) {
          accepted(door, std::move(socket), std::move(from));
        },
        std::move(warn));
  }

  void add_extra_connection(AsioDoor& door, ConnectionId id) {
    std::set<ConnectionId>& extra = extra_connections[&door];
    extra.insert(id);
    if (extra.size() <= door.listener().extra_connections) return;
    const ConnectionId oldest = *extra.begin();
    const State state = connections.at(oldest)->state;
    if (state == State::kAccepting || state == State::kOpen) door.count_refusal();
    fail(oldest, overloaded("the port has too many connections"));
  }

  void accepted(AsioDoor& door, tcp::socket socket, Remote from) {
    notice_stall();
    Connection& connection = add();
    if (from.is_extra) add_extra_connection(door, connection.id);
    adopt(connection, std::move(socket));
    connection.rests_checked = long_rests;
    // The kernel accepts connections and their requests while this process stands still.
    if (const Duration age = socket_ages(connection.socket->descriptor()).of_output; age >= kStallMin)
      note_stall(connection, age);
    connection.state = State::kAccepting;
    connection.door = &door;
    connection.remote = std::move(from);
    begin_handshake(connection, door.is_local() ? open_local_stream : open_stream,
                    {.listener = door.listener().id});
  }

  // ---- the handshake

  Connection* find_in_handshake(ConnectionId id) {
    Connection* connection = find(id);
    if (connection == nullptr) return nullptr;
    return connection->state == State::kConnecting || connection->state == State::kAccepting ? connection
                                                                                             : nullptr;
  }

  void begin_handshake(Connection& connection, const StreamOpener& open, const StreamOrigin& origin) {
    const ConnectionId id = connection.id;
    connection.stream = open(connection.socket->descriptor(), origin);
    continue_handshake(id);
    if (find_in_handshake(id) != nullptr) handshaking.push_back(id);
  }

  void continue_handshake(ConnectionId id) {
    notice_stall();
    Connection* connection = find_in_handshake(id);
    if (connection == nullptr) return;
    const Stream::Progress progress = connection->stream->handshake();
    if (!progress.failure.ok()) return fail(id, progress.failure);
    if (progress.wait == Stream::Wait::kNothing) return on_handshake_done(*connection);
    if (progress.wait == Stream::Wait::kAdmission) {
      connection->handshake_since.reset();
      return costly_handshakes.add(id, connection->door->listener().id);
    }
    if (progress.wait == Stream::Wait::kReadable) connection->waits.on_socket_empty();
    await(*connection, WatchedSocket::Step::kHandshake, progress.wait);
  }

  // Called at the end of a turn, so that each turn has only a few steps.
  void schedule_costly_handshakes() {
    if (!costly_handshakes.has_ready() || std::exchange(steps_are_deferred, true)) return;
    defer([this] {
      steps_are_deferred = false;
      const auto until = std::chrono::steady_clock::now() + kHandshakeTimeATurn;
      while (costly_handshakes.has_ready()) {
        continue_handshake(costly_handshakes.take_ready(now));
        if (std::chrono::steady_clock::now() >= until) break;
      }
    });
  }

  void on_handshake_done(Connection& connection) {
    costly_handshakes.remove(connection.id);
    connection.state = State::kOpen;
    connection.established = true;
    Remote remote = std::exchange(connection.remote, {});
    remote.identity = connection.stream->identity();
    if (connection.unsent() > 0) mark_dirty(connection);
    wait_readable(connection);
    if (connection.door == nullptr) return handler->on_connected(connection.id, remote.identity);
    handler->on_accepted(connection.id, connection.door->listener().id, remote);
  }

  // The time counts from the first tick of a handshake, because `now` is unknown before the loop's first one.
  void end_slow_handshakes() {
    for (const ConnectionId id : std::exchange(handshaking, {})) {
      Connection* connection = find_in_handshake(id);
      if (connection == nullptr) continue;
      const Time since = connection->handshake_since.value_or(now);
      connection->handshake_since = since;
      if (now - since < connection->stream->handshake_limit()) {
        handshaking.push_back(id);
      } else {
        fail(id, unavailable("the handshake timed out"));
      }
    }
    for (const ConnectionId id : costly_handshakes.evict_stalled(now)) remove(id);
  }

  // ---- stalls of this process

  // Happens at most once in kStallMin. A starved node comes here at every turn, so one system call finds the
  // connections that have input, and only those cost further calls.
  void notice_stall() {
    if (clock == nullptr) return;
    const Time time = clock();
    const Duration stall = time - std::exchange(active_at, time);
    const std::optional<Time> tick_at = std::exchange(rests_until, std::nullopt);
    if (stall < kStallMin) return;
    if (tick_at && time < *tick_at + kStallMin - kLoopTick) {
      ++long_rests;
      long_rest = stall;
      return;
    }
    long_rest.reset();
    std::vector<Connection*> awaited;
    std::vector<pollfd> sockets;
    for (const auto& [id, connection] : connections) {
      if (connection->has_yielded) connection->stall_of_input = std::max(connection->stall_of_input, stall);
      const bool is_read = connection->reading && !connection->paused && !connection->held;
      const bool is_awaited = connection->state == State::kAccepting ||
                              (connection->state == State::kOpen && (is_read || connection->has_yielded));
      if (connection->door == nullptr || !is_awaited) continue;
      awaited.push_back(connection.get());
      sockets.push_back({.fd = connection->socket->descriptor(), .events = POLLIN, .revents = 0});
    }
    const bool polled = ::poll(sockets.data(), sockets.size(), 0) >= 0;
    for (size_t i = 0; i < awaited.size(); ++i) {
      Connection& connection = *awaited[i];
      if (!polled || sockets[i].revents != 0 ||
          (connection.stream != nullptr && connection.stream->has_pending_input())) {
        note_stall(connection, stall);
      } else {
        connection.waits.on_socket_empty();
      }
    }
    active_at = clock();
  }

  // A stall that ends before the tick is overdue looks like a rest. Bytes would have woken the loop at once,
  // so old ones reveal it. Takes one system call for each connection that is read in the turn after a rest.
  void check_rest(Connection& connection) const {
    if (!long_rest || connection.door == nullptr || connection.state != State::kOpen ||
        std::exchange(connection.rests_checked, long_rests) == long_rests)
      return;
    if (socket_ages(connection.socket->descriptor()).of_input >= kStallMin)
      note_stall(connection, *long_rest);
  }

  // A Unix socket doesn't tell the age of its bytes. They count as new unless their sender has left.
  static Duration last_byte_wait(const Connection& connection, Duration stall) {
    const int socket = connection.socket->descriptor();
    const bool is_local = connection.door != nullptr && connection.door->is_local();
    if (!is_local) return socket_ages(socket).of_input;
    return is_hung_up(socket) ? stall : Duration();
  }

  void note_stall(Connection& connection, Duration length) const {
    const int socket = connection.socket->descriptor();
    const bool stream_holds_more = connection.stream != nullptr && connection.stream->has_pending_input();
    const size_t in_socket = unread_bytes(socket);
    const size_t unread = in_socket + (stream_holds_more ? kReadBytes : 0);
    connection.waits.on_stall(
        {.length = length,
         .unread_bytes = unread,
         .last_byte_wait = unread == 0 ? Duration() : last_byte_wait(connection, length),
         .may_be_full = in_socket >= kFullSocketBytesMin,
         .ended_at = active_at});
  }

  void count_read(Connection& connection, size_t bytes) const {
    connection.waits.keep_last(connection.input.size());
    connection.waits.on_read(bytes, active_at);
    if (connection.waits.expects_more() && !connection.stream->has_pending_input() &&
        unread_bytes(connection.socket->descriptor()) == 0)
      connection.waits.on_socket_empty();
  }

  // ---- reading

  static bool reads_ahead(const Connection& connection) {
    return connection.door != nullptr && connection.door->listener().reads_ahead;
  }

  bool may_read(Connection& connection) {
    if (connection.state != State::kOpen) return connection.state != State::kHalfClosed;
    if (connection.input_end) return false;
    if (connection.unsent() > kUnsentBytesMax) connection.paused = true;
    if ((connection.paused || connection.writing) && reads_ahead(connection)) return !connection.held;
    return !connection.paused && !connection.held && connection.input.size() < kInputBytesMax;
  }

  void wait_readable(Connection& connection, Stream::Wait wait = Stream::Wait::kNothing) {
    if (connection.reading || !may_read(connection)) return;
    connection.reading = true;
    if (wait == Stream::Wait::kNothing && connection.stream->has_pending_input())
      return defer([this, id = connection.id] { on_readable(id); });
    await(connection, WatchedSocket::Step::kRead, wait_or(wait, Stream::Wait::kReadable));
  }

  void on_readable(ConnectionId id) {
    notice_stall();
    Connection* connection = find(id);
    if (connection == nullptr) return;
    connection->reading = false;
    if (!may_read(*connection)) return;
    check_rest(*connection);
    const Stream::Progress read = connection->stream->read(read_buffer);
    if (!read.failure.ok()) return on_read_failed(*connection, read.failure);
    count_read(*connection, read.bytes);
    if (read.bytes > 0 && connection->state == State::kOpen) {
      take_in(*connection, std::string_view(read_buffer.data(), read.bytes));
      connection = find(id);
    }
    if (connection != nullptr) wait_readable(*connection, read.wait);
  }

  // The end of a connection must not overtake the input that was read ahead.
  void on_read_failed(Connection& connection, const Status& why) {
    const bool has_input_left =
        connection.state == State::kOpen && reads_ahead(connection) && !connection.input.empty();
    if (!has_input_left) return on_input_ended(connection, why);
    connection.input_end = why;
    handler->on_bytes(connection.id, {});
    deliver_again(connection.id);
  }

  // A client that has closed only its side still reads its answers.
  void on_input_ended(Connection& connection, const Status& why) {
    const ConnectionId id = connection.id;
    if (connection.door == nullptr || connection.state != State::kOpen) return fail(id, why);
    connection.state = State::kHalfClosed;
    release_buffer(connection.input);
    handler->on_closed(id, why);
    if (connection.keeps_output) return;
    if (connection.unsent() > 0) return close(id);
    remove(id);
  }

  void take_in(Connection& connection, std::string_view fresh) {
    if (!connection.input.empty()) {
      connection.input.append(fresh);
      return deliver_input(connection);
    }
    const size_t used = handler->on_bytes(connection.id, fresh);
    CHECK(used <= fresh.size());
    if (used == fresh.size() || !connection.usable()) return;
    take_buffer(connection.input);
    connection.input.append(fresh.substr(used));
  }

  void deliver_input(Connection& connection) {
    const size_t used = handler->on_bytes(connection.id, connection.input);
    CHECK(used <= connection.input.size());
    connection.input.erase(0, used);
    if (connection.input.empty()) {
      release_buffer(connection.input);
    } else if (connection.input.capacity() > kSpareBufferBytesMax &&
               connection.input.size() < connection.input.capacity() / 4) {
      connection.input.shrink_to_fit();
    }
  }

  void deliver_again(ConnectionId id) {
    notice_stall();
    Connection* connection = find(id);
    if (connection == nullptr || connection->state != State::kOpen) return;
    connection->held = connection->has_yielded = false;
    if (!connection->input.empty()) deliver_input(*connection);
    if (!connection->has_yielded) connection->stall_of_input = {};
    if (connection->input_end && connection->input.empty() && connection->state == State::kOpen)
      return on_input_ended(*connection, *connection->input_end);
    wait_readable(*connection);
  }

  // ---- writing

  void flush() {
    long_rest.reset();
    flushing.swap(dirty);
    for (const ConnectionId id : flushing) {
      Connection* connection = find(id);
      if (connection == nullptr) continue;
      connection->dirty = false;
      if (!connection->established || connection->writing) continue;
      write(*connection);
    }
    flushing.clear();
    schedule_costly_handshakes();
  }

  // A client that has closed its connection answers the first output with a reset. If its port reads ahead,
  // its input is still served, and the output is discarded.
  static Stream::Progress write_unsent(Connection& connection) {
    const bool may_discard = connection.state == State::kOpen && reads_ahead(connection);
    if (may_discard && connection.output_lost) return {.bytes = connection.unsent()};
    Stream::Progress written =
        connection.stream->write(std::string_view(connection.output).substr(connection.sent));
    if (written.failure.ok() || !may_discard || !is_hung_up(connection.socket->descriptor())) return written;
    connection.output_lost = true;
    return {.bytes = connection.unsent()};
  }

  void write(Connection& connection) {
    Stream::Progress written;
    if (connection.unsent() > 0) written = write_unsent(connection);
    if (!written.failure.ok()) {
      // Handlers are called in a turn, and this may be its end.
      defer([this, id = connection.id, why = written.failure] { fail(id, why); });
      return;
    }
    connection.sent += written.bytes;
    if (connection.unsent() > 0) {
      if (connection.sent > kUnsentBytesMax / 4 && connection.sent > connection.output.size() / 2) {
        connection.output.erase(0, std::exchange(connection.sent, 0));
      }
      wait_writable(connection, written.wait);
    } else {
      connection.sent = 0;
      release_buffer(connection.output);
    }
    on_output_left(connection, written.bytes);
  }

  void wait_writable(Connection& connection, Stream::Wait wait) {
    connection.writing = true;
    await(connection, WatchedSocket::Step::kWrite, wait_or(wait, Stream::Wait::kWritable));
    if (connection.state == State::kOpen && reads_ahead(connection)) wait_readable(connection);
  }

  void on_output_left(Connection& connection, size_t bytes) {
    if (connection.state == State::kClosing) {
      if (connection.unsent() == 0) linger(connection);
      return;
    }
    if (connection.state != State::kOpen || connection.unsent() >= kUnsentBytesMax / 2) return;
    const bool resumes = std::exchange(connection.paused, false);
    if (resumes || (bytes > 0 && !connection.input.empty()))
      defer([this, id = connection.id] { deliver_again(id); });
  }

  // ---- ending

  void close(ConnectionId id) {
    Connection* connection = find_usable(id);
    if (connection == nullptr) return;
    connection->state = State::kClosing;
    if (!connection->established || !has_room_for_rest(*connection)) {
      defer([this, id] { remove(id); });
      return;
    }
    connection->end_by = now + kSendRestWithin;
    ending.push_back(id);
    mark_dirty(*connection);
  }

  bool has_room_for_rest(const Connection& connection) {
    size_t bytes = connection.unsent();
    if (bytes <= kOwnBufferBytesMax) return true;
    for (const ConnectionId id : ending) {
      if (const Connection* other = find(id)) bytes += other->unsent();
    }
    return bytes <= kRestBytesMax;
  }

  void linger(Connection& connection) {
    connection.stream->end_output();
    connection.state = State::kLingering;
    connection.end_by = now + kLingerFor;
    release_buffer(connection.input);
    wait_readable(connection);
  }

  void end_what_is_due() {
    std::erase_if(ending, [this](ConnectionId id) {
      const Connection* connection = find(id);
      if (connection != nullptr && connection->end_by > now) return false;
      remove(id);
      return true;
    });
  }

  AsioContext& context;
  const SocketPoller& poller;
  LookUpThreads look_ups{&look_up_host, context.post};
  HostNames names{
      [this](const std::string& host, const HostNames::Found& found) { look_ups.start(host, found); }};
  TransportHandler* handler = nullptr;
  StreamOpener open_stream = open_plain_stream;
  std::string local_socket;  // the only Unix socket that may be dialed
  Stalls stalls_of_dialed = Stalls::kEndConnection;
  std::unordered_map<ListenerId, size_t> accepted_counts;  // of open connections
  std::unordered_map<const AsioDoor*, std::set<ConnectionId>> extra_connections;
  std::vector<std::function<void()>> deferred;
  std::vector<std::unique_ptr<AsioDoor>> doors;  // closed ones too: their connections point at them
  std::unordered_map<ConnectionId, std::unique_ptr<Connection>> connections;
  ConnectionId last_id = 0;
  std::vector<ConnectionId> dirty;     // have new output, or are to end
  std::vector<ConnectionId> flushing;  // empty but in flush()
  std::vector<ConnectionId> handshaking;
  HandshakeQueue costly_handshakes;
  bool steps_are_deferred = false;
  std::vector<ConnectionId> ending;
  std::vector<std::string> spare_buffers;
  std::string nowhere;  // output for connections that are gone
  std::array<char, kReadBytes> read_buffer{};
  Time now{};  // of the last tick
  Time (*clock)() = nullptr;
  Time active_at{};                   // when notice_stall() was last called
  std::optional<Time> rests_until;    // from the end of a turn until the loop wakes
  std::optional<Duration> long_rest;  // that ended with this turn, if a stall could hide in it
  uint64_t long_rests = 0;
};

AsioTransport::AsioTransport(AsioContext& context, const SocketPoller& poller)
    : impl_(std::make_unique<Impl>(context, poller)) {}
AsioTransport::~AsioTransport() = default;

void AsioTransport::set_handler(TransportHandler& handler) { impl_->handler = &handler; }
void AsioTransport::set_stream_opener(StreamOpener open) { impl_->open_stream = std::move(open); }
void AsioTransport::set_stalls_of_dialed(Stalls stalls) { impl_->stalls_of_dialed = stalls; }

Result<Address> AsioTransport::listen(const Address& address, const Listener& listener,
                                      std::function<void(const std::string&)> warn) {
  std::unique_ptr<AsioDoor> opened = impl_->make_door(listener, std::move(warn));
  Result<Address> real = opened->open(address);
  if (real.ok()) impl_->doors.push_back(std::move(opened));
  return real;
}

Status AsioTransport::listen_locally(const std::string& path, const Listener& listener,
                                     std::function<void(const std::string&)> warn) {
  Result<FileDescriptor> socket = listen_on_local_socket(path);
  if (!socket.ok()) return socket.status();
  std::unique_ptr<AsioDoor> opened = impl_->make_door(listener, std::move(warn));
  Status status = opened->open_local(*std::move(socket));
  if (!status.ok()) return status;
  // An earlier socket has lost its name. Its connections go on.
  for (const auto& door : impl_->doors) {
    if (door->is_local()) door->close();
  }
  impl_->doors.push_back(std::move(opened));
  return {};
}

void AsioTransport::set_local_socket(std::string path) { impl_->local_socket = std::move(path); }

void AsioTransport::stop_listening() {
  for (const auto& door : impl_->doors) door->close();
}

uint64_t AsioTransport::connections_refused(ListenerId listener) const {
  uint64_t refused = 0;
  for (const auto& door : impl_->doors) refused += door->listener().id == listener ? door->refused() : 0;
  return refused;
}

Address AsioTransport::bound_address(ListenerId listener) const {
  for (const auto& door : impl_->doors) {
    if (door->listener().id == listener && !door->is_local()) return door->bound_address();
  }
  return {};
}

void AsioTransport::count_stalls(Time (*clock)()) {
  impl_->clock = clock;
  impl_->active_at = clock();
}

void AsioTransport::on_ready(const SocketPoller::Event& event) { impl_->on_ready(event); }

bool AsioTransport::has_deferred() const { return !impl_->deferred.empty(); }

void AsioTransport::run_deferred() {
  for (const auto& step : std::exchange(impl_->deferred, {})) step();
}

void AsioTransport::flush() { impl_->flush(); }

bool AsioTransport::is_ending() const {
  return std::any_of(impl_->ending.begin(), impl_->ending.end(),
                     [this](ConnectionId id) { return impl_->find(id) != nullptr; });
}

void AsioTransport::on_tick(Time now) {
  impl_->now = now;
  impl_->notice_stall();
  impl_->names.on_tick(now);
  impl_->end_slow_handshakes();
  impl_->end_what_is_due();
  for (const auto& door : impl_->doors) door->on_tick(now);
}

bool AsioTransport::has_deadlines() const { return !impl_->handshaking.empty() || !impl_->ending.empty(); }

void AsioTransport::rest_until(Time tick_at) {
  impl_->notice_stall();
  impl_->rests_until = tick_at;
}

void AsioTransport::end_rest() {
  if (impl_->rests_until) impl_->notice_stall();
}

ConnectionId AsioTransport::connect(const Address& to, const VerifiedIdentity& expected) {
  Impl::Connection& connection = impl_->add();
  connection.remote = {to, expected};
  const ConnectionId id = connection.id;
  impl_->defer([impl = impl_.get(), id, to] { impl->resolve(id, to); });
  return id;
}

std::string& AsioTransport::output(ConnectionId id) {
  Impl::Connection* connection = impl_->find_usable(id);
  if (connection == nullptr) {
    impl_->release_buffer(impl_->nowhere);
    return impl_->nowhere;
  }
  impl_->take_buffer(connection->output);
  impl_->mark_dirty(*connection);
  return connection->output;
}

size_t AsioTransport::unsent_bytes(ConnectionId id) const {
  const Impl::Connection* connection = impl_->find_usable(id);
  return connection == nullptr ? 0 : connection->unsent();
}

size_t AsioTransport::connections_max(const Listener& listener) const {
  return AsioDoor::connections_max(listener);
}

void AsioTransport::count_as_refused(ConnectionId id) {
  const Impl::Connection* connection = impl_->find(id);
  if (connection != nullptr && connection->door != nullptr) connection->door->count_refusal();
}

// A stall may also begin while the handler works through what was read.
void AsioTransport::pause_reading(ConnectionId id) {
  if (Impl::Connection* connection = impl_->find(id)) connection->held = true;
}

void AsioTransport::yield_reading(ConnectionId id) {
  if (Impl::Connection* connection = impl_->find(id)) connection->held = connection->has_yielded = true;
}

void AsioTransport::resume_reading(ConnectionId id) {
  impl_->defer([impl = impl_.get(), id] { impl->deliver_again(id); });
}

Time AsioTransport::arrival_of(ConnectionId id, size_t bytes_behind, Time now) const {
  const Impl::Connection* connection = impl_->find(id);
  if (connection == nullptr || impl_->clock == nullptr) return now;
  return std::min(now, impl_->active_at) - connection->waits.wait_of(bytes_behind) -
         connection->stall_of_input;
}

bool AsioTransport::has_hung_up(ConnectionId id) const {
  const Impl::Connection* connection = impl_->find(id);
  if (connection == nullptr) return true;
  if (!connection->established) return false;
  return connection->stream->has_input_ended() || is_hung_up(connection->socket->descriptor());
}

void AsioTransport::keep_output(ConnectionId id) {
  if (Impl::Connection* connection = impl_->find(id)) connection->keeps_output = true;
}

void AsioTransport::close(ConnectionId id) { impl_->close(id); }

}  // namespace ringkv
