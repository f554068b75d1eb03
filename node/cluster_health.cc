#include "node/cluster_health.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/ring/sites.h"
#include "base/text.h"
#include "node/monitoring/serving.h"
#include "node/site_health.h"
#include "replication/coordinator/admission.h"
#include "replication/protocol/quorum.h"
#include "replication/protocol/ring_view.h"
#include "replication/topology/labels.h"
#include "replication/topology/site_warnings.h"

namespace ringkv {
namespace {

constexpr size_t kNamesShownMax = 5;
constexpr size_t kCutLinksListedMax = 100;
constexpr size_t kCutLinkLinesMax = 3;
constexpr size_t kLabelLinesMax = 5;
constexpr double kBucketWarningPercent = 80;

using Positions = MemberPositions;
using CutLinks = MemberLinks;

// How many partitions some buckets can't serve.
struct Loss {
  uint32_t unreadable = 0;
  uint32_t unwritable = 0;

  bool exists() const { return unreadable > 0 || unwritable > 0; }
  auto operator<=>(const Loss&) const = default;
};

// The partitions that some buckets can't serve, and the members at fault. Its own figures are the highest of
// any bucket.
struct Outage : Loss {
  std::string text = {};                   // such as "writes for any key in bucket carts"
  std::vector<Partition> partitions = {};  // unreadable or unwritable, in order
  Positions absent = {};
  Positions refilling = {};
  Positions full = {};  // Their disks are full or stalled.

  void add(const Outage& other) {
    unreadable = std::max(unreadable, other.unreadable);
    unwritable = std::max(unwritable, other.unwritable);
    std::vector<Partition> both;
    std::ranges::set_union(partitions, other.partitions, std::back_inserter(both));
    partitions = std::move(both);
    absent.insert(other.absent.begin(), other.absent.end());
    refilling.insert(other.refilling.begin(), other.refilling.end());
    full.insert(other.full.begin(), other.full.end());
  }
};

// For example "a, b and c". A long list ends in "and 7 more".
std::string first_names(const std::vector<std::string>& names) {
  std::string text;
  const size_t shown = std::min(names.size(), kNamesShownMax);
  for (size_t i = 0; i < shown; ++i)
    text += cat(i == 0 ? "" : i + 1 == names.size() ? " and " : ", ", names[i]);
  return shown < names.size() ? cat(text, " and ", names.size() - shown, " more") : text;
}

uint32_t at_least_a_majority(uint32_t setting, size_t owners) {
  const auto copies = static_cast<uint32_t>(owners);
  return std::max(majority_of(copies), std::min(setting, copies));
}

std::string keys_text(uint32_t partitions, uint32_t of_all) {
  if (partitions == of_all) return "any key";
  const uint32_t percent = 100 * partitions / of_all;
  return percent == 0 ? "less than 1% of the keys" : cat("about ", percent, "% of the keys");
}

std::string loss_text(const Loss& loss, uint32_t partitions) {
  const std::string reads = keys_text(loss.unreadable, partitions);
  const std::string writes = keys_text(loss.unwritable, partitions);
  if (loss.unwritable == 0) return cat("reads for ", reads);
  if (loss.unreadable == 0) return cat("writes for ", writes);
  if (reads == writes) return cat("reads or writes for ", reads);
  return cat("reads for ", reads, " or writes for ", writes);
}

class HealthJudge {
 public:
  HealthJudge(const Ring& ring, NodeId self, const std::vector<MemberCondition>& conditions,
              const PutSettings& settings)
      : ring_(ring), conditions_(conditions), settings_(settings), writers_(self, ring, &token_of) {
    ClusterView view;
    for (const uint16_t member : members_where([this](uint16_t one) { return !takes_puts(one); }))
      view.unreachable.push_back(ring.member(member).node);
    std::sort(view.unreachable.begin(), view.unreachable.end());
    if (!view.is_reachable(self)) view.passed_over = self;  // Its own copy would count otherwise.
    writers_.set_view(std::move(view));
    cut_off_ = cut_off_from(position_of(self));
  }

