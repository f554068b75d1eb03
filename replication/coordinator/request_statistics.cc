#include "replication/coordinator/request_statistics.h"

#include <string>
#include <utility>

namespace ringkv {

std::string_view name_of(RequestKind kind) {
  switch (kind) {
    case RequestKind::kPut:
      return "put";
    case RequestKind::kDelete:
      return "delete";
    case RequestKind::kGet:
      return "get";
    case RequestKind::kExists:
      return "exists";
    case RequestKind::kScan:
      return "scan";
  }
  return "request";
}

void RequestStatistics::count(RequestKind kind, const Status& outcome, Duration latency) {
  Kind& counted = kinds_.at(static_cast<size_t>(kind));
  ++counted.count;
  if (outcome.code() == StatusCode::kUnknownOutcome) {
    ++counted.unknown;
  } else if (!outcome.ok() && outcome.code() != StatusCode::kConditionFailed) {
    ++counted.failed;
  }
  counted.latencies.add(static_cast<uint64_t>(latency.count()));
  counted.durations.add(latency);
  if (kind != RequestKind::kScan) recent_.add(static_cast<uint64_t>(latency.count()));
}

LatencyHistogram RequestStatistics::take_recent() { return std::exchange(recent_, {}); }

void RequestStatistics::reset_latencies() {
  for (Kind& kind : kinds_) kind.latencies.reset();
}

void RequestStatistics::add_to(Metrics& metrics) const {
  for (size_t i = 0; i < kRequestKinds; ++i) {
    const Kind& kind = kinds_.at(i);
    const std::string op(name_of(static_cast<RequestKind>(i)));
    const auto count = [&](const std::string& what, uint64_t value, std::string_view help) {
      metrics.counter("request." + what, value, help).label({{"op", op}}, op + "." + what);
    };
    count("count", kind.count, "Requests that this node has coordinated.");
    count("failed", kind.failed, "Requests that were refused: nothing was written or read.");
    count("unknown", kind.unknown, "Requests that ended with UNKNOWN_OUTCOME.");
    const auto latency = [&](const std::string& what, uint64_t value) {
      metrics.gauge("request.latency_us", value, "Quantiles of the latency since the last reset.")
          .label({{"op", op}, {"quantile", what}}, op + "." + what + "_us");
    };
    latency("p50", kind.latencies.quantile_us(0.5));
    latency("p99", kind.latencies.quantile_us(0.99));
    latency("p999", kind.latencies.quantile_us(0.999));
    latency("max", kind.latencies.max_us());
    metrics.histogram("request.duration", {{"op", op}}, kind.durations,
                      "Time from a request's arrival to its answer.");
  }
  metrics.counter("put.forwarded", forwarded_, "Puts forwarded because this node doesn't own the key.");
  metrics.counter("put.hinted", hinted_, "Hints kept on any node for puts of this coordinator.");
  metrics.gauge("put.lingering", lingering_, "Answered puts that still wait for slow owners.");
  metrics.counter("put.not_waited_for", not_waited_for_,
                  "Answered puts whose slow owners were given up to save memory.");
  metrics.counter("get.hedged", hedged_, "Gets that asked another owner because one was slow.");
  metrics.counter("get.coalesced", coalesced_, "Gets that shared the quorum read of another.");
  metrics.counter("update.coalesced", shared_stamps_, "Updates that shared the stamp of another.");
  metrics.counter("get.unconfirmed", unconfirmed_,
                  "Quorum reads answered although too few owners hold the value.");
  metrics.counter("get.read_repairs", read_repairs_, "Copies sent to owners that differed.");
  metrics.counter("get.read_repairs_awaited", awaited_repairs_,
                  "Read repairs acknowledged before their get was answered.");
  metrics.counter("get.read_repairs_failed", failed_repairs_,
                  "Read repairs that were refused, or not acknowledged by their get's deadline.");
  metrics.counter("request.stale_epochs", stale_epochs_, "Refusals by nodes that had a newer ring.");
  metrics.counter("request.overloaded", overloaded_, "Requests answered with OVERLOADED.");
  metrics.counter("put.retries_forgotten", retries_forgotten_,
                  "Retries whose first try may have been forgotten.");
}

}  // namespace ringkv
