#include "ports/slow/client_warnings.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/limits.h"
#include "base/text.h"
#include "ringkv/update.h"

namespace ringkv {
namespace {

constexpr size_t kCauseBytesOfKind = 48;  // The rest of a cause may have numbers.

std::string in_bucket(const std::optional<std::string>& bucket) {
  if (!bucket) return "";
  return bucket->empty() ? " in the default bucket" : cat(" in bucket ", escaped(*bucket));
}

}  // namespace

// A flood of new kinds replaces the rarest one, so it can't hide the frequent ones.
ClientWarnings::Kind& ClientWarnings::count(const std::string& name, Refusal refusal) {
  const Time now = clock_.now();
  if (kinds_.size() == kKindsMax && !kinds_.contains(name)) {
    kinds_.erase(std::ranges::min_element(
        kinds_, {}, [](const auto& kind) { return std::pair(kind.second.count, kind.second.last_at); }));
  }
  Kind& kind = kinds_[name];
  if (kind.count++ == 0) kind.first_at = kind.may_log_at = now;
  kind.last_at = now;
  kind.latest = std::move(refusal);
  return kind;
}

void ClientWarnings::on_refused(Refusal refusal) {
  const std::string name =
      cat(refusal.command, refusal.command == kUnnamedCommand ? refusal.subject : "", "\n",
          refusal.bucket.value_or("?"), "\n", refusal.cause.substr(0, kCauseBytesOfKind));
  count(name, std::move(refusal));
}

// A bucket has one such warning, which is about the fullest key that was written lately.
void ClientWarnings::on_nearly_full(std::string_view bucket, std::string_view key, uint32_t percent) {
  const std::string name = cat("\n", bucket);
  const std::string subject = display_key(key);
  const auto known = kinds_.find(name);
  const bool is_recent =
      known != kinds_.end() && clock_.now() < known->second.last_at + std::chrono::minutes(1);
  if (is_recent && known->second.latest.subject != subject && known->second.percent > percent) return;
  const bool is_news = known == kinds_.end() || known->second.percent != percent;
  Kind& kind = count(name, {.command = "", .cause = "", .bucket = std::string(bucket), .subject = subject});
  kind.percent = percent;
  if (!is_news && kind.logged_count + 1 == kind.count) kind.logged_count = kind.count;
}

void ClientWarnings::on_tick(Time now) {
  if (kinds_.empty() || now < looks_at_) return;
  looks_at_ = now + std::chrono::seconds(1);
  if (now >= minute_ends_at_) {
    minute_ends_at_ = now + std::chrono::minutes(1);
    lines_in_minute_ = 0;
  }
  // The kinds that have waited longest for a line come first.
  std::multimap<Time, Kind*> due;
  for (auto& [name, kind] : kinds_) {
    if (kind.count > kind.logged_count && now >= kind.may_log_at) due.emplace(kind.may_log_at, &kind);
  }
  for (const auto& [since, kind] : due) {
    if (lines_in_minute_ == kLinesEachMinuteMax) break;
    ++lines_in_minute_;
    kind->logged_count = kind->count;
    kind->may_log_at = now + std::chrono::minutes(1);
    log_.warning(kClientWarningsSource, sentence_of(*kind, "this node", /*shows_subject=*/true));
  }
  std::erase_if(kinds_, [now](const auto& kind) { return now >= kind.second.last_at + kSpan; });
}

std::vector<std::string> ClientWarnings::lines(std::string_view node, bool shows_subjects) const {
  std::multimap<uint64_t, std::string, std::greater<>> by_count;
  for (const auto& [name, kind] : kinds_)
    by_count.emplace(kind.count, sentence_of(kind, node, shows_subjects));
  std::vector<std::string> lines;
  lines.reserve(by_count.size());
  for (auto& [count, line] : by_count) lines.push_back(std::move(line));
  return lines;
}

std::string ClientWarnings::sentence_of(const Kind& kind, std::string_view node, bool shows_subject) const {
  const Refusal& latest = kind.latest;
  std::string subject;
  if (!latest.subject.empty())
    subject = cat(" (", shows_subject ? latest.subject : "its log has the name", ")");
  if (latest.command.empty()) {
    return cat(node, " has lately written a hash or set", in_bucket(latest.bucket), subject, " at ",
               kind.percent, "% of the limit of ", kValueEntriesMax, " entries or ",
               human_bytes(kValueEntriesBytesMax),
               ", beyond which writes fail; remove entries, or split the key");
  }
  const auto minutes = std::chrono::floor<std::chrono::minutes>(clock_.now() - kind.first_at).count() + 1;
  return cat(node, " has refused ", latest.command, subject, in_bucket(latest.bucket), " ",
             kind.count == 1 ? "once" : cat(kind.count, " times"), " in the last ",
             minutes == 1 ? "minute" : cat(minutes, " minutes"),
             latest.client.empty() ? "" : cat(", last for the Redis client ", escaped(latest.client)), ": ",
             latest.cause);
}

}  // namespace ringkv