  ClusterHealth judge(const std::vector<std::string>& tls_warnings) const {
    Outage outage = find_outage(kNoSite);
    const Outage local = serves_locally(writers_.own_site()) ? find_outage(writers_.own_site()) : Outage();
    const std::string local_verdict = outage.exists() ? verdict_on_local_buckets(local) : "";
    if (!outage.exists()) outage = local;
    const Status own_site = check_serves_local_buckets(writers_);
    if (!outage.exists() && !own_site.ok())
      outage = {{ring_.partitions(), ring_.partitions()}, "reads or writes for any key in local buckets"};
    const bool lacks_majority = settings_.first_members.lacks_majority(ring_.description());
    const bool awaits_members = settings_.first_members.lacks_expected(ring_.description());
    if (lacks_majority) outage.unreadable = ring_.partitions();
    if (lacks_majority || awaits_members) {
      outage.unwritable = ring_.partitions();
      outage.text = loss_text(outage, ring_.partitions());
    }
    ClusterHealth health;
    const Positions stuck = members_where(
        [this](uint16_t one) { return answers(one) && conditions_[one].report->has_stuck_intents; });
    health.healthy = !outage.exists() && stuck.empty();
    health.node = writers_.name_of(writers_.self());
    health.partitions = ring_.partitions();
    health.unreadable_partitions = outage.unreadable;
    health.unwritable_partitions = outage.unwritable;
    health.unavailable_partitions = outage.partitions;
    if (outage.unwritable == ring_.partitions()) {
      health.unavailable_partitions.resize(ring_.partitions());
      std::iota(health.unavailable_partitions.begin(), health.unavailable_partitions.end(), 0U);
    }
    CutLinks links = cut_links();
    for (const auto& [one, other] : links) {
      if (health.cut_links.size() == kCutLinksListedMax) break;
      health.cut_links.push_back({ring_.member(one).name, ring_.member(other).name});
    }
    const CutLinks links_at_fault = take_links_at_fault(outage, links);
    health.reasons = problems_of(outage, links_at_fault);
    if (!own_site.ok()) health.reasons.push_back(own_site.message());
    if (lacks_majority) health.reasons.push_back(lack_of_majority_text(ring_.description()));
    if (awaits_members) {
      health.reasons.push_back(cat("only ", conditions_.size(), " of the ", settings_.first_members.expected,
                                   " nodes of --bootstrap-expect have joined; start the others"));
    }
    if (!stuck.empty() && !outage.exists()) {
      health.reasons.push_back(cat(names_of(stuck),
                                   " can't learn the outcome of an atomic write that has locked keys; bring "
                                   "back the nodes or links that are down"));
    }
    health.warnings = warnings_besides(outage, links);
    health.warnings.insert(health.warnings.end(), tls_warnings.begin(), tls_warnings.end());
    if (outage.exists()) {
      health.summary = cat("The cluster cannot serve ", outage.text, " because ", health.reasons.front(), ".",
                           local_verdict);
    } else if (!stuck.empty()) {
      health.summary =
          cat("The cluster cannot serve some consistent keys because ", health.reasons.back(), ".");
    } else if (!health.warnings.empty()) {
      health.summary =
          cat("The cluster serves reads and writes for all keys, but ", health.warnings.front(), ".");
    } else {
      health.summary =
          cat("The cluster is healthy: ",
              conditions_.size() == 1 ? "its one node is" : cat("all ", conditions_.size(), " nodes are"),
              " up, and all keys can be read and written.");
    }
    return health;
  }

 private:
  // ---- Members

  Positions members_where(const std::function<bool(uint16_t)>& is_so) const {
    Positions members;
    for (size_t member = 0; member < conditions_.size(); ++member) {
      if (is_so(static_cast<uint16_t>(member))) members.insert(static_cast<uint16_t>(member));
    }
    return members;
  }

  bool answers(uint16_t member) const { return conditions_[member].report.has_value(); }
  bool takes_puts(uint16_t member) const {
    return answers(member) && conditions_[member].report->paused.empty() &&
           !conditions_[member].is_passed_over && conditions_[member].fitness != Fitness::kDiskHangs;
  }
  bool is_stalled(uint16_t member) const { return has_stalled_disk(conditions_[member].fitness); }
  bool is_busy(uint16_t member) const {
    const MemberCondition& condition = conditions_[member];
    return answers(member) && condition.report->paused.empty() &&
           is_only_busy(condition.fitness, condition.backlog_percent);
  }

  // Partitions that a member takes over in a ring change don't count: nobody reads them there yet.
  bool is_refilling(uint16_t member) const {
    if (!answers(member)) return false;
    const TransferReport& report = *conditions_[member].report;
    return report.to_refill + report.taken_over > report.to_take_over;
  }

