// A fixture for scenarios about one key, on a ring whose boots are retired.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/update_codec.h"
#include "tests/simulation/support/ageing_ring.h"

namespace ringkv::simulation {

class AgedKey : public testing::Test {
 protected:
  using Change = ringkv::Operation;
  using Values = std::vector<std::string>;

  // With r = w = 1, both sides of a partition can write. Each write names its w, because a restored node
  // doesn't become complete by itself if a bucket has w = 1.
  explicit AgedKey(uint32_t nodes = 3) : ring_(nodes) {
    use_bucket({.name = "loose", .r = 1});
    // The first update changes the ring, which a node that is cut off can't do.
    update(first_, {Change::increment()}, "first update");
  }

  void use_bucket(const BucketInfo& bucket) {
    AgeingRing::expect_ok(ring_.ask_at(1, ClientCreateBucket{bucket}));
    bucket_ = bucket.name;
    use_key("k");
  }
  void use_key(const std::string& key) {
    key_ = key;
    const AgeingRing::Nodes owners = ring_.owners_of(bucket_, key_);
    first_ = owners.at(0);
    second_ = owners.at(1);
    third_ = owners.at(2);
  }

  // Returns when the write has come to all owners that the node can reach.
  void write(uint32_t node, ClientPut put) {
    put.bucket = bucket_;
    if (put.key.empty()) put.key = key_;
    if (put.w == 0) put.w = 1;
    AgeingRing::expect_ok(ring_.ask_at(node, put));
    ring_.pass(std::chrono::milliseconds(50));
  }
  void put(uint32_t node, const std::string& value, std::optional<std::string> context = std::nullopt) {
    write(node, {.change = PutValue{value}, .context = std::move(context)});
  }
  // The first owner that the node can reach stamps it.
  void update(uint32_t node, const std::vector<Change>& changes, const std::string& key = "") {
    write(node, {.key = key, .change = EncodedUpdate{encode_update(changes, false)}});
  }
  // Only this node holds the update afterwards.
  void update_alone(uint32_t node, const std::vector<Change>& changes) {
    ring_.cut_off({node});
    update(node, changes);
    ring_.heal();
  }

  // Reads all owners. The values are sorted.
  GetResult got(const std::string& key = "") {
    const ClientReply reply =
        ring_.ask_at(first_, ClientGet{.bucket = bucket_, .key = key.empty() ? key_ : key, .r = 3});
    AgeingRing::expect_ok(reply);
    GetResult result = reply.status.ok() ? std::get<GetResult>(reply.body) : GetResult();
    std::sort(result.values.begin(), result.values.end());
    return result;
  }
  std::vector<VersionInfo> stored_at(uint32_t node) {
    const ClientReply reply = ring_.ask_at(node, ClientLocalGet{ring_.node(node).name(), bucket_, key_});
    AgeingRing::expect_ok(reply);
    return reply.status.ok() ? get_body<LocalRecord>(reply.body).versions : std::vector<VersionInfo>();
  }
  static Values values_of(const std::vector<VersionInfo>& versions) {
    Values values;
    for (const VersionInfo& version : versions) {
      if (!version.tombstone) values.push_back(version.value);
    }
    std::sort(values.begin(), values.end());
    return values;
  }
  Values values_at(uint32_t node) { return values_of(stored_at(node)); }

  // Counts the lines of the stored state that contain this text.
  size_t lines_at(uint32_t node, const std::string& text) {
    size_t count = 0;
    for (const VersionInfo& version : stored_at(node)) {
      for (const std::string& line : version.state) count += line.find(text) != std::string::npos ? 1 : 0;
    }
    return count;
  }
  bool is_folded_at(uint32_t node) { return lines_at(node, "share of retired boots") > 0; }

  Place place_of_key(const std::string& key) {
    const RingView& view = ring_.node(first_).life()->ring_view();
    return view.place(view.ring().description().find_bucket(bucket_)->stored_name(), key);
  }
  bool has_mark(const std::string& context) {
    const Result<CausalContext> decoded = decode_client_context(context, place_of_key(key_).tag);
    return decoded.ok() && decoded->vector.has_marks();
  }

  AgeingRing ring_;
  std::string bucket_;
  std::string key_;
  // The key's owners.
  uint32_t first_ = 0;
  uint32_t second_ = 0;
  uint32_t third_ = 0;
};

}  // namespace ringkv::simulation
