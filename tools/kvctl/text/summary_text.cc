#include "tools/kvctl/text/summary_text.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/text/plain_text.h"
#include "tools/kvctl/text/table.h"

namespace ringkv::tools {
namespace {

constexpr size_t kWorstPairsShown = 10;
constexpr size_t kReasonsShownMax = 3;

// Sorts `items` so that the largest `key` comes first. Equal items keep their order.
template <class Item, class Key>
void sort_largest_first(std::vector<Item>& items, const Key& key) {
  std::stable_sort(items.begin(), items.end(), [&](const Item& a, const Item& b) { return key(b) < key(a); });
}

// Returns how many items were dropped.
template <class Item>
size_t keep_first(std::vector<Item>& items, size_t count) {
  const size_t dropped = items.size() - std::min(items.size(), count);
  items.resize(items.size() - dropped);
  return dropped;
}

// The member's name if there is only one, and otherwise "80 members".
std::string name_or_count(const std::vector<std::string>& names) {
  return names.size() == 1 ? names.front() : counted(names.size(), "member");
}

std::string lag_totals(const LagOfAll& lag) {
  size_t lagging = 0;
  size_t failing = 0;
  size_t uncompared = 0;
  uint64_t hint_bytes = 0;
  for (const LagOfAll::Pair& pair : lag.pairs) {
    if (pair.lag.lag_seconds.value_or(0) > 0) ++lagging;
    if (!pair.lag.problem.empty()) ++failing;
    if (!pair.lag.compared_seconds) ++uncompared;
    hint_bytes += pair.hint_bytes.value_or(0);
  }
  const std::string left_out =
      lag.unknown.empty() ? ""
                          : "this leaves out " + counted(lag.unknown.size(), "member") +
                                " that gave no answer; `kvctl status` and `kvctl hints` show the backlog\n";
  return counted(lag.pairs.size(), "pair") + ": " + std::to_string(lagging) + " lagging, " +
         std::to_string(failing) + " with a problem, " + std::to_string(uncompared) + " not yet compared; " +
         human_bytes(hint_bytes) + " of hints between them\n" + left_out;
}

// A rack that is down gives thousands of pairs the same problem. The rarest come first, so that they are not
// hidden.
std::string lag_problems(const LagOfAll& lag) {
  std::map<std::string, std::vector<const LagInfo*>> by_problem;
  for (const LagOfAll::Pair& pair : lag.pairs) {
    if (!pair.lag.problem.empty()) by_problem[pair.lag.problem].push_back(&pair.lag);
  }
  std::multimap<size_t, std::string> by_count;
  for (const auto& [problem, pairs] : by_problem) {
    std::set<std::string> sources;
    for (const LagInfo* pair : pairs) sources.insert(pair->from);
    by_count.emplace(pairs.size(), counted(pairs.size(), "pair") + " from " +
                                       short_list(std::vector<std::string>(sources.begin(), sources.end())) +
                                       ": " + problem);
  }
  std::vector<std::string> lines;
  for (const auto& [count, line] : by_count) lines.push_back(line);
  std::string text;
  for (const std::string& line : first_lines(std::move(lines), "--all")) text += "problem: " + line + '\n';
  return text;
}

bool is_receiving(const TransferReport& member) {
  return !member.transfers.empty() || !member.paused.empty() || member.to_take_over > 0 ||
         member.to_refill > 0;
}

uint64_t partitions_left(const TransferInfo& transfer) {
  return transfer.partitions - transfer.partitions_done;
}

// Drops all but the transfers that have the most partitions left.
void keep_longest_transfers(std::vector<TransferReport>& members) {
  std::vector<std::pair<TransferReport*, TransferInfo>> all;
  for (TransferReport& member : members) {
    for (TransferInfo& transfer : std::exchange(member.transfers, {}))
      all.emplace_back(&member, std::move(transfer));
  }
  sort_largest_first(all, [](const auto& entry) { return partitions_left(entry.second); });
  keep_first(all, kWorstPairsShown);
  for (auto& [member, transfer] : all) member->transfers.push_back(std::move(transfer));
}

PlanMoves sum_of_moves(const std::vector<PlanMoves>& moves) {
  PlanMoves sum;
  std::set<std::string> senders;
  std::set<std::string> receivers;
  for (const PlanMoves& one : moves) {
    senders.insert(one.from);
    receivers.insert(one.to);
    sum.partitions += one.partitions;
    sum.keys += one.keys;
    sum.bytes += one.bytes;
  }
  sum.from = name_or_count(std::vector<std::string>(senders.begin(), senders.end()));
  sum.to = name_or_count(std::vector<std::string>(receivers.begin(), receivers.end()));
  return sum;
}

// One row for each of the members that receive the most, and one for all others, so that the total stays
// right.
std::vector<PlanMoves> moves_by_receiver(const std::vector<PlanMoves>& moves) {
  std::map<std::string, std::vector<PlanMoves>> by_receiver;
  for (const PlanMoves& one : moves) by_receiver[one.to].push_back(one);
  std::vector<PlanMoves> rows;
  for (const auto& [receiver, own] : by_receiver) rows.push_back(sum_of_moves(own));
  sort_largest_first(rows, [](const PlanMoves& row) { return std::pair(row.bytes, row.partitions); });
  if (keep_first(rows, kSummaryRowsMax) == 0) return rows;
  for (const PlanMoves& row : rows) by_receiver.erase(row.to);
  std::vector<PlanMoves> others;
  for (const auto& [receiver, own] : by_receiver) others.insert(others.end(), own.begin(), own.end());
  rows.push_back(sum_of_moves(others));
  return rows;
}

}  // namespace

std::string summary_text(const LagOfAll& lag) {
  LagOfAll worst = lag;
  sort_largest_first(worst.pairs, [](const LagOfAll::Pair& pair) {
    const LagInfo& info = pair.lag;
    return std::tuple(info.lag_seconds.value_or(0), !info.problem.empty(), info.differing_partitions,
                      info.behind, info.compared_seconds.value_or(std::numeric_limits<double>::infinity()));
  });
  keep_first(worst.pairs, kWorstPairsShown);
  return lag_totals(lag) + lag_problems(lag) + "\nthe worst pairs; `kvctl lag --all` lists every pair\n" +
         to_text(worst);
}

std::string summary_text(const HintsOfAll& hints) {
  if (hints.peers.size() <= kSummaryRowsMax) return to_text(hints);
  std::map<std::string, std::pair<HintInfo, std::vector<std::string>>> by_recipient;
  for (const HintInfo& peer : hints.peers) {
    auto& [sum, holders] = by_recipient[peer.intended];
    sum.hints += peer.hints;
    sum.bytes += peer.bytes;
    holders.push_back(peer.held_by);
  }
  HintsOfAll sums{.hints = hints.hints, .bytes = hints.bytes, .peers = {}, .unknown = hints.unknown};
  for (const auto& [recipient, entry] : by_recipient)
    sums.peers.push_back({recipient, name_or_count(entry.second), entry.first.hints, entry.first.bytes});
  sort_largest_first(sums.peers, [](const HintInfo& sum) { return sum.bytes; });
  const size_t others = keep_first(sums.peers, kSummaryRowsMax);
  return to_text(sums) + (others == 0 ? "" : "and hints for " + std::to_string(others) + " more; ") +
         "`kvctl hints --all` lists every pair\n";
}

std::string summary_text(const TransfersOfAll& transfers) {
  TransfersOfAll busiest;
  std::copy_if(transfers.members.begin(), transfers.members.end(), std::back_inserter(busiest.members),
               is_receiving);
  size_t under_way = 0;
  uint64_t taken_in = 0;
  uint64_t to_delete = 0;
  uint64_t limit = 0;
  for (const TransferReport& member : transfers.members) {
    under_way += member.transfers.size();
    taken_in += member.taken_in;
    to_delete += member.to_let_go;
    limit = std::max(limit, member.limit);
  }
  const std::string totals = counted(under_way, "transfer") + " under way, " + human_bytes(taken_in) +
                             "/s in all; " + std::to_string(busiest.members.size()) + " of " +
                             counted(transfers.members.size(), "member") + " receiving; " +
                             counted(to_delete, "partition") + " to delete; throttle " +
                             (limit == 0 ? "auto" : human_bytes(limit) + "/s") + '\n';
  if (busiest.members.empty())
    return totals + "nothing is under way; `kvctl transfers --all` lists every member\n";
  sort_largest_first(busiest.members, [](const TransferReport& member) {
    uint64_t left = 0;
    for (const TransferInfo& transfer : member.transfers) left += partitions_left(transfer);
    return std::tuple(!member.paused.empty(), member.to_refill, left);
  });
  keep_first(busiest.members, kSummaryRowsMax);
  keep_longest_transfers(busiest.members);
  return totals + "\nthose with the most left; `kvctl transfers --all` lists all\n" + to_text(busiest);
}

std::string summary_text(const PlanReport& report) {
  std::set<std::string> members;
  for (const PlanMoves& one : report.moves) {
    members.insert(one.from);
    members.insert(one.to);
  }
  PlanReport summary = report;
  const std::string flag = "`kvctl plan show --all`";
  summary.rack_violations = first_lines(report.rack_violations, flag);
  summary.warnings = first_lines(report.warnings, flag);
  if (!is_large_cluster(members.size())) return to_text(summary);
  summary.moves = moves_by_receiver(report.moves);
  return to_text(summary) + flag + " lists the moves of every pair\n";
}

std::vector<std::string> first_lines(std::vector<std::string> lines, const std::string& flag) {
  if (const size_t others = keep_first(lines, kSummaryRowsMax); others > 0)
    lines.push_back("and " + std::to_string(others) + " more, which " + flag + " lists");
  return lines;
}

std::vector<std::string> unanswered_lines(const std::vector<Unanswered>& unanswered, size_t members) {
  std::vector<std::string> lines;
  std::vector<std::string> others;
  for (const Unanswered& one : unanswered) {
    if (is_large_cluster(members) && lines.size() == kReasonsShownMax) {
      others.push_back(one.member);
    } else {
      lines.push_back(reason_of(one));
    }
  }
  if (!others.empty()) lines.push_back("no answer from " + short_list(others) + " either");
  return lines;
}

}  // namespace ringkv::tools
