#include "tools/simulation/workload/restorer.h"

#include <chrono>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "base/requests/whole_key_codec.h"
#include "base/text.h"
#include "storage/merkle/leaf_table.h"
#include "tools/simulation/history/ordered_buckets.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kRestoreTimeout = std::chrono::seconds(5);
constexpr uint64_t kShortRestoreTimeoutMicrosMax = 30'000;
constexpr uint64_t kRestorePauseMicrosMax = 2'000'000;
constexpr uint32_t kCrowdedLeaves = 16;
constexpr size_t kCrowdedKeys = 12;  // of the default bucket; enough for a read by a cursor
constexpr size_t kOtherCrowdedKeys = 4;

Token token_in_run(const std::string& bucket, const std::string& key) {
  return token_of(group_in_run(bucket, key));
}

ClientPut restoring(const std::string& bucket, const std::string& key, WriteChange change) {
  return {.bucket = bucket,
          .key = key,
          .change = std::move(change),
          .durability = Durability::kSynced,
          .primary = true,
          .read_first = true,
          .ignore_size_limit = true};
}

// Returns the put that stands for the import in the history.
Operation put_for_import(const std::string& bucket, const WholeKey& whole, Duration timeout) {
  return {.request = {restoring(bucket, whole.key, PutValue{whole.siblings.front().value}), timeout}};
}

}  // namespace

std::vector<std::pair<std::string, std::string>> Restorer::crowded_keys(const Settings& settings) {
  const uint64_t crowded = settings.seed % settings.partitions;
  std::vector<std::pair<std::string, std::string>> keys;
  const auto add = [&](const std::string& bucket, size_t count) {
    const size_t wanted = keys.size() + count;
    for (uint64_t number = 0; keys.size() < wanted; ++number) {
      std::string key = cat("b", number);
      const LeafId leaf = leaf_of(token_in_run(bucket, key), settings.partitions);
      if (leaf / kLeavesPerPartition == crowded && leaf % kLeavesPerPartition < kCrowdedLeaves)
        keys.emplace_back(bucket, std::move(key));
    }
  };
  add("", kCrowdedKeys);
  add(std::string(kLwwBucket), kOtherCrowdedKeys);
  if (settings.sites) add(std::string(kLocalBucket), kOtherCrowdedKeys);
  return keys;
}

Restorer::Restorer(World& world, Workload& workload, const Settings& settings)
    : world_(world), workload_(workload), random_(settings.seed) {
  std::map<std::pair<std::string, Partition>, std::set<std::pair<Token, std::string>>> sorted;
  for (const auto& [bucket, key] : workload_.written_keys()) {
    const Token token = token_in_run(bucket, key);
    sorted[{bucket, partition_of(token, settings.partitions)}].emplace(token, key);
  }
  for (const auto& [place, keys] : sorted) {
    Part part{place.first};
    for (const auto& [token, key] : keys) part.keys.push_back(key);
    parts_.insert(parts_.end(), part.keys.size(), part);
  }
  schedule_next();
}

void Restorer::schedule_next() {
  world_.events.after(Duration(random_.below(kRestorePauseMicrosMax)), [this] {
    schedule_next();
    if (!workload_.is_at_work()) return;
    const uint32_t client = workload_.any_client(random_);
    send_run(client, any_part(), /*is_repeated=*/false);
  });
}

// The keys that are left out stay stale for longer, and a cursor must step over them.
Restorer::Part Restorer::any_part() {
  Part part = parts_[random_.below(parts_.size())];
  const size_t wanted = 1 + random_.below(part.keys.size());
  while (part.keys.size() > wanted)
    part.keys.erase(part.keys.begin() + static_cast<std::ptrdiff_t>(random_.below(part.keys.size())));
  return part;
}

WholeKey Restorer::with_new_value(const std::string& key) {
  return {.key = key, .siblings = {{cat("r", ++values_, ".")}}};
}

void Restorer::send_run(uint32_t client, const Part& part, bool is_repeated) {
  const Duration timeout =
      random_.one_in(10) ? Duration(1 + random_.below(kShortRestoreTimeoutMicrosMax)) : kRestoreTimeout;
  std::vector<std::string> encoded;
  std::vector<Operation> puts;
  for (const std::string& key : part.keys) {
    const WholeKey whole = with_new_value(key);
    encoded.push_back(encode_run_key(whole));
    puts.push_back(put_for_import(part.bucket, whole, timeout));
    puts.back().is_in_run = true;
  }
  EncodedRun run{encode_run(std::vector<std::string_view>(encoded.begin(), encoded.end()))};
  workload_.submit_for(client, {restoring(part.bucket, part.keys.front(), std::move(run)), timeout},
                       std::move(puts), [this, client, part, is_repeated](const Status& status) {
                         on_run_ended(client, part, is_repeated, status);
                       });
}

void Restorer::on_run_ended(uint32_t client, const Part& part, bool was_repeated, const Status& status) {
  const bool is_unknown = status.code() == StatusCode::kUnknownOutcome;
  world_.sightings.saw(status.ok()  ? sighting::kRunAcknowledged
                       : is_unknown ? sighting::kRunUnknown
                                    : sighting::kRunRefused);
  if (!workload_.is_at_work()) return;
  if (status.ok()) return read_back(part);
  if (was_repeated || status.code() == StatusCode::kForbidden) return import_singly(client, part);
  send_run(client, part, /*is_repeated=*/true);
}

void Restorer::import_singly(uint32_t client, const Part& part) {
  for (const std::string& key : part.keys) {
    const WholeKey whole = with_new_value(key);
    const ClientPut import = restoring(part.bucket, key, EncodedImport{encode_import(whole)});
    workload_.submit_for(client, {import, kRestoreTimeout},
                         {put_for_import(part.bucket, whole, kRestoreTimeout)}, [this](const Status& status) {
                           if (status.ok()) world_.sightings.saw(sighting::kImportedSingly);
                         });
  }
}

// A later write would hide an old value that has survived.
void Restorer::read_back(const Part& part) {
  for (const std::string& key : part.keys) {
    if (random_.one_in(2)) continue;
    const ClientRequest get{ClientGet{.bucket = part.bucket, .key = key}, kRestoreTimeout};
    workload_.submit_for(workload_.any_client(random_), get, {{.request = get}}, [](const Status&) {});
  }
}

}  // namespace ringkv::simulation