  bool serves_reads(uint16_t member, Partition partition) const {
    if (!answers(member)) return false;
    const std::vector<uint32_t>& incomplete = conditions_[member].report->partitions_to_refill;
    return !std::binary_search(incomplete.begin(), incomplete.end(), partition);
  }

  bool has_voter_majority() const {
    const Positions voters = members_where([this](uint16_t one) { return ring_.member(one).voter; });
    const auto counts = [this](uint16_t one) { return answers(one) && !conditions_[one].is_forgetful; };
    return std::all_of(voters.begin(), voters.end(), [this](uint16_t one) { return answers(one); }) ||
           2 * static_cast<size_t>(std::count_if(voters.begin(), voters.end(), counts)) > voters.size();
  }

  // ---- Links

  static CutLinks::value_type link_of(uint16_t one, uint16_t other) {
    return {std::min(one, other), std::max(one, other)};
  }

  std::optional<uint16_t> position_of(NodeId node) const {
    const Member* member = ring_.description().find_member(node);
    if (member == nullptr) return std::nullopt;
    return static_cast<uint16_t>(member - ring_.description().members.data());
  }

  Positions cut_off_from(std::optional<uint16_t> member) const {
    Positions others;
    if (!member || !answers(*member)) return others;
    for (const uint64_t id : conditions_[*member].report->cut_off_from) {
      const std::optional<uint16_t> other = position_of(NodeId{id});
      if (other && other != member) others.insert(*other);
    }
    return others;
  }

  // One end's report is enough. A report can be seconds out of date, so it counts only if this node also
  // knows that the other end is running.
  CutLinks cut_links() const {
    CutLinks links;
    for (const uint16_t member : members_where([this](uint16_t one) { return answers(one); })) {
      for (const uint16_t other : cut_off_from(member)) {
        if (answers(other) || cut_off_.contains(other)) links.insert(link_of(member, other));
      }
    }
    return links;
  }

  // Takes this node's links to the absent owners out of `links`. If such a link is one of all those between
  // two sites, it takes them all.
  CutLinks take_links_at_fault(const Outage& outage, CutLinks& links) const {
    CutLinks at_fault;
    for (const uint16_t member : outage.absent) {
      if (cut_off_.contains(member))
        at_fault.insert(link_of(position_of(writers_.self()).value_or(0), member));
    }
    CutLinks all = links;
    for (const auto& pair : take_site_links(ring_, all)) {
      const CutLinks& between = pair.second;
      if (std::any_of(between.begin(), between.end(),
                      [&](const auto& link) { return at_fault.contains(link); }))
        at_fault.insert(between.begin(), between.end());
    }
    for (const auto& link : at_fault) links.erase(link);
    return at_fault;
  }

  // ---- Sites

  bool has_local_scope() const { return ring_.sites().size() > 1 && has_local_bucket(ring_.description()); }
  bool serves_locally(SiteNumber site) const {
    const Ring::Site* found = ring_.find_site(site);
    return has_local_scope() && found != nullptr && found->serves();
  }
  // With kNoSite, every member is in scope.
  bool is_in_scope(uint16_t member, SiteNumber site) const {
    return site == kNoSite || ring_.site_of(member) == site;
  }

  // Returns the sentence that follows an outage of the global buckets.
  std::string verdict_on_local_buckets(const Outage& local) const {
    if (!serves_locally(writers_.own_site())) return "";
    if (local.exists()) return cat(" It also cannot serve ", local.text, ".");
    return cat(" Site ", ring_.find_site(writers_.own_site())->name, " still serves its local buckets.");
  }

  // A site that doesn't answer at all may well be serving its own clients, so it is not judged.
  void say_local_outages_elsewhere(std::vector<std::string>& lines) const {
    if (!has_local_scope()) return;
    for (const Ring::Site& site : ring_.sites()) {
      const auto answers_there = [&](uint16_t one) { return is_in_scope(one, site.number) && answers(one); };
      if (site.number == writers_.own_site() || members_where(answers_there).empty()) continue;
      if (!site.serves()) {
        lines.push_back(cat("site ", site.name, " serves no local requests while it ",
                            site.present_copies == 0 ? "joins" : "leaves"));
      } else {
        const Outage outage = find_outage(site.number);
        if (outage.exists()) lines.push_back(cat("the cluster cannot serve ", outage.text));
      }
    }
  }

