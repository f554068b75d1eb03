#include "node/security/key_keeper.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/text.h"
#include "replication/topology/ring_keys.h"

namespace ringkv {
namespace {

constexpr Duration kKeysLookPause = std::chrono::milliseconds(100);
constexpr Duration kKeysRoundPauseMax = std::chrono::seconds(10);
constexpr Duration kKeysAnswerWithin = std::chrono::seconds(1);
constexpr Duration kRenewalRecordedWithin = std::chrono::seconds(10);

}  // namespace

bool has_all_ca_keys(const Keyring& keyring, const RingSecurity& security) {
  return std::all_of(
      security.authorities.begin(), security.authorities.end(),
      [&keyring](const Authority& authority) { return keyring.has_key_of(authority.certificate); });
}

bool shares_ca_keys(const RingDescription& ring) {
  if (planted(Plant::kStoreCaKey)) return true;
  return !ring.has_cluster_secret();
}

KeyKeeper::KeyKeeper(Environment& environment, Doors& doors, Life& life, ClusterMember& member,
                     Keyring& keyring, Audit audit)
    : environment_(environment),
      life_(life),
      member_(member),
      keyring_(keyring),
      audit_(std::move(audit)),
      questions_(environment.clock, doors, life, member),
      members_(ring().members) {}

Status KeyKeeper::start(const std::string& ca_keys, const TokenSecret& founders_token) {
  const RingSecurity& security = ring().security;
  Status status;
  if (!security.authorities.empty()) status = keyring_.use_authorities(security.authority_certificates());
  if (status.ok() && !ca_keys.empty()) status = keyring_.import_keys(ca_keys);
  if (status.ok() && security.find_join_token(founders_token.id) != nullptr)
    status = keyring_.keep_join_token(join_token_text({keyring_.certificate().root, founders_token}));
  // A file that the operator has copied here from the founder is removed in the same way.
  if (const Result<JoinSecret> kept = join_token_from(keyring_.kept_join_token()); kept.ok())
    kept_token_id_ = kept->token.id;
  return status;
}

void KeyKeeper::on_ring() {
  for (const Member& before : std::exchange(members_, ring().members)) {
    const Member* now = ring().find_member(before.node);
    if (before.lost || (now != nullptr && now->disk == before.disk && !now->lost)) continue;
    audit_({.who = "the cluster", .action = "remove-member", .target = before.name, .outcome = "ok"});
  }
  follows_ring_ = ring().security.authorities.empty();
  looks_at_ = {};
  members_up_ = 0;
}

void KeyKeeper::on_tick(Time now) {
  if (now < looks_at_ || !ring().security.is_on()) return;
  looks_at_ = now + kKeysLookPause;
  if (!follows_ring_) {
    const Status status = keyring_.use_authorities(ring().security.authority_certificates());
    follows_ring_ = status.ok();
    report(status);
  }
  if (follows_ring_ && !fetching_ && shares_ca_keys(ring()) && !has_all_ca_keys(keyring_, ring().security))
    fetch_ca_keys(now);
  remove_void_join_token();
  record_renewal(now);
}

void KeyKeeper::report(const Status& status) {
  if (std::exchange(reported_, status.message()) != status.message() && !status.ok())
    environment_.log.error("node", cat("the TLS files can't be updated: ", status.message()));
}

// The members are asked in turn, because only some may have a new key yet. The pause after each round
// doubles, because nobody has the key if its only holder was lost. A member that returns may be that holder.
void KeyKeeper::fetch_ca_keys(Time now) {
  const std::vector<Member>& members = ring().members;
  const std::ptrdiff_t up = std::count_if(members.begin(), members.end(), [this](const Member& one) {
    return one.node == member_.self() || member_.is_up(one.node);
  });
  if (up > std::exchange(members_up_, up)) {
    fetches_at_ = {};
    round_pause_ = {};
  }
  if (now < fetches_at_) return;
  for (size_t tried = 0; tried < members.size(); ++tried) {
    const Member& other = members[next_asked_++ % members.size()];
    if (next_asked_ % members.size() == 0) {
      fetches_at_ = now + round_pause_;
      round_pause_ = std::clamp(2 * round_pause_, kKeysLookPause, kKeysRoundPauseMax);
    }
    if (other.node == member_.self() || !member_.is_up(other.node)) continue;
    fetching_ = true;
    return questions_.ask(other, SecurityAction::kCaKeys, kKeysAnswerWithin,
                          [this](const Result<SecurityReport>& answer) {
                            fetching_ = false;
                            if (answer.ok() && !answer->pem.empty())
                              report(keyring_.import_keys(answer->pem));
                          });
  }
}

void KeyKeeper::remove_void_join_token() {
  if (kept_token_id_ == 0) return;
  const JoinToken* token = ring().security.find_join_token(kept_token_id_);
  if (token != nullptr && !token->has_expired(member_.cluster_time().confirmed_ms())) return;
  // The file may hold another token by now.
  const Result<JoinSecret> kept = join_token_from(keyring_.kept_join_token());
  if (kept.ok() && kept->token.id == kept_token_id_) report(keyring_.keep_join_token({}));
  kept_token_id_ = 0;
}

// If this member is removed, its name must not come back with the certificate that it has now. A drafted plan
// is waited for, because any new epoch would make its commit fail.
void KeyKeeper::record_renewal(Time now) {
  if (ring().security.domain.empty() || ring().plan || now < renews_at_) return;
  const Member* self = ring().find_member(member_.self());
  const NodeKey* key = self == nullptr ? nullptr : ring().security.find_key(self->disk);
  const uint64_t start_ms = keyring_.certificate().starts_at_ms;
  if (key == nullptr || start_ms <= key->latest_start_ms || !member_.lacking_voters().empty()) return;
  renews_at_ = now + kRenewalRecordedWithin;
  member_.change_ring(renewed_certificate(key->disk, start_ms), renews_at_, [](const Status&) {});
}

}  // namespace ringkv
