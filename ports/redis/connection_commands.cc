// The commands of the Redis port that read or change the state of their connection.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/environment/listeners.h"
#include "base/ring/ring_description.h"
#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/resp_errors.h"

namespace ringkv {
namespace {

constexpr size_t kClientNameBytesMax = 1024;
constexpr std::string_view kWrongLogin = "WRONGPASS invalid username-password pair or user is disabled.";

// Returns the error reply to an attempt to log in, or an empty text.
std::string login_error(const RespSession& session, std::string_view user, const Result<Caller>& caller) {
  if (!caller.ok()) {
    if (caller.status().code() != StatusCode::kForbidden) return resp_error(caller.status());
    if (session.remote.identity.encrypted) return std::string(kWrongLogin);
    return cat("WRONGPASS ", caller.status().message());
  }
  if (!caller->anonymous && (user == "default" || user == caller->principal.name)) return {};
  session.port.node.gatekeeper.report_refusal(*caller, "login", "",
                                              forbidden("the token does not belong to the user name"));
  return std::string(kWrongLogin);
}

// Returns the error reply, or an empty text. After a failure the connection keeps the login that it had.
std::string authenticate(RespSession& session, std::string_view user, std::string_view token) {
  const Gatekeeper& gatekeeper = session.port.node.gatekeeper;
  Result<Caller> caller = gatekeeper.log_in(session.remote, kRespListener.id, token);
  if (caller.ok() && gatekeeper.mode() == TlsMode::kOff) {
    return "ERR AUTH <password> called without any password configured for the default user. Are you sure "
           "your configuration is correct?";
  }
  std::string error = login_error(session, user, caller);
  if (error.empty()) {
    session.caller = *std::move(caller);
    session.selection.on_login(session.caller->principal);
  } else if (!session.caller || session.caller->anonymous) {
    session.selection.on_first_login_failed();
  }
  return error;
}

void on_auth(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  if (arguments.size() > 3) return out.error(resp_error(resp_syntax_error()));
  const std::string_view user = arguments.size() == 3 ? std::string_view(arguments[1]) : "default";
  const std::string error = authenticate(session, user, arguments.back());
  if (!error.empty()) return out.error(error);
  out.ok();
}

Status check_client_name(std::string_view name) {
  if (name.size() > kClientNameBytesMax)
    return too_large(cat("a client name has at most ", kClientNameBytesMax, " bytes"));
  if (std::all_of(name.begin(), name.end(), [](char byte) { return byte >= '!' && byte <= '~'; })) return {};
  return invalid_argument("Client names cannot contain spaces, newlines or special characters.");
}

// The name selects its bucket even if its command fails later, because many clients ignore that error.
Status take_client_name(std::string_view name, RespSelection& selection) {
  const bool names_bucket = bucket_of_client_name(name).has_value();
  if (Status status = check_client_name(name); !status.ok() && !names_bucket) return status;
  selection.on_client_name(name);
  return names_bucket ? selection.status() : Status();
}

// Returns the error reply, or an empty text.
std::string check_login_for_hello(const RespSession& session) {
  const Gatekeeper& gatekeeper = session.port.node.gatekeeper;
  if (session.caller ? gatekeeper.check(*session.caller).ok() : gatekeeper.mode() != TlsMode::kRequired)
    return {};
  return "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> "
         "<pass> option can be used to authenticate the client and select the RESP protocol version at the "
         "same time";
}

void write_hello(const RespSession& session, RespWriter& out) {
  out.set_version(session.version);
  out.map(7);
  for (const std::string_view word : {"server", "redis", "version"}) out.bulk(word);
  out.bulk(kRespRedisVersion);
  out.bulk("proto");
  out.integer(static_cast<int64_t>(session.version));
  out.bulk("id");
  out.integer(static_cast<int64_t>(session.id));
  for (const std::string_view word : {"mode", "standalone", "role", "master", "modules"}) out.bulk(word);
  out.array(0);
}

void on_hello(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  const std::optional<int64_t> version =
      arguments.size() == 1 ? static_cast<int64_t>(session.version) : resp_integer_from(arguments[1]);
  if (!version) return out.error("ERR Protocol version is not an integer or out of range");
  if (*version != 2 && *version != 3) return out.error("NOPROTO unsupported protocol version");
  size_t user_place = 0;
  const std::string* name = nullptr;
  for (size_t i = 2; i < arguments.size(); ++i) {
    const std::string option = lower_case(arguments[i]);
    if (option == "auth" && i + 2 < arguments.size()) {
      user_place = i + 1;
      i += 2;
    } else if (option == "setname" && i + 1 < arguments.size()) {
      name = &arguments[++i];
      if (const Status status = take_client_name(*name, session.selection); !status.ok())
        return out.error(resp_error(status));
    } else {
      return out.error(cat("ERR Syntax error in HELLO option '", resp_shown(arguments[i]), "'"));
    }
  }
  const std::string error = user_place == 0
                                ? check_login_for_hello(session)
                                : authenticate(session, arguments[user_place], arguments[user_place + 1]);
  if (!error.empty()) return out.error(error);
  // This node can name no master, and Lettuce asks the next sentinel only if its handshake fails.
  if (std::string why = session.port.settings.why_not_ready();
      session.port.settings.ring() == nullptr && !why.empty())
    return out.error(resp_error(unavailable(std::move(why))));
  if (name != nullptr) session.client_name = *name;
  session.version = static_cast<RespVersion>(*version);
  write_hello(session, out);
}

void on_reset(const RespArguments&, RespSession& session, RespWriter& out) {
  session.caller.reset();
  session.version = RespVersion::k2;
  session.selection = {};
  session.watch = {};
  session.subscription = {};
  session.client_name.clear();
  out.simple("RESET");
}

// Load balancers check a server's health with PING.
void on_ping(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  if (arguments.size() > 2) return out.error(resp_error(resp_wrong_arity("ping")));
  if (std::string why = session.port.settings.why_not_ready(); !why.empty())
    return out.error(resp_error(unavailable(std::move(why))));
  if (session.only_listens()) {
    out.array(2);
    out.bulk("pong");
    if (arguments.size() == 1) return out.bulk("");
  }
  if (arguments.size() == 2) return out.bulk(arguments[1]);
  out.simple("PONG");
}

void on_echo(const RespArguments& arguments, RespSession&, RespWriter& out) { out.bulk(arguments[1]); }

void on_client_id(const RespArguments&, RespSession& session, RespWriter& out) {
  out.integer(static_cast<int64_t>(session.id));
}

void on_client_setname(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  if (const Status status = take_client_name(arguments[2], session.selection); !status.ok())
    return out.error(resp_error(status));
  session.client_name = arguments[2];
  out.ok();
}

void on_client_getname(const RespArguments&, RespSession& session, RespWriter& out) {
  if (session.client_name.empty()) return out.null();
  out.bulk(session.client_name);
}

void on_client_setinfo(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  const std::string attribute = lower_case(arguments[2]);
  if (attribute != "lib-name" && attribute != "lib-ver")
    return out.error(cat("ERR Unrecognized option '", resp_shown(arguments[2]), "'"));
  if (attribute == "lib-name") session.is_ioredis = arguments[3].starts_with("ioredis");
  out.ok();
}

// ioredis restores only a numbered database after a reconnect. The warning is logged at most once a minute.
Status check_lasting_select(RespSession& session, const std::string& bucket) {
  if (!session.is_ioredis || session.selection.bucket_after_reconnect() == bucket) return {};
  const std::string why =
      cat("ioredis forgets SELECT ", bucket,
          " when it reconnects, and then uses another bucket: give it the option connectionName: \"bucket=",
          bucket, "\"");
  RespPort& port = session.port;
  if (port.settings.strict_select)
    return invalid_argument(cat(why, ", or start the node with --resp-strict-select=false"));
  if (const Time now = port.node.clock.now(); now >= port.next_select_warning) {
    port.next_select_warning = now + std::chrono::minutes(1);
    port.node.log.warning("node", cat("Redis client ", session.remote.address, ": ", why));
  }
  return {};
}

// As in Redis, a database in range can always be selected, even while its bucket is missing or the store is
// closed. A name must be that of a bucket.
class SelectJob final : public RespJob {
 public:
  SelectJob(std::string bucket, bool must_exist) : bucket_(std::move(bucket)), must_exist_(must_exist) {}

