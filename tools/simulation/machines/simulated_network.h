// Byte streams as TCP makes them, between machines that don't exist: ordered and whole while they last, late,
// and cut anywhere. Segments of one connection never overtake each other; those of different ones do.
//
// A process that was killed leaves its machine up, which refuses and resets in its name; behind a machine
// without power there is silence. So there is across a cut: nothing arrives, and nobody is told; what was
// sent arrives once the cut has healed, unless the kernel has given the connection up by then.
//
// A connection may be half open: one end is lost, and the other isn't told until it sends something, or the
// kernel's keep-alive asks. And it may drip: a few bytes, and again a few.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/environment/input_waits.h"
#include "base/environment/transport.h"
#include "tools/simulation/machines/simulated_tls.h"
#include "tools/simulation/world/gate.h"
#include "tools/simulation/world/world.h"
#include "wire/frame.h"

namespace ringkv::simulation {

class SimulatedNetwork;

// One machine's end of the network, and the Transport of the process that runs there.
class SimulatedHost final : public Transport {
 public:
  SimulatedHost(SimulatedNetwork& network, std::string name);
  ~SimulatedHost() override;
  SimulatedHost(const SimulatedHost&) = delete;
  SimulatedHost& operator=(const SimulatedHost&) = delete;

  // A process runs here. `end_turn` is called after each call of `handler`; it calls flush().
  void attach(TransportHandler& handler, std::function<void()> end_turn);
  void listen(const Address& address, const Listener& listener);
  void stop_listening();
  // The machine's side of each new TLS connection. With nullptr, as at first, it speaks no TLS.
  void set_tls(const SimulatedTls* tls) { tls_ = tls; }
  // The connections that it accepts then count as those of a shared store's socket.
  void set_local(bool is_local) { is_local_ = is_local; }

  // The process is gone: its connections are reset, or, after a power cut, left in silence.
  void detach_killed();
  void detach_without_power();

  // Output leaves: the end of a turn.
  void flush();

  const std::string& name() const { return name_; }
  size_t connections() const { return ends_.size(); }
  uint64_t bytes_sent() const { return bytes_sent_; }  // without the headers of TCP and IP

  // Closed while the process stands still. After the process has gone it is to be opened, so that what waits
  // finds nobody.
  Gate& gate() { return gate_; }
  const Gate& gate() const { return gate_; }

  ConnectionId connect(const Address& to, const VerifiedIdentity& expected) override;
  std::string& output(ConnectionId connection) override;
  size_t unsent_bytes(ConnectionId connection) const override;
  Time arrival_of(ConnectionId connection, size_t bytes_behind, Time now) const override;
  bool has_hung_up(ConnectionId connection) const override;
  void close(ConnectionId connection) override;

 private:
  friend class SimulatedNetwork;

  enum class State { kConnecting, kOpen, kClosed, kGone };
  enum class Signal { kConnected, kFinished, kReset };

  // Bytes, or a signal in their place.
  struct Segment {
    std::string bytes;
    std::optional<Signal> signal;
  };

  // Of the way from one machine to another.
  struct Condition {
    uint32_t cuts = 0;
    Duration longer{};
    Duration distance{};  // is no fault, and is never healed
  };

  struct End;
  using EndPointer = std::shared_ptr<End>;
  struct Stalled {
    EndPointer to;
    Segment segment;
  };

  // One side of a connection. Events hold it as long as bytes are under way.
  struct End : std::enable_shared_from_this<End> {
    SimulatedHost* host = nullptr;
    ConnectionId id = 0;
    State state = State::kConnecting;
    EndPointer peer;            // each lets go of the other when it ends
    VerifiedIdentity identity;  // of the other end; until that has accepted, the one that is expected
    std::string output;
    size_t output_before_turn = 0;  // bytes of it, while it is dirty
    std::string echo;               // a message that is to be sent once more
    std::string input;              // what the handler has left
    InputWaits waits;
    size_t in_flight = 0;          // of what this end has sent
    Time last_arrival{};           // at the peer
    std::vector<Stalled> stalled;  // sent into a cut
    Time stalled_since{};
    Time drips_until{};
    const Condition* way = nullptr;  // to its peer, once it has one
    bool silenced = false;           // nothing that this end sends arrives
    bool lost = false;               // its kernel knows nothing of it any more, and resets what still comes
    bool hung_up = false;            // its kernel has seen the end, even if the process has not
    bool dirty = false;
    bool paused = false;  // not read from: too much unsent
  };

  End* usable_end(ConnectionId connection) const;  // nullptr: it is none
  void drop(ConnectionId connection);
  void drop_all();

