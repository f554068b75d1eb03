#include "node/security/node_security.h"

#include "base/text.h"
#include "node/security/start_checks.h"

namespace ringkv {

NodeSecurity::NodeSecurity(Environment& environment, Settings settings, Sources sources)
    : environment_(environment),
      settings_(std::move(settings)),
      sources_(std::move(sources)),
      access_(environment.clock, {.node = sources_.identity.name,
                                  .has_keyring = settings_.keyring != nullptr,
                                  .is_serving = sources_.is_serving,
                                  .cluster_time = sources_.cluster_time,
                                  .write_audit = settings_.audit,
                                  .audit_data = settings_.audit_data,
                                  .audit_without_tls = settings_.audit_without_tls}),
      guard_(PeerGuard::Settings{
          .ring = sources_.ring,
          .self = sources_.hello,
          .audit = audit_function(),
          .join_root = join_secret().root,
          .domain = settings_.keyring == nullptr ? "" : settings_.keyring->certificate().domain,
          .has_key = settings_.keyring != nullptr,
          .secret = has_cluster_secret(settings_.keyring) ? settings_.keyring : nullptr}) {}

Audit NodeSecurity::audit_function() {
  return [this](AuditEvent event) { access_.audit(std::move(event)); };
}

// A start that is interrupted before the ring is on disk founds the cluster again, with another CA.
Status NodeSecurity::found(Founding& founding) {
  if (settings_.keyring == nullptr || founding.security.is_on()) return {};
  Result<FoundedSecurity> founded =
      found_security(*settings_.keyring, sources_.identity, environment_.clock.wall_now() / 1000);
  if (!founded.ok()) return founded.status();
  founding.security = std::move(founded->security);
  founding.has_cluster_secret = has_cluster_secret(settings_.keyring);
  founders_token_ = std::move(founded->join_token);
  return {};
}

void NodeSecurity::on_join_answered(const JoinRequest& request, JoinAnswer& answer) {
  // The ring is the one in the answer, so the joiner has proved its key if the mode is not off.
  if (answer.status.ok() && sources_.ring()->security.is_on() && shares_ca_keys(*sources_.ring()))
    answer.ca_keys = settings_.keyring->export_keys();
  if (answer.not_yet) return;
  access_.audit({.who = request.name,
                 .from = request.from,
                 .door = "peer",
                 .action = "join",
                 .target = request.name,
                 .outcome = answer.status.ok() ? "ok" : answer.status.to_string(),
                 .is_refusal = !answer.status.ok()});
}

void NodeSecurity::on_left() {
  const Status erased = settings_.keyring == nullptr ? Status() : settings_.keyring->erase();
  if (!erased.ok()) environment_.log.error("node", cat("the keys were not erased: ", erased.message()));
}

Status NodeSecurity::on_opened(const RingDescription& ring) {
  Status status = check_keyring_fits(ring, sources_.identity, settings_.keyring);
  if (status.ok() && settings_.require_tls) status = check_tls_is_required(ring.security);
  if (status.ok()) access_.on_ring(ring);
  return status;
}

Status NodeSecurity::on_ring(const RingDescription& ring) {
  access_.on_ring(ring);
  // This node may have lost its key since the others learned it.
  const bool lacks_key = settings_.keyring == nullptr && ring.security.is_on();
  return lacks_key ? check_keyring_fits(ring, sources_.identity, nullptr) : Status();
}

Status NodeSecurity::start_keeping_keys(Doors& doors, Life& life, ClusterMember& member) {
  if (settings_.keyring == nullptr) return {};
  key_keeper_ =
      std::make_unique<KeyKeeper>(environment_, doors, life, member, *settings_.keyring, audit_function());
  Status status = key_keeper_->start(joined_ca_keys_, founders_token_);
  if (!status.ok()) return status;
  joined_ca_keys_.clear();
  founders_token_ = {};
  return {};
}

void NodeSecurity::update_keys() {
  if (key_keeper_ != nullptr) key_keeper_->on_ring();
}

void NodeSecurity::on_tick(Time now, bool takes_requests) {
  if (takes_requests && key_keeper_ != nullptr) key_keeper_->on_tick(now);
  access_.on_tick(now);
}

// The answer to an audited request passes through a call, so that its entry is written even if the client
// has gone or no answer comes. A forwarded request was audited by the node that the client asked.
Requester NodeSecurity::audited(Doors& doors, Boot boot, const Caller& caller, const ClientRequest& request,
                                const Requester& requester) {
  AccessControl::AuditOutcome write_entry =
      requester.forwarded_by ? nullptr : access_.begin_audit(caller, request);
  if (!write_entry) return requester;
  return doors.add_call(request, boot, environment_.clock.now(),
                        [&doors, requester, write_entry = std::move(write_entry)](const ClientReply& reply) {
                          write_entry(reply);
                          doors.answer(requester, reply);
                        });
}

}  // namespace ringkv
