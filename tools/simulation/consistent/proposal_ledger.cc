#include "tools/simulation/consistent/proposal_ledger.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "base/text.h"

namespace ringkv::simulation {
namespace {

void note_if_chosen(ProposalLedger::Proposal& proposal, Step now) {
  const auto has_majority = [&](const std::vector<std::string>& list) {
    const auto votes = std::count_if(list.begin(), list.end(),
                                     [&](const std::string& node) { return proposal.voters.contains(node); });
    return 2 * static_cast<size_t>(votes) > list.size();
  };
  if (!proposal.lists.empty() && std::all_of(proposal.lists.begin(), proposal.lists.end(), has_majority))
    proposal.chosen = std::min(proposal.chosen, now);
}

// Only a planted fault proposes a tombstone.
bool is_deletion(const Version& version) {
  return is_marker(version) || version.kind == VersionKind::kTombstone;
}

std::string proposal_text(const Version& version) {
  return cat("ballot ", version.time, " (", is_deletion(version) ? "a marker" : version.value, ", revision ",
             version.revision, ")");
}

// The states that a proposal may have found: the chosen version with the highest ballot below its own, and
// the proposals between the two. Those descend from the chosen one if the check has come this far.
class Ancestors {
 public:
  void add(const Version& version, bool is_chosen) {
    if (is_chosen) {
      chosen_ = version;
      may_be_absent_ = false;
      values_.clear();
    }
    may_be_absent_ = may_be_absent_ || version.expires_at_ms != 0 || is_deletion(version);
    values_.emplace(version.value);
  }

  // A revision is the ballot that has first proposed it.
  bool has_revision(uint64_t revision) const {
    return revision == chosen_.revision || revision > chosen_.time;
  }
  bool may_be_absent() const { return may_be_absent_; }
  bool has_value(const std::string& value) const { return values_.contains(value); }
  const Version& chosen() const { return chosen_; }

 private:
  Version chosen_;
  bool may_be_absent_ = true;
  std::set<std::string> values_;
};

// A proposal may hold several writes only if it names the revision that it replaces. Otherwise its content
// tells what the proposer has found. `put` is the call that has written its value; a counter has none.
bool may_descend(const ProposalLedger::Proposal& proposal, const RegisterCall* put,
                 const Ancestors& ancestors) {
  const Version& version = proposal.version;
  if (version.revision != version.time) return ancestors.has_revision(version.revision);
  if (proposal.lists.empty()) return true;  // It was never sent, so its parent is unknown.
  if (proposal.replaced != 0) return ancestors.has_revision(proposal.replaced);
  if (is_deletion(version)) return static_cast<bool>(version.operation) || ancestors.may_be_absent();
  if (put == nullptr) {
    const int64_t before = std::strtoll(std::string(version.value).c_str(), nullptr, 10) - 1;
    return before == 0 ? ancestors.may_be_absent() : ancestors.has_value(cat(before));
  }
  if (!put->if_revision) return true;
  return *put->if_revision == 0 ? ancestors.may_be_absent() : ancestors.has_revision(*put->if_revision);
}

}  // namespace

ProposalLedger::Proposal& ProposalLedger::proposal_of(const Version& version, Step now) {
  auto found = proposals_.find(version.time);
  if (found == proposals_.end()) found = proposals_.emplace(version.time, Proposal{version, now}).first;
  if (found->second.version.dot != version.dot && shared_since_ == kNever) {
    shared_ballot_ = version.time;
    shared_since_ = now;
  }
  return found->second;
}

void ProposalLedger::saw(const Version& version, Step now) { proposal_of(version, now); }

void ProposalLedger::proposed(const Version& version, OwnerLists lists, Step now, uint64_t replaced) {
  Proposal& proposal = proposal_of(version, now);
  proposal.replaced = replaced;
  if (proposal.lists.empty()) proposal.lists = std::move(lists);
  note_if_chosen(proposal, now);
}

void ProposalLedger::voted(const Version& version, const std::string& node, Step now) {
  Proposal& proposal = proposal_of(version, now);
  proposal.voters.insert(node);
  note_if_chosen(proposal, now);
}

std::optional<std::string> ProposalLedger::check(const std::vector<RegisterCall>& calls,
                                                 Step judged_until) const {
  if (shared_since_ < judged_until) return cat("two proposals have ballot ", shared_ballot_);
  std::map<std::string, const RegisterCall*> puts;
  for (const RegisterCall& call : calls) {
    if (call.kind == RegisterCall::Kind::kPut) puts.emplace(call.value, &call);
  }
  Ancestors ancestors;
  for (const auto& [ballot, proposal] : proposals_) {
    if (proposal.first_seen > judged_until) continue;
    const Version& version = proposal.version;
    const bool is_chosen = proposal.chosen < judged_until;
    const auto found = puts.find(std::string(version.value));
    const RegisterCall* put = found == puts.end() ? nullptr : found->second;
    // A put may lose a round, and then find its condition false.
    if (put != nullptr && (put->outcome == RegisterCall::Outcome::kFailed ||
                           (put->outcome == RegisterCall::Outcome::kConditionFailed && is_chosen)))
      return cat(proposal_text(version), " has the value of call ", put->id, ", which had failed");
    if (!may_descend(proposal, put, ancestors)) {
      return cat(proposal_text(version), " doesn't descend from ", proposal_text(ancestors.chosen()),
                 ", which was chosen");
    }
    ancestors.add(version, is_chosen);
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
