// Results and reports as the JSON documents that `kvctl --json` prints, each on one line. Later releases may
// add fields, but never rename or remove one. Bytes in a report's text that are not valid UTF-8 become
// U+FFFD.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/admin.h"
#include "ringkv/atomic.h"
#include "ringkv/cluster_reports.h"
#include "ringkv/group_watch.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

// Which key a document is about, and how it names it: `key_b64` always, `key` when it is valid UTF-8.
struct NamedKey {
  std::string_view key;
  std::string_view bucket;
};

std::string to_json(const NamedKey& key, const GetResult& result);
// The document of the state's get, with `changed` and `after`.
std::string to_json(const NamedKey& key, const WatchResult& result);
// A scan's entry with `slice`, or the key with `slice` and `deleted`.
std::string to_json(const GroupChange& change);
std::string to_json(const NamedKey& key, bool exists);
std::string to_json(const NamedKey& key, const Explanation& explanation);
std::string to_json(const NamedKey& key, const LocalRecord& record);
std::string to_json(const PutReceipt& receipt);
std::string to_json(const UpdateResult& result);
std::string to_json(const ClusterStatus& status);
std::string to_json(const ClusterHealth& health);
std::string to_json(const RingInfo& ring);
std::string to_json(const Statistics& statistics);
std::string to_json(const std::vector<BucketInfo>& buckets);
// {"sites": […]}
std::string to_json(const std::vector<SiteInfo>& sites);

inline constexpr size_t kAtomicJsonBytesMax = size_t{32} << 20;
// Reads the body of POST /v1/atomic (docs/http.md). Status::index() names a malformed entry.
Result<std::vector<AtomicEntry>> atomic_entries_from_json(std::string_view text);
// Returns the answer of that route. `entries` must be those that gave the result. Only their keys are read.
std::string to_json(const std::vector<AtomicEntry>& entries, const AtomicResult& result);

// Returns {"error": {"code", "message", "outcome", …}}, as the HTTP port does.
std::string error_json(const Status& status);

// Of all members.
std::string to_json(const HintsOfAll& hints);
std::string to_json(const LagOfAll& lag);
std::string to_json(const TransfersOfAll& transfers);
std::string to_json(const TasksOfAll& tasks);
std::string to_json(const HotKeysOfAll& hot);
std::string to_json(const SlowRequestsOfAll& slow);
std::string to_json(const RepairOfAll& repair);
std::string to_json(const PurgeOfAll& purge);
std::string to_json(const CompactOfAll& compact);
std::string to_json(const DropProgress& progress);
std::string to_json(const ScrubOfAll& scrub);

std::string to_json(const PlanReport& report);
std::string to_json(const ForceReport& report);

std::string to_json(const std::vector<TokenInfo>& tokens);
std::string to_json(const NewToken& token);
std::string to_json(const std::vector<JoinTokenInfo>& tokens);
std::string to_json(const JoinTokenInfo& token);
std::string to_json(const Revocation& revocation);
std::string to_json(const CallerInfo& caller);
std::string to_json(const TlsStatus& status);
// The content of a credentials file: {"nodes": […], "ca": "…", "token": "…"}.
std::string credentials_json(const NewToken& token);
// The same with "http": ["https://HOST:PORT", …], from Admin::http_addresses().
std::string credentials_json(const NewToken& token, const std::vector<std::string>& http_addresses);

std::string bucket_json(const BucketInfo& bucket);

// These documents report a change: the epoch that a commit began, the stage that was cancelled, the new limit
// (0: auto).
std::string commit_json(uint64_t epoch);
std::string cancel_json(std::string_view stage);
std::string throttle_json(uint64_t bytes_per_second);
std::string pause_json(bool is_paused);

std::string key_json(std::string_view key);
// The same, with `type` unless the key holds a string.
std::string typed_key_json(std::string_view key, ValueType type);
// The last object of a scan; null after the last key.
std::string cursor_json(std::string_view cursor);

// One line of a dump.
std::string entry_json(const ScanEntry& entry);

// "2024-05-01T12:00:00.000Z"
std::string utc_text(uint64_t unix_ms);

}  // namespace ringkv
#pragma GCC visibility pop
