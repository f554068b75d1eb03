#include "node/monitoring/history_routes.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "client/api/json/json_document.h"
#include "node/monitoring/bucket_usage.h"
#include "node/monitoring/request_history.h"
#include "ports/http/admin/admin_calls.h"

namespace ringkv {
namespace {

double per_second(uint64_t count) { return static_cast<double>(count) / kHistoryInterval.count(); }

Json samples_json(const MergedHistory& merged) {
  constexpr auto kIntervalMs = static_cast<uint64_t>(std::chrono::milliseconds(kHistoryInterval).count());
  Json samples = Json::array();
  for (size_t i = 0; i < merged.samples.size(); ++i) {
    const HistorySample& sample = merged.samples[i];
    const auto quantile = [&sample](double share) {
      const std::optional<uint64_t> microseconds = duration_quantile_us(sample, share);
      return microseconds ? Json(*microseconds) : Json(nullptr);
    };
    samples.push_back({{"time_ms", merged.end_ms - (merged.samples.size() - 1 - i) * kIntervalMs},
                       {"requests_per_s", per_second(sample.requests)},
                       {"errors_per_s", per_second(sample.errors)},
                       {"gets_per_s", per_second(sample.gets)},
                       {"puts_per_s", per_second(sample.puts)},
                       {"p50_us", quantile(0.5)},
                       {"p99_us", quantile(0.99)}});
  }
  return samples;
}

std::string history_json(const std::vector<std::string>& members, std::vector<ClientReply> replies,
                         WallMicros asked_at) {
  std::vector<HistoryReport> reports;
  std::vector<std::string> reporters;
  std::vector<std::string> unreachable;
  for (size_t i = 0; i < members.size(); ++i) {
    if (auto* report = get_body_if<HistoryReport>(&replies[i].body)) {
      reports.push_back(std::move(*report));
      reporters.push_back(members[i]);
    } else {
      unreachable.push_back(members[i]);
    }
  }
  const MergedHistory merged = merge_histories(reports, asked_at);
  Json of_members = Json::array();
  for (size_t i = 0; i < reports.size(); ++i) {
    of_members.push_back({{"name", reporters[i]},
                          {"disk_free_bytes", reports[i].disk_free_bytes},
                          {"disk_reserve_bytes", reports[i].disk_reserve_bytes},
                          {"requests_per_s", per_second(merged.last_requests[i])}});
  }
  return one_line({{"interval_s", kHistoryInterval.count()},
                   {"samples", samples_json(merged)},
                   {"members", of_members},
                   {"unreachable", unreachable},
                   {"without_history", Json::array()}});
}

std::string peer_statistic(std::string_view peer, std::string_view figure) {
  return cat("member.", peer, ".", figure);
}

Json peers_json(const std::vector<std::string>& members, const Statistics& statistics) {
  Json peers = Json::array();
  for (const std::string& name : members) {
    if (!statistics.contains(peer_statistic(name, "up"))) continue;
    const auto figure = [&](std::string_view which) {
      const auto found = statistics.find(peer_statistic(name, which));
      return found == statistics.end() ? 0 : static_cast<uint64_t>(found->second);
    };
    const bool is_measured = statistics.contains(peer_statistic(name, "round_trip_us"));
    peers.push_back({{"name", name},
                     {"up", figure("up") != 0},
                     {"cut_off", figure("cut_off") != 0},
                     {"round_trip_us", is_measured ? Json(figure("round_trip_us")) : Json(nullptr)},
                     {"hints", figure("hints")},
                     {"hint_bytes", figure("hint_bytes")},
                     {"lag_seconds", static_cast<double>(figure("lag_ms")) / 1e3}});
  }
  return peers;
}

Json warnings_json(const std::vector<LoggedWarning>& warnings) {
  Json lines = Json::array();
  for (const LoggedWarning& warning : warnings) {
    lines.push_back({{"time_ms", warning.time_ms},
                     {"level", warning.is_error ? "error" : "warning"},
                     {"source", warning.source},
                     {"message", warning.message},
                     {"count", warning.count}});
  }
  return lines;
}

Json process_json(const ProcessReport& process) {
  const auto or_null = [](const std::string& address) {
    return address.empty() ? Json(nullptr) : Json(address);
  };
  return {{"uptime_seconds", process.uptime_seconds},
          {"cpu_seconds", process.cpu_seconds},
          {"memory_bytes", process.memory_bytes},
          {"http", or_null(process.http_address)},
          {"resp", or_null(process.resp_address)}};
}

// Adds what a member has reported to `page`.
std::string node_json(Json page, const std::vector<std::string>& members, Statistics statistics,
                      const HistoryReport& history, WallMicros asked_at) {
  page["interval_s"] = kHistoryInterval.count();
  page["samples"] = samples_json(merge_histories({history}, asked_at));
  page["disk"] = {{"free_bytes", static_cast<uint64_t>(statistics["disk.free_bytes"])},
                  {"reserve_bytes", static_cast<uint64_t>(statistics["disk.reserve_bytes"])},
                  {"puts_refused", statistics["disk.puts_refused"] != 0}};
  page["process"] = history.process ? process_json(*history.process) : Json(nullptr);
  page["peers"] = peers_json(members, statistics);
  page["warnings"] = warnings_json(history.warnings);
  return one_line(page);
}

}  // namespace

SharedResponse::Gather history_gatherer(const Clock& clock) {
  return [&clock](const HttpCallPtr& call, const std::vector<std::string>& members,
                  SharedResponse::Respond respond) {
    collect_replies(
        *call, members, [](const std::string& member) { return ClientHistory{member}; },
        [members, asked_at = clock.wall_now(),
         respond = std::move(respond)](std::vector<ClientReply> replies) {
          respond({.body = history_json(members, std::move(replies), asked_at)});
        });
  };
}

void add_peer_statistics(const NodeSight& node, Metrics& metrics) {
  const HintCounts& hints = node.life->hints().counts();
  const Time now = node.life->moment().now;
  for (const Member& peer : node.life->ring().description().members) {
    if (peer.node == node.identity.node) continue;
    const auto add = [&](std::string_view figure, uint64_t value) {
      metrics.gauge(peer_statistic(peer.name, figure), value, "How this node sees another member.");
    };
    const bool is_up = node.member->view().is_reachable(peer.node);
    add("up", is_up ? 1 : 0);
    add("cut_off", node.member->view().is_cut_off(peer.node) ? 1 : 0);
    if (const std::optional<Duration> trip = node.member->detector().measured_round_trip(peer.node);
        trip && is_up)
      add("round_trip_us", static_cast<uint64_t>(*trip / std::chrono::microseconds(1)));
    const auto held = hints.find(peer.node);
    add("hints", held == hints.end() ? 0 : held->second.hints);
    add("hint_bytes", held == hints.end() ? 0 : held->second.bytes);
    const Duration lag = node.life->convergence().missing_writes().lag_behind(peer.node, now);
    add("lag_ms", static_cast<uint64_t>(lag / std::chrono::milliseconds(1)));
  }
}

void serve_node_report(const HttpCallPtr& call, const Clock& clock, const std::string& own_name) {
  if (call->tail.empty())
    return call->fail(invalid_argument("the name is missing: add a member's name to the path"));
  ask_node<RingInfo>(call, {ClientRing{}, kMemberPatience}, [call, &clock, own_name](const RingInfo& ring) {
    ask_node<Statistics>(
        call, {ClientStatistics{call->tail}, kMemberPatience},
        [call, &clock, own_name, members = member_names(ring)](const Statistics& statistics) {
          auto respond = [call, own_name, members, statistics,
                          asked_at = clock.wall_now()](const ClientReply& reply) {
            if (call->failed(reply.status)) return;
            // A release without a history answers with another report.
            const auto* history = get_body_if<HistoryReport>(&reply.body);
            call->respond(
                {.body = node_json({{"name", call->tail}, {"served_by", own_name}}, members, statistics,
                                   history == nullptr ? HistoryReport() : *history, asked_at)});
          };
          call->submit({ClientHistory{call->tail}, kMemberPatience}, std::move(respond));
        });
  });
}

}  // namespace ringkv
