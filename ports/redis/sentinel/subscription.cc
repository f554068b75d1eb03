#include "ports/redis/sentinel/subscription.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "ports/redis/glob.h"
#include "ports/redis/sentinel/candidates.h"
#include "util/address.h"

namespace ringkv {
namespace {

std::string host_and_port(std::string_view candidate) {
  const HostPort address = *host_port_from(candidate);
  return cat(address.host, " ", address.port);
}

}  // namespace

void SentinelSubscription::subscribe(Kind kind, std::span<const std::string> names, RespWriter& out) {
  std::set<std::string_view> added;
  for (const std::string& name : names) {
    if (!names_of(kind).contains(name)) added.insert(name);
    if (count() + added.size() > kNamesMax || name.size() > kNameBytesMax)
      return out.error(
          cat("ERR a connection has at most ", kNamesMax, " subscriptions of ", kNameBytesMax, " bytes"));
  }
  for (const std::string& name : names) {
    names_of(kind).insert(name);
    confirm(kind, "subscribe", &name, out);
  }
}

void SentinelSubscription::unsubscribe(Kind kind, std::span<const std::string> names, RespWriter& out) {
  const std::vector<std::string> all(names_of(kind).begin(), names_of(kind).end());
  if (names.empty()) names = all;
  if (names.empty()) confirm(kind, "unsubscribe", nullptr, out);
  for (const std::string& name : names) {
    // A later subscription must not report what has changed in between.
    if (names_of(kind).erase(name) > 0 && count() == 0) *this = {};
    confirm(kind, "unsubscribe", &name, out);
  }
}

void SentinelSubscription::confirm(Kind kind, std::string_view verb, const std::string* name,
                                   RespWriter& out) const {
  out.push(3);
  out.bulk(cat(kind == Kind::kPattern ? "p" : "", verb));
  name == nullptr ? out.null() : out.bulk(*name);
  out.integer(static_cast<int64_t>(count()));
}

void SentinelSubscription::announce(const std::vector<std::string>& candidates,
                                    std::string_view client_address, RespWriter& out) {
  if (count() == 0 || candidates.empty() || candidates == candidates_) return;
  const SentinelCandidates before = ranked_for_client(std::exchange(candidates_, candidates), client_address);
  const std::string master = ranked_for_client(candidates, client_address).front();
  // Jedis asks before it subscribes, and may have followed another sentinel's answer. Such a client is told
  // of every lost candidate. Other clients are not, because ioredis reconnects at every message.
  const auto old = std::find_if(before.begin(), before.end(), [&](const std::string& address) {
    if (address == before.front()) return address != master;
    return has_asked_ && std::count(candidates.begin(), candidates.end(), address) == 0;
  });
  if (old == before.end()) return;
  publish("+switch-master", cat(kSentinelService, " ", host_and_port(*old), " ", host_and_port(master)), out);
  // The patterns of node-redis don't match the first message.
  publish("+sdown", cat("master ", kSentinelService, " ", host_and_port(*old)), out);
}

void SentinelSubscription::publish(const std::string& channel, std::string_view text, RespWriter& out) const {
  const auto push = [&out](std::initializer_list<std::string_view> words) {
    out.push(words.size());
    for (const std::string_view word : words) out.bulk(word);
  };
  if (channels_.contains(channel)) push({"message", channel, text});
  for (const std::string& pattern : patterns_) {
    if (Glob::from(pattern)->matches(channel)) push({"pmessage", pattern, channel, text});
  }
}

}  // namespace ringkv
