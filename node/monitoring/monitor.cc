#include "node/monitoring/monitor.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "client/api/json/json_document.h"
#include "node/monitoring/prometheus_text.h"

namespace ringkv {
namespace {

HttpResponse readiness_response(const std::vector<std::string>& reasons) {
  if (reasons.empty()) return {.body = one_line({{"ready", true}})};
  return {.status = 503,
          .headers = {{"Retry-After", "1"}},
          .body = one_line({{"ready", false}, {"reasons", reasons}})};
}

void gather_quorum(const HttpCallPtr& call, const std::vector<std::string>& /*members*/,
                   SharedResponse::Respond respond) {
  call->submit({ClientStatus{.check_health = true}, kMemberPatience},
               [respond = std::move(respond)](const ClientReply& reply) {
                 const auto* status = std::get_if<ClusterStatus>(&reply.body);
                 if (status == nullptr || !status->health)
                   return respond(readiness_response({reply.status.message()}));
                 respond(readiness_response(status->health->reasons));
               });
}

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
  std::vector<std::string> without_history;  // they run a release that answers with another report
  for (size_t i = 0; i < members.size(); ++i) {
    if (auto* report = std::get_if<HistoryReport>(&replies[i].body)) {
      reports.push_back(std::move(*report));
      reporters.push_back(members[i]);
    } else {
      (replies[i].status.ok() ? without_history : unreachable).push_back(members[i]);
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
                   {"without_history", without_history}});
}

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

}  // namespace

Monitor::Monitor(Sources sources, HttpRoutes& routes)
    : sources_(std::move(sources)),
      history_(sources_.requests),
      quorum_response_(sources_.clock, gather_quorum),
      history_response_(sources_.clock, history_gatherer(sources_.clock)) {
  routes.add(
      {.method = "GET", .path = "/healthz", .role = Role::kNone, .handle = [](const HttpCallPtr& call) {
         call->respond({.body = one_line({{"alive", true}})});
       }});
  routes.add({.method = "GET",
              .path = "/readyz",
              .role = Role::kNone,
              .parameters = {"quorum", "caught_up"},
              .handle = [this](const HttpCallPtr& call) { serve_readiness(call); }});
  routes.add({.method = "GET",
              .path = "/metrics",
              .role = Role::kMonitor,
              .handle = [this](const HttpCallPtr& call) {
                call->respond({.content_type = kPrometheusContentType, .body = prometheus_text(metrics())});
              }});
  routes.add({.method = "GET",
              .path = "/v1/history",
              .role = Role::kMonitor,
              .handle = [this](const HttpCallPtr& call) { history_response_.serve(call); }});
}

void Monitor::serve_readiness(const HttpCallPtr& call) {
  const bool wants_quorum = call->parameters.flag("quorum");
  const bool wants_caught_up = call->parameters.flag("caught_up");
  if (call->failed(call->parameters.status())) return;
  const std::vector<std::string> reasons = why_not_ready(wants_caught_up);
  if (!reasons.empty() || !wants_quorum) return call->respond(readiness_response(reasons));
  // A probe has no role, and learns only the reasons from the status.
  call->caller = report_gatherer();
  quorum_response_.serve(call);
}

std::vector<std::string> Monitor::why_not_ready(bool wants_caught_up) {
  if (std::string why = sources_.node().why_not_ready; !why.empty()) return {std::move(why)};
  return wants_caught_up ? sources_.why_not_caught_up() : std::vector<std::string>();
}

Metrics Monitor::metrics() {
  Metrics metrics;
  page_.add_to(metrics, sources_.node(), sources_.lasting_statistics());
  sources_.requests.add_to(metrics);
  if (sources_.add_host_metrics) sources_.add_host_metrics(metrics);
  return metrics;
}

HistoryReport Monitor::history() {
  HistoryReport report = history_.report({sources_.clock.now(), sources_.clock.wall_now()});
  Statistics figures = sources_.lasting_statistics();
  report.disk_free_bytes = static_cast<uint64_t>(figures["disk.free_bytes"]);
  report.disk_reserve_bytes = static_cast<uint64_t>(figures["disk.reserve_bytes"]);
  return report;
}

}  // namespace ringkv