  // ---- Partitions

  // Judges the local buckets in this site, or with kNoSite the global ones.
  Outage find_outage(SiteNumber site) const {
    const auto has_problem = [this](uint16_t one) {
      return !takes_puts(one) || conditions_[one].report->to_refill > 0;
    };
    if (members_where(has_problem).empty()) return {};
    Outage outage;
    // Until the first put has opened the ring, every request needs a majority of the voters.
    if (!ring_.description().open && !has_voter_majority()) {
      outage.unreadable = outage.unwritable = ring_.partitions();
      outage.text = loss_text(outage, ring_.partitions());
      outage.absent = members_where([this](uint16_t one) { return !answers(one); });
      return outage;
    }
    // Buckets with the same quorums fare alike. Those with the default ones come first.
    std::map<std::tuple<bool, uint32_t, uint32_t>, std::vector<const BucketDescription*>> alike;
    for (const BucketDescription& bucket : ring_.description().buckets) {
      if ((bucket.is_local && ring_.sites().size() > 1) == (site != kNoSite))
        alike[{bucket.is_consistent(), bucket.read_quorum, bucket.write_quorum}].push_back(&bucket);
    }
    Loss of_all;  // What fails with the default quorums fails in every bucket.
    std::map<Loss, std::vector<std::string>> further;
    for (const auto& [quorums, buckets] : alike) {
      const Outage own = outage_of(*buckets.front(), site);
      outage.add(own);
      if (quorums == std::tuple(false, 0U, 0U) || alike.size() == 1) of_all = own;
      const Loss more{own.unreadable > of_all.unreadable ? own.unreadable : 0,
                      own.unwritable > of_all.unwritable ? own.unwritable : 0};
      if (!more.exists()) continue;
      for (const BucketDescription* bucket : buckets)
        further[more].push_back(bucket->name.empty() ? "(default)" : bucket->name);
    }
    outage.text = outage_text(of_all, further, site);
    return outage;
  }

  std::string outage_text(const Loss& of_all, const std::map<Loss, std::vector<std::string>>& further,
                          SiteNumber site) const {
    const std::string of_site = site == kNoSite ? "" : " of site " + ring_.find_site(site)->name;
    std::string text = of_all.exists() ? loss_text(of_all, ring_.partitions()) : "";
    if (of_all.exists() && has_local_scope())
      text += cat(" in the ", site == kNoSite ? "global" : "local", " buckets", of_site);
    for (const auto& [loss, names] : further) {
      text += cat(text.empty() ? "" : ", or ", loss_text(loss, ring_.partitions()),
                  names.size() == 1 ? " in bucket " : " in buckets ", first_names(names), of_site);
    }
    return text;
  }

  Outage outage_of(const BucketDescription& bucket, SiteNumber site) const {
    Outage outage;
    std::map<std::vector<uint16_t>, bool> writable;  // by both lists, which many partitions share
    std::vector<uint16_t> holders;
    for (Partition partition = 0; partition < ring_.partitions(); ++partition) {
      const bool is_readable = check_reads(partition, bucket, site, outage);
      holders.assign(ring_.preference_list(partition).begin(), ring_.preference_list(partition).end());
      for (const uint16_t owner : ring_.next_preference_list(partition)) holders.push_back(owner);
      const auto [known, is_new] = writable.try_emplace(holders);
      if (is_new || bucket.is_consistent()) known->second = is_writable(partition, bucket, site);
      if (!is_readable || !known->second) outage.partitions.push_back(partition);
      if (known->second) continue;
      ++outage.unwritable;
      for (const uint16_t owner : holders) {
        if (!is_in_scope(owner, site)) continue;
        if (!takes_puts(owner)) {
          (answers(owner) ? outage.full : outage.absent).insert(owner);
        } else if (bucket.is_consistent() && !votes(owner, partition)) {
          outage.refilling.insert(owner);
        }
      }
    }
    return outage;
  }

