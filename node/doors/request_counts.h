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
#include "node/doors/bucket_counts.h"

namespace ringkv {

struct HistorySample;

class RequestCounts {
 public:
  // It gets each answer to a request that went through admission, and returns how long the request waited
  // there.
  using OnAnswered = std::function<Duration(const RequestTicket&, const ClientReply&)>;

  explicit RequestCounts(const Clock& clock, OnAnswered on_answered = nullptr)
      : clock_(clock), on_answered_(std::move(on_answered)) {}

  // Call when a request arrives. The ticket of any other kind of request counts nothing.
  RequestTicket ticket_for(const ClientRequest& request) const;
  // Call once, when the request is answered. `door` is the one that the request came through.
  void count(const RequestTicket& ticket, ListenerId door, const Status& outcome);
  // Does the same, and returns how long the request waited for admission. Other requests may start meanwhile.
  Duration count_answer(const RequestTicket& ticket, ListenerId door, const ClientReply& reply) {
    count(ticket, door, reply.status);
    return ticket.admission == 0 ? Duration() : on_answered_(ticket, reply);
  }
  // These were answered on the threads of the embedding program, and are not counted by bucket.
  void count_local_gets(uint64_t gets);

  BucketCounts& by_bucket() { return by_bucket_; }
  const BucketCounts& by_bucket() const { return by_bucket_; }

  // All requests so far. Its durations have every bucket.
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
      requests_{};  // by door and operation, then by outcome
  std::array<uint64_t, kCodes> errors_{};
  std::array<DurationHistogram, kOps> durations_{};
  BucketCounts by_bucket_;
};

}  // namespace ringkv
