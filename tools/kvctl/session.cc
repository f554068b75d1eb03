#include "tools/kvctl/session.h"

#include <algorithm>
#include <iostream>
#include <string_view>
#include <thread>

#include "tools/common/replica_count.h"
#include "tools/kvctl/text/terminal_text.h"

namespace ringkv::tools {
namespace {

constexpr std::chrono::milliseconds kTryAgainAfter{50};

}  // namespace

ExitCode exit_code_of(const Status& status) {
  switch (status.code()) {
    case StatusCode::kOk:
      return kDone;
    case StatusCode::kNotFound:
      return kNotFound;
    case StatusCode::kConditionFailed:
      return kConditionNotMet;
    case StatusCode::kInvalidArgument:
    case StatusCode::kTooLarge:
      return kWrongUse;
    case StatusCode::kUnknownOutcome:
      return kUnknown;
    case StatusCode::kForbidden:
      return kForbidden;
    case StatusCode::kUnavailable:
    case StatusCode::kOverloaded:
    case StatusCode::kTooManySiblings:
    case StatusCode::kStaleEpoch:
    case StatusCode::kCorruption:
    case StatusCode::kOutOfSpace:
      return kFailed;
  }
  return kFailed;
}

void complain(const std::string& message) { std::cerr << "kvctl: " << for_standard_error(message) << '\n'; }

int fail(const Status& status) {
  complain(status.to_string());
  if (const std::string& id = status.operation_id(); !id.empty())
    complain("it may have been written; repeat the command with --op-id " + id + " to apply it at most once");
  return exit_code_of(status);
}

int end_incomplete(const std::string& shortfall, bool strict) {
  if (!strict) return kDone;
  complain(shortfall + "; with --no-strict, the exit code is 0 in this case");
  return kFailed;
}

bool may_serve_later(const Status& not_connected) {
  return not_connected.code() == StatusCode::kUnavailable || not_connected.code() == StatusCode::kOutOfSpace;
}

Result<Session> Session::open(const Target& target, bool routed) {
  ClientOptions options = target.login.options_for(target.nodes);
  options.site = target.site;
  options.route = routed || !target.site.empty();  // The given nodes may be in another site.
  const bool is_local = !options.data_directory.empty();
  const auto may_change = [is_local](const Status& failure) {
    // A node that is starting may not have written its address into its directory yet.
    return may_serve_later(failure) || (is_local && failure.code() == StatusCode::kInvalidArgument);
  };
  const Clock::time_point begun = Clock::now();
  Result<std::unique_ptr<Client>> client = Client::connect(options);
  while (may_change(client.status()) && Clock::now() - begun < target.patience) {
    std::this_thread::sleep_for(kTryAgainAfter);
    client = Client::connect(options);
  }
  // A node that is silent, unlike one that refuses the connection, may only have stalled.
  Clock::time_point tried_at = begun;
  while (client.status().code() == StatusCode::kUnavailable &&
         Clock::now() - tried_at >= options.connect_timeout) {
    tried_at = Clock::now();
    const auto left = std::chrono::floor<std::chrono::milliseconds>(begun + target.timeout - tried_at);
    const std::chrono::milliseconds least = ClientOptions().connect_timeout;
    if (left < least / 2) break;
    const auto for_each_node = left / std::max<int64_t>(std::ssize(options.nodes), 1);
    options.connect_timeout = std::max(least, std::min(2 * options.connect_timeout, for_each_node));
    client = Client::connect(options);
  }
  if (client.ok()) return Session(target, begun, *std::move(client));
  if (client.status().code() != StatusCode::kUnavailable) return client.status();
  if (is_local) {
    return unavailable("the node of " + options.data_directory + " does not answer; is it running? (" +
                       client.status().message() + ")");
  }
  // A node has answered, so the advice to start one would mislead.
  if (const StatusReason reason = client.status().reason();
      reason == StatusReason::kDialedPeerPort || reason == StatusReason::kDialedHttpPort) {
    if (target.nodes.size() > 1) return client.status();
    const std::string port = reason == StatusReason::kDialedPeerPort ? "a peer port" : "an HTTP port";
    return unavailable(target.nodes.front() + " is " + port +
                       ". kvctl needs the node's client port (default 7401)");
  }
  std::string nodes;
  for (const std::string& node : target.nodes) nodes += (nodes.empty() ? "" : ", ") + node;
  constexpr std::string_view kSaidAlready = "no node answers: ";
  std::string why = client.status().message();
  if (why.starts_with(kSaidAlready)) why.erase(0, kSaidAlready.size());
  return unavailable("no node answers at " + nodes + " (" + why +
                     ")\nTo start one: kvnode --dev (a single node to try), or tools/quickstart; "
                     "to ask another one: --node HOST:PORT");
}

Result<bool> Session::may_monitor() { return has_role_or_admin("monitor"); }

Result<bool> Session::is_admin() { return has_role_or_admin("admin"); }

Result<bool> Session::has_role_or_admin(const std::string& wanted) {
  if (target_.login.token.empty()) return true;
  const Result<CallerInfo> caller = admin_.whoami();
  if (!caller.ok()) return caller.status();
  return std::any_of(caller->roles.begin(), caller->roles.end(),
                     [&wanted](const std::string& role) { return role == wanted || role == "admin"; });
}

std::chrono::milliseconds Session::patience_left() const {
  const auto spent = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - begun_);
  return std::max(target_.patience - spent, std::chrono::milliseconds(0));
}

Result<uint32_t> Session::replica_count(uint32_t typed) {
  return replicas_for_request(*store_, typed, target_.bucket, target_.scope, target_.timeout);
}

PutOptions Session::put_options() const {
  PutOptions options;
  options.bucket = target_.bucket;
  options.timeout = target_.timeout;
  options.scope = target_.scope;
  return options;
}

// Without a given context r replicas are read first, so that the write replaces what is there, siblings
// included.
Result<PutOptions> Session::write_options(const WriteFlags& flags) {
  const Result<uint32_t> w = replica_count(flags.w);
  if (!w.ok()) {
    if (flags.operation_id.empty()) return w.status();
    // The earlier try may have been written, so this failure must not claim that nothing was.
    return unknown_outcome("the outcome is still unknown for operation id " + flags.operation_id + ": " +
                           w.status().message())
        .with_operation_id(flags.operation_id);
  }
  PutOptions options = put_options();
  options.context = flags.context;
  options.if_revision = flags.if_revision;
  options.read_first = !flags.context && !flags.if_revision;
  options.w = *w;
  options.durability = flags.durability;
  options.primary = flags.primary;
  options.ttl = flags.ttl;
  options.operation_id = flags.operation_id;
  return options;
}

GetOptions Session::get_options() const {
  GetOptions options;
  options.bucket = target_.bucket;
  options.timeout = target_.timeout;
  options.scope = target_.scope;
  return options;
}

ScanOptions Session::scan_options() const {
  ScanOptions options;
  options.bucket = target_.bucket;
  options.timeout = target_.timeout;
  options.scope = target_.scope;
  return options;
}

}  // namespace ringkv::tools
