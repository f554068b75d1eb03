// Requests to the ordered bucket "mail", for any scenario ring that has ask_at().
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/client_message.h"
#include "base/text.h"

namespace ringkv::simulation {

template <class ScenarioRing>
class OrderedRing : public ScenarioRing {
 public:
  using Keys = std::vector<std::string>;
  using ScenarioRing::ScenarioRing;

  Status create_mail(const std::string& separator = "/") {
    return this->ask_at(1, ClientCreateBucket{{.name = "mail", .separator = separator}}).status;
  }

  void write(uint32_t number, const std::string& key, WriteChange change = PutValue{"v"}, uint32_t w = 0) {
    const ClientPut put{.bucket = "mail", .key = key, .change = std::move(change), .w = w};
    EXPECT_EQ(this->ask_at(number, put).status, Status()) << key;
  }
  // Returns the keys in their order.
  Keys fill(uint32_t number, const std::string& group, int keys, uint32_t w = 0) {
    Keys written;
    for (int i = 0; i < keys; ++i)
      write(number, written.emplace_back(cat(group, "/", 10 + i)), PutValue{"v"}, w);
    return written;
  }

  // A failure is returned as the last key of a last page.
  ScanPage page(uint32_t number, ClientScan scan) {
    scan.bucket = "mail";
    ClientReply reply = this->ask_at(number, scan);
    if (!reply.status.ok()) return {{ScanEntry{.key = reply.status.to_string()}}, ""};
    return std::get<ScanPage>(std::move(reply.body));
  }
  Keys range(uint32_t number, ClientScan scan) {
    Keys keys;
    do {
      ScanPage next = page(number, scan);
      for (ScanEntry& entry : next.entries) keys.push_back(std::move(entry.key));
      scan.after = std::move(next.after);
    } while (!scan.after.empty());
    return keys;
  }

  // The versions that this node holds of the key, tombstones included.
  size_t versions_at(uint32_t number, const std::string& key) {
    const ClientReply reply = this->ask_at(number, ClientLocalGet{cat("n", number), "mail", key});
    return get_body<LocalRecord>(reply.body).versions.size();
  }
  // Live keys of all buckets.
  uint64_t keys_at(uint32_t number) { return this->node(number).life()->store().leaves().keys(); }
};

}  // namespace ringkv::simulation