  SimulatedNetwork& network_;
  const std::string name_;
  const SimulatedTls* tls_ = nullptr;
  Gate gate_;
  TransportHandler* handler_ = nullptr;
  std::function<void()> end_turn_;
  bool powered_ = true;
  bool is_local_ = false;
  std::vector<Address> addresses_;
  std::map<ConnectionId, EndPointer> ends_;  // usable ones
  std::vector<EndPointer> dirty_;
  std::string nowhere_;
  uint64_t bytes_sent_ = 0;
};

class SimulatedNetwork {
 public:
  explicit SimulatedNetwork(World& world) : world_(world) {}
  ~SimulatedNetwork();

  // Nothing that `from` sends reaches `to`. Cuts add up: each is to be healed.
  struct Way {
    std::string from;
    std::string to;

    friend auto operator<=>(const Way&, const Way&) = default;
  };
  void cut(const Way& way);
  void heal(const Way& way);
  void heal_all();
  // What takes that way takes so much longer.
  void delay(const Way& way, Duration longer);
  // Puts two machines this round trip apart for good. Delays come on top of it.
  void set_round_trip(const std::string& one, const std::string& other, Duration round_trip);

  // A scenario's interceptor is shown each frame before it leaves. If it returns true, the frame is taken out
  // of its connection. The scenario may send it later with `release`, unless the connection has ended by
  // then. All connections must carry frames, so the HTTP and Redis ports can't be used meanwhile.
  using Interceptor = std::function<bool(const Way&, const Frame&, const std::function<void()>& release)>;
  void set_interceptor(Interceptor interceptor) { interceptor_ = std::move(interceptor); }

 private:
  friend class SimulatedHost;
  using End = SimulatedHost::End;
  using EndPointer = SimulatedHost::EndPointer;
  using State = SimulatedHost::State;
  using Signal = SimulatedHost::Signal;
  using Segment = SimulatedHost::Segment;

  using Condition = SimulatedHost::Condition;

  struct Port {
    SimulatedHost* host = nullptr;
    ListenerId listener{};
  };

  // What each end of a new connection has proved to the other.
  struct Proofs {
    VerifiedIdentity dialer;
    VerifiedIdentity acceptor;
  };

  static Result<Proofs> shake_hands(const End& dialer, const SimulatedHost& acceptor);

  // What happens between two ends, by the clock of the wire.
  void send_stalled();
  EndPointer add_end(SimulatedHost& host, State state);
  const Condition& condition(const SimulatedHost& from, const SimulatedHost& to) {
    return conditions_[{from.name(), to.name()}];
  }
  bool is_cut(const SimulatedHost& from, const SimulatedHost& to) { return condition(from, to).cuts > 0; }
  Duration latency();
  Time arrival(End& from, bool in_order);
  void connect(const EndPointer& from, const Address& to);
  void on_connect(const EndPointer& from, const Address& to, Time give_up_at);
  void accept(const EndPointer& from, const Port& port);
  void duplicate(End& from);
  void intercept(const EndPointer& from);
  void pump(const EndPointer& from);  // hands output to the wire, as much as the window takes
  void send(const EndPointer& from, Segment&& segment);
  void pass_on(const EndPointer& from, const EndPointer& to, Segment&& segment);
  void transmit(const EndPointer& from, const EndPointer& to, Segment&& segment);
  void transmit_bytes(const EndPointer& from, const EndPointer& to, std::string&& bytes);
  void silence(const EndPointer& from, const EndPointer& to);
  void lose(const EndPointer& lost, const EndPointer& other);
  bool is_dripping(const End& from) const;
  void stall(const EndPointer& from, const EndPointer& to, Segment segment);
  void give_up(const EndPointer& from);
  void end_later(const EndPointer& end, Duration delay, const std::string& why);
  void end_at(const EndPointer& end, Time time, const std::string& why);

  // What a process hears of it: through its machine's gate.
  void arrive(const EndPointer& to, std::string&& bytes);
  void on_bytes(const EndPointer& to, std::string bytes, Duration waited);
  void on_signal(const EndPointer& to, Signal signal);
  void deliver_input(const EndPointer& to);
  void on_output_left(const EndPointer& from);
  void end(const EndPointer& end, const std::string& why);

  World& world_;
  Interceptor interceptor_;
  std::map<Address, Port> doors_;
  std::map<Address, SimulatedHost*> machines_;  // by addresses at which they ever listened
  std::map<Way, Condition> conditions_;         // none is erased: ends point at them
  std::vector<EndPointer> stalled_;             // with segments sent into a cut
  std::vector<End*> usable_ends_{nullptr};      // of all machines, by their numbers, which begin at 1
};

}  // namespace ringkv::simulation
