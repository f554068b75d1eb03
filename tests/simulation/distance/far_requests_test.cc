// The timeouts of coordinators and clients, and the windows of scans, on long links.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "tests/simulation/distance/distant_ring.h"

namespace ringkv::simulation {
namespace {

using std::chrono::milliseconds;

constexpr Duration kFarthest = milliseconds(300);

void use_all_partitions(SimulatedNode::Settings& settings) {
  DistantRing::keep_no_hints(settings);
  settings.partitions = 4096;
}

struct Listing {
  std::multiset<std::string> keys;
  Duration took{};
};

Listing scan_all(DistantRing& ring, uint32_t node, uint32_t limit = 0) {
  Listing listing;
  ClientScan scan{.prefix = "k", .limit = limit};
  do {
    const DistantRing::Timed answer = ring.ask_at(node, scan);
    const auto& page = std::get<ScanPage>(answer.reply.body);
    for (const ScanEntry& entry : page.entries) listing.keys.insert(entry.key);
    listing.took += answer.took;
    scan.after = page.after;
  } while (!scan.after.empty());
  return listing;
}

std::multiset<std::string> put_keys(DistantRing& ring, int count) {
  std::multiset<std::string> keys;
  for (int i = 0; i < count; ++i) {
    keys.insert(cat("k", i));
    ring.ask_at(1, ClientPut{.key = cat("k", i), .change = PutValue{"v"}, .w = 3});
  }
  return keys;
}

TEST(FarOwners, AreMeasuredAndForgottenWhenTheyAreNearAgain) {
  DistantRing ring(3);
  ring.set_round_trip(1, 2, milliseconds(144));
  ring.settle();
  const RingView& view = ring.node(1).life()->ring_view();
  EXPECT_EQ(view.round_trip(ring.node(2).node()), milliseconds(150));
  EXPECT_EQ(view.round_trip(ring.node(3).node()), Duration::zero());

  ring.set_round_trip(1, 2, Duration::zero());
  ring.pass(std::chrono::seconds(2));
  EXPECT_EQ(view.round_trip(ring.node(2).node()), Duration::zero());
}

TEST(FarOwners, GetNoHintsAndNoHedgesWhileTheyAnswer) {
  DistantRing ring(3);
  ring.set_all_round_trips(kFarthest);
  ring.settle();
  const double hedged = ring.sum_of("get.hedged");

  for (int i = 0; i < 30; ++i) {
    ring.ask_at(1, ClientPut{.key = cat("k", i), .change = PutValue{"v"}});
    EXPECT_FALSE(ring.ask_at(1, ClientGet{.key = cat("k", i)}).result().unconfirmed);
  }

  EXPECT_EQ(ring.sum_of("hints.stored"), 0);
  EXPECT_EQ(ring.sum_of("get.hedged"), hedged);
}

TEST(FarOwners, ThatFallSilentAreReplacedByAFallbackNodeInTime) {
  DistantRing ring(4);
  ring.set_all_round_trips(kFarthest);
  ring.settle();
  const std::vector<uint32_t> owners = ring.owners_of("", "k");
  ring.node(owners.back()).freeze(std::chrono::seconds(10));

  const DistantRing::Timed put =
      ring.ask_at(owners.front(), ClientPut{.key = "k", .change = PutValue{"v"}, .w = 3});

  EXPECT_EQ(std::get<PutReceipt>(put.reply.body).acks.back().kind, Acknowledgement::Kind::kHint);
  EXPECT_LE(put.took, milliseconds(2600));  // The hint is ready when half of the timeout has passed.
  ring.settle();
  EXPECT_EQ(ring.sum_of("hints.stored"), 1);
}

TEST(FarOwners, AreScannedInFewRounds) {
  DistantRing ring(3, &use_all_partitions);
  const std::multiset<std::string> keys = put_keys(ring, 300);
  ring.set_all_round_trips(milliseconds(150));
  ring.settle();

  const Listing listing = scan_all(ring, 1);

  EXPECT_EQ(listing.keys, keys);
  EXPECT_LE(listing.took, 8 * milliseconds(150));
  EXPECT_EQ(scan_all(ring, 1, 37).keys, keys);
}

TEST(FarOwners, ThatDifferAreAskedAgainOnlyWhereTheyDo) {
  DistantRing ring(3, &use_all_partitions);
  std::multiset<std::string> keys = put_keys(ring, 300);
  ring.set_all_round_trips(milliseconds(150));
  ring.settle();
  for (const char* key : {"k alone", "k also alone"}) {
    ring.put_alone(1, "", key);
    keys.insert(key);
  }

  const Listing listing = scan_all(ring, 1);

  EXPECT_EQ(listing.keys, keys);
  EXPECT_LE(listing.took, 16 * milliseconds(150));
  EXPECT_EQ(scan_all(ring, 1, 37).keys, keys);
}

// Without the allowance, the client would take the node for silent and ask another one.
TEST(FarClients, WaitForANodeThatIsOnlyFar) {
  DistantRing ring(3);
  std::vector<Address> addresses;
  for (uint32_t node = 1; node <= 3; ++node) {
    ring.network().set_round_trip("far", ring.node(node).name(), kFarthest);
    for (const Address& address : ring.node(node).client_addresses()) addresses.push_back(address);
  }
  ring.set_all_round_trips(kFarthest);
  ring.settle();
  SimulatedClient client(ring.world(), ring.network(), {"far", addresses, true, 1, 9});
  for (int i = 0; i < 20; ++i) ring.ask_with(client, ClientGet{.key = cat("k", i)});

  for (int i = 0; i < 10; ++i)
    EXPECT_LE(ring.ask_with(client, ClientGet{.key = cat("k", i)}).took, 2 * kFarthest + milliseconds(10));
}

}  // namespace
}  // namespace ringkv::simulation