  // Returns whether the partition is readable.
  bool check_reads(Partition partition, const BucketDescription& bucket, SiteNumber site,
                   Outage& outage) const {
    const std::span<const uint16_t> owners = ring_.read_list(partition);
    const auto counts = [&](uint16_t owner) { return is_in_scope(owner, site); };
    const auto serves = [&](uint16_t owner) { return counts(owner) && serves_reads(owner, partition); };
    const auto copies = static_cast<size_t>(std::count_if(owners.begin(), owners.end(), counts));
    const auto serving = static_cast<uint32_t>(std::count_if(owners.begin(), owners.end(), serves));
    if (serving >= at_least_a_majority(bucket.read_quorum, copies)) return true;
    ++outage.unreadable;
    for (const uint16_t owner : owners) {
      if (counts(owner) && !serves(owner)) (answers(owner) ? outage.refilling : outage.absent).insert(owner);
    }
    return false;
  }

  // An owner that only the next ring has votes before it is complete.
  bool votes(uint16_t owner, Partition partition) const {
    const std::span<const uint16_t> readers = ring_.read_list(partition);
    const bool is_read = std::ranges::contains(readers, owner);
    return takes_puts(owner) && (!is_read || serves_reads(owner, partition));
  }

  bool has_voting_majority(std::span<const uint16_t> owners, Partition partition) const {
    const auto voting =
        std::count_if(owners.begin(), owners.end(), [&](uint16_t owner) { return votes(owner, partition); });
    return 2 * static_cast<size_t>(voting) > owners.size();
  }

  bool is_writable(Partition partition, const BucketDescription& bucket, SiteNumber site) const {
    if (bucket.is_consistent()) {
      return has_voting_majority(ring_.preference_list(partition), partition) &&
             has_voting_majority(ring_.next_preference_list(partition), partition);
    }
    bool has_coordinator = false;
    for (const uint16_t owner : ring_.read_list(partition)) {
      if (!is_in_scope(owner, site)) continue;
      has_coordinator = has_coordinator || takes_puts(owner);
    }
    WriteTargets targets{.partition = partition, .lists = writers_.write_lists(partition, site)};
    targets.needed = at_least_a_majority(bucket.write_quorum, targets.lists.present.size());
    targets.needed_next = at_least_a_majority(bucket.write_quorum, targets.lists.next.size());
    return has_coordinator && check_reachable(writers_, "", targets, settings_.hints_enabled).ok();
  }

  // ---- Words

  std::string names_of(const Positions& members) const {
    std::vector<std::string> names;
    for (const uint16_t member : members) names.push_back(ring_.member(member).name);
    return first_names(names);
  }

  // Adds the members' names, followed by `of_one` or `of_several`. Adds nothing if there are no members.
  void say(const Positions& members, std::string_view of_one, std::string_view of_several,
           std::vector<std::string>& lines) const {
    if (!members.empty())
      lines.push_back(cat(names_of(members), " ", members.size() == 1 ? of_one : of_several));
  }

  // Each line takes the member with the most links that are left, since the fault is most likely there.
  void say_links(CutLinks links, std::vector<std::string>& lines) const {
    for (const auto& pair : take_site_links(ring_, links)) {
      lines.push_back(cat("sites ", pair.first.first, " and ", pair.first.second,
                          " can't reach each other, although both are running; check the link between them"));
    }
    for (size_t line = 0; line < kCutLinkLinesMax && !links.empty(); ++line) {
      std::map<uint16_t, Positions> partners;
      for (const auto& [one, other] : links) {
        partners[one].insert(other);
        partners[other].insert(one);
      }
      const auto& [member, others] =
          *std::max_element(partners.begin(), partners.end(),
                            [](const auto& a, const auto& b) { return a.second.size() < b.second.size(); });
      const bool is_pair = others.size() == 1;
      lines.push_back(cat(ring_.member(member).name, is_pair ? " and " : " and each of ", names_of(others),
                          " can't reach each other, although ", is_pair ? "both" : "all",
                          " are running; check the network between them"));
      for (const uint16_t other : others) links.erase(link_of(member, other));
    }
    if (links.empty()) return;
    lines.push_back(cat("the members of ", links.size(), links.size() == 1 ? " more pair" : " more pairs",
                        " can't reach each other; check the network"));
  }

