#include "ports/slow/slow_log.h"

#include <algorithm>
#include <utility>

#include "base/requests/admin_requests.h"
#include "base/security/redaction.h"

namespace ringkv {
namespace {

// It assigns field by field, so that the strings keep their memory.
void copy_finished(const FinishedRequest& from, SlowRequest& to) {
  const auto micros = [](Duration time) { return static_cast<uint64_t>(std::max(time, Duration()).count()); };
  to.port = "embedded";
  for (const Listener& listener : {kClientListener, kHttpListener, kRespListener}) {
    if (listener.id == from.door) to.port = listener.name;
  }
  to.client = from.party;
  to.token = from.token == 0 ? std::string_view() : from.token_name;
  to.address = from.address;
  to.operation = from.operation;
  to.bucket = from.bucket.substr(0, FinishedRequest::kNameBytesMax);
  to.key = from.key.substr(0, FinishedRequest::kNameBytesMax);
  to.bytes = from.bytes;
  to.code = name_of(from.code);
  to.failed = counts_as_failed(from.code);
  to.total_us = micros(from.total);
  to.queue_us = micros(from.timing.queue);
  to.forward_us = micros(from.timing.forward);
  to.read_us = micros(from.timing.read);
  to.write_us = micros(from.timing.write);
  to.last_owner = from.last_owner;
  to.reason = to.failed ? from.reason.substr(0, FinishedRequest::kReasonBytesMax) : std::string_view();
}

// A reason may quote a key of another bucket than the request's, or a part of a value.
std::string shown_reason(std::string reason, bool may_read_all) {
  const bool is_cut = reason.size() == FinishedRequest::kReasonBytesMax;
  if (!may_read_all) {
    // The cut may lie within quotes.
    if (is_cut && reason.contains('\'')) reason += '\'';
    reason = without_quoted_text(std::move(reason));
  }
  return without_tokens(std::move(reason)) + (is_cut ? "..." : "");
}

}  // namespace

void SlowLog::add(const FinishedRequest& request) {
  const Time now = clock_.now();
  counts_.add(request, now);
  Entries room = make_room(now);
  Entry& entry = room.front();
  entry.added_at = now;
  entry.token = request.token;
  entry.request.id = next_id_++;
  entry.request.time_ms = clock_.wall_now() / 1000;
  copy_finished(request, entry.request);
  // A party's failures count as a party of their own. A flood ends with slow successes, which would otherwise
  // displace all of its failures.
  Entries& of_party = by_party_[(entry.request.failed ? '-' : '+') + entry.request.client];
  of_party.splice(of_party.end(), room);
}

SlowLog::Entries SlowLog::make_room(Time now) {
  if (entries_ < kEntriesMax) {
    ++entries_;
    return Entries(1);
  }
  const auto loser = std::ranges::max_element(by_party_, {}, [this, now](const auto& party) {
    const Entry& oldest = party.second.front();
    return std::pair(now >= oldest.added_at + SlowCounts::kSpan ? kEntriesMax : party.second.size(),
                     next_id_ - oldest.request.id);
  });
  Entries room;
  room.splice(room.end(), loser->second, loser->second.begin());
  if (loser->second.empty()) by_party_.erase(loser);
  return room;
}

SlowReport SlowLog::report(const ClientSlowRequests& question) const {
  SlowReport report;
  std::map<uint64_t, const SlowRequest*, std::greater<>> newest_first;
  for (const auto& [party, entries] : by_party_) {
    for (const Entry& entry : entries) {
      if (!question.token || *question.token == entry.token) newest_first[entry.request.id] = &entry.request;
    }
  }
  report.requests.reserve(newest_first.size());
  for (const auto& [id, request] : newest_first) {
    SlowRequest& shown = report.requests.emplace_back(*request);
    shown.key_hidden = !question.all_keys && std::ranges::count(question.readable_buckets, shown.bucket) == 0;
    if (shown.key_hidden) shown.key.clear();
    shown.reason = shown_reason(std::move(shown.reason), question.all_keys);
  }
  if (!question.token) counts_.fill(report);
  return report;
}

void SlowLog::clear() {
  by_party_.clear();
  entries_ = 0;
}

void narrow_to_visible(const Principal& principal, ClientSlowRequests& question) {
  if (principal.has(Role::kAdmin)) return;
  if (!principal.has(Role::kMonitor)) question.token = principal.token;
  // No bucket can have this name, so only a role for all buckets matches it.
  question.all_keys = principal.has(Role::kRead, "*");
  question.readable_buckets.clear();
  for (const Grant& grant : principal.grants) {
    if (grant.bucket && principal.has(Role::kRead, *grant.bucket))
      question.readable_buckets.push_back(*grant.bucket);
  }
}

}  // namespace ringkv
