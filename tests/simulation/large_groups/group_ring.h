// Three owners of one group, in a ring without hints or periodic rounds. A node that misses a write stays
// behind until a test repairs it.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.h"
#include "tests/simulation/distance/distant_ring.h"

namespace ringkv::simulation {

class GroupRing : public testing::Test {
 protected:
  using Keys = std::vector<std::string>;

  static constexpr size_t kWindow = 4;

  explicit GroupRing(uint64_t group_keys_max = 0)
      : ring_(3, [group_keys_max](SimulatedNode::Settings& settings) {
          settings.window_records = kWindow;
          settings.group_keys_max = group_keys_max;
          settings.round_interval = Duration::zero();
          settings.hint_budget_bytes = 0;
        }) {
    ring_.ask_at(1, ClientCreateBucket{{.name = "mail", .separator = "/"}});
    ring_.pass(std::chrono::seconds(3));
  }

  static std::string key_of(int number) { return cat("ada/", 1000 + number); }
  static Keys keys_of(int count) {
    Keys keys;
    for (int number = 0; number < count; ++number) keys.push_back(key_of(number));
    return keys;
  }
  static Place place(int number) {
    return place_of({.partitions = 64}, stored_bucket("mail", 0, '/'), key_of(number));
  }
  static ClientPut put_of(int number, uint32_t w, const std::string& value = "v") {
    return {.bucket = "mail", .key = key_of(number), .change = PutValue{value}, .w = w};
  }

  void put(int number, uint32_t w = 3) { ring_.ask_at(1, put_of(number, w)); }
  void fill(int count, uint32_t w = 3) {
    for (int number = 0; number < count; ++number) put(number, w);
  }
  void remove(int number, uint32_t w) {
    ring_.ask_at(
        1,
        ClientPut{.bucket = "mail", .key = key_of(number), .change = Delete(), .w = w, .read_first = true});
  }

  void stop(uint32_t node) {
    ring_.node(node).kill();
    ring_.pass(std::chrono::seconds(6));
  }
  void start(uint32_t node) {
    ring_.node(node).start();
    ring_.pass(std::chrono::seconds(6));
  }
  void repair(uint32_t node) {
    ring_.node(node).ask(ClientRepair{}, "repairs");
    ring_.pass(std::chrono::seconds(2));
  }
  // n1 and n2 erase their tombstones, so only their floors know of the deletes.
  void erase_tombstones() {
    for (const uint32_t node : {1, 2}) repair(node);
    ring_.pass(std::chrono::seconds(2));
  }
  // n1 loses the record of that number. If `older` is not empty, those bytes come back in its place.
  void lose_at_n1(int number, const std::string& older = "") {
    SimulatedNode& node = ring_.node(1);
    node.kill();
    SimulatedNode::DiskCopy copy = node.copy_disk();
    std::unique_ptr<MemoryDisk> disk = copy.disk->copy();
    {
      MemoryEngine engine(*disk);
      const std::unique_ptr<Batch> batch = engine.new_batch();
      batch->erase(Family::kData, place(number).storage_key);
      if (!older.empty()) batch->put(Family::kData, place(number).storage_key, older);
      ASSERT_TRUE(engine.write(*batch, true).ok());
    }
    copy.disk = std::move(disk);
    node.put_back(copy);
    start(1);
  }
  // The restart empties n1's caches, and the insert of the key `next` makes n1 check the leaf.
  void lose_at_n1_after_an_audit(int number, int next) {
    stop(1);
    start(1);
    ClientPut insert = put_of(next, 3);
    insert.context = "";
    ring_.ask_at(1, insert);
    ASSERT_TRUE(is_audited(1));
    const std::unique_ptr<Batch> batch = engine_of(1).new_batch();
    batch->erase(Family::kData, place(number).storage_key);
    ASSERT_TRUE(engine_of(1).write(*batch, false).ok());
  }
  Engine& engine_of(uint32_t node) { return const_cast<Engine&>(life(node).engine()); }

  // The request that finds a loss may fail, because that node then reopens its store.
  ClientReply ask_twice(uint32_t node, const ClientRequest::Body& request) {
    ClientReply reply = ring_.ask(ring_.client(node), request);
    if (reply.status.code() != StatusCode::kUnavailable) return reply;
    ring_.pass(std::chrono::seconds(6));
    return ring_.ask_at(node, request).reply;
  }
  Keys values_at(uint32_t node, int number) {
    const ClientReply reply = ask_twice(node, ClientGet{.bucket = "mail", .key = key_of(number)});
    const auto* result = std::get_if<GetResult>(&reply.body);
    return result == nullptr ? Keys() : result->values;
  }
  Keys scan_at(uint32_t node) {
    const ClientReply reply = ask_twice(node, ClientScan{.bucket = "mail", .prefix = "ada/"});
    Keys keys;
    for (const ScanEntry& entry : std::get<ScanPage>(reply.body).entries) keys.push_back(entry.key);
    return keys;
  }

  const Life& life(uint32_t node) { return *ring_.node(node).life(); }
  Leaf leaf_at_node(uint32_t node) { return life(node).store().leaves().at(place(0).leaf); }
  bool is_audited(uint32_t node) { return life(node).store().is_leaf_verified(place(0).leaf); }
  const ConvergenceStatistics& counted(uint32_t node) { return life(node).convergence().statistics(); }
  void expect_all_hold(uint64_t keys) {
    for (const uint32_t node : {1, 2, 3}) {
      EXPECT_EQ(leaf_at_node(node).keys, keys) << "n" << node;
      EXPECT_TRUE(leaf_at_node(node) == leaf_at_node(1)) << "n" << node;
    }
  }

  DistantRing ring_;
};

}  // namespace ringkv::simulation
