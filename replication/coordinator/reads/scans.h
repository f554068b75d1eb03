// The scans that this node coordinates: carries the rounds of each to the owners and back.
#pragma once

#include <functional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "replication/coordinator/reads/scan_request.h"
#include "replication/coordinator/request_environment.h"

namespace ringkv {

class Scans {
 public:
  // This is Coordinator::get_chosen_version.
  using GetChosen =
      std::function<void(const Arrival&, std::string_view bucket, std::string_view key, MessageOutbox&)>;

  Scans(RequestEnvironment& environment, GetChosen get_chosen)
      : environment_(environment), get_chosen_(std::move(get_chosen)) {}

  // The question was checked, and there is room for it.
  void start(const Requester& requester, ScanRequest::Question question, Moment moment,
             MessageOutbox& outbox);

  void on(ReplicaScanReply reply, Moment moment, MessageOutbox& outbox);
  void on(const ClientAnswer& answer, Moment moment, MessageOutbox& outbox);

  void wake(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void on_ring(Moment moment, MessageOutbox& outbox);  // all go on from where they are, by the new lists
  void on_view(Moment moment, MessageOutbox& outbox);
  void on_link_restored(NodeId node, MessageOutbox& outbox) const;
  void fail_all(const Status& why, MessageOutbox& outbox);

  bool contains(RequestNumber request) const { return scans_.contains(request); }
  size_t size() const { return scans_.size(); }

 private:
  const RingView& view_of(const ScanRequest& scan) const;
  // Under a new number: what still comes of an earlier round finds nobody.
  void begin_round(ScanRequest scan, Moment moment, MessageOutbox& outbox);
  void advance(RequestNumber request, ScanRequest& scan, Moment moment, MessageOutbox& outbox);
  ScanRequest take(RequestNumber request);
  void finish(ScanRequest scan, Status status, Time now, MessageOutbox& outbox);

  RequestEnvironment& environment_;
  const GetChosen get_chosen_;
  std::unordered_map<RequestNumber, ScanRequest> scans_;
  NodeId last_to_answer_;  // A page that succeeds is completed by the latest reply.
};

}  // namespace ringkv
