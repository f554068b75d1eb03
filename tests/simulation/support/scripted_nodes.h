// Whole nodes that hold one key, for scenarios that stage a race message by message. The scenario chooses the
// key's owners, and groups of nodes are written as in ScriptedMail.
//
// A bar separates sites, so "123|45" has n1 to n3 in one site and n4 and n5 in another. Among owners, a plus
// introduces fallback nodes, as in "123+4".
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/topology/ring_changes.h"
#include "tests/simulation/support/scripted_mail.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

class ScriptedNodes : public SmallRing {
 public:
  struct Layout {
    std::string members;
    std::string owners;
    BucketInfo bucket;
    std::string waiting = {};  // the nodes of one more site, which run only after begin_join()
    Adjust adjust = nullptr;
  };

  // All messages of a group that needs no other node have arrived within this time.
  static constexpr Duration kStep = std::chrono::milliseconds(300);
  static constexpr const char* kKey = "k";

  explicit ScriptedNodes(const Layout& layout)
      : SmallRing(static_cast<uint32_t>(nodes_in(layout.members + layout.waiting).size()), nullptr,
                  [&layout](SimulatedNode::Settings& settings) { adjust(layout, settings); }),
        bucket_(layout.bucket.name),
        all_(nodes_in(layout.members)),
        waiting_(layout.waiting) {
    // A joiner that found the founder not ready would spend its time on the nodes that don't run yet.
    at('1').start();
    await("the founder", [this] { return at('1').serving(); });
    for (const char name : all_.substr(1)) at(name).start();
    await_everywhere("the members", [this](char name) { return members_at(name) == all_.size(); });
    EXPECT_EQ(ask_at('1', ClientCreateBucket{layout.bucket}).status, Status());
    partition_ = ring_at('1').partition(bucket_, kKey);
    change_ring('1', [&](RingDescription ring) {
      set_site_tables(ring, tables_of(ring, layout.owners));
      return ring;
    });
    change_ring('1', opened());
    mail.watch(network());
  }

  ScriptedMail mail;

  // The first site is "default", and the others are "site2" and so on.
  static std::string site_name_at(size_t index) {
    return index == 0 ? std::string(kFirstSiteName) : cat("site", index + 1);
  }

  SimulatedNode& at(char name) { return node(static_cast<uint32_t>(name - '0')); }
  const Ring& ring_at(char name) { return at(name).life()->ring(); }
  size_t members_at(char name) { return ring_at(name).description().members.size(); }
  const std::string& all() const { return all_; }
  const std::string& bucket() const { return bucket_; }

  void await(const std::string& what, const std::function<bool()>& is_so) {
    EXPECT_TRUE(pass_until(is_so)) << "the scenario has waited in vain for " << what;
  }

  // The request is submitted within the node's process, and the mail stays as it is.
  ClientReply ask_at(char name, const ClientRequest::Body& request,
                     Duration timeout = SimulatedNode::kAnsweredWithin) {
    const auto answer = std::make_shared<std::optional<ClientReply>>();
    at(name).submit(request, "is asked", [answer](const ClientReply& reply) { *answer = reply; }, timeout);
    CHECK(pass_until([&] { return answer->has_value(); }));
    return answer->value_or(ClientReply());
  }

  // ---- Anti-entropy

  void pull(const std::string& pullers, const std::string& sources, const LetterFilter& hold = nullptr) {
    for (const char puller : pullers) {
      at(puller).submit(ClientRepair{.partition = partition_}, "pulls", [](const ClientReply&) {}, kStep);
      run({.anti_entropy = puller + sources, .hold = hold});
    }
  }
  bool is_complete(char name) { return at(name).life()->wholeness().is_whole(partition_); }
  // Returns whether these sources were enough.
  bool try_to_catch_up(char name, const std::string& sources) {
    for (int i = 0; i < kTriesMax && !is_complete(name); ++i) pull({name}, sources);
    return is_complete(name);
  }
  void catch_up(char name, const std::string& sources) { EXPECT_TRUE(try_to_catch_up(name, sources)); }
  // The owners pull what this former owner has, and it drops its copy.
  void hand_over(char former) {
    mail.open({.anti_entropy = all_});
    await("the handover", [&] { return at(former).life()->convergence().former().partitions() == 0; });
    mail.close();
  }
  bool holds_record(char name) {
    const ClientReply reply = ask_at(name, ClientLocalGet{at(name).name(), bucket_, kKey});
    return !get_body<LocalRecord>(reply.body).versions.empty();
  }

