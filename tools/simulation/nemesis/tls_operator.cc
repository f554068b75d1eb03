#include "tools/simulation/nemesis/tls_operator.h"

#include <chrono>
#include <utility>
#include <variant>

#include "base/text.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kTlsLookPause = std::chrono::milliseconds(200);
constexpr Duration kTlsAskPause = std::chrono::seconds(2);
constexpr Duration kBetweenRotationsMax = std::chrono::seconds(60);
constexpr uint64_t kJoinTokenTtlMs = uint64_t{30} * 24 * 3600 * 1000;

}  // namespace

bool believes(const RingDescription& held, const Member& speaker, const RingDescription& newest) {
  return !newest.security.is_on() || held.security.find_key(speaker.disk) != nullptr;
}

TlsOperator::TlsOperator(World& world, TlsUse use, uint64_t seed)
    : world_(world),
      use_(use),
      random_(seed),
      pki_("ring.example", random_.next()),
      founder_has_key_(use != TlsUse::kEnabledLater) {
  if (use != TlsUse::kSecret) return;
  const SimulatedSecretFolder& folder = secret_.emplace(world, random_.next()).folder();
  credentials_ = {folder.ca_pem(), folder.admin_token()};
  founded_ = true;
}

void TlsOperator::equip(SimulatedNode::Settings& settings) {
  settings.tls = !settings.bootstrap || founder_has_key_;
  settings.pki = use_ == TlsUse::kPki ? &pki_ : nullptr;
  if (secret_) settings.cluster_secret = secret_->folder().secret();
  settings.join_token = [this] { return join_token_.token; };
}

const SimulatedCredentials* TlsOperator::credentials() const {
  return use_ == TlsUse::kEnabledLater ? nullptr : &credentials_;
}

void TlsOperator::start(Machines nodes) {
  nodes_ = std::move(nodes);
  look();
}

void TlsOperator::change_within(Duration duration) {
  if (use_ == TlsUse::kPki || (use_ == TlsUse::kOwnCa && random_.one_in(2))) return;
  change_at_ = world_.events.now() + Duration(random_.below(static_cast<uint64_t>(duration.count()) + 1));
}

void TlsOperator::look() {
  world_.events.after(kTlsLookPause, [this] { look(); });
  if (!founded_) tend_founder();
  if (secret_) secret_->hand_out(nodes_);
  SimulatedNode* at = best_informed();
  if (at == nullptr) return;
  for (const Authority& authority : at->life()->ring().description().security.authorities)
    trust(authority.certificate);
  if (world_.events.now() < asks_again_at_) return;
  asks_again_at_ = world_.events.now() + kTlsAskPause;
  act(*at);
}

// A founder with a key would require TLS at once, so that of a plain cluster gets its key by a restart.
void TlsOperator::tend_founder() {
  SimulatedNode& founder = *nodes_.front();
  if (!founder.running()) return founder.start();
  if (!founder.serving()) return;
  if (std::exchange(founder_has_key_, true)) {
    founded_ = use_ == TlsUse::kEnabledLater || (!credentials_.token.empty() && !join_token_.token.empty());
    return;
  }
  founder.kill();
  founder.set_tls(true);
}

SimulatedNode* TlsOperator::best_informed() {
  Machines best;
  for (SimulatedNode* node : nodes_) {
    if (!node->serving() || node->frozen()) continue;
    const uint64_t epoch = node->life()->ring().epoch();
    if (!best.empty() && epoch > best.front()->life()->ring().epoch()) best.clear();
    if (best.empty() || epoch == best.front()->life()->ring().epoch()) best.push_back(node);
  }
  return best.empty() ? nullptr : best[random_.below(best.size())];
}

void TlsOperator::act(SimulatedNode& at) {
  const RingDescription& ring = at.life()->ring().description();
  if (ring.security.is_on() && !secret_ && needs_join_token(ring)) return make_join_token(at);
  if (ring.security.mode == TlsMode::kRequired && credentials_.token.empty()) return make_api_token(at);
  if (world_.events.now() >= change_at_) change(at);
}

// Asks again and again, because a change is refused while a member is down.
void TlsOperator::change(SimulatedNode& at) {
  if (secret_) {
    if (secret_->rotate(at)) change_within(kBetweenRotationsMax);
    return;
  }
  const RingSecurity& security = at.life()->ring().description().security;
  if (!security.is_on()) return at.ask(ClientSecurity{SecurityAction::kEnableTls}, "enables TLS");
  if (security.authorities.size() > 1) {
    rotation_seen_ = true;
    return at.ask(ClientSecurity{SecurityAction::kFinishRotation}, "finishes the rotation of the CA");
  }
  if (!rotation_seen_) at.ask(ClientSecurity{SecurityAction::kRotateCa}, "rotates the CA");
}

bool TlsOperator::needs_join_token(const RingDescription& ring) const {
  if (ring.epoch < join_token_epoch_) return false;
  const JoinToken* listed = ring.security.find_join_token(join_token_.id);
  return listed == nullptr || listed->has_expired(SimulatedClock::true_now(world_) / 1000);
}

void TlsOperator::make_join_token(SimulatedNode& at) {
  const ClientSecurity request{.action = SecurityAction::kCreateJoinToken, .ttl_ms = kJoinTokenTtlMs};
  at.submit(request, "makes a join token", [this, &at](const ClientReply& reply) {
    const auto* report = get_body_if<SecurityReport>(&reply.body);
    if (!reply.status.ok() || report == nullptr) return;
    join_token_ = report->join_tokens.at(0);
    join_token_epoch_ = at.epoch();
  });
}

// Each try has a name of its own, because the answer to an earlier one may have been lost.
void TlsOperator::make_api_token(SimulatedNode& at) {
  const ClientSecurity request{
      .action = SecurityAction::kCreateToken, .name = cat("load-", ++api_tokens_asked_), .roles = {"admin"}};
  at.submit(request, "makes an API token", [this](const ClientReply& reply) {
    const auto* report = get_body_if<SecurityReport>(&reply.body);
    if (!reply.status.ok() || report == nullptr || !report->new_token) return;
    credentials_.token = report->new_token->token;
    trust(report->new_token->ca_pem);
  });
}

void TlsOperator::trust(const std::string& certificates) {
  if (!credentials_.ca_pem.contains(certificates)) credentials_.ca_pem += certificates;
}

}  // namespace ringkv::simulation
