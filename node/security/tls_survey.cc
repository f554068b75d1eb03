#include "node/security/tls_survey.h"

#include <algorithm>
#include <memory>
#include <utility>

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
  report.has_ca_keys = !ring.security.authorities.empty() && has_all_ca_keys(*keyring_, ring.security);
  return report;
}

void TlsSurvey::run(Time deadline, Done done) {
  struct Gathering {
    TlsStatus status;
    Done done;
    size_t awaited = 1;  // The loop below counts as one, so that an early answer does not end it.

    void count_down() {
      if (--awaited == 0) done(std::move(status));
    }
  };
  const RingDescription& ring = life_.ring().description();
  const RingSecurity& security = ring.security;
  const auto gathering = std::make_shared<Gathering>(Gathering{{.mode = std::string(name_of(security.mode)),
                                                                .domain = security.domain,
                                                                .rotating = security.authorities.size() > 1,
                                                                .warnings = security_warnings(security)},
                                                               std::move(done)});
  const Duration patience = std::clamp<Duration>((deadline - clock_.now()) / 3, Duration(1), kSurveyPatience);
  std::vector<MemberTls>& reports = gathering->status.members;
  for (const Member& other : ring.members) {
    if (other.lost) continue;
    if (other.node == member_.self()) {
      reports.push_back(own_report());
      continue;
    }
    const NodeKey* key = security.find_key(other.disk);
    reports.push_back({.name = other.name, .fingerprint = key == nullptr ? "" : key->fingerprint});
    ++gathering->awaited;
    questions_.ask(other, SecurityAction::kMemberReport, patience,
                   [gathering, place = reports.size() - 1](const Result<SecurityReport>& answer) {
                     MemberTls& report = gathering->status.members[place];
                     if (answer.ok() && answer->member && answer->member->name == report.name) {
                       report = *answer->member;
                     } else {
                       report.problem =
                           answer.ok() ? "its answer lacks the report" : answer.status().message();
                     }
                     gathering->count_down();
                   });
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
