#include "node/membership/joiner.h"

#include <algorithm>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

constexpr Duration kAnswerWithin = std::chrono::seconds(10);
constexpr Duration kShortestWaitForAnswer = std::chrono::seconds(2);
constexpr Duration kPause = std::chrono::milliseconds(200);
constexpr Duration kWaitingPause = std::chrono::seconds(1);
constexpr Duration kWaitingSaidEvery = std::chrono::minutes(1);
// A node keeps its place in a member's queue by asking that member again. It moves on after this many
// answers, because that member may be cut off.
constexpr uint32_t kWaitsAtOneSeed = 10;

bool is_final(const Status& status) {
  return status.ok() || status.code() == StatusCode::kForbidden ||
         status.code() == StatusCode::kInvalidArgument;
}

// The message of such a failure begins with the address. Any other failure is the seed's own answer.
bool is_connection_failure(const Status& failure) {
  return failure.reason() == StatusReason::kConnectionFailed;
}

// Several seeds in a row may be silent, for example those of a dead site. Once one has failed, the seeds
// share the rest of the patience, so that the last one is asked too.
Duration wait_for_answer(const Joiner::Settings& settings, const std::map<Address, Status>& failures) {
  const auto has_failed = [](const auto& seed) { return is_connection_failure(seed.second); };
  if (std::none_of(failures.begin(), failures.end(), has_failed)) return kAnswerWithin;
  const Duration share = (settings.patience - kAnswerWithin) / static_cast<int64_t>(settings.seeds.size());
  return std::clamp(share, kShortestWaitForAnswer, kAnswerWithin);
}

std::string seed_failure_text(const Address& seed, const std::string& name, const Status& failure) {
  if (is_connection_failure(failure)) return failure.message();
  return cat(seed, " is up but can't admit ", name, ": ", failure.message());
}

}  // namespace

Joiner::Joiner(PeerLinks& links, Log& log, Settings settings, Done done)
    : links_(links), log_(log), settings_(std::move(settings)), done_(std::move(done)) {}

Joiner::~Joiner() { *alive_ = false; }

void Joiner::start(Time now) {
  until_ = now + settings_.patience;
  ask_next(now);
}

void Joiner::ask_next(Time now) {
  const size_t seed = next_seed_;
  next_seed_ = (next_seed_ + 1) % settings_.seeds.size();
  asking_ = true;
  asked_greeter_ = false;
  const Duration left = std::max(until_ - now, Duration(1));
  links_.join(settings_.seeds[seed], settings_.request, std::min(left, wait_for_answer(settings_, failures_)),
              [this, alive = alive_, seed](JoinAnswer answer) {
                if (*alive) on_answer(seed, std::move(answer));
              });
}

void Joiner::on_greeted(const Address& member) {
  greeted_ = true;
  greeter_ = member;
}

// A greeting proves nothing, so only a ring counts as an answer. The seeds have the last word on a refusal.
void Joiner::ask_greeter() {
  asking_ = true;
  asked_greeter_ = true;
  links_.join(std::exchange(greeter_, {}), settings_.request, kAnswerWithin,
              [this, alive = alive_](JoinAnswer answer) {
                if (!*alive) return;
                asking_ = false;
                if (done_ && answer.status.ok()) std::exchange(done_, nullptr)(std::move(answer));
              });
}

void Joiner::on_answer(size_t seed_index, JoinAnswer answer) {
  const Address& seed = settings_.seeds[seed_index];
  asking_ = false;
  if (!done_) return;
  if (is_final(answer.status)) {
    if (!answer.status.ok())
      answer.status = answer.status.with_message(cat(seed, " refuses: ", answer.status.message()));
    return std::exchange(done_, nullptr)(std::move(answer));
  }
  ask_at_ = Time();  // from the next tick on
  if (answer.not_yet) {
    heard_ = true;
    if (++waits_heard_ % kWaitsAtOneSeed != 0) next_seed_ = seed_index;
    if (waits_for_ != answer.status.message()) waits_said_at_ = Time();
    waits_for_ = answer.status.message();
    return;
  }
  Status& known = failures_[seed];
  if (known.message() != answer.status.message()) {
    log_.info("node",
              cat("not joined yet: ", seed_failure_text(seed, settings_.request.name, answer.status)));
    known = answer.status;
  }
}

void Joiner::on_heard(Time now) {
  heard_ = false;
  ask_at_ = now + kWaitingPause;
  until_ = ask_at_ + settings_.patience;  // No member can answer during the pause.
  if (waits_said_at_ != Time() && now < waits_said_at_ + kWaitingSaidEvery) return;
  waits_said_at_ = now;
  log_.info("node", cat(settings_.request.name, " waits to join: ", waits_for_));
}

void Joiner::on_tick(Time now) {
  if (!done_) return;
  if (heard_) on_heard(now);
  if (std::exchange(greeted_, false)) until_ = std::max(until_, now + settings_.patience);
  if (now >= until_) {
    JoinAnswer answer;
    answer.status = nobody_answered();
    return std::exchange(done_, nullptr)(std::move(answer));
  }
  if (asking_) return;
  if (!greeter_.empty() && !asked_greeter_) return ask_greeter();
  if (ask_at_ == Time()) {
    // The next seed at once, a pause before the first is asked again.
    ask_at_ = next_seed_ == 0 ? now + kPause : now;
  }
  if (now < ask_at_) return;
  ask_next(now);
}

Status Joiner::nobody_answered() const {
  const std::string& name = settings_.request.name;
  std::string reasons;
  bool any_answered = false;
  for (const Address& seed : settings_.seeds) {
    const auto known = failures_.find(seed);
    const Status failure =
        known != failures_.end()
            ? known->second
            : unavailable(seed + ": no answer").with_reason(StatusReason::kConnectionFailed);
    any_answered = any_answered || !is_connection_failure(failure);
    reasons += cat(reasons.empty() ? "" : "; ", seed_failure_text(seed, name, failure));
  }
  return unavailable(
      cat(name, " could not join the cluster in time: ", reasons,
          any_answered ? "" : ". Check that --join lists the peer addresses of running members"));
}

}  // namespace ringkv
