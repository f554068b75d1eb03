// One connection to the Redis port. It reads commands, runs them as CommandOrder allows, and writes their
// replies in the order of the commands.
//
// All calls happen on the loop thread. The caller must hold a shared_ptr to the connection during each call.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/time_slice.h"
#include "base/environment/transport.h"
#include "base/requests/client_message.h"
#include "base/time.h"
#include "ports/login_watch.h"
#include "ports/progress_watch.h"
#include "ports/redis/command_order.h"
#include "ports/redis/input_arrivals.h"
#include "ports/redis/joined_writes.h"
#include "ports/redis/missing_databases.h"
#include "ports/redis/resp_dispatcher.h"
#include "ports/redis/resp_run.h"
#include "ports/redis/resp_session.h"
#include "ringkv/status.h"
#include "wire/resp/resp_parser.h"

namespace ringkv {

class RespConnection : public std::enable_shared_from_this<RespConnection> {
 public:
  // If the cluster requires a token, a client must send it within this time.
  static constexpr std::chrono::seconds kLoginWithin{10};
  // The ProgressWatch uses this longer window for a client whose commands are blocked because it doesn't read
  // its replies.
  static constexpr std::chrono::seconds kReadingWindow{60};

  // `on_ended` is called once, when the connection needs no more calls.
  RespConnection(RespPort& port, ConnectionId id, const Remote& remote, std::function<void()> on_ended);

  // An empty `available` means that the client has hung up behind the commands that wait.
  size_t on_bytes(std::string_view available);
  void on_reply(uint64_t request, const ClientReply& reply);
  // Ends overdue commands, and closes the connection if the client is too slow. A stall of the node does not
  // count against the client.
  void check_time(const DoorTick& tick);
  void check_login(Time now);
  // Notifies a Sentinel subscriber if its master has changed. If the connection is backlogged, a later call
  // sends the notification.
  void announce_master(const std::vector<std::string>& candidates);

  // The client has closed the connection, and no more input comes. The accepted commands run and are answered
  // as in Redis, unless the client has given up on them.
  void on_hung_up();
  HangUpWatch& hang_up_watch() { return hang_up_; }
  // Accepts no more commands. The connection closes once the accepted ones have their replies.
  void stop_reading();
  // Closes the connection at once, and starts no more commands.
  void end();

 private:
  enum class State : uint8_t {
    kOpen,
    kClosing,  // The connection accepts no more commands, and closes once all replies are sent.
    kHungUp,   // The client has closed the connection, and the replies up to the last write are awaited.
    kEnded,
  };

  const DoorSurroundings& node() const { return session_.port.node; }
  bool is_connected() const { return state_ != State::kEnded; }
  bool must_log_in() const;
  bool waits_for_node() const;
  bool must_save_memory() const;
  bool is_pipeline_full() const;
  bool must_pause_reading() const { return must_save_memory() || is_pipeline_full(); }
  bool has_room() const;
  bool must_yield();
  void notice_hang_up();
  void drop_abandoned_input();
  size_t serve(std::string_view available);
  void accept(RespTask task, size_t bytes_behind = 0);
  void count_input();
  void drop_commands(const std::string& why);
  void refuse_and_close(const Status& why);
  bool check_logged_in();
  RespRun* find_run(uint64_t number);
  bool has_room_for_result(uint64_t request, size_t bytes) const;
  bool postpone_if_no_room(const RespRun& run, uint64_t request, const ClientReply& reply);
  bool repeat_postponed_read();
  void deliver(uint64_t request, const ClientReply& reply);
  void start(uint64_t number);
  void advance();
  void write_replies();
  void write_reply(RespRun& run);
  void finish_reads();
  void check_progress(const DoorTick& tick);

  const std::function<void()> on_ended_;
  State state_ = State::kOpen;
  RespSession session_;
  RespParser parser_;
  RespDispatcher dispatcher_{session_};
  CommandOrder order_;
  RespRun::Shared shared_;
  MissingDatabases missing_databases_{session_, shared_.outbox};
  JoinedWrites joined_writes_{session_, shared_.outbox};
  std::deque<RespRun> runs_;  // in the order of their commands
  uint64_t first_run_ = 0;    // the number of runs_.front()
  uint64_t writes_end_ = 0;   // Runs with this number or a higher one don't write.
  bool is_advancing_ = false;
  bool has_paused_reading_ = false;

  // The size of a value is known only once it has been read. If the client has too much to read by then, the
  // result is dropped, and its run stays unfinished, so later commands on that key still wait. Both maps lead
  // from the number of a request to the size of its result.
  std::map<uint64_t, size_t> postponed_reads_;
  std::map<uint64_t, size_t> repeated_reads_;  // They have been submitted again, and their room is reserved.

  size_t waiting_bytes_ = 0;       // commands that wait in the transport
  size_t served_bytes_ = 0;        // input that was processed but not yet reported to the transport
  size_t input_bytes_ = 0;         // all input that isn't part of a run, as counted in RespMemory
  InputArrivals arrivals_;         // of the commands that wait in the transport
  Time last_served_at_;            // when input was last processed
  Time standstill_until_;          // the end of the last long time in which no input was processed
  bool has_left_at_once_ = false;  // The client has hung up right behind its last command.

  Time log_in_by_;
  LoginWatch login_;
  HangUpWatch hang_up_;
  ProgressWatch progress_;
  TimeSlice slice_{node().turns};
};

}  // namespace ringkv
