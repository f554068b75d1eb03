#include "node/security/tls_survey.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "node/security/date_warnings.h"
#include "node/security/key_keeper.h"
#include "replication/topology/ring_access.h"

namespace ringkv {
namespace {

constexpr Duration kSurveyPatience = std::chrono::seconds(2);
constexpr Duration kKeysSpreadWithin = std::chrono::seconds(3);
constexpr Duration kSurveyRepeatedAfter = std::chrono::milliseconds(50);

}  // namespace

TlsSurvey::TlsSurvey(const Clock& clock, Doors& doors, Life& life, ClusterMember& member,
                     const Keyring* keyring, FillOpenUse fill_open_use)
    : clock_(clock),
      life_(life),
      member_(member),
      keyring_(keyring),
      fill_open_use_(std::move(fill_open_use)),
      questions_(clock, doors, life, member) {}

MemberTls TlsSurvey::own_report() const {
  const RingDescription& ring = life_.ring().description();
  MemberTls report{.name = member_.greetings().hello().name, .epoch = ring.epoch};
  fill_open_use_(report);
  if (keyring_ == nullptr) return report;
  const OwnCertificate own = keyring_->certificate();
  report.fingerprint = own.fingerprint;
  report.starts_at_ms = own.starts_at_ms;
  report.expires_at_ms = own.expires_at_ms;
  report.domain = own.domain;
  const std::vector<Authority>& authorities = ring.security.authorities;
  if (authorities.empty()) return report;
  // A secret that was pruned too early has lost the old CA for good. Its rotation must still be able to
  // finish.
  report.has_ca_keys = ring.has_cluster_secret() ? keyring_->has_key_of(authorities.back().certificate)
                                                 : has_all_ca_keys(*keyring_, ring.security);
  return report;
}

SecurityReport TlsSurvey::own_answer() const {
  TlsStatus status;
  if (keyring_ != nullptr && life_.ring().description().security.is_on()) {
    status.warnings = certificate_date_warnings(member_.greetings().hello().name, keyring_->certificate(),
                                                member_.cluster_time().now_ms());
    const RingDescription& ring = life_.ring().description();
    if (ring.has_cluster_secret() && !has_all_ca_keys(*keyring_, ring.security)) {
      status.warnings.push_back(
          member_.greetings().hello().name +
          " has a cluster secret that lacks a CA of the cluster, and could not renew its "
          "certificate from that CA: give it the present cluster.secret");
    }
  }
  return {.status = std::move(status), .member = own_report()};
}

std::vector<std::string> TlsSurvey::ring_warnings() const {
  if (keyring_ == nullptr) return {};
  const RingSecurity& security = life_.ring().description().security;
  std::vector<std::string> warnings = ca_date_warnings(security, *keyring_, member_.cluster_time().now_ms());
  for (std::string& warning : security_warnings(security)) warnings.push_back(std::move(warning));
  return warnings;
}

void TlsSurvey::run(Time deadline, Done done) {
  run_within(std::clamp<Duration>((deadline - clock_.now()) / 3, Duration(1), kSurveyPatience),
             std::move(done));
}

void TlsSurvey::run_within(Duration patience, Done done) {
  struct Gathering {
    TlsStatus status;
    Done done;
    // By the member's place, so that their order does not depend on who answers first.
    std::map<size_t, std::vector<std::string>> member_warnings = {};
    size_t awaited = 1;  // The loop below counts as one, so that an early answer does not end it.

    void take(size_t place, const Result<SecurityReport>& answer) {
      MemberTls& report = status.members[place];
      if (answer.ok() && answer->member && answer->member->name == report.name) {
        report = *answer->member;
        if (answer->status) member_warnings[place] = answer->status->warnings;
      } else {
        report.problem = answer.ok() ? "its answer lacks the report" : answer.status().message();
      }
      count_down();
    }

    void count_down() {
      if (--awaited > 0) return;
      for (const auto& [place, warnings] : member_warnings)
        status.warnings.insert(status.warnings.end(), warnings.begin(), warnings.end());
      done(std::move(status));
    }
  };
  const RingDescription& ring = life_.ring().description();
  const RingSecurity& security = ring.security;
  const auto gathering = std::make_shared<Gathering>(Gathering{{.mode = std::string(name_of(security.mode)),
                                                                .domain = security.domain,
                                                                .rotating = security.authorities.size() > 1,
                                                                .warnings = ring_warnings()},
                                                               std::move(done)});
  for (const Member& other : ring.members) {
    if (other.lost) continue;
    const NodeKey* key = security.find_key(other.disk);
    const size_t place = gathering->status.members.size();
    gathering->status.members.push_back(
        {.name = other.name, .fingerprint = key == nullptr ? "" : key->fingerprint});
    ++gathering->awaited;
    if (other.node == member_.self()) {
      gathering->take(place, own_answer());
    } else {
      questions_.ask(
          other, SecurityAction::kMemberReport, patience,
          [gathering, place](const Result<SecurityReport>& answer) { gathering->take(place, answer); });
    }
  }
  gathering->count_down();
}

void TlsSurvey::run_until_keys_have_spread(Time deadline, Done done) {
  const Time now = clock_.now();
  repeat_until(now + std::min<Duration>(kKeysSpreadWithin, (deadline - now) / 2), deadline, std::move(done));
}

void TlsSurvey::repeat_until(Time until, Time deadline, Done done) {
  run(deadline, [this, until, deadline, done = std::move(done)](TlsStatus status) {
    const bool is_spread =
        !status.domain.empty() ||
        std::all_of(status.members.begin(), status.members.end(),
                    [](const MemberTls& member) { return member.has_ca_keys || !member.problem.empty(); });
    if (is_spread || clock_.now() >= until) return done(std::move(status));
    repetitions_.push_back({clock_.now() + kSurveyRepeatedAfter,
                            [this, until, deadline, done] { repeat_until(until, deadline, done); }});
  });
}

void TlsSurvey::on_tick(Time now) {
  for (Repetition& repetition : std::exchange(repetitions_, {})) {
    if (now < repetition.at) {
      repetitions_.push_back(std::move(repetition));
    } else {
      repetition.run();
    }
  }
}

}  // namespace ringkv
