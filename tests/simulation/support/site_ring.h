// A ring in several sites, without faults. Each node has a client next to it, which asks only that node.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/ring/sites.h"
#include "base/text.h"
#include "tests/simulation/support/small_ring.h"
#include "tools/simulation/sites/site_links.h"

namespace ringkv::simulation {

class SiteRing : public SmallRing {
 public:
  struct Site {
    std::string name;
    uint32_t nodes = 0;
    uint32_t copies = 0;
    uint32_t spares = 0;  // These machines are not started.
  };
  static constexpr Duration kRoundTrip = std::chrono::milliseconds(150);

  // The machines are numbered from 1: first the nodes of all sites in order, and then the spares. `adjust`
  // may set a machine's host. The ring has no data yet.
  explicit SiteRing(const std::vector<Site>& sites, const Adjust& adjust = nullptr,
                    Duration round_trip = kRoundTrip, std::ostream* trace = nullptr)
      : SmallRing(static_cast<uint32_t>(sites_of_machines(sites).size()), trace, labelled(sites, adjust)),
        links_(network(), round_trip) {
    const size_t machines = sites_of_machines(sites).size();
    for (uint32_t number = 1; number <= machines; ++number) add_client(number);
    uint32_t members = 0;
    for (const Site& site : sites) members += site.nodes;
    // A joiner that found the founder not ready would spend its time on the silent spares.
    node(1).start();
    CHECK(pass_until([this] { return node(1).serving(); }));
    for (uint32_t number = 2; number <= members; ++number) node(number).start();
    for (uint32_t number = 1; number <= members; ++number)
      CHECK(pass_until([&] { return knows(number, members); }));
    for (const Site& site : sites) {
      if (site.nodes == 0 || site_named(ring(), site.name).replicas == site.copies) continue;
      begin_change(1, {PlanReplicas{site.copies, site.name}});
      CHECK(pass_until([&] { return !ring().change; }, std::chrono::minutes(3)));
    }
    pass(std::chrono::seconds(10));
  }

  SiteLinks& links() { return links_; }
  SimulatedClient& client(uint32_t number) { return *clients_.at(number - 1); }
  ClientReply ask_at(uint32_t number, const ClientRequest::Body& request) {
    return ask(client(number), request);
  }
  const RingDescription& ring(uint32_t number = 1) { return node(number).life()->ring().description(); }

  // Drafts and commits a plan at this node. Both must succeed.
  void begin_change(uint32_t number, std::vector<PlanStep> steps) {
    EXPECT_EQ(ask_at(number, ClientPlan{std::move(steps)}).status, Status());
    EXPECT_EQ(ask_at(number, ClientCommitPlan{ring(number).epoch, random().next() | 1}).status, Status());
  }

 private:
  static std::vector<std::string> sites_of_machines(const std::vector<Site>& sites) {
    std::vector<std::string> names;
    for (const Site& site : sites) names.insert(names.end(), site.nodes, site.name);
    for (const Site& site : sites) names.insert(names.end(), site.spares, site.name);
    return names;
  }
  static Adjust labelled(const std::vector<Site>& sites, const Adjust& adjust) {
    return [names = sites_of_machines(sites), copies = sites.front().copies,
            adjust](SimulatedNode::Settings& settings) {
      settings.site = names.at(std::stoul(settings.name.substr(1)) - 1);
      settings.replicas = copies;
      if (adjust) adjust(settings);
    };
  }
  void add_client(uint32_t number) {
    const SimulatedClient::Settings settings{
        .name = cat("c", number), .nodes = node(number).client_addresses(), .route = false, .seed = number};
    links_.add(node(number).name(), node(number).site());
    links_.add(settings.name, node(number).site());
    clients_.push_back(std::make_unique<SimulatedClient>(world(), network(), settings));
  }

  SiteLinks links_;
  std::vector<std::unique_ptr<SimulatedClient>> clients_;
};

}  // namespace ringkv::simulation
