#include "node/membership/founder.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr Duration kSeedAnswersWithin = std::chrono::seconds(1);
constexpr Duration kSurveyPause = std::chrono::milliseconds(100);
constexpr Duration kNewReasonReportedAfter = std::chrono::seconds(2);
constexpr Duration kSameReasonReportedAfter = std::chrono::seconds(30);
// After a longer gap between ticks, greetings may still be unread.
constexpr Duration kFounderHeldUp = std::chrono::seconds(1);

// Returns a refusal if there is one, because only members refuse. Otherwise returns the first failure, or OK.
Status main_seed_failure(const std::vector<SeedAnswer>& answers) {
  Status first;
  for (const SeedAnswer& seed : answers) {
    const Status& why = seed.welcome.status();
    if (why.code() == StatusCode::kForbidden)
      return forbidden(cat(seed.address, " refuses: ", why.message()));
    if (first.ok()) first = why;
  }
  return first;
}

}  // namespace

std::string claim_text(const PeerHello& claim) {
  return cat(escaped(claim.name), " at ", escaped(claim.peer_address), " belongs to cluster ",
             hex(claim.cluster.value), " and expects its member",
             claim.to_name.empty() ? "" : " " + escaped(claim.to_name), " at this address");
}

bool claims_this_address(const PeerHello& hello, ClusterId own) {
  if (planted(Plant::kFoundOverMember)) return false;
  return hello.cluster && hello.cluster != own && hello.to;
}

bool greets_as_member(const PeerHello& hello, const std::string& name) {
  if (planted(Plant::kForgetGreeting)) return false;
  return claims_this_address(hello, ClusterId()) && hello.to_name == name;
}

Status second_cluster_error(const PeerHello& claim, const std::string& own_name, bool has_founded) {
  return forbidden(cat(
      own_name,
      has_founded ? " has founded a second cluster and stops serving: "
                  : " does not found a second cluster: ",
      claim_text(claim), ". To rejoin that cluster, ",
      has_founded ? "move the data directory away (it holds the writes that this node has acknowledged) and "
                  : "",
      "start this node with --join ", escaped(claim.peer_address), " instead of --bootstrap",
      claim.to_name.empty() || claim.to_name == own_name ? "" : ", and with --name " + escaped(claim.to_name),
      ". To run a separate cluster, use another peer address or stop the nodes of the old one"));
}

Founder::Founder(PeerLinks& links, Log& log, Settings settings, Time now, Done done)
    : links_(links),
      log_(log),
      settings_(std::move(settings)),
      started_at_(now),
      done_(std::move(done)),
      listens_until_(now + settings_.rules.listen_for),
      ticked_at_(now),
      reported_at_(now) {
  if (was_member_)
    claim_ = "the file DISPUTED in its data directory names a cluster that expects it as a member";
  if (settings_.rules.nodes_expected > 0 || is_listening(now)) log_.info("node", why_waiting());
}

std::string Founder::why_waiting() const {
  const std::string& name = settings_.self.name;
  if (settings_.rules.nodes_expected == 0)
    return cat(name, " first listens for members of an existing cluster (--bootstrap-wait)");
  if (!claim_.empty()) return cat(name, " does not found a cluster: ", claim_, advice_on_claim());
  if (choice_.reason.empty()) return cat(name, " looks for a cluster at the addresses in --join");
  return cat(name, " waits to found or join a cluster: ", choice_.reason);
}

std::string Founder::advice_on_claim() const {
  if (!seed_failure_) return "";
  const std::string failure = escaped(seed_failure_->message());
  if (seed_failure_->code() == StatusCode::kForbidden) return cat(". It can't join, because ", failure);
  return cat(
      ". No address in --join answers as a member", failure.empty() ? "" : cat(" (", failure, ")"),
      ". To rejoin, make sure that --join lists a running member. To found a new cluster on purpose, stop "
      "all members of the old one",
      was_member_
          ? ", delete the file DISPUTED in the data directory of each waiting node, and restart those nodes"
          : "");
}

Result<PeerWelcome> Founder::on_hello(const PeerHello& hello, Time now) {
  if (claims_this_address(hello, settings_.self.cluster)) {
    if (settings_.rules.nodes_expected == 0) {
      refusal_ = second_cluster_error(hello, settings_.self.name, static_cast<bool>(settings_.self.cluster));
    } else {
      // The address may have been reused, so the node joins only through the addresses that it was given.
      claim_ = claim_text(hello);
      was_member_ = was_member_ || greets_as_member(hello, settings_.self.name);
      listens_until_ = now + settings_.rules.listen_for;
    }
  }
  // With --bootstrap the node must not pass for an empty one: it is about to have a cluster.
  if (hello.channel != PeerChannel::kIdentify || hello.to || settings_.rules.nodes_expected == 0)
    return unavailable(why_waiting());
  PeerWelcome welcome = settings_.self;
  // A node whose address may be a member's must not help another node to found a cluster either.
  if (may_found(now)) welcome.founder = choice_.founder;
  return welcome;
}

void Founder::on_tick(Time now) {
  if (now - std::exchange(ticked_at_, now) > kFounderHeldUp)
    listens_until_ = std::max(listens_until_, now + std::min(kFounderHeldUp, settings_.rules.listen_for));
  if (!refusal_.ok()) return finish(refusal_);
  if (settings_.rules.nodes_expected == 0) {
    if (!is_listening(now)) finish(Address());
    return;
  }
  if (may_found(now)) claim_.clear();
  if (asking_ && answers_.size() == settings_.seeds.size()) {
    take_answers(now);
    if (choice_.action == FounderChoice::Action::kJoin) return finish(choice_.member);
    if (choice_.action == FounderChoice::Action::kFound && may_found(now)) return finish(Address());
  }
  if (settings_.rules.timeout != Duration() && now >= started_at_ + settings_.rules.timeout)
    return finish(unavailable(cat("--bootstrap-timeout has passed, and ", why_waiting())));
  report_waiting(now);
  if (!asking_ && now >= asks_at_) ask_seeds();
}

void Founder::ask_seeds() {
  asking_ = true;
  for (const Address& seed : settings_.seeds) {
    links_.identify(seed, {}, kSeedAnswersWithin, [this, alive = alive_, seed](Result<PeerWelcome> welcome) {
      if (*alive) answers_.push_back({seed, std::move(welcome)});
    });
  }
}

void Founder::take_answers(Time now) {
  // The same answers must give the same text in the log.
  std::sort(answers_.begin(), answers_.end(),
            [](const SeedAnswer& one, const SeedAnswer& other) { return one.address < other.address; });
  seed_failure_ = main_seed_failure(answers_);
  choice_ = choose_founder(settings_.self.node, settings_.rules.nodes_expected, std::exchange(answers_, {}));
  asking_ = false;
  asks_at_ = now + kSurveyPause;
}

void Founder::report_waiting(Time now) {
  if (now < reported_at_ + kNewReasonReportedAfter) return;
  std::string why = why_waiting();
  if (why == reported_ && now < reported_at_ + kSameReasonReportedAfter) return;
  claim_.empty() ? log_.info("node", why) : log_.warning("node", why);
  reported_ = std::move(why);
  reported_at_ = now;
}

void Founder::finish(Result<Address> outcome) { std::exchange(done_, nullptr)(std::move(outcome)); }

}  // namespace ringkv
