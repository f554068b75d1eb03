// Detects that the login of one connection has ended, audits that once, and decides when the connection must
// close. An ended login stays ended until reset().
#pragma once

#include "base/environment/transport.h"
#include "base/security/principal.h"
#include "base/time.h"
#include "ports/gatekeeper.h"
#include "ringkv/status.h"

namespace ringkv {

class LoginWatch {
 public:
  LoginWatch(const Gatekeeper& gatekeeper, const Clock& clock) : gatekeeper_(gatekeeper), clock_(clock) {}

  // Returns false once the login has ended. It is cheap enough for every request.
  bool holds(const Caller& caller, const VerifiedIdentity& proved) {
    if (!why_ended_.ok()) return false;
    why_ended_ = gatekeeper_.check(caller, proved);
    if (why_ended_.ok()) return true;
    gatekeeper_.report_refusal(caller, "disconnect", "", why_ended_);
    close_by_ = clock_.now() + kLoginGrace;
    return false;
  }
  const Status& why_ended() const { return why_ended_; }

  // A connection whose login has ended gets kLoginGrace for the requests that are under way.
  bool must_close(Time now, bool has_requests) const {
    return !why_ended_.ok() && (!has_requests || now >= close_by_);
  }

  // Call this when the connection has logged in again.
  void reset() { why_ended_ = {}; }

 private:
  const Gatekeeper& gatekeeper_;
  const Clock& clock_;
  Status why_ended_;
  Time close_by_;
};

}  // namespace ringkv
