#include "tools/kvctl/redis/servers.h"

#include <algorithm>
#include <bitset>

#include "tools/kvctl/redis/fields.h"

namespace ringkv::tools {
namespace {

constexpr int64_t kClusterSlots = 16384;

Result<RedisConnection> log_in(const HostPort& address, const RedisOptions& options) {
  Result<std::unique_ptr<RedisStream>> stream = dial_redis(address, options);
  if (!stream.ok()) return at_source(address, stream.status());
  RedisConnection connection(address, *std::move(stream));
  const RedisUrl& url = options.url;
  // Even NOAUTH shows that the port speaks the protocol before the password is sent there.
  const Result<std::vector<RedisReply>> greeting = connection.pipeline({{"PING"}});
  if (const Status& status = greeting.status(); !status.ok()) {
    return status.with_message(
        status.message() + (url.tls ? "; it may need --source-cert" : "; a port with TLS needs rediss://"));
  }
  // Redis closes the connection after these errors, so the next command would not learn the cause.
  if (greeting->front().is_error("DENIED") || greeting->front().is_error("ERR max number"))
    return connection.unexpected("PING", greeting->front());
  const std::string database = std::to_string(url.database);
  std::vector<RedisCommand> commands;
  if (!url.user.empty())
    commands.push_back({"AUTH", url.user, options.password});
  else if (!options.password.empty())
    commands.push_back({"AUTH", options.password});
  if (url.database != 0) commands.push_back({"SELECT", database});
  for (const RedisCommand& command : commands) {
    if (Status status = connection.call(command, RedisReply::Kind::kText).status(); !status.ok())
      return status;
  }
  return connection;
}

// A line is: ID IP:PORT@BUS[,HOSTNAME] FLAGS MASTER PING PONG EPOCH LINK SLOT…
Result<RedisServer> with_cluster_nodes(RedisServer server, std::string_view nodes) {
  while (!nodes.empty()) {
    std::string_view line = take_field(nodes, "\n");
    take_field(line, " ");
    std::string_view names = take_field(line, " ");
    const bool is_myself = take_field(line, " ").starts_with("myself");
    for (int skipped = 0; skipped < 5; ++skipped) take_field(line, " ");
    if (line.empty()) continue;
    if (line.contains('[')) return unavailable("it is moving slots; wait until the resharding has ended");
    if (is_myself) {
      server.slots = line;
      server.own_place = server.masters.size();
    }
    const std::string_view address = take_field(names, "@");
    const size_t colon = address.rfind(':');
    std::string_view host = field_after(names, ",");
    if (host.empty()) host = address.substr(0, colon);
    const int64_t port = whole_number(address.substr(colon + 1)).value_or(0);
    if (!host.empty() && port > 0 && port <= UINT16_MAX)
      server.masters.push_back({std::string(host), static_cast<uint16_t>(port)});
    else if (is_myself)  // A node learns its address only when it meets another.
      server.masters.push_back(server.address);
    else
      return unavailable("it names a master without an address");
  }
  if (server.masters.empty()) return unavailable("its cluster has no master with slots");
  return server;
}

bool serve_all_slots(const std::vector<RedisServer>& servers) {
  std::bitset<kClusterSlots> served;
  for (const RedisServer& server : servers) {
    for (std::string_view ranges = server.slots; !ranges.empty();) {
      std::string_view range = take_field(ranges, " ");
      const int64_t first = whole_number(take_field(range, "-")).value_or(kClusterSlots);
      const int64_t last = std::min(whole_number(range).value_or(first), kClusterSlots - 1);
      for (int64_t slot = first; slot <= last; ++slot) served.set(static_cast<size_t>(slot));
    }
  }
  return served.all();
}

Result<RedisServer> visit_server(const HostPort& address, const RedisOptions& options) {
  Result<RedisConnection> connection = log_in(address, options);
  if (!connection.ok()) return connection.status();
  return describe_server(*connection, address, options.url.database);
}

}  // namespace

Result<RedisServer> describe_server(RedisConnection& connection, const HostPort& address, uint64_t database) {
  const Result<RedisReply> reply = connection.call({"INFO"}, RedisReply::Kind::kText);
  if (!reply.ok()) return reply.status();
  const std::string_view info = reply->text;
  if (field_after(info, "_mode:") == "sentinel")
    return at_source(address, invalid_argument("it is a sentinel; give the address of its master"));
  RedisServer server{address, std::string(field_after(info, "\nrun_id:")),
                     std::string(field_after(info, "\nrole:"))};
  for (std::string_view rest = info; !rest.empty();) {
    std::string_view line = take_field(rest, "\n");
    const std::string_view name = take_field(line, ":keys=");
    if (name == "db" + std::to_string(database))
      server.keys = static_cast<uint64_t>(whole_number(take_field(line, ",")).value_or(0));
    else if (name.starts_with("db") && !line.empty())
      server.other_databases.emplace_back(name);
  }
  if (field_after(info, "\ncluster_enabled:") != "1") {
    if (field_after(info, "\nmaster_link_status:") != "down") return server;
    return at_source(address,
                     unavailable("it is a replica without a link to its master, so it may lack keys"));
  }
  const Result<RedisReply> nodes = connection.call({"CLUSTER", "NODES"}, RedisReply::Kind::kText);
  if (!nodes.ok()) return nodes.status();
  Result<RedisServer> member = with_cluster_nodes(std::move(server), nodes->text);
  if (!member.ok()) return at_source(address, member.status());
  return member;
}

Result<std::vector<RedisServer>> find_servers(const RedisOptions& options) {
  const Result<RedisServer> first = visit_server(options.url.address, options);
  if (!first.ok()) return first.status();
  if (first->masters.empty()) return std::vector{*first};
  std::vector<RedisServer> servers;
  for (const HostPort& address : first->masters) {
    Result<RedisServer> master = visit_server(address, options);
    // The URL may lead to another node each time, so the announced address goes first. Through a tunnel or a
    // mapped port, only the URL leads to this master.
    if (first->own_place == servers.size() && (!master.ok() || master->run_id != first->run_id))
      master = *first;
    if (!master.ok()) return master.status();
    servers.push_back(*std::move(master));
  }
  if (serve_all_slots(servers)) return servers;
  return at_source(first->address, unavailable("some slots of its cluster have no master"));
}

Result<RedisConnection> connect_again(const RedisServer& server, const RedisOptions& options) {
  Result<RedisConnection> connection = log_in(server.address, options);
  if (!connection.ok()) return connection;
  const Result<RedisServer> now = describe_server(*connection, server.address, options.url.database);
  if (!now.ok()) return now.status();
  if (now->run_id == server.run_id && now->role == server.role && now->slots == server.slots)
    return connection;
  return at_source(server.address, unavailable("it has restarted, failed over or moved slots during the "
                                               "load, or its address leads to several servers"));
}

}  // namespace ringkv::tools