  // A plan needs a majority of the voters, and in a cluster with data also enough owners of every key.
  void say_never_started(const Positions& members, const Outage& outage,
                         std::vector<std::string>& lines) const {
    if (members.empty()) return;
    std::string names;
    for (const uint16_t member : members) names += cat(names.empty() ? "" : ",", ring_.member(member).name);
    const auto is_joining = [this](uint16_t one) {
      return ring_.member(one).status == MemberStatus::kJoining;
    };
    std::string command = members.size() == 1
                              ? cat("`kvctl plan leave ", names, " --force` and `kvctl plan commit`")
                              : "`kvctl plan leave NAME --force` for each and `kvctl plan commit`";
    if (!has_voter_majority() || (outage.exists() && ring_.description().open)) {
      command =
          cat("`kvctl ring force --lost ", members.size() > kNamesShownMax ? "NAME,..." : names, " --yes`");
    } else if (std::any_of(members.begin(), members.end(), is_joining)) {
      command = "`kvctl plan cancel`";
    }
    say(members, cat("was admitted but has never come up; start it, or remove it with ", command),
        cat("were admitted but have never come up; start them, or remove them with ", command), lines);
  }

  // No other plan can begin while these members join, and `ring force` is refused.
  bool can_cancel_join_of(const Positions& members) const {
    const RingDescription& ring = ring_.description();
    return ring.change && !ring.change->switched && has_voter_majority() &&
           std::any_of(members.begin(), members.end(),
                       [this](uint16_t one) { return ring_.member(one).status == MemberStatus::kJoining; });
  }

  std::vector<std::string> problems_of(const Outage& outage, const CutLinks& links) const {
    const auto absent = [&](const std::function<bool(uint16_t)>& is_so) {
      return members_where(
          [&](uint16_t one) { return outage.absent.contains(one) && !cut_off_.contains(one) && is_so(one); });
    };
    const auto is_lost = [this](uint16_t one) { return ring_.member(one).lost; };
    const auto if_gone = [this](const Positions& members, std::string_view command) {
      return can_cancel_join_of(members) ? "undo the join with `kvctl plan cancel`"
                                         : cat("see `kvctl ", command, " --help`");
    };
    std::vector<std::string> lines;
    const auto is_new = [&](uint16_t one) { return conditions_[one].never_started && !is_lost(one); };
    say_never_started(absent(is_new), outage, lines);
    Positions silent = absent([&](uint16_t one) { return !is_lost(one) && !is_new(one); });
    const std::map<std::string, Positions> silent_sites = take_whole_sites(ring_, silent);
    for (const auto& site : silent_sites) {
      lines.push_back(cat("site ", site.first, " (", names_of(site.second),
                          ") can't be reached; check the link to it, or ", if_gone(site.second, "ring force"),
                          " if it is gone for good"));
    }
    const Positions down =
        absent([&](uint16_t one) { return conditions_[one].is_down && silent.contains(one); });
    const std::string remedy = if_gone(down, has_voter_majority() ? "plan replace" : "ring force");
    say(down, cat("is down; start it or check the network, or ", remedy, " if it is gone for good"),
        cat("are down; start them or check the network, or ", remedy, " if they are gone for good"), lines);
    say(absent([&](uint16_t one) {
          return !conditions_[one].is_down && !is_lost(one) && !silent_sites.contains(ring_.member(one).site);
        }),
        "does not respond; check its machine and its log",
        "do not respond; check their machines and their logs", lines);
    say_links(links, lines);
    say(absent(is_lost),
        "was declared lost; start it with an empty data directory, or remove it with `kvctl plan leave`",
        "were declared lost; start them with empty data directories, or remove them with `kvctl plan leave`",
        lines);
    say(members_where(
            [&](uint16_t one) { return outage.full.contains(one) && is_stalled(one) && !is_busy(one); }),
        "has a disk that hangs or is very slow; check that disk, or kill the node and replace it",
        "have disks that hang or are very slow; check those disks", lines);
    say(members_where([&](uint16_t one) { return outage.full.contains(one) && !is_stalled(one); }),
        "has too little disk space to take writes; free some space there",
        "have too little disk space to take writes; free some space there", lines);
    say(outage.refilling,
        "is still catching up after data loss; follow it with `kvctl transfers`, or see `kvctl repair "
        "--help` "
        "if too few copies are left",
        "are still catching up after data loss; follow them with `kvctl transfers`, or see `kvctl repair "
        "--help` if too few copies are left",
        lines);
    return lines;
  }