  // The bucket may have been created through another member a moment ago. If this node doesn't know it, a
  // request for it makes the node ask the others.
  Status start(RespRun& run) override {
    if (bucket_ == resp_bucket_of(0) && !must_exist_) {
      Status status = run.session().selection.select_database_zero();
      if (status.ok()) run.out().ok();
      return status;
    }
    if (must_exist_ && bucket_ != "NaN") {
      if (Status status = check_lasting_select(run.session(), bucket_); !status.ok()) return status;
    }
    if (!try_to_select(run))
      run.submit(0, {ClientScan{.bucket = bucket_, .limit = 1}, kRequestTimeoutDefault});
    return {};
  }

  Status on_reply(RespRun& run, size_t, const ClientReply& reply) override {
    if (try_to_select(run)) return {};
    if (!reply.status.ok() && reply.status.code() != StatusCode::kInvalidArgument) return reply.status;
    if (bucket_ == "NaN") {
      return invalid_argument(
          "the client sent SELECT NaN, probably because it takes only a number as the database and was given "
          "a name. Use a number, such as 3 for the bucket db3, or a token whose roles name only one bucket");
    }
    return invalid_argument(
        cat("there is no bucket ", display_key(bucket_), "; create it with: kvctl bucket create ", bucket_));
  }

  void on_failed(RespSession& session) override { session.selection.on_select_failed(); }

