// Histories of the group "a/" of the ordered bucket, on a ring of one node.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "storage/record/record_codec.h"
#include "tools/simulation/checkers/checkers.h"
#include "tools/simulation/checkers/peace_checker.h"
#include "tools/simulation/history/ordered_buckets.h"

namespace ringkv::simulation {

class GroupStory {
 public:
  struct Shown {
    std::string key;
    std::string value;
    std::string context_of = {};  // another key, whose context the entry has
  };

  static ClientScan whole_group() {
    return {.bucket = std::string(kOrderedBucket), .prefix = "a/", .values = true};
  }

  // Each write is blind and acknowledged.
  void put(const std::string& key, const std::string& value, std::optional<uint64_t> ttl_ms = {}) {
    counters_[value] = write({.key = key, .change = PutValue{value}, .ttl_ms = ttl_ms});
  }
  void remove(const std::string& key) { write({.key = key, .change = Delete()}); }
  // Its client hears nothing, but it is applied.
  void put_unheard(const std::string& key, const std::string& value) {
    const ClientPut put{.bucket = std::string(kOrderedBucket), .key = key, .change = PutValue{value}};
    history.complete(begin(put), {Status(StatusCode::kUnknownOutcome, "no answer")}, now);
    counters_[value] = ++last_counter_;
  }

  OperationIndex page(const ClientScan& range, const std::vector<Shown>& shown, const std::string& after = "",
                      std::optional<OperationIndex> cursor_source = {}) {
    const OperationIndex index = begin(range, cursor_source);
    end_page(index, shown, after);
    return index;
  }
  void end_page(OperationIndex index, const std::vector<Shown>& shown, const std::string& after = "") {
    ScanPage page{.after = after};
    for (const Shown& one : shown) {
      ScanEntry& entry = page.entries.emplace_back();
      entry.key = one.key;
      if (one.value.empty()) continue;
      entry.values = {one.value};
      entry.context = context(one.context_of.empty() ? one.key : one.context_of, counters_[one.value]);
    }
    history.complete(index, {{}, page}, now);
  }

  // There is one watcher, which always goes on from its last answer.
  OperationIndex begin_watch(const std::string& key) {
    return begin(ClientWatch{.bucket = std::string(kOrderedBucket), .key = key, .after = cursor_},
                 last_watch_);
  }
  // An empty value stands for an absent key.
  WatchResult answer(const std::string& key, const std::string& value) {
    WatchResult result;
    result.after = "cursor-" + value;
    result.changed = result.after != cursor_;
    if (value.empty()) return result;
    result.state.values = {value};
    result.state.context = context(key, counters_[value]);
    return result;
  }
  void end_watch(OperationIndex index, const WatchResult& result) {
    history.complete(index, {{}, result}, now);
    cursor_ = result.after;
    last_watch_ = index;
  }
  void watch(const std::string& key, const std::string& value) {
    const OperationIndex index = begin_watch(key);
    end_watch(index, answer(key, value));
  }
  void get(const std::string& key, const std::string& value) {
    history.complete(begin(ClientGet{std::string(kOrderedBucket), key, 0, true}),
                     {{}, answer(key, value).state}, now);
  }

  OperationIndex begin(const ClientRequest::Body& body, std::optional<OperationIndex> cursor_source = {}) {
    Operation operation;
    operation.request = {body, std::chrono::minutes(1)};
    operation.cursor_source = cursor_source;
    return history.invoke(operation, now);
  }

  // Both return the broken promise, or "".
  std::string verdict() const { return invariant_of(check_history(history, ring)); }
  std::string verdict_in_peace() const { return invariant_of(check_peace(history, 0, ring)); }

  History history;
  RingFacts ring{.lww_bucket = "lww", .names = {{kStamper.node, "n1"}}};
  Time now{std::chrono::seconds(100)};

 private:
  static constexpr Actor kStamper{NodeId{1}, Boot{11}};

  static std::string invariant_of(const std::optional<Violation>& violation) {
    return violation ? violation->invariant : "";
  }

  static Context context(const std::string& key, uint64_t counter) {
    CausalContext context;
    if (counter > 0) context.vector.raise(kStamper, counter);
    return Context(encode_client_context(context, key_tag_of(kOrderedBucket, key)));
  }

  uint64_t write(ClientPut put) {
    put.bucket = kOrderedBucket;
    const OperationIndex index = begin(put);
    PutReceipt receipt;
    receipt.context = context(put.key, ++last_counter_);
    receipt.acks.push_back({"n1", Acknowledgement::Kind::kSynced, {}});
    receipt.operation_id = to_text(OperationName{OperationId{5, 6}, kStamper.boot});
    history.complete(index, {{}, receipt, 1, kStamper.boot}, now);
    return last_counter_;
  }

  uint64_t last_counter_ = 0;
  std::map<std::string, uint64_t> counters_;  // by value
  std::string cursor_;
  std::optional<OperationIndex> last_watch_;
};

}  // namespace ringkv::simulation
