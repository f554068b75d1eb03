// Scripted nodes whose bucket "rows" has the index "by-status", on the fields status and rank.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/simulation/sites/scripted_sites.h"
#include "tools/simulation/checkers/entries_checker.h"
#include "tools/simulation/indexes/row_texts.h"

namespace ringkv::simulation {

inline constexpr const char* kByStatus = "by-status";

inline BucketInfo indexed_rows(Scope scope = Scope::kGlobal) {
  return {.name = "rows", .scope = scope, .indexes = {{kByStatus, row_index_fields(false)}}};
}

inline std::string json_with(char status, int64_t rank = 0) { return row_json(0, RowFields{status, rank}); }

inline ClientPut row_put(const std::string& key, char status, int64_t rank = 0,
                         std::optional<uint64_t> ttl_ms = {}) {
  return {.bucket = "rows",
          .key = key,
          .change = PutValue{json_with(status, rank)},
          .ttl_ms = ttl_ms,
          .read_first = true};
}

inline ClientScan scan_of_status(char status, uint32_t limit = 0, const std::string& bucket = "rows") {
  return {.bucket = bucket, .limit = limit, .values = true, .index = {kByStatus, {std::string(1, status)}}};
}

// Returns the page's keys with spaces between them. A failure gives "building" or "unavailable".
inline std::string keys_listed(const ClientReply& reply) {
  if (reply.status.reason() == StatusReason::kIndexBuilding) return "building";
  if (reply.status.code() == StatusCode::kUnavailable) return "unavailable";
  if (!reply.status.ok()) return reply.status.to_string();
  std::string keys;
  for (const ScanEntry& entry : std::get<ScanPage>(reply.body).entries)
    keys += cat(keys.empty() ? "" : " ", entry.key);
  return keys;
}

inline std::vector<std::string> entries_on(const SimulatedNode& node) {
  const std::unique_ptr<MemoryDisk> disk = node.disk().copy();
  MemoryEngine engine(*disk);
  std::vector<std::string> entries;
  for (const auto cursor = engine.seek(Family::kIndexes, "", ""); cursor->valid(); cursor->next())
    entries.emplace_back(cursor->key());
  return entries;
}

// Returns "exact" if the node's check has ended, and its entries are those of its records.
inline std::string state_of_entries(const SimulatedNode& node) {
  const EntriesVerdict verdict = check_index_entries(node.disk());
  if (verdict.violation) return verdict.violation->what;
  if (verdict.is_damaged) return "damaged";
  return verdict.is_checked ? "exact" : "checking";
}

// n1 to n3 own all keys, unless the layout says otherwise. No hint or anti-entropy carries a write.
class IndexedRing : public ScriptedSites {
 public:
  using Reply = std::shared_ptr<std::optional<ClientReply>>;
  static constexpr Duration kSecond = std::chrono::seconds(1);

  explicit IndexedRing(const Layout& layout = {"12345", "123", indexed_rows()}) : ScriptedSites(layout) {
    pass(kSecond);
  }

  Reply begin(char name, const ClientRequest::Body& request, Duration timeout = 30 * kSecond) {
    Reply reply = std::make_shared<Reply::element_type>();
    at(name).submit_as(this_process(), {request, timeout},
                       [reply](ClientReply answer) { *reply = std::move(answer); });
    return reply;
  }
  ClientReply end(const Reply& reply) {
    await("a reply", [&reply] { return reply->has_value(); });
    return reply->value_or(ClientReply{.status = invalid_argument("no reply")});
  }

  // Only the group gets these writes.
  void write(const std::string& group, std::vector<ClientPut> puts) {
    mail.open({.rounds = group});
    for (ClientPut& put : puts) {
      put.operation = {++puts_, 3};
      EXPECT_EQ(end(begin(group.front(), put, kTimeout)).status, Status());
    }
    pass(kTimeout + kStep);
    mail.close();
    mail.lose_held();
  }
  // Writes so many keys of the status 'a'.
  void fill(const std::string& group, size_t keys, int64_t rank = 0, std::optional<uint64_t> ttl_ms = {}) {
    std::vector<ClientPut> puts;
    for (size_t i = 0; i < keys; ++i) {
      puts.push_back(row_put(cat("filler", rank, "-", i), 'a', rank, ttl_ms));
      puts.back().read_first = false;
    }
    write(group, std::move(puts));
  }

  // Only the group is asked for entries and values.
  ClientReply page(const std::string& group, const ClientScan& scan, const LetterFilter& lost = nullptr) {
    mail.also_lost = [group](const Letter& letter) {
      return letter.type == FrameType::kIndexRead && !is_in(group, letter.to);
    };
    ClientReply reply = ask_within(group, scan, lost);
    mail.also_lost = nullptr;
    return reply;
  }
  std::string listed(const std::string& group, char status = 'a') {
    return keys_listed(page(group, scan_of_status(status)));
  }
  static std::string cursor_of(const ClientReply& reply) {
    return reply.status.ok() ? std::get<ScanPage>(reply.body).after : "";
  }

  // Without fields, the index is dropped.
  void change_index(std::vector<std::string> fields = row_index_fields(false)) {
    EXPECT_EQ(ask_at('1', ClientChangeBucket{"rows", {.indexes = {{kByStatus, std::move(fields)}}}}).status,
              Status());
  }
  void drop_index() { change_index({}); }
  IndexProgress progress_at(char name) {
    const std::vector<IndexProgress> all = at(name).life()->index_check().progress();
    return all.empty() ? IndexProgress() : all.front();
  }

  // The node restarts, and has silently lost its first entry. It has gained `replacement`, if there is one.
  void lose_entry(char name, const std::string& replacement = "") {
    restart(name, [&replacement](SimulatedNode& node) {
      SimulatedNode::DiskCopy copy = node.copy_disk();
      std::unique_ptr<MemoryDisk> disk = copy.disk->copy();
      {
        MemoryEngine engine(*disk);
        const std::unique_ptr<Batch> batch = engine.new_batch();
        batch->erase(Family::kIndexes, entries_on(node).at(0));
        if (!replacement.empty()) batch->put(Family::kIndexes, replacement, "\1");
        EXPECT_EQ(engine.write(*batch, /*sync=*/true), Status());
      }
      copy.disk = std::move(disk);
      node.put_back(copy);
    });
  }

 private:
  uint64_t puts_ = 0;
};

}  // namespace ringkv::simulation
