#include "replication/watch/group/group_view.h"

#include <algorithm>

#include "base/plants.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr size_t kGetsOfViewMax = 64;
// A listing can name deleted keys too.
constexpr size_t kKeysOfRoundMax = 5 * GroupView::kKeysMax;
constexpr Duration kRoundEvery = std::chrono::milliseconds(100);
constexpr Duration kComparisonEvery = std::chrono::seconds(1);
constexpr Duration kPauseAfterFailedRound = std::chrono::milliseconds(250);
constexpr Duration kPauseAfterReset = std::chrono::seconds(5);

}  // namespace

void GroupView::on_named(std::string_view key) {
  if (!key.starts_with(listing_.scan().prefix)) return;
  if (planted(Plant::kMirrorDropsNotice) && round_) return;
  if (named_.size() >= kKeysMax) return compare();
  named_.emplace(key);
}

std::optional<GroupAnswer> GroupView::answer(const GroupCursor& cursor, Arrivals arrived) {
  if (!failure_.ok()) return GroupAnswer{{.status = failure_}};
  if (cursor.view == state_.id()) return state_.answer(cursor);
  if (planted(Plant::kMirrorSkipsComparison) && compared_at_ != Time::min()) return state_.answer(cursor);
  if ((round_ && round_->compares ? round_->began : compared_at_) <= arrived.last) compare();
  if (compared_at_ <= arrived.first) return std::nullopt;
  GroupAnswer answer = state_.answer(cursor);
  answer.is_for_arrivals_before = compared_at_;
  return answer;
}

Time GroupView::due_at() const {
  if (round_) return Time::max();
  if (!named_.empty()) return next_round_at_;
  return std::max(next_round_at_,
                  std::min(next_expiry_at_, wants_comparison_ ? next_comparison_at_ : Time::max()));
}

bool GroupView::begin_round(Moment moment) {
  Round& round = round_.emplace(Round{.began = moment.now, .to_get = std::exchange(named_, {})});
  next_round_at_ = moment.now + kRoundEvery;
  for (std::string& key : state_.expired_by(moment.wall_now / 1000)) round.to_get.insert(std::move(key));
  if (!wants_comparison_ || moment.now < next_comparison_at_) return false;
  wants_comparison_ = false;
  next_comparison_at_ = moment.now + kComparisonEvery;
  ++comparisons_;
  round.compares = true;
  round.position.emplace();
  return true;
}

std::optional<ClientRequest::Body> GroupView::next_read() {
  Round& round = *round_;
  const bool has_next = round.position ? reads_ == 0 : !round.to_get.empty() && reads_ < kGetsOfViewMax;
  if (!has_next || !round.failure.ok()) return std::nullopt;
  ++reads_;
  if (round.position) return listing_.read(*round.position);
  return ClientGet{.bucket = listing_.scan().bucket,
                   .key = std::move(round.to_get.extract(round.to_get.begin()).value()),
                   .is_for_watch = true,
                   .scope = listing_.scan().scope};
}

void GroupView::on_read(const std::string& key, ClientReply&& reply) {
  --reads_;
  if (Status status = status_of_watch_read(reply); !status.ok()) {
    round_->failure = std::move(status);
    if (!key.empty()) round_->to_get.insert(key);
  } else if (key.empty()) {
    on_listed(std::get<ScanPage>(reply.body));
  } else {
    state_.set(key, std::get<WatchResult>(std::move(reply.body)));
  }
}

// The listing only chooses what to get, because it can show a write that never takes effect.
void GroupView::on_listed(const ScanPage& page) {
  Round& round = *round_;
  for (const ScanEntry& entry : page.entries) {
    round.live_keys += entry.values.size();
    if (planted(Plant::kMirrorTrustsListing) && entry.values.empty()) {
      state_.set(entry.key, {});
      continue;
    }
    if (!state_.confirm(entry, comparisons_)) round.to_get.insert(entry.key);
  }
  round.position = page.after;
  if (!page.after.empty()) return;
  round.position.reset();
  for (std::string& key : state_.missing_from(comparisons_)) round.to_get.insert(std::move(key));
}

// After a failed comparison, only another comparison shows that the view is current.
void GroupView::end_round(Moment moment) {
  Round round = *std::exchange(round_, std::nullopt);
  if (!planted(Plant::kMirrorIgnoresExpiry))
    next_expiry_at_ = time_of_expiry(state_.first_expiry_ms(), moment);
  failure_ = round.failure;
  if (failure_.ok()) {
    if (round.compares) compared_at_ = round.began;
    return;
  }
  named_.merge(round.to_get);
  wants_comparison_ = wants_comparison_ || round.compares;
  next_round_at_ =
      std::max(moment.now + kPauseAfterFailedRound, round.compares ? next_comparison_at_ : Time::min());
}

void GroupView::reset(uint64_t id, const Status& why, Time now) {
  *this = GroupView(listing_, id);
  failure_ = why;
  if (!why.ok()) next_round_at_ = now + kPauseAfterReset;
}

// The keys that a round has yet to get may be deleted ones.
Status GroupView::check_size() const {
  const size_t pending = round_->to_get.size() + reads_;
  const bool has_too_many =
      state_.size() > kKeysMax + pending || round_->live_keys > kKeysMax || pending > kKeysOfRoundMax;
  if (!has_too_many && state_.bytes() <= kBytesMax) return {};
  return too_large(cat("prefix ", display_key(listing_.scan().prefix), " has more than ",
                       has_too_many ? cat(kKeysMax, " keys") : human_bytes(kBytesMax),
                       ", which is the limit of a watch or mirror: use a longer prefix, or delete keys"));
}

}  // namespace ringkv
