// One connection to the Redis port. It reads commands, runs them as CommandOrder allows, and writes their
// replies in the order of the commands.
//
// All calls happen on the loop thread. Whoever calls a method must hold a shared_ptr meanwhile.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/transport.h"
#include "base/requests/client_message.h"
#include "base/time.h"
#include "node/doors/login_watch.h"
#include "node/doors/progress_watch.h"
#include "node/doors/resp/command_order.h"
#include "node/doors/resp/resp_dispatcher.h"
#include "node/doors/resp/resp_run.h"
#include "node/doors/resp/resp_session.h"
#include "ringkv/status.h"
#include "wire/resp/resp_parser.h"

namespace ringkv {

class RespConnection {
 public:
  // If the cluster requires a token, a client must send it within this time.
  static constexpr std::chrono::seconds kLoginWithin{10};
  // A client that holds up its own commands by not reading gets this longer window from the ProgressWatch.
  static constexpr std::chrono::seconds kReadingWindow{60};

  // `on_ended` is called once, when the connection needs no more calls.
  RespConnection(RespPort& port, ConnectionId id, const Remote& remote, std::function<void()> on_ended);

  size_t on_bytes(std::string_view available);
  void on_reply(uint64_t request, const ClientReply& reply);
  // Ends overdue commands, and a connection that is too slow. A stall of the node isn't the client's fault.
  void check_time(const DoorTick& tick);
  void check_login(Time now);
  // Tells a subscriber if its master has changed. A client that doesn't read is told at a later call.
  void announce_master(const std::vector<std::string>& candidates);

  // The transport has closed the connection. The writes that were accepted still run, as in Redis.
  void on_hung_up();
  bool is_connected() const { return state_ == State::kOpen || state_ == State::kClosing; }
  // Closes the connection at once, and starts no more commands.
  void end();

 private:
  enum class State : uint8_t {
    kOpen,
    kClosing,  // It takes no more commands, and closes when their replies have been sent.
    kHungUp,
    kEnded,
  };

  const DoorSurroundings& node() const { return session_.port.node; }
  bool must_log_in() const;
  bool must_save_memory() const;
  bool has_room() const;
  size_t serve(std::string_view available);
  void accept(RespTask task, size_t bytes_behind = 0);
  void count_input();
  void refuse_and_close(const Status& why);
  void stop_reading();
  bool check_logged_in();
  RespRun* find_run(uint64_t number);
  void advance();
  void write_replies();
  void write_reply(RespRun& run);
  void check_progress(const DoorTick& tick);
  void disconnect(State next);

  const std::function<void()> on_ended_;
  State state_ = State::kOpen;
  RespSession session_;
  RespParser parser_;
  RespDispatcher dispatcher_{session_};
  CommandOrder order_;
  RespRun::Shared shared_;
  std::deque<RespRun> runs_;  // in the order of their commands
  uint64_t first_run_ = 0;    // the number of the first of them
  uint64_t writes_end_ = 0;   // No run from this number on writes.
  bool is_advancing_ = false;
  bool has_paused_reading_ = false;

  size_t waiting_bytes_ = 0;  // of commands that wait in the transport
  size_t served_bytes_ = 0;   // at the start of the transport's input, which has not been told of them yet
  size_t input_bytes_ = 0;    // as counted in the memory: all input that isn't part of a run

  Time log_in_by_;
  LoginWatch login_;
  ProgressWatch progress_;
};

}  // namespace ringkv
