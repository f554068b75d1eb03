#include "ports/request_counts.h"

#include <string>
#include <variant>

#include "base/environment/listeners.h"
#include "base/requests/admin_requests.h"

namespace ringkv {
namespace {

// Each list of labels is in the order of its enumeration.
enum CountedDoor : uint8_t { kCountedClient, kCountedHttp, kCountedEmbedded, kCountedResp };
constexpr std::array kDoorLabels = {"client", "http", "embedded", "resp"};
enum CountedOp : uint8_t { kCountedGet, kCountedPut, kCountedDelete, kCountedScan, kCountedUpdate };
constexpr std::array kOpLabels = {"get", "put", "delete", "scan", "update"};
enum CountedOutcome : uint8_t { kCountedOk, kCountedFailed, kCountedUnknown };
constexpr std::array kOutcomeLabels = {"ok", "failed", "unknown"};

CountedDoor counted_door(ListenerId door) {
  if (door == kClientListener.id) return kCountedClient;
  if (door == kRespListener.id) return kCountedResp;
  return door == kHttpListener.id ? kCountedHttp : kCountedEmbedded;
}

}  // namespace

RequestTicket RequestCounts::ticket_for(const ClientRequest& request, Time now) const {
  const auto ticket = [&](CountedOp op, const std::string& bucket) {
    return RequestTicket{.series = static_cast<uint8_t>(1 + by_bucket_.slot_of(bucket) * kOps + op),
                         .arrived_at = now};
  };
  if (const auto* get = std::get_if<ClientGet>(&request.body)) return ticket(kCountedGet, get->bucket);
  if (const auto* put = std::get_if<ClientPut>(&request.body)) {
    if (put->traits().has_results()) return ticket(kCountedUpdate, put->bucket);
    return ticket(put->is_delete() ? kCountedDelete : kCountedPut, put->bucket);
  }
  if (const auto* scan = std::get_if<ClientScan>(&request.body)) return ticket(kCountedScan, scan->bucket);
  return {};
}

void RequestCounts::count(const RequestTicket& ticket, ListenerId door, const Status& outcome, Time now) {
  if (ticket.series == 0) return;
  const size_t slot = (ticket.series - 1U) / kOps;
  const size_t op = (ticket.series - 1U) % kOps;
  const size_t series = counted_door(door) * kOps + op;
  durations_[op].add(now - ticket.arrived_at);
  by_bucket_.count(slot,
                   op == kCountedGet || op == kCountedScan ? BucketCounts::kReads : BucketCounts::kWrites);
  // A false condition is a correct answer, like a get that finds no value.
  if (outcome.ok() || outcome.code() == StatusCode::kConditionFailed) {
    ++requests_[series][kCountedOk];
    return;
  }
  by_bucket_.count(slot, BucketCounts::kErrors);
  ++requests_[series][outcome.code() == StatusCode::kUnknownOutcome ? kCountedUnknown : kCountedFailed];
  // A later release may answer a forwarded put with a code that this one doesn't know.
  if (const auto code = static_cast<size_t>(outcome.code()); code < kCodes) ++errors_[code];
}

void RequestCounts::count_local_gets(uint64_t gets) {
  requests_[kCountedEmbedded * kOps + kCountedGet][kCountedOk] += gets;
  durations_[kCountedGet].add_instant(gets);
}

HistorySample RequestCounts::totals() const {
  HistorySample totals;
  for (size_t series = 0; series < requests_.size(); ++series) {
    const uint64_t errors = requests_[series][kCountedFailed] + requests_[series][kCountedUnknown];
    const uint64_t requests = requests_[series][kCountedOk] + errors;
    totals.requests += requests;
    totals.errors += errors;
    if (series % kOps == kCountedGet) totals.gets += requests;
    if (series % kOps == kCountedPut || series % kOps == kCountedUpdate) totals.puts += requests;
  }
  totals.durations.resize(durations_.front().counts().size());
  for (const DurationHistogram& of_op : durations_) {
    for (size_t bucket = 0; bucket < totals.durations.size(); ++bucket)
      totals.durations[bucket] += of_op.counts()[bucket];
  }
  return totals;
}

void RequestCounts::add_to(Metrics& metrics) const {
  for (size_t series = 0; series < requests_.size(); ++series) {
    for (size_t outcome = 0; outcome < kOutcomes; ++outcome) {
      metrics
          .counter("ringkv_requests_total", requests_[series][outcome],
                   "Requests that clients asked of this node.")
          .labels = {{"door", kDoorLabels.at(series / kOps)},
                     {"op", kOpLabels.at(series % kOps)},
                     {"outcome", kOutcomeLabels.at(outcome)}};
    }
  }
  for (size_t code = 1; code < kCodes; ++code) {
    metrics.counter("ringkv_request_errors_total", errors_[code], "Requests that ended with an error.")
        .labels = {{"code", std::string(name_of(static_cast<StatusCode>(code)))}};
  }
  for (size_t op = 0; op < kOps; ++op) {
    metrics.histogram("ringkv_request_duration_seconds", {{"op", kOpLabels.at(op)}}, durations_[op],
                      "Time from a request's arrival to its answer.");
  }
  by_bucket_.add_to(metrics);
}

}  // namespace ringkv