  // The owners of a group all report it, so only the fullest one is named.
  void say_fullest_group(std::vector<std::string>& lines) const {
    const TransferReport* fullest = nullptr;
    for (const MemberCondition& condition : conditions_) {
      const uint32_t most = fullest == nullptr ? 0 : fullest->fullest_group_percent;
      if (condition.report && condition.report->fullest_group_percent > most) fullest = &*condition.report;
    }
    if (fullest == nullptr) return;
    const std::string& bucket = fullest->fullest_group_bucket;
    const std::string& group = fullest->fullest_group;
    lines.push_back(cat(group.empty() ? "a group" : cat("group ", group), " of ",
                        bucket.empty() ? "an ordered bucket" : cat("bucket '", bucket, "'"), " in partition ",
                        fullest->fullest_group_partition, " has reached ", fullest->fullest_group_percent,
                        "% of its size limit; add a month or a number to the group's name"));
    if (!bucket.empty() && group.empty()) lines.back() += cat(", which is in the log of ", fullest->node);
  }

  // Each member lists its most frequent kind first, so they take turns.
  void say_client_warnings(std::vector<std::string>& lines) const {
    constexpr size_t kClientWarningsMax = 20;
    std::multimap<size_t, const std::string*> by_rank;
    for (const MemberCondition& condition : conditions_) {
      if (!condition.report) continue;
      size_t rank = 0;
      for (const std::string& line : condition.report->client_warnings) by_rank.emplace(rank++, &line);
    }
    size_t said = 0;
    for (const auto& [rank, line] : by_rank) {
      if (said++ < kClientWarningsMax) lines.push_back(*line);
    }
    if (said > kClientWarningsMax)
      lines.push_back(
          cat("the members have ", said - kClientWarningsMax, " more warnings about clients in their logs"));
  }

  // The highest estimate counts, because its member is the first to refuse writes.
  void say_full_buckets(std::vector<std::string>& lines) const {
    std::map<std::string, uint64_t> sizes;
    for (const MemberCondition& condition : conditions_) {
      if (!condition.report) continue;
      for (const BucketSize& size : condition.report->limited_buckets)
        sizes[size.name] = std::max(sizes[size.name], size.bytes);
    }
    for (const auto& [name, bytes] : sizes) {
      const BucketDescription* bucket = ring_.description().find_bucket(name);
      if (bucket == nullptr || bucket->max_bytes == 0) continue;
      const double percent = 100 * static_cast<double>(bytes) / static_cast<double>(bucket->max_bytes);
      if (percent < kBucketWarningPercent) continue;
      lines.push_back(cat(name.empty() ? "the default bucket" : "bucket " + display_key(name),
                          " has reached ", static_cast<uint64_t>(percent), "% of its size limit of ",
                          human_bytes(bucket->max_bytes),
                          bytes >= bucket->max_bytes ? " and refuses new data" : "",
                          "; delete keys, or raise its --max-size with `kvctl bucket set`"));
    }
  }

  // It names one index for each member, because a failing disk fails all of that member's builds.
  void say_failing_builds(std::vector<std::string>& lines) const {
    size_t count = 0;
    for (const MemberCondition& condition : conditions_) {
      if (!condition.report) continue;
      const std::vector<IndexProgress>& indexes = condition.report->indexes;
      const auto failing = std::find_if(indexes.begin(), indexes.end(),
                                        [](const IndexProgress& index) { return !index.failure.empty(); });
      if (failing == indexes.end() || ++count > kNamesShownMax) continue;
      lines.push_back(
          cat(condition.report->node, " keeps failing to ", failing->ready ? "count" : "build", " index ",
              display_key(failing->index), " of ",
              failing->bucket.empty() ? "the default bucket" : "bucket " + display_key(failing->bucket), " (",
              failing->failure, "); check its disk"));
    }
  }

  void say_pause_of_tasks(std::vector<std::string>& lines) const {
    uint64_t seconds = 0;
    for (const MemberCondition& condition : conditions_) {
      if (condition.report && condition.report->background)
        seconds = std::max(seconds, condition.report->background->paused_seconds);
    }
    if (seconds == 0) return;
    lines.push_back(cat("scrubs, index builds and erasures are paused for ", (seconds + 59) / 60,
                        " more min; `kvctl tasks resume` ends the pause"));
  }