  // ---- The ring

  void begin_move(const std::string& owners) {
    change_ring(owners.front(), [&](const RingDescription& ring) {
      RingChange change{.members = ring.members};
      set_site_tables(change, tables_of(ring, owners));
      return with_begun(ring, std::move(change));
    });
  }
  // n1 drafts and commits the plan, as an operator would have it do.
  void begin_plan(std::vector<PlanStep> steps) {
    ASSERT_EQ(ask_at('1', ClientPlan{std::move(steps)}).status, Status());
    const uint64_t epoch = get_body<PlanOutline>(ask_at('1', ClientPlanShow()).body).report.from_epoch;
    ASSERT_EQ(ask_at('1', ClientCommitPlan{epoch, epoch}).status, Status());
    await_same_ring();
  }
  // The waiting site joins by a plan.
  void begin_join() {
    std::vector<PlanStep> steps;
    for (const char name : waiting_) {
      at(name).begin_anew(/*plan_only=*/true);
      at(name).start();
      steps.emplace_back(PlanJoin{at(name).name()});
    }
    await("the joiners", [&] { return ring_at('1').description().waiting.size() == waiting_.size(); });
    all_.insert(0, std::exchange(waiting_, {}));
    begin_plan(std::move(steps));
    await_views();
  }
  // Lets these nodes take their partitions over. The ring is not switched until allow_switch().
  void take_over(const std::string& gainers) {
    mail.also_lost = of_type(FrameType::kPrepare);
    mail.open({.anti_entropy = all_});
    await("the takeover", [&] {
      return std::all_of(gainers.begin(), gainers.end(),
                         [this](char name) { return at(name).life()->convergence().ready_epoch() != 0; });
    });
    mail.close();
  }
  void allow_switch() { mail.also_lost = nullptr; }
  void await_end_of_move() {
    await_everywhere("the end of the move",
                     [this](char name) { return !ring_at(name).description().change; });
  }
  // In these two, the former owners keep their copies.
  void finish_move() {
    mail.open({.anti_entropy = all_, .hold = of_type(FrameType::kRangesOffered)});
    await_end_of_move();
    mail.close();
    mail.lose_held(of_type(FrameType::kRangesOffered));
  }
  void move_to(const std::string& owners) {
    begin_move(owners);
    finish_move();
  }

  // ---- Faults. Each function returns when the other nodes have noticed the change.

  // The nodes of the group still reach each other.
  void isolate(const std::string& group) {
    mail.isolated = group;
    await_views();
  }
  void isolate(char name) { isolate(std::string(1, name)); }
  void reconnect() { isolate(""); }
  // The node is killed, and `meanwhile` may change its disk.
  void restart(char name, const std::function<void(SimulatedNode&)>& meanwhile = nullptr) {
    at(name).kill();
    if (meanwhile) meanwhile(at(name));
    at(name).start();
    await_views();
    await_same_ring();
  }
  void replace_disk(char name) { restart(name, &SimulatedNode::wipe); }
  SimulatedNode::DiskCopy copy_disk(char name) {
    SimulatedNode::DiskCopy copy;
    restart(name, [&copy](SimulatedNode& stopped) { copy = stopped.copy_disk(); });
    return copy;
  }
  // One wrong clock would be corrected by the others.
  void set_all_clocks_wrong_by(Duration offset) {
    for (const char name : all_) at(name).clock().set_wrong_by(offset);
    pass(std::chrono::seconds(3));
  }

