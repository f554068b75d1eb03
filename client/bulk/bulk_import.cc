#include "ringkv/bulk_import.h"

#include <algorithm>
#include <bit>
#include <string>
#include <tuple>
#include <utility>

#include "backup/backup_requests.h"
#include "backup/restore/idle_watch.h"
#include "backup/restore/run_sizes.h"
#include "base/requests/whole_key_codec.h"
#include "base/ring/token.h"
#include "client/api/calls/reply_result.h"
#include "ringkv/token.h"
#include "util/bulk_window.h"

namespace ringkv {
namespace {

struct PlacedKey {
  Token token = 0;
  size_t index = 0;
};

// Returns the first occurrence of each key, in the order of the nodes' stores.
std::vector<PlacedKey> distinct_in_token_order(std::span<const std::string_view> keys,
                                               const BucketInfo& bucket) {
  std::vector<PlacedKey> placed;
  placed.reserve(keys.size());
  for (size_t i = 0; i < keys.size(); ++i)
    placed.push_back({token_of_key(keys[i], bucket.name, bucket.separator), i});

  const auto is_before = [keys](const PlacedKey& a, const PlacedKey& b) {
    if (a.token != b.token) return a.token < b.token;
    return std::tie(keys[a.index], a.index) < std::tie(keys[b.index], b.index);
  };
  const auto is_same = [keys](const PlacedKey& a, const PlacedKey& b) {
    return a.token == b.token && keys[a.index] == keys[b.index];
  };
  std::sort(placed.begin(), placed.end(), is_before);
  placed.erase(std::unique(placed.begin(), placed.end(), is_same), placed.end());
  return placed;
}

// Single writes have their own patience with an overloaded cluster, and they follow a run that gives up.
RetryRule retries_of_bulk_import(std::chrono::milliseconds timeout) { return {.overload_patience = timeout}; }

class BulkImporter {
 public:
  BulkImporter(Store& store, const Survey& survey, std::span<const std::string_view> keys,
               std::chrono::milliseconds timeout)
      : store_(store),
        survey_(survey),
        bucket_(survey.buckets.front().settings),
        keys_(keys),
        timeout_(timeout),
        cluster_(store, timeout),
        window_({.keys_max = kRunKeysWhenIdleMax}, retries_of_bulk_import(timeout),
                std::bind_front(&BulkImporter::send, this), std::bind_front(&BulkImporter::on_answer, this)),
        outcomes_(keys.size(), BulkImportOutcome::kNotWritten) {}

  std::vector<BulkImportOutcome> import_all(const BulkImportContent& content_of) {
    for (const PlacedKey& key : distinct_in_token_order(keys_, bucket_)) {
      if (has_failed_) break;
      if (const std::optional<WholeKey> whole = content_of(key.index)) add(key, encode_run_key(*whole));
    }
    close_run();
    window_.drain();
    return std::move(outcomes_);
  }

 private:
  struct Run {
    Partition partition = 0;
    std::vector<size_t> indexes;
    std::vector<std::string> encoded;  // one for each index
    size_t bytes = 0;
  };

  void add(const PlacedKey& key, std::string encoded) {
    if (encoded.size() > kBulkImportKeyBytesMax) return;
    const Partition partition = partition_of(key.token, survey_.partitions);
    const bool has_room =
        backup::fits_into_run({.keys = open_.indexes.size() + 1, .bytes = open_.bytes + encoded.size()});
    if (partition != open_.partition || !has_room) close_run();

    open_.partition = partition;
    open_.bytes += encoded.size();
    open_.indexes.push_back(key.index);
    open_.encoded.push_back(std::move(encoded));
  }

  void close_run() {
    if (open_.indexes.empty()) return;
    const BulkWeight weight =
        backup::weight_of_run({.keys = open_.indexes.size(), .bytes = open_.bytes}, cluster_.is_idle());
    window_.add(std::exchange(open_, {}), weight);
    window_.wait_for_room();
  }

  void send(const Run& run, Store::Callback<PutReceipt> reply) {
    if (has_failed_) return reply(unavailable("not sent, because another bulk import has failed"));
    const std::vector<std::string_view> encoded(run.encoded.begin(), run.encoded.end());
    ClientPut put{.bucket = bucket_.name,
                  .key = std::string(keys_[run.indexes.front()]),
                  .change = EncodedRun{encode_run(encoded)},
                  .durability = Durability::kSynced,
                  .primary = true};
    BackupRequests::send(store_, std::move(put), timeout_, [reply = std::move(reply)](ClientReply answer) {
      reply(result_from<PutReceipt>(std::move(answer)));
    });
  }

  // A run leaves no hints, so it settles its keys only if every owner has it.
  BulkStep on_answer(const Run& run, const Result<PutReceipt>& answer, bool may_repeat) {
    const StatusCode code = answer.status().code();
    if (code == StatusCode::kOverloaded && may_repeat) return BulkStep::kRepeat;

    const bool is_stored = answer.ok() && !answer->unconfirmed && answer->acks.size() >= survey_.owners;
    if (!is_stored) has_failed_ = true;
    if (!answer.ok() && code != StatusCode::kUnknownOutcome) return BulkStep::kDone;
    for (const size_t index : run.indexes)
      outcomes_[index] = is_stored ? BulkImportOutcome::kStored : BulkImportOutcome::kDoubtful;
    return BulkStep::kDone;
  }

  Store& store_;
  const Survey& survey_;
  const BucketInfo& bucket_;
  const std::span<const std::string_view> keys_;
  const std::chrono::milliseconds timeout_;

  backup::IdleWatch cluster_;
  BulkWindow<Run, PutReceipt> window_;
  Run open_;
  std::vector<BulkImportOutcome> outcomes_;
  bool has_failed_ = false;
};

}  // namespace

std::vector<BulkImportOutcome> import_in_bulk(Store& store, const Survey& survey,
                                              std::span<const std::string_view> keys,
                                              const BulkImportContent& content_of,
                                              std::chrono::milliseconds timeout) {
  const bool is_usable = survey.buckets.size() == 1 && std::has_single_bit(survey.partitions);
  if (!is_usable) return std::vector(keys.size(), BulkImportOutcome::kNotWritten);
  return BulkImporter(store, survey, keys, timeout).import_all(content_of);
}

}  // namespace ringkv