  void say_unused_labels(std::vector<std::string>& lines) const {
    size_t count = 0;
    for (const uint16_t member : members_where([this](uint16_t one) { return answers(one); })) {
      for (std::string& line : label_warnings(conditions_[member].unused_labels, ring_.description(),
                                              ring_.member(member).node)) {
        if (++count <= kLabelLinesMax) lines.push_back(std::move(line));
      }
    }
    if (count > kLabelLinesMax)
      lines.push_back(
          cat("in all, ", count, " labels differ from the ring's; each node's log names its own"));
  }

  void say_layout(std::vector<std::string>& lines) const {
    const RingDescription& ring = ring_.description();
    const std::vector<SiteCopies> sites = site_copies(site_tables(ring), ring.members);
    for (const SiteCopies& site : sites) {
      if (site.copies == site.replicas) continue;
      lines.push_back(cat("each key has only ", site.copies, " of its ", site.replicas, " copies",
                          in_site(sites, site), "; add more nodes"));
    }
    if (sites.size() == 1 && sites.front().replicas == 1 && ring.members.size() > 1) {
      lines.push_back(cat("each key has only one copy, so the loss of any of the ", ring.members.size(),
                          " members loses keys; run `kvctl plan replicas ",
                          std::min<size_t>(ring.members.size(), 3), "` and `kvctl plan commit`"));
    }
    for (std::string& line : layout_warnings(sites, ring.members, "has")) lines.push_back(std::move(line));
  }

  std::vector<std::string> warnings_besides(const Outage& outage, const CutLinks& links) const {
    const auto is_leaving = [this](uint16_t one) {
      return ring_.member(one).status == MemberStatus::kLeaving;
    };
    Outage harmless;
    // Nobody should be told to start a member that is already being replaced.
    harmless.absent = members_where(
        [&](uint16_t one) { return !answers(one) && !is_leaving(one) && !outage.absent.contains(one); });
    harmless.full = members_where([&](uint16_t one) {
      return answers(one) && (!takes_puts(one) || is_stalled(one)) && !is_busy(one) &&
             !outage.full.contains(one);
    });
    harmless.refilling =
        members_where([&](uint16_t one) { return is_refilling(one) && !outage.refilling.contains(one); });
    std::vector<std::string> lines = problems_of(harmless, links);
    say(members_where([this](uint16_t one) {
          return answers(one) && conditions_[one].backlog_percent >= kNotableBacklogPercent;
        }),
        "is behind with compaction, which can slow writes; write less, give its volume more throughput, "
        "or add nodes",
        "are behind with compaction, which slows writes; write less, give their volumes more "
        "throughput, or add nodes",
        lines);
    say_local_outages_elsewhere(lines);
    const RingDescription& ring = ring_.description();
    if (!has_voter_majority())
      lines.emplace_back("the ring and the buckets cannot be changed until a majority of the voters is back");
    if (!has_voter_majority() && ring.has_consistent_bucket()) {
      say(members_where([this](uint16_t one) { return is_refilling(one); }),
          "may be waiting for a new epoch before it catches up; start the voters that are down",
          "may be waiting for a new epoch before they catch up; start the voters that are down", lines);
    }
    if (ring.change || !members_where(is_leaving).empty())
      lines.emplace_back("the ring is being changed; follow it with `kvctl plan show`");
    const auto lacks_vote = [this](uint16_t one) {
      const Member& member = ring_.member(one);
      return !member.voter && !member.lost && member.status == MemberStatus::kNormal &&
             !conditions_[one].never_started;
    };
    say(members_where(lacks_vote), "has no vote yet; run `kvctl wait joined` before you stop another node",
        "have no vote yet; run `kvctl wait joined` before you stop another node", lines);
    if (!ring.change) say_layout(lines);
    say_unused_labels(lines);
    say_fullest_group(lines);
    say_full_buckets(lines);
    say_failing_builds(lines);
    say_pause_of_tasks(lines);
    say_client_warnings(lines);
    return lines;
  }

  const Ring& ring_;
  const std::vector<MemberCondition>& conditions_;
  const PutSettings settings_;
  RingView writers_;   // in this view, only the members that take puts are reachable
  Positions cut_off_;  // the running members that this node can't reach
};

}  // namespace

ClusterHealth judge_health(const Ring& ring, NodeId self, const std::vector<MemberCondition>& conditions,
                           const PutSettings& settings, const std::vector<std::string>& tls_warnings) {
  return HealthJudge(ring, self, conditions, settings).judge(tls_warnings);
}

}  // namespace ringkv