 private:
  bool try_to_select(RespRun& run) {
    const RingDescription* ring = run.session().port.settings.ring();
    if (must_exist_ && (ring == nullptr || ring->find_bucket(bucket_) == nullptr)) return false;
    run.session().selection.select(bucket_);
    run.out().ok();
    return true;
  }

  const std::string bucket_;
  const bool must_exist_;
};

Result<std::unique_ptr<RespJob>> make_select(RespArguments&& arguments) {
  if (const std::optional<int64_t> database = resp_integer_from(arguments[1])) {
    if (*database < 0 || *database >= kRespDatabases) return invalid_argument("DB index is out of range");
    return {std::make_unique<SelectJob>(resp_bucket_of(*database), /*must_exist=*/false)};
  }
  if (Status status = check_name("bucket", arguments[1]); !status.ok()) return status;
  return {std::make_unique<SelectJob>(std::move(arguments[1]), /*must_exist=*/true)};
}

}  // namespace

RespCommands resp_connection_commands() {
  constexpr RespKeyPlaces kNone = kRespNoKey;
  return {
      {"ping", -1, kNone, kRespNoFlags, on_ping, "Check that this node serves"},
      {"echo", 2, kNone, kRespNoFlags, on_echo, "Return the argument"},
      {"quit", -1, kNone, kRespBeforeLogin, RespControl::kQuit, "Close the connection"},
      {"reset", 1, kNone, kRespBeforeLogin, on_reset, "Make the connection like a new one"},
      {"hello", -1, kNone, kRespBeforeLogin, on_hello, "Choose the version of the protocol"},
      {"auth", -2, kNone, kRespBeforeLogin, on_auth, "Log in with an API token"},
      {"select", 2, kNone, kRespSelects, make_select,
       "Use a bucket: 3 is db3, and 0 is that of the client name or token, or the default one"},
      {"client", -2, kNone, kRespHasSubcommands, resp_help, "Commands about this connection"},
      {"client|id", 2, kNone, kRespNoFlags, on_client_id, "Get the number of the connection"},
      {"client|setname", 3, kNone, kRespNoFlags, on_client_setname, "Name the connection"},
      {"client|getname", 2, kNone, kRespNoFlags, on_client_getname, "Get the name of the connection"},
      {"client|setinfo", 4, kNone, kRespNoFlags, on_client_setinfo, "Accept the name of a client library"},
      {"client|help", 2, kNone, kRespNoFlags, resp_help, "List the subcommands"},
  };
}

}  // namespace ringkv
