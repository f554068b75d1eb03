#include "ports/redis/resp_connection.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "base/environment/listeners.h"
#include "base/text.h"
#include "ports/redis/resp_errors.h"

namespace ringkv {
namespace {

// After so many pipelined commands, other connections get their turn. The transport offers the remaining
// bytes again when some replies have left.
constexpr int kRespCommandsPerTurnMax = 1024;
// A connection takes no more commands while its unanswered ones are this many, or take this much memory.
constexpr size_t kRespRunsMax = 1024;
constexpr size_t kRespRunsBytesMax = size_t{8} << 20;
constexpr size_t kRespRunsBytesWhenShort = size_t{64} << 10;
// Large reads are postponed while the results that the client has yet to read take this much memory.
constexpr size_t kRespResultsBytesMax = size_t{48} << 20;
// So many bytes of commands may wait until the client reads its replies.
constexpr size_t kRespPipelineBytesMax = size_t{128} << 20;
// A transaction up to this size may stay open for any time.
constexpr size_t kRespIdleTransactionBytesMax = size_t{1} << 20;

}  // namespace

RespConnection::RespConnection(RespPort& port, ConnectionId id, const Remote& remote,
                               std::function<void()> on_ended)
    : on_ended_(std::move(on_ended)),
      session_{port, id, remote},
      shared_{session_, RespMemory(port.node.budget)},
      log_in_by_(port.node.clock.now() + kLoginWithin),
      login_(port.node.gatekeeper, port.node.clock),
      hang_up_(port.node.transport, port.node.clock, id) {
  progress_.begin_window(port.node.clock.now());
}

bool RespConnection::must_log_in() const {
  return !session_.caller && node().gatekeeper.mode() == TlsMode::kRequired;
}

// A postponed read waits for the client instead.
bool RespConnection::waits_for_node() const {
  return !runs_.empty() && (postponed_reads_.empty() || !repeated_reads_.empty());
}

// Otherwise the node reads far ahead, because many clients send a whole pipeline before they read any reply.
bool RespConnection::must_save_memory() const {
  return waits_for_node() && node().budget.upload_bytes() > DoorBudget::kAllUploadBytesMax / 4;
}

// Several long pipelines must leave a part of the ports' budget to other clients.
bool RespConnection::is_pipeline_full() const {
  const bool is_budget_short = node().budget.upload_bytes() > DoorBudget::kAllUploadBytesMax / 4 * 3;
  return state_ == State::kOpen &&
         waiting_bytes_ > (is_budget_short ? kRespRunsBytesMax : kRespPipelineBytesMax);
}

bool RespConnection::has_room() const {
  const size_t unsent_max = must_log_in() ? DoorBudget::kSmallBytesMax : kUnsentBytesMax;
  return order_.has_room() && postponed_reads_.empty() && runs_.size() < kRespRunsMax &&
         shared_.memory.bytes() - input_bytes_ <
             (must_save_memory() ? kRespRunsBytesWhenShort : kRespRunsBytesMax) &&
         (runs_.empty() || !node().service.is_crowded()) &&
         node().transport.unsent_bytes(session_.id) <= unsent_max;
}

// Parsing commands and submitting their requests share one slice.
bool RespConnection::must_yield() {
  return slice_.must_yield([this] {
    node().transport.resume_reading(session_.id);
    shared_from_this()->advance();
  });
}

// The transport moves the rest of its input whenever some is used. Doing that for each part of a long
// pipeline would take quadratic time, so used bytes are reported once they are a fair share of the input.
size_t RespConnection::on_bytes(std::string_view available) {
  if (available.empty()) {
    notice_hang_up();
    return 0;
  }
  const Time now = node().clock.now();
  if (now >= last_served_at_ + HangUpWatch::kPatience) standstill_until_ = now;
  drop_abandoned_input();
  const size_t fresh = available.size() - served_bytes_ - waiting_bytes_;
  const size_t used = serve(available.substr(served_bytes_));
  if (used > 0) last_served_at_ = node().clock.now();
  progress_.on_received(used);
  session_.port.totals.input_bytes += used;
  served_bytes_ += used;
  waiting_bytes_ = available.size() - served_bytes_;
  count_input();
  if (state_ != State::kOpen) {
    served_bytes_ = waiting_bytes_ = 0;
    return available.size();
  }
  arrivals_.remove(used);
  if (const size_t left = std::min(fresh, waiting_bytes_); left > 0)
    arrivals_.add(left, node().transport.arrival_of(session_.id, left - 1, node().clock.now()));
  has_paused_reading_ = waiting_bytes_ > 0 && must_pause_reading();
  if (has_paused_reading_) node().transport.pause_reading(session_.id);
  return served_bytes_ < waiting_bytes_ / 16 ? 0 : std::exchange(served_bytes_, 0);
}

// The commands that wait are not parsed yet, so each of them counts as a write. Their wait counts only if it
// has included a standstill, because a long pipeline also waits behind itself.
void RespConnection::drop_abandoned_input() {
  const std::optional<Time> oldest = arrivals_.oldest();
  if (!oldest || state_ != State::kOpen) return;
  if (*oldest + HangUpWatch::kPatience <= standstill_until_) hang_up_.on_write(*oldest);
  if (hang_up_.has_given_up()) drop_commands("the client closed its connection while its commands waited");
}

size_t RespConnection::serve(std::string_view available) {
  size_t used = 0;
  for (int commands = 0; commands < kRespCommandsPerTurnMax; ++commands) {
    if (state_ != State::kOpen || used == available.size() || !has_room()) break;
    if (must_yield()) {
      node().transport.yield_reading(session_.id);
      break;
    }
    const Result<size_t> taken = parser_.read(available.substr(used), !must_log_in());
    if (!taken.ok()) {
      refuse_and_close(taken.status());
      break;
    }
    used += *taken;
    if (!parser_.has_command()) continue;
    ++session_.port.totals.commands;
    accept(dispatcher_.dispatch(parser_.take(), runs_.empty()), available.size() - used);
  }
  return used;
}

void RespConnection::accept(RespTask task, size_t bytes_behind) {
  if (task.then == RespTask::Then::kIsBrowser) {
    node().log.warning("node", cat("client ", session_.remote.address,
                                   " was disconnected: it sent an HTTP request to the Redis port"));
    return end();
  }
  // The command's bytes now count for its run.
  shared_.memory.set(input_bytes_, input_bytes_ - std::min(input_bytes_, task.argument_bytes));
  const uint64_t number = first_run_ + runs_.size();
  if (task.may_write) writes_end_ = number + 1;
  if (task.job != nullptr) order_.enter(number, std::move(task.keys));
  runs_.emplace_back(shared_, number, std::move(task.job), std::move(task.reply), task.argument_bytes);
  if (task.is_joinable) runs_.back().mark_as_joinable();
  if (task.may_write) {
    const Time now = node().clock.now();
    const Time arrived_at = node().transport.arrival_of(session_.id, bytes_behind, now);
    runs_.back().set_arrival(arrived_at, now);
    runs_.back().set_write_arrival(arrived_at);
  }
  if (task.then == RespTask::Then::kLoggedOut) check_logged_in();
  if (task.then == RespTask::Then::kClose) stop_reading();
  advance();
  if (RespRun* run = find_run(number)) run->on_accepted();
}

// The budget of the ports is kept for clients with a token, if the cluster requires one.
void RespConnection::count_input() {
  if (state_ != State::kOpen) return;
  const size_t bytes = waiting_bytes_ + parser_.held_bytes() + dispatcher_.held_bytes();
  if (must_log_in() && bytes > DoorBudget::kSmallBytesMax)
    return refuse_and_close(invalid_argument("too many commands before AUTH"));
  if (shared_.memory.set(input_bytes_, bytes)) return;
  drop_commands(cat(human_bytes(node().budget.upload_bytes()), " of commands are buffered"));
}

void RespConnection::drop_commands(const std::string& why) {
  node().log.warning("node", cat("Redis client ", session_.remote.address, " is being disconnected: ", why));
  // The error tells the outcome of writes, so a client that has closed only its side must get it.
  writes_end_ = first_run_ + runs_.size() + 1;
  refuse_and_close(overloaded(cat(why, ", so this one and all after it were dropped")));
}

void RespConnection::refuse_and_close(const Status& why) {
  RespTask task{.then = RespTask::Then::kClose};
  RespWriter(task.reply, session_.version).error(resp_error(why));
  accept(std::move(task));
}

void RespConnection::stop_reading() {
  if (state_ == State::kOpen) state_ = State::kClosing;
  parser_ = {};
  shared_.memory.set(input_bytes_, dispatcher_.held_bytes());
}

RespRun* RespConnection::find_run(uint64_t number) {
  return number < first_run_ || number - first_run_ >= runs_.size() ? nullptr : &runs_[number - first_run_];
}

void RespConnection::on_reply(uint64_t request, const ClientReply& reply) {
  if (request == MissingDatabases::kRequestOfCreation) {
    missing_databases_.on_created(reply);
    return advance();
  }
  const std::optional<ClientReply> of_empty_database = missing_databases_.replace(request, reply);
  const ClientReply& effective = of_empty_database ? *of_empty_database : reply;
  if (const std::optional<JoinedWrites::Replies> replies = joined_writes_.on_reply(request, effective)) {
    for (const auto& [own_request, own_reply] : *replies) deliver(own_request, own_reply);
  } else {
    deliver(request, effective);
  }
  advance();
}

void RespConnection::deliver(uint64_t request, const ClientReply& reply) {
  const uint64_t number = RespRun::number_of_run(request);
  RespRun* run = find_run(number);
  const bool has_reserved_room = repeated_reads_.erase(request) > 0;
  if (run == nullptr || run->is_done()) return;  // It was given up.
  if (!has_reserved_room && postpone_if_no_room(*run, request, reply)) return;
  run->on_reply(request, reply);
  if (run->is_done()) order_.leave(number);
}

// The first run doesn't count the results of later ones, because those can't leave before its own.
bool RespConnection::has_room_for_result(uint64_t request, size_t bytes) const {
  if (state_ == State::kHungUp) return true;  // The client may never read, and its writes must go on.
  size_t used = node().transport.unsent_bytes(session_.id);
  const bool is_first = RespRun::number_of_run(request) == first_run_;
  if (!is_first) used += shared_.memory.bytes() - input_bytes_;
  for (const auto& [repeated, reserved] : repeated_reads_) used += reserved;
  return used + bytes <= kRespResultsBytesMax || (is_first && used <= kUnsentBytesMax);
}

bool RespConnection::postpone_if_no_room(const RespRun& run, uint64_t request, const ClientReply& reply) {
  const auto* read = std::get_if<ExistsAnswer>(&reply.body);
  const size_t bytes = read == nullptr ? reply.outcome.size() : read->read_bytes;
  if (bytes <= DoorBudget::kSmallBytesMax || !is_connected() || !run.can_repeat(request) ||
      has_room_for_result(request, bytes))
    return false;
  postponed_reads_.emplace(request, bytes);
  return true;
}

// The transport doesn't report that output has left, so this is tried after each reply and at each tick.
bool RespConnection::repeat_postponed_read() {
  if (postponed_reads_.empty()) return false;
  const auto [request, bytes] = *postponed_reads_.begin();
  RespRun* run = find_run(RespRun::number_of_run(request));
  const bool is_wanted = run != nullptr && !run->is_done();
  if (is_wanted && !has_room_for_result(request, bytes)) return false;
  postponed_reads_.erase(request);
  if (is_wanted) {
    repeated_reads_.emplace(request, bytes);
    run->repeat(request);
  }
  return true;
}

// The outbox is empty. The writes that wait directly behind this one start with it.
void RespConnection::start(uint64_t number) {
  RespRun& run = *find_run(number);
  size_t bytes = run.held_bytes();
  run.start();
  if (run.is_done()) return order_.leave(number);
  if (!run.is_joinable()) return;
  while (const std::optional<uint64_t> next = order_.next_behind(number)) {
    RespRun& behind = *find_run(*next);
    bytes += behind.held_bytes();
    if (!behind.is_joinable() || bytes > JoinedWrites::kBytesMax) break;
    order_.join(number, *next);
    behind.start();
    if (behind.is_done()) order_.leave(*next);
  }
  joined_writes_.join_outbox();
}

// The node may answer from within submit_numbered(). This loop then goes on, so that nothing recurses.
void RespConnection::advance() {
  if (std::exchange(is_advancing_, true)) return;
  while (state_ != State::kEnded) {
    if (!shared_.outbox.empty()) {
      if (must_yield()) break;
      RespRequest next = std::move(shared_.outbox.front());
      shared_.outbox.pop_front();
      // A write that was held back may have outlasted its run.
      const RespRun* run = find_run(RespRun::number_of_run(next.number));
      const bool is_wanted =
          next.number == MissingDatabases::kRequestOfCreation || (run != nullptr && !run->is_done());
      if (!is_wanted || missing_databases_.holds_back(next)) continue;
      if (run != nullptr && run->write_arrival()) hang_up_.on_write(*run->write_arrival());
      node().service.submit_numbered(
          *session_.caller, std::move(next.request),
          {.connection = session_.id, .request = next.number, .door = kRespListener.id});
    } else if (const std::optional<uint64_t> number = order_.take_startable()) {
      start(*number);
    } else if (!repeat_postponed_read()) {
      break;
    }
  }
  is_advancing_ = false;
  write_replies();
}

void RespConnection::write_replies() {
  while (!runs_.empty() && runs_.front().is_done()) {
    if (is_connected()) write_reply(runs_.front());
    runs_.pop_front();
    ++first_run_;
  }
  // A run that was given up may never get its replies.
  while (!repeated_reads_.empty() && RespRun::number_of_run(repeated_reads_.begin()->first) < first_run_)
    repeated_reads_.erase(repeated_reads_.begin());
  joined_writes_.forget_before(first_run_);
  if (has_paused_reading_ && !must_pause_reading()) {
    has_paused_reading_ = false;
    node().transport.resume_reading(session_.id);
  }
  if (state_ == State::kHungUp && first_run_ >= writes_end_) finish_reads();
  if (state_ == State::kClosing && runs_.empty() &&
      node().transport.unsent_bytes(session_.id) <= DoorBudget::kClosingBytesMax)
    end();
}

// A client that hangs up right behind its last command may have closed only its side, so it gets the replies
// to its reads too. They must not add to an overload, because the client may just as well be gone.
void RespConnection::finish_reads() {
  if (!has_left_at_once_) return end();
  state_ = State::kClosing;
  if (session_.caller) node().service.drop_reads_of(*session_.caller, session_.id);
}

// The reply to a write is never replaced, because it tells the outcome.
void RespConnection::write_reply(RespRun& run) {
  DoorBudget& budget = node().budget;
  if (const size_t bytes = run.reply().size();
      bytes > DoorBudget::kSmallBytesMax && !run.may_have_written()) {
    const size_t unsent = node().transport.unsent_bytes(session_.id);
    // Many replies can become due at once. They fail before they reach the limit that ends the connection.
    if (unsent + bytes > DoorBudget::kUnreadBytesMax - kUnsentBytesMax || !budget.has_room_for_answer(bytes))
      run.fail(budget.no_room_for_answer());
  }
  node().transport.output(session_.id).append(run.reply());
  progress_.on_written(run.reply().size());
  session_.port.totals.output_bytes += run.reply().size();
  if (run.reply().starts_with('-')) ++session_.port.totals.errors;
  budget.on_answered(session_.id);
}

void RespConnection::check_login(Time now) {
  if (!is_connected()) return;
  if (must_log_in() && now >= log_in_by_) return end();
  if (!session_.caller) return;
  log_in_by_ = now + kLoginWithin;  // RESET logs out
  if (!check_logged_in() && login_.must_close(now, !runs_.empty())) end();
}

// A connection whose login has ended takes no more commands.
bool RespConnection::check_logged_in() {
  if (login_.holds(*session_.caller, session_.remote.identity)) return true;
  stop_reading();
  return false;
}

void RespConnection::check_time(const DoorTick& tick) {
  const bool is_held_back = node().service.holds_back(session_.id);
  for (const auto& [request, bytes] : postponed_reads_) {
    if (RespRun* run = find_run(RespRun::number_of_run(request))) run->restart_timeout(tick.now);
  }
  for (size_t i = 0; i < runs_.size(); ++i) {
    if (is_held_back) runs_[i].restart_timeout(tick.now + DoorTicker::kUsualPause);
    if (runs_[i].is_done() || tick.was_stalled()) continue;
    runs_[i].give_up_if_overdue(tick.now);
    if (runs_[i].is_done()) order_.leave(first_run_ + i);
  }
  missing_databases_.check_time(tick.now);
  advance();
  if (is_connected()) check_progress(tick);
}

void RespConnection::announce_master(const std::vector<std::string>& candidates) {
  if (session_.subscription.count() == 0 || state_ != State::kOpen || !has_room()) return;
  RespTask task;
  RespWriter out(task.reply, session_.version);
  session_.subscription.announce(candidates, session_.remote.address, out);
  if (!task.reply.empty()) accept(std::move(task));
}

void RespConnection::check_progress(const DoorTick& tick) {
  const size_t unsent = node().transport.unsent_bytes(session_.id);
  progress_.count_read(unsent);
  const bool must_read = state_ == State::kClosing || unsent >= kUnsentBytesMax / 2;
  const bool holds_memory = state_ == State::kClosing || !postponed_reads_.empty() ||
                            waiting_bytes_ + parser_.held_bytes() > DoorBudget::kSmallBytesMax ||
                            dispatcher_.held_bytes() > kRespIdleTransactionBytesMax;
  if (waits_for_node() || slice_.has_yielded() || !holds_memory) return progress_.begin_window(tick.now);
  const bool is_stuck =
      is_pipeline_full() && unsent > 0;  // The client can't send, and may read only afterwards.
  if (!progress_.is_too_slow(tick, must_read && !is_stuck ? kReadingWindow : ProgressWatch::kUploadWindow))
    return;
  if (is_stuck) {
    progress_.begin_window(tick.now);
    return drop_commands(cat(human_bytes(waiting_bytes_), " of commands wait behind unread replies"));
  }
  if (must_read) return node().budget.end_slow_reader(session_.id);
  const std::string why =
      cat("a large command or transaction arrived too slowly: ", human_bytes(progress_.window_bytes()),
          " in ", ProgressWatch::kUploadWindow.count(), " s");
  node().log.warning("node", cat("Redis client ", session_.remote.address, " was disconnected: ", why));
  refuse_and_close(unavailable(why));
}

void RespConnection::notice_hang_up() {
  hang_up_.on_closed();
  // A write that is already running also shows how long the client has waited.
  for (const RespRun& run : runs_) {
    if (!run.is_done() && run.write_arrival()) hang_up_.on_write(*run.write_arrival());
  }
}

void RespConnection::on_hung_up() {
  node().transport.keep_output(session_.id);
  state_ = State::kHungUp;
  has_left_at_once_ = node().clock.now() < last_served_at_ + HangUpWatch::kPatience;
  notice_hang_up();
  stop_reading();
  advance();
}

void RespConnection::end() {
  if (state_ == State::kEnded) return;
  node().transport.close(session_.id);
  node().budget.remove(session_.id);
  --session_.port.connections;
  state_ = State::kEnded;
  on_ended_();
  if (session_.caller) node().service.drop_reads_of(*session_.caller, session_.id);
}

}  // namespace ringkv
