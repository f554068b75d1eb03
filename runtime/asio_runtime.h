// The real loop: one thread that runs everything of a node or of a client, a thread for commits, a few for
// reads, and TCP. Boost.Asio makes the connections, on a thread that starts with the first port or dial.
//
// A turn of the loop: wait for something, run all that is ready (bounded), on_turn_end(), then one write for
// each connection with output. What many requests of one turn produce leaves together. Work that has used up
// its TimeSlice goes on in a turn of its own, which follows the next ordinary one.
//
// To be "on the loop" is to hold the loop's lock. Two other threads can run turns with it: a blocking caller
// (run_on_this_thread, write_on_this_thread), and the commit thread while the loop's thread is stuck in brief
// work (run_brief).
//
// The loop leaves out the ticks that its handler doesn't need (base/environment/loop.h).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/environment/executor.h"
#include "base/environment/loop.h"
#include "base/environment/time_slice.h"
#include "base/environment/transport.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "ringkv/status.h"
#include "runtime/stream.h"

namespace ringkv {

// Its threads block all signals: a program's handlers run on its own threads. The constructor and start()
// throw std::system_error if the process can't get a descriptor or a thread.
class AsioRuntime final : public Clock, public Executor {
 public:
  // Up to `read_workers` threads for Lane::kRead; 0 for a runtime without a disk, which has no lanes.
  explicit AsioRuntime(std::string thread_name, unsigned read_workers = 2);
  ~AsioRuntime() override;  // stops
  AsioRuntime(const AsioRuntime&) = delete;
  AsioRuntime& operator=(const AsioRuntime&) = delete;

  // Before start. Must outlive stop().
  void set_transport_handler(TransportHandler& handler);

  // Before start. Chooses what is spoken on each socket; the default is plain TCP.
  void set_stream_opener(StreamOpener open);

  // Before start. Like Listener::stalls, for the connections that this runtime dials.
  void set_stalls_of_dialed(Stalls stalls);

  // Before start. Adds the duration of each turn, without its wait, to `durations`, which must outlive
  // stop().
  void time_turns(DurationHistogram& durations);

  // Once. The handler must outlive stop().
  void start(LoopHandler& handler);

  // Runs what was posted and what was handed to the lanes before this call, continuations too, then lets
  // closed connections send their rest, ends the loop and joins all threads. Later posts are dropped;
  // connections end without on_closed. Idempotent; not from the loop.
  void stop();

  // From any thread; runs on the loop, in order. Many posts of one moment wake the loop once.
  void post(std::function<void()> task);

  // From any thread. The next time that the loop has no work, it spins for a moment before it sleeps. Call it
  // before posting a task whose result is awaited.
  void stay_awake_briefly();

  // Before start. `is_idle` is called on the loop, and says that no call awaits its callback.
  void admit_callers(std::function<bool()> is_idle);

  // From any thread but the loop's. Runs the task in a turn on this thread, which saves waking the loop's.
  // If the last caller came a moment ago, this one also reads the sockets until the handler is idle again.
  // Returns false without running it if the loop has other work, or if the handler is not idle.
  // Between two callers, nobody may read the sockets for up to 10 ms. So the runtime must listen on no port.
  bool run_on_this_thread(const std::function<void()>& task);

  // Like run_on_this_thread(), but the loop's thread keeps the sockets, and this thread does the turn's brief
  // work, however long that takes. The loop goes on meanwhile.
  bool write_on_this_thread(const std::function<void()>& task);

  // For use on the loop only, or before start.
  Transport& transport();
  Turns& turns();

  // Before start or on the loop. The address with its real port. INVALID_ARGUMENT: not HOST:PORT;
  // UNAVAILABLE: in use, or not of this machine, naming it. `warn` is told if a host name turns out to be a
  // loopback address, and at most once a minute that connections are turned away.
  Result<Address> listen(const Address& address, const Listener& listener,
                         std::function<void(const std::string&)> warn = {});
  // Like listen(), on a new Unix socket (runtime/local_socket.h). Its connections count as the listener's.
  Status listen_locally(const std::string& path, const Listener& listener,
                        std::function<void(const std::string&)> warn = {});
  // Before start. Makes this path an address that can be dialed. Any other address must be HOST:PORT.
  void set_local_socket(std::string path);
  void stop_listening();  // all doors; connections stay
  // On the loop. How many connections the port has turned away.
  uint64_t connections_refused(ListenerId listener) const;
  // The IP address and port that a listener was bound to. Empty: there is no such listener.
  Address bound_address(ListenerId listener) const;

  Time now() const override;
  WallMicros wall_now() const override;
  Duration thread_time() const override;

  void run(Lane lane, std::function<void()> work, std::function<void()> then) override;
  // When on_turn_end() calls this, the loop's thread does the work once the turn's output has left. The
  // commit thread does it instead if it has other work, or if brief work has lately been slow. It also
  // takes a sync if the loop has other work, or if a post or input has lately arrived during a sync.
  void run_brief(BriefWork kind, std::function<void()> work, std::function<void()> then) override;

 private:
  struct Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace ringkv