 protected:
  static constexpr int kTriesMax = 12;

  Partition partition() const { return partition_; }
  bool reaches(char from, char to) { return from == to || at(from).can_reach(at(to).node()); }
  void run(const ScriptedMail::Openings& openings, Duration duration = kStep) {
    mail.open(openings);
    pass(duration);
    mail.close();
  }

 private:
  static constexpr uint32_t kPartitions = 8;

  static std::string nodes_in(std::string text) {
    std::erase_if(text, [](char c) { return c == '|' || c == '+'; });
    return text;
  }
  static std::vector<std::string> sites_in(const std::string& text) {
    std::vector<std::string> sites(1);
    for (const char c : text) {
      if (c == '|') {
        sites.emplace_back();
      } else {
        sites.back() += c;
      }
    }
    return sites;
  }

  static void adjust(const Layout& layout, SimulatedNode::Settings& settings) {
    settings.partitions = kPartitions;
    settings.cache_bytes = uint64_t{256} << 10;
    settings.round_interval = Duration::zero();
    const std::vector<std::string> sites =
        sites_in(layout.waiting.empty() ? layout.members : cat(layout.members, "|", layout.waiting));
    for (size_t i = 0; i < sites.size(); ++i) {
      if (sites.size() > 1 && is_in(sites[i], settings.name.back())) settings.site = site_name_at(i);
    }
    if (layout.adjust) layout.adjust(settings);
  }

  // Without fallback nodes, every partition gets these owners. That of the key gets them in this order.
  std::vector<SiteTable> tables_of(const RingDescription& ring, const std::string& owners) const {
    std::vector<SiteTable> tables;
    for (const std::string& site : sites_in(owners)) {
      const std::string nodes = nodes_in(site);
      SiteTable table{.replicas = static_cast<uint32_t>(std::min(site.find('+'), site.size())),
                      .owners = OwnerTable(kPartitions)};
      for (uint32_t i = 0; i < kPartitions; ++i) {
        const Member* const owner = ring.find_member(cat("n", nodes[i % nodes.size()]));
        table.owners[(partition_ + i) % kPartitions] = static_cast<uint16_t>(owner - ring.members.data());
      }
      table.number = site_named(ring, site_name(table, ring.members)).number;
      tables.push_back(std::move(table));
    }
    std::sort(tables.begin(), tables.end(),
              [](const SiteTable& one, const SiteTable& other) { return one.number < other.number; });
    return tables;
  }

  void await_everywhere(const std::string& what, const std::function<bool(char)>& is_so) {
    await(what, [&] {
      return std::all_of(all_.begin(), all_.end(), [&](char name) {
        return is_in(mail.isolated, name) || (at(name).serving() && is_so(name));
      });
    });
  }
  void await_same_ring() {
    await_everywhere("the ring", [this](char name) {
      return std::all_of(all_.begin(), all_.end(), [&](char other) {
        return at(other).serving() && ring_at(other).epoch() <= ring_at(name).epoch();
      });
    });
  }
  // A node that has just started takes all others for reachable, so one look is not enough.
  void await_views() {
    const auto has_true_view = [this](char name) {
      return std::all_of(all_.begin(), all_.end(),
                         [&](char other) { return reaches(name, other) != mail.separates(name, other); });
    };
    await_everywhere("true views", has_true_view);
    pass(std::chrono::seconds(2));
    await_everywhere("true views", has_true_view);
  }
  void change_ring(char proposer, const RingEdit& edit) {
    const auto status = std::make_shared<std::optional<Status>>();
    at(proposer).change_ring(edit, [status](const Status& result) { *status = result; });
    CHECK(pass_until([&] { return status->has_value(); }));
    EXPECT_EQ(**status, Status());
    await_same_ring();
  }

  const std::string bucket_;
  std::string all_;
  std::string waiting_;
  Partition partition_ = 0;
};

}  // namespace ringkv::simulation
