// Scripted nodes that take runs of imports. n1 to n3 own every key, and n1 stamps those of kKey's partition.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/requests/whole_key_codec.h"
#include "tests/simulation/support/scripted_nodes.h"

namespace ringkv::simulation {

class RunRing : public ScriptedNodes {
 public:
  using Keys = std::vector<std::string>;
  using Answer = std::shared_ptr<std::optional<ClientReply>>;
  static constexpr const char* kImported = "imported";

  // The first import adds a feature to the ring, which would disturb a scenario.
  explicit RunRing(const BucketInfo& info = {.name = "b"})
      : ScriptedNodes({.members = "1234", .owners = "123", .bucket = info}) {
    const EncodedImport first{encode_import({.key = "first", .siblings = {{"v"}}})};
    EXPECT_EQ(write('1', {.key = "first", .change = first}), Status());
    pass(std::chrono::seconds(1));
    mail.lose_held();
  }

  // Returns keys of kKey's partition that no earlier call has returned.
  Keys new_keys(size_t count) {
    Keys keys;
    while (keys.size() < count) {
      if (std::string key = cat("k", ++last_key_); is_in_partition(key)) keys.push_back(std::move(key));
    }
    return keys;
  }
  bool is_in_partition(const std::string& key) {
    return ring_at('1').partition(bucket(), key) == partition();
  }

  static ClientPut run_of_whole(const std::vector<WholeKey>& keys) {
    std::vector<std::string> encoded;
    encoded.reserve(keys.size());
    for (const WholeKey& whole : keys) encoded.push_back(encode_run_key(whole));
    return {.key = keys.empty() ? kKey : keys.front().key,
            .change = EncodedRun{encode_run(std::vector<std::string_view>(encoded.begin(), encoded.end()))}};
  }
  static ClientPut run_of(const Keys& keys) {
    std::vector<WholeKey> whole;
    for (const std::string& key : keys) whole.push_back({.key = key, .siblings = {{kImported}}});
    return run_of_whole(whole);
  }

  // The mail stays as it is.
  Answer begin(char asked, ClientPut put, Duration timeout = SimulatedNode::kAnsweredWithin) {
    put.bucket = bucket();
    Answer answer = std::make_shared<std::optional<ClientReply>>();
    at(asked).submit(put, "gets a write", [answer](const ClientReply& reply) { *answer = reply; }, timeout);
    return answer;
  }
  void flow(const std::string& group, Duration duration = kStep) { run({.rounds = group}, duration); }
  ClientReply ask_in(const std::string& group, char asked, const ClientRequest::Body& request) {
    mail.open({.rounds = group});
    ClientReply reply = ask_at(asked, request);
    pass(kStep);
    mail.close();
    mail.lose_held();
    return reply;
  }
  // The messages to nodes outside the group are lost.
  Status write(char asked, ClientPut put, const std::string& group = "1234") {
    put.bucket = bucket();
    return ask_in(group, asked, put).status;
  }

  // Returns the values of that node's copy.
  Keys held_by(char name, const std::string& key) {
    const ClientReply reply = ask_at(name, ClientLocalGet{at(name).name(), bucket(), key});
    Keys values;
    for (const VersionInfo& version : get_body<LocalRecord>(reply.body).versions)
      values.push_back(version.tombstone ? "tombstone" : version.value);
    return values;
  }

 private:
  uint64_t last_key_ = 0;
};

}  // namespace ringkv::simulation
