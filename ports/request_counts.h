// Counts the gets, puts, deletes, scans and updates that clients ask of this node, since the process started.
// A request that another member has forwarded is not counted, so the nodes' counts add up to the cluster's.
//
// All calls happen on the loop thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

#include "base/environment/listeners.h"
#include "base/requests/client_message.h"
#include "base/requests/requester.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "ports/bucket_counts.h"

namespace ringkv {

struct HistorySample;

class RequestCounts {
 public:
  // This callback gets each answer to a request that went through admission control. It returns how long the
  // request waited for admission.
  using OnAnswered = std::function<Duration(const RequestTicket&, const ClientReply&)>;

  explicit RequestCounts(const Clock& clock, OnAnswered on_answered = nullptr)
      : clock_(clock), on_answered_(std::move(on_answered)) {}

  // Call when a request arrives. For a kind of request that is not counted, the ticket counts nothing.
  RequestTicket ticket_for(const ClientRequest& request) const { return ticket_for(request, clock_.now()); }
  RequestTicket ticket_for(const ClientRequest& request, Time now) const;
  // Call once, when the request is answered. `door` is the port that the request came through.
  void count(const RequestTicket& ticket, ListenerId door, const Status& outcome) {
    count(ticket, door, outcome, clock_.now());
  }
  void count(const RequestTicket& ticket, ListenerId door, const Status& outcome, Time now);
  // Like count(), but also returns how long the request waited for admission. Other requests may start during
  // this call.
  Duration count_answer(const RequestTicket& ticket, ListenerId door, const ClientReply& reply) {
    count(ticket, door, reply.status);
    return ticket.admission == 0 ? Duration() : on_answered_(ticket, reply);
  }
  // Counts gets that were answered on the threads of the embedding program. They are not counted by bucket.
  void count_local_gets(uint64_t gets);

  BucketCounts& by_bucket() { return by_bucket_; }
  const BucketCounts& by_bucket() const { return by_bucket_; }

  // Returns the totals of all requests so far. `durations` has an element for every histogram bucket.
  HistorySample totals() const;
  // Adds the metrics under the names that /metrics gives them.
  void add_to(Metrics& metrics) const;

 private:
  static constexpr size_t kDoors = 4;
  static constexpr size_t kOps = 5;
  static constexpr size_t kOutcomes = 3;
  static constexpr size_t kCodes = static_cast<size_t>(StatusCode::kOutOfSpace) + 1;
  // A ticket's series holds the bucket's slot and the operation.
  static_assert(BucketCounts::kSlots * kOps <= UINT8_MAX);

  const Clock& clock_;
  const OnAnswered on_answered_;
  std::array<std::array<uint64_t, kOutcomes>, kDoors * kOps>
      requests_{};  // by port and operation, then by outcome
  std::array<uint64_t, kCodes> errors_{};
  std::array<DurationHistogram, kOps> durations_{};
  BucketCounts by_bucket_;
};

}  // namespace ringkv
