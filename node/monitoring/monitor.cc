#include "node/monitoring/monitor.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/api/json/json_document.h"
#include "node/monitoring/history_routes.h"
#include "node/monitoring/prometheus_text.h"
#include "node/monitoring/serving.h"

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
                 const auto* status = get_body_if<ClusterStatus>(&reply.body);
                 if (status == nullptr || !status->health)
                   return respond(readiness_response({reply.status.message()}));
                 respond(readiness_response(status->health->reasons));
               });
}

}  // namespace

Monitor::Monitor(Sources sources, HttpRoutes& routes)
    : sources_(std::move(sources)),
      history_(sources_.requests),
      usage_(sources_.requests.by_bucket(), sources_.bucket_map),
      quorum_response_(sources_.clock, gather_quorum),
      history_response_(sources_.clock, history_gatherer(sources_.clock)),
      usage_response_(sources_.clock, gather_usage) {
  routes.add({.method = "GET",
              .path = "/healthz",
              .role = Role::kNone,
              .handle = [](const HttpCallPtr& call) { call->respond({.body = one_line({{"alive", true}})}); },
              .is_probe = true});
  routes.add({.method = "GET",
              .path = "/readyz",
              .role = Role::kNone,
              .parameters = {"quorum", "caught_up", "serving"},
              .handle = [this](const HttpCallPtr& call) { serve_readiness(call); },
              .is_probe = true});
  routes.add({.method = "GET",
              .path = "/metrics",
              .role = Role::kMonitor,
              .handle =
                  [this](const HttpCallPtr& call) {
                    call->respond(
                        {.content_type = kPrometheusContentType, .body = prometheus_text(metrics())});
                  },
              .is_probe = true});
  routes.add({.method = "GET",
              .path = "/v1/history",
              .role = Role::kMonitor,
              .handle = [this](const HttpCallPtr& call) { history_response_.serve(call); }});
  routes.add({.method = "GET",
              .path = "/v1/usage",
              .role = Role::kMonitor,
              .handle = [this](const HttpCallPtr& call) { usage_response_.serve(call); }});
  routes.add({.method = "GET",
              .path = "/v1/nodes/{name}",
              .role = Role::kMonitor,
              .handle = [this](const HttpCallPtr& call) {
                serve_node_report(call, sources_.clock, sources_.node().identity.name);
              }});
}

void Monitor::on_tick(Time now) {
  history_.on_tick({now, sources_.clock.wall_now()});
  if (usage_.must_review_limits(now)) {
    if (std::optional<BucketSizes> sizes = usage_.review_limits(sources_.node(), now))
      sources_.set_bucket_sizes(*std::move(sizes));
  }
}

void Monitor::serve_readiness(const HttpCallPtr& call) {
  const bool wants_quorum = call->parameters.flag("quorum");
  const bool wants_caught_up = call->parameters.flag("caught_up");
  const bool wants_serving = call->parameters.flag("serving");
  if (call->failed(call->parameters.status())) return;
  std::vector<std::string> reasons = why_not_ready(wants_caught_up);
  if (reasons.empty() && wants_serving) {
    const NodeSight node = sources_.node();
    const RingView& view = node.life->ring_view();
    const RingDescription& ring = view.ring().description();
    if (node.first_members.lacks_majority(ring)) reasons.push_back(lack_of_majority_text(ring));
    if (const Status site = check_serves_local_buckets(view); !site.ok()) reasons.push_back(site.message());
    if (std::string why = why_cut_off(view); !why.empty()) reasons.push_back(std::move(why));
  }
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
  usage_.add_metrics(sources_.node(), metrics);
  if (sources_.add_host_metrics) sources_.add_host_metrics(metrics);
  return metrics;
}

void Monitor::add_statistics(Metrics& metrics) {
  const NodeSight node = sources_.node();
  usage_.add_statistics(node, metrics);
  add_peer_statistics(node, metrics);
}

void Monitor::set_addresses(std::string http_address, std::string resp_address) {
  http_address_ = std::move(http_address);
  resp_address_ = std::move(resp_address);
}

HistoryReport Monitor::history() {
  HistoryReport report = history_.report({sources_.clock.now(), sources_.clock.wall_now()});
  Statistics figures = sources_.lasting_statistics();
  report.disk_free_bytes = static_cast<uint64_t>(figures["disk.free_bytes"]);
  report.disk_reserve_bytes = static_cast<uint64_t>(figures["disk.reserve_bytes"]);
  if (sources_.recent_warnings) report.warnings = sources_.recent_warnings();
  Metrics host;
  if (sources_.add_host_metrics) sources_.add_host_metrics(host);
  figures = host.statistics();
  report.process = {
      .uptime_seconds = std::chrono::duration<double>(sources_.clock.now() - started_at_).count(),
      .cpu_seconds = figures["process_cpu_seconds_total"],
      .memory_bytes = static_cast<uint64_t>(figures["process_resident_memory_bytes"]),
      .http_address = http_address_,
      .resp_address = resp_address_};
  return report;
}

}  // namespace ringkv
