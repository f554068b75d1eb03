// Decides whether the caller of a request may make it, and whether the request goes into the audit log. The
// requests of all ports pass through this class. It outlives the node's boots.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <string>

#include "base/requests/client_message.h"
#include "base/requests/security_requests.h"
#include "base/ring/ring_description.h"
#include "base/security/audit_event.h"
#include "base/security/principal.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "ports/auditor.h"
#include "ports/gatekeeper.h"
#include "ports/open_use.h"

namespace ringkv {

class AccessControl {
 public:
  struct Settings {
    std::string node;  // the node's name
    bool has_keyring = false;
    std::function<bool()> is_serving;
    std::function<WallMicros()> cluster_time;
    Auditor::WriteLine write_audit = {};
    bool audit_data = false;
    bool audit_without_tls = false;  // The log is also written while the TLS mode is `off`.
  };
  using AuditOutcome = std::function<void(const ClientReply&)>;

  AccessControl(const Clock& clock, Settings settings);

  const Gatekeeper& gatekeeper() const { return gatekeeper_; }
  void on_ring(const RingDescription& ring) { gatekeeper_.on_ring(ring); }

  // Returns FORBIDDEN unless the caller's login is still valid and the caller has the role that the request
  // needs. A refusal is audited. An admitted put gets the id of the caller's token.
  Status admit(const Caller& caller, ClientRequest& request);

  // Whether admit() would accept the request, and the audit log would leave it out. This changes nothing. A
  // caller that serves the request without admit() must call count_use().
  bool admits_without_audit(const Caller& caller, const ClientRequest& request) const {
    return !is_audited(request) && check(caller, request).ok();
  }
  void count_use(const Caller& caller, const ClientRequest& request, Time now);

  // If an admitted request belongs in the audit log, returns the function that writes its entry once its
  // reply is known. Otherwise returns an empty function.
  AuditOutcome begin_audit(const Caller& caller, const ClientRequest& request);
  // Does nothing while the TLS mode is off.
  void audit(AuditEvent event);

  void fill_open_use(MemberTls& report) const { open_use_.fill(report, clock_.now()); }
  void add_to(Metrics& metrics) const { auditor_.add_to(metrics); }

  void on_tick(Time now) { auditor_.on_tick(now); }
  void on_stopped() { auditor_.flush(); }

 private:
  Status check(const Caller& caller, const ClientRequest& request) const;
  bool writes_audit_log() const;
  bool is_audited(const ClientRequest& request) const;

  const Clock& clock_;
  const bool audit_data_;
  const bool audit_without_tls_;
  Auditor auditor_;
  Gatekeeper gatekeeper_;
  OpenUse open_use_;
};

// True if the request is for this security action.
bool asks_for(const ClientRequest& request, SecurityAction action);

}  // namespace ringkv
