// The commands with which a node answers as a Redis Sentinel. Any node serves all keys, so any can be the
// master.
#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/resp_counts.h"
#include "ports/redis/resp_refusals.h"
#include "ports/redis/sentinel/candidates.h"
#include "util/address.h"

namespace ringkv {
namespace {

using Subscribed = SentinelSubscription::Kind;

constexpr size_t kOtherSentinelsMax = 4;
constexpr std::string_view kNoSuchMaster = "ERR No such master with that name: the service is named ringkv";

// The master comes first. The list is empty if the command names another service.
SentinelCandidates ranked_candidates(const RespArguments& arguments, const RespSession& session) {
  if (arguments.size() > 2 && arguments[2] != kSentinelService) return {};
  return ranked_for_client(session.port.settings.sentinel_view().candidates, session.remote.address);
}

SentinelCandidates other_sentinels(SentinelCandidates ranked, const RespSession& session) {
  std::erase(ranked, session.port.settings.own_address());
  ranked.resize(std::min(ranked.size(), kOtherSentinelsMax));
  return ranked;
}

// `fields` begins with the name. The address follows it, as in Redis.
void write_server(std::string_view candidate, std::vector<std::string> fields, RespWriter& out) {
  const HostPort address = *host_port_from(candidate);
  fields.insert(fields.begin() + 2, {"ip", address.host, "port", std::to_string(address.port)});
  out.map(fields.size() / 2);
  for (const std::string& word : fields) out.bulk(word);
}

void on_master_address(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  SentinelCandidates ranked = ranked_candidates(arguments, session);
  // Lettuce, which speaks RESP3, doesn't ask the next sentinel after an empty answer. The guess varies,
  // because the member may be dead.
  if (ranked.empty() && arguments[2] == kSentinelService && session.version == RespVersion::k3) {
    const SentinelCandidates known = session.port.settings.sentinel_view().unreachable;
    if (!known.empty()) ranked = {known[session.port.node.random.below(known.size())]};
  }
  if (ranked.empty()) return out.null_array();
  session.subscription.on_asked(ranked);
  const HostPort master = *host_port_from(ranked.front());
  out.array(2);
  out.bulk(master.host);
  out.bulk(std::to_string(master.port));
}

// Answers MASTER, and also MASTERS, which names no service.
void on_master(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  const SentinelCandidates ranked = ranked_candidates(arguments, session);
  const bool is_list = arguments.size() == 2;
  if (!is_list && arguments[2] != kSentinelService) return out.error(kNoSuchMaster);
  // redis-py asks the next sentinel after an empty list, but not after an error.
  if (ranked.empty() && is_list) return out.array(0);
  if (ranked.empty())
    return out.error(resp_error(unavailable(session.port.settings.why_clients_should_leave())));
  session.subscription.on_asked(ranked);
  if (is_list) out.array(1);
  write_server(ranked.front(),
               {"name", std::string(kSentinelService), "flags", "master", "config-epoch", "0",
                "num-other-sentinels", std::to_string(session.port.settings.sentinel_view().other_members)},
               out);
}

void on_sentinels(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  if (arguments[2] != kSentinelService) return out.error(kNoSuchMaster);
  const SentinelCandidates others = other_sentinels(ranked_candidates(arguments, session), session);
  out.array(others.size());
  for (const std::string& other : others) write_server(other, {"name", other, "flags", "sentinel"}, out);
}

void on_replicas(const RespArguments& arguments, RespSession&, RespWriter& out) {
  if (arguments[2] != kSentinelService) return out.error(kNoSuchMaster);
  out.array(0);
}

void on_role(const RespArguments&, RespSession&, RespWriter& out) {
  out.array(3);
  out.bulk("master");
  out.integer(0);
  out.array(0);
}

bool names_sentinel_events(const std::string& name) {
  return name == "*" || name == "switch-master" || name.starts_with('+') || name.starts_with('-') ||
         name.starts_with("[-+]");
}

template <Subscribed kKind>
void on_subscribe(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  const std::span<const std::string> names(arguments.data() + 1, arguments.size() - 1);
  if (!std::all_of(names.begin(), names.end(), names_sentinel_events)) {
    if (!resp_is_probe(arguments)) resp_count_refused(session, lower_case(arguments[0]), arguments[1]);
    return out.error(resp_error(resp_unsupported(
        lower_case(arguments[0]), "ringkv has no publish and subscribe, except for the events of Sentinel")));
  }
  session.subscription.subscribe(kKind, names, out);
  session.subscription.announce(session.port.settings.sentinel_view().candidates, session.remote.address,
                                out);
}

template <Subscribed kKind>
void on_unsubscribe(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  session.subscription.unsubscribe(kKind, {arguments.data() + 1, arguments.size() - 1}, out);
}

}  // namespace

RespCommands resp_sentinel_commands() {
  constexpr RespKeyPlaces kNone = kRespNoKey;
  return {
      {"sentinel", -2, kNone, kRespHasSubcommands, resp_help, "Find a ready node of the service ringkv"},
      {"sentinel|get-master-addr-by-name", 3, kNone, kRespNoFlags, on_master_address, "Get a node's address"},
      {"sentinel|master", 3, kNone, kRespNoFlags, on_master, "Describe the node for this client"},
      {"sentinel|masters", 2, kNone, kRespNoFlags, on_master, "List the node for this client"},
      {"sentinel|sentinels", 3, kNone, kRespNoFlags, on_sentinels, "List up to four other ready nodes"},
      {"sentinel|replicas", 3, kNone, kRespNoFlags, on_replicas, "Get an empty list"},
      {"sentinel|slaves", 3, kNone, kRespNoFlags, on_replicas, "Get an empty list"},
      {"sentinel|help", 2, kNone, kRespNoFlags, resp_help, "List the subcommands"},
      {"role", 1, kNone, kRespNoFlags, on_role, "Report this node as a master"},
      {"subscribe", -2, kNone, kRespSubscribes, on_subscribe<Subscribed::kChannel>, "Follow Sentinel events"},
      {"psubscribe", -2, kNone, kRespSubscribes, on_subscribe<Subscribed::kPattern>,
       "Follow Sentinel events by pattern"},
      {"unsubscribe", -1, kNone, kRespSubscribes, on_unsubscribe<Subscribed::kChannel>, "Undo SUBSCRIBE"},
      {"punsubscribe", -1, kNone, kRespSubscribes, on_unsubscribe<Subscribed::kPattern>, "Undo PSUBSCRIBE"},
  };
}

}  // namespace ringkv
