#include "tools/simulation/checkers/peace_checker.h"

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/requests/wait_rules.h"
#include "base/text.h"
#include "ringkv/admin_reports.h"
#include "tools/simulation/history/range_page.h"
#include "tools/simulation/history/ring_history.h"

namespace ringkv::simulation {
namespace {

// Compares what was answered at the end, key by key.
class PeaceChecker {
 public:
  explicit PeaceChecker(const RingFacts& ring) : ring_(ring) {}

  void look(OperationIndex index, const Operation& operation) {
    const ClientRequest::Body& asked = operation.request.body;
    const ClientReply::Body& answer = operation.reply.body;
    if (const auto* get = std::get_if<ClientGet>(&asked)) {
      look_at(index, {get->bucket, get->key}, std::get<GetResult>(answer));
    } else if (const auto* watch = std::get_if<ClientWatch>(&asked)) {
      look_at(index, {watch->bucket, watch->key}, std::get<WatchResult>(answer).state);
    } else if (is_group_watch(operation.request)) {
      compare_group("mirror", index, *range_of(operation.request), std::get<ScanPage>(answer));
    } else if (const ClientScan* range = range_of(operation.request)) {
      look_at(index, *range, std::get<ScanPage>(answer));
    } else if (const auto* local = get_body_if<ClientLocalGet>(&asked)) {
      look_at(index, *local, get_body<LocalRecord>(answer));
    } else if (const auto* status = get_body_if<ClusterStatus>(&answer)) {
      look_at(index, *status);
    }
  }

  // Of a key of which a quorum of owners is gone for good no read can succeed.
  bool may_fail(const Operation& operation) const {
    if (operation.reply.status.code() != StatusCode::kUnavailable || ring_.rings == nullptr) return false;
    // A client keeps its site's number, also when a new site has taken the name.
    const Status& status = operation.reply.status;
    if (status.reason() == StatusReason::kOtherSite && status.message().find("has left") != std::string::npos)
      return true;
    // A leaver may outlast its site.
    if (operation.is_local && !ring_.rings->has_served(operation.client_site, operation.invoked)) return true;
    const auto lacks_quorum = [&](const std::string& bucket, const std::string& key) {
      return !ring_.rings->in_site(operation.scope()).quorum_without(bucket, key, ring_.gone);
    };
    const ClientRequest::Body& asked = operation.request.body;
    if (const auto* get = std::get_if<ClientGet>(&asked)) return lacks_quorum(get->bucket, get->key);
    if (const auto* watch = std::get_if<ClientWatch>(&asked)) return lacks_quorum(watch->bucket, watch->key);
    const ClientScan* range = range_of(operation.request);
    return range != nullptr && lacks_quorum(range->bucket, range->prefix);
  }

  std::optional<Violation> verdict() {
    for (const auto& [key, copies] : copies_) {
      const uint32_t expected = copies_of(key);
      if (copies.size() + ring_.gone.size() < expected || copies.size() > expected)
        broken("L3", cat("key ", key.second, " has ", copies.size(), " copies, not ", expected));
    }
    return violation_;
  }

 private:
  using Key = std::pair<std::string, std::string>;
  using Versions = std::set<std::tuple<std::string, bool, std::string>>;  // dot, tombstone, value

  void broken(std::string_view invariant, const std::string& what) {
    if (!violation_) violation_ = Violation{std::string(invariant), what};
  }

  uint32_t copies_of(const Key& key) const {
    if (ring_.rings == nullptr) return ring_.copies;
    return ring_.rings->copies(key.first, key.second, kNever, kNever).most;
  }

  void compare(std::string_view invariant, OperationIndex index, const Key& key,
               const std::vector<std::string>& shown) {
    const std::set<std::string> values(shown.begin(), shown.end());
    const auto [first, is_first] = answers_.try_emplace(key, std::pair(index, values));
    if (!is_first && first->second.second != values)
      broken(invariant,
             cat(name_of(first->second.first), " and ", name_of(index), " differ about key ", key.second));
  }

  void look_at(OperationIndex index, const Key& key, const GetResult& result) {
    compare("L3", index, key, result.values);
    if (result.unconfirmed) broken("L6", cat(name_of(index), " is unconfirmed"));
  }

  // The last ranges ask for values, and come after the gets of all their keys.
  void look_at(OperationIndex index, const ClientScan& range, const ScanPage& page) {
    if (!page.after.empty()) return broken("L6", cat(name_of(index), " doesn't reach the end of its group"));
    compare_group("L3", index, range, page);
  }

  void compare_group(std::string_view invariant, OperationIndex index, const ClientScan& range,
                     const ScanPage& page) {
    for (const auto& [key, answer] : answers_) {
      if (key.first != range.bucket || !is_in_range(range, key.second)) continue;
      const ScanEntry* entry = entry_of(page, key.second);
      compare(invariant, index, key, entry == nullptr ? std::vector<std::string>() : entry->values);
    }
  }

  void look_at(OperationIndex index, const ClientLocalGet& get, const LocalRecord& record) {
    Versions versions;
    for (const VersionInfo& version : record.versions)
      versions.emplace(version.dot, version.tombstone, version.value);
    const bool is_owner = ring_.rings == nullptr || ring_.rings->owns_at_last(get.bucket, get.key, get.node);
    if (versions.empty() || !is_owner) return;
    std::vector<std::pair<OperationIndex, Versions>>& copies = copies_[{get.bucket, get.key}];
    if (!copies.empty() && copies.front().second != versions)
      broken("L3", cat(name_of(copies.front().first), " and ", name_of(index),
                       " show different copies of key ", get.key));
    copies.emplace_back(index, std::move(versions));
  }

  void look_at(OperationIndex index, const ClusterStatus& status) {
    epochs_.emplace(status.epoch, index);
    if (epochs_.size() > 1)
      broken("L1", cat(name_of(epochs_.begin()->second), " and ", name_of(index), " tell different epochs"));
    for (const MemberInfo& member : status.members) {
      // A leaver may wait for who is gone; whether it should have left is judged elsewhere (L5).
      if ((member.state != "down") != !ring_.gone.contains(member.name))
        broken("L1", cat(name_of(index), " calls ", member.name, " ", member.state));
    }
  }

  const RingFacts& ring_;
  std::map<Key, std::pair<OperationIndex, std::set<std::string>>> answers_;
  std::map<Key, std::vector<std::pair<OperationIndex, Versions>>> copies_;
  std::map<uint64_t, OperationIndex> epochs_;
  std::optional<Violation> violation_;
};

}  // namespace

std::optional<Violation> check_peace(const History& history, OperationIndex last, const RingFacts& ring) {
  PeaceChecker checker(ring);
  for (OperationIndex index = last; index < history.operations().size(); ++index) {
    const Operation& operation = history.operations()[index];
    const Status& status = operation.reply.status;
    if (checker.may_fail(operation)) continue;
    if (!status.ok()) return Violation{"L6", cat(name_of(index), ": ", status.to_string())};
    checker.look(index, operation);
  }
  return checker.verdict();
}

}  // namespace ringkv::simulation
