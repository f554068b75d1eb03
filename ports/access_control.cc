#include "ports/access_control.h"

#include <utility>
#include <variant>

#include "base/environment/listeners.h"
#include "base/plants.h"
#include "base/requests/admin_requests.h"
#include "base/requests/request_kinds.h"
#include "base/security/redaction.h"
#include "base/text.h"
#include "ports/audit_subject.h"
#include "ports/slow/slow_log.h"

namespace ringkv {
namespace {

bool is_about_keys(const RequestTraits& traits) {
  return traits.role == Role::kRead || traits.role == Role::kWrite;
}

// The id of a join token is drawn when it is made, so only the reply has it.
std::string created_join_token_id(const ClientReply& reply) {
  const auto* report = get_body_if<SecurityReport>(&reply.body);
  return report == nullptr || report->join_tokens.empty() ? "" : hex(report->join_tokens.front().id);
}

void narrow_to_readable_buckets(const Principal& principal, ClientHotKeys& hot) {
  // No bucket can have this name, so only a role for all buckets matches it.
  if (!hot.all_buckets || principal.has(Role::kRead, "*")) return;
  hot.all_buckets = false;
  for (const Grant& grant : principal.grants) {
    if (grant.bucket && principal.has(Role::kRead, *grant.bucket)) hot.buckets.push_back(*grant.bucket);
  }
}

}  // namespace

bool asks_for(const ClientRequest& request, SecurityAction action) {
  const auto* security = get_body_if<ClientSecurity>(&request.body);
  return security != nullptr && security->action == action;
}

AccessControl::AccessControl(const Clock& clock, Settings settings)
    : clock_(clock),
      audit_data_(settings.audit_data),
      audit_without_tls_(settings.audit_without_tls),
      auditor_(clock, std::move(settings.node), std::move(settings.write_audit)),
      gatekeeper_({.wall_now = std::move(settings.cluster_time),
                   .has_keyring = settings.has_keyring,
                   .is_serving = std::move(settings.is_serving),
                   .audit = [this](AuditEvent event) { audit(std::move(event)); }}) {}

Status AccessControl::admit(const Caller& caller, ClientRequest& request) {
  if (Status status = check(caller, request); !status.ok()) {
    const AuditSubject subject = audit_subject(request, audit_data_);
    gatekeeper_.report_refusal(caller, subject.action, subject.target, status);
    return status;
  }
  if (auto* put = std::get_if<ClientPut>(&request.body)) {
    put->token = caller.principal.token;
    if (planted(Plant::kShareOperationIds)) put->token = 0;
  }
  if (auto* hot = get_body_if<ClientHotKeys>(&request.body))
    narrow_to_readable_buckets(caller.principal, *hot);
  if (auto* slow = get_body_if<ClientSlowRequests>(&request.body)) narrow_to_visible(caller.principal, *slow);
  if (caller.anonymous) count_use(caller, request, clock_.now());
  return {};
}

void AccessControl::count_use(const Caller& caller, const ClientRequest& request, Time now) {
  if (caller.anonymous) open_use_.count(caller.encrypted, is_about_keys(traits_of(request)), now);
}

Status AccessControl::check(const Caller& caller, const ClientRequest& request) const {
  if (Status status = gatekeeper_.check(caller); !status.ok()) return status;
  // Not even an administrator gets the keys of the CAs.
  if (caller.door != kNoListener &&
      (asks_for(request, SecurityAction::kMemberReport) || asks_for(request, SecurityAction::kCaKeys)))
    return forbidden(cat("only members may ask each other for ", traits_of(request).name));
  return check_permitted(caller.principal, request);
}

bool AccessControl::writes_audit_log() const {
  return audit_without_tls_ || gatekeeper_.mode() != TlsMode::kOff;
}

bool AccessControl::is_audited(const ClientRequest& request) const {
  if (!writes_audit_log()) return asks_for(request, SecurityAction::kEnableTls);
  const RequestTraits traits = traits_of(request);
  return is_about_keys(traits) ? audit_data_ || begins_dump(request) : traits.effect != Effect::kRead;
}

AccessControl::AuditOutcome AccessControl::begin_audit(const Caller& caller, const ClientRequest& request) {
  if (!is_audited(request)) return {};
  std::vector<AuditSubject> subjects = audit_subjects_of_load(request);
  if (subjects.empty()) subjects.push_back(audit_subject(request, audit_data_));
  AuditEvent event{
      .who = caller.principal.name, .from = caller.from, .door = std::string(door_name(caller.door))};
  return [this, event = std::move(event), subjects = std::move(subjects)](const ClientReply& reply) mutable {
    if (!writes_audit_log()) return;
    const Status& status = reply.status;
    event.outcome = status.ok() ? "ok" : status.to_string();
    if (!audit_data_) event.outcome = without_keys(std::move(event.outcome));
    for (const AuditSubject& subject : subjects) {
      event.action = subject.action;
      event.target = subject.target.empty() ? created_join_token_id(reply) : subject.target;
      auditor_.record(event, subject.detail);
    }
  };
}

void AccessControl::audit(AuditEvent event) {
  if (writes_audit_log()) auditor_.record(std::move(event));
}

}  // namespace ringkv
