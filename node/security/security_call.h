// One request about TLS or tokens that is being served, with the parts of the node that serving it needs.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <utility>

#include "base/requests/security_requests.h"
#include "base/security/keyring.h"
#include "node/membership/cluster_member.h"
#include "node/peer/peer_links.h"
#include "node/security/tls_survey.h"

namespace ringkv {

struct SecurityCall {
  const RingDescription& ring() const { return member.ring().description(); }
  uint64_t now_ms() const { return member.cluster_time().now_ms(); }

  // If `status` is an error, answers the call with it and returns true.
  bool failed(const Status& status) const {
    if (!status.ok()) answer(status);
    return !status.ok();
  }

  // Calls `then` when the reachable members have the new ring. On a failure, it answers the call with the
  // error instead.
  void change_ring(RingEdit edit, std::function<void(const SecurityCall&)> then) const {
    if (failed(member.check_voters_reachable())) return;
    member.change_and_spread_ring(std::move(edit), deadline,
                                  [call = *this, then = std::move(then)](const Status& status) {
                                    if (!call.failed(status)) then(call);
                                  });
  }

  ClusterMember& member;
  PeerLinks& links;
  TlsSurvey& survey;
  Keyring* keyring;  // never nullptr unless the mode is off
  ClientSecurity request;
  Time deadline;
  std::function<void(Result<SecurityReport>)> answer;  // to be called once
};

}  // namespace ringkv
