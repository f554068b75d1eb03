#include "node/membership/join_queue.h"

#include <algorithm>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

constexpr Duration kJoinRequestOpenFor = std::chrono::seconds(1);
// A joiner asks again a second after it was told to wait.
constexpr Duration kJoinerForgottenAfter = std::chrono::seconds(4);
constexpr Duration kJoinersGatherAtMost = std::chrono::seconds(3);

bool is_same_joiner(const JoinRequest& one, const JoinRequest& other) {
  return one.node == other.node && one.disk == other.disk && one.boot == other.boot &&
         one.name == other.name && one.peer_address == other.peer_address &&
         one.proved.name == other.proved.name;
}

}  // namespace

bool JoinQueue::has(const JoinRequest& request) const {
  return std::any_of(entries_.begin(), entries_.end(),
                     [&](const auto& entry) { return is_same_joiner(entry.second.request, request); });
}

void JoinQueue::add(const JoinRequest& request, Answer answer, Time now) {
  auto known = std::find_if(entries_.begin(), entries_.end(),
                            [&](const auto& entry) { return entry.second.request.node == request.node; });
  if (known != entries_.end()) tell_to_wait(known->second);
  if (known != entries_.end() && !is_same_joiner(known->second.request, request)) {
    entries_.erase(known);
    known = entries_.end();
  }
  if (known == entries_.end()) {
    if (entries_.size() >= kMembersMax)
      return answer(
          {.status = overloaded(cat(kMembersMax, " nodes are asking to join, which is the limit"))});
    known = entries_.emplace(++last_ticket_, Entry{request, now, now}).first;
  }
  Entry& entry = known->second;
  entry.asked_at = now;
  entry.answer = std::move(answer);
  if (const std::optional<JoinAnswer> refusal = entry.refusal) decide(known->first, *refusal);
}

void JoinQueue::tell_to_wait(Entry& entry) {
  if (!entry.answer) return;
  std::exchange(entry.answer, nullptr)(
      {.status = unavailable("the members are agreeing on a ring that admits it"), .not_yet = true});
}

void JoinQueue::on_tick(Time now) {
  for (auto& [ticket, entry] : entries_) {
    if (now >= entry.asked_at + kJoinRequestOpenFor) tell_to_wait(entry);
  }
  std::erase_if(entries_,
                [now](const auto& entry) { return now >= entry.second.asked_at + kJoinerForgottenAfter; });
}

bool JoinQueue::is_due(Duration quiet, Time now) const {
  const auto waits = [](const auto& entry) { return !entry.second.refusal; };
  const auto first = std::find_if(entries_.begin(), entries_.end(), waits);
  return first != entries_.end() && (now >= entries_.rbegin()->second.came_at + quiet ||
                                     now >= first->second.came_at + kJoinersGatherAtMost);
}

std::vector<JoinQueue::Asker> JoinQueue::undecided() const {
  std::vector<Asker> askers;
  for (const auto& [ticket, entry] : entries_) {
    if (!entry.refusal) askers.push_back({ticket, entry.request});
  }
  return askers;
}

void JoinQueue::decide(uint64_t ticket, const JoinAnswer& answer) {
  const auto found = entries_.find(ticket);
  if (found == entries_.end()) return;
  const Answer open = std::exchange(found->second.answer, nullptr);
  if (!open && !answer.status.ok() && !answer.not_yet) {
    found->second.refusal = answer;
    return;
  }
  entries_.erase(found);
  if (open) open(answer);
}

}  // namespace ringkv
