#include "ringkv/bulk_remove.h"

#include <algorithm>
#include <cmath>
#include <future>
#include <memory>
#include <span>
#include <thread>
#include <utility>

#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "client/api/calls/own_thread.h"

namespace ringkv {
namespace {

constexpr size_t kRemovesAtOnce = 256;
constexpr int kRemoveTriesMax = 5;
constexpr std::chrono::milliseconds kRemoveRetryPause{200};

bool is_worth_another_try(const Status& status) {
  return status.code() == StatusCode::kUnavailable || status.code() == StatusCode::kOverloaded ||
         status.code() == StatusCode::kStaleEpoch || status.code() == StatusCode::kUnknownOutcome;
}

struct Removal {
  const std::string* key = nullptr;
  Status failure = {};          // of the last try
  bool may_be_applied = false;  // by any try
};

// Tries each removal once, all at the same time, and keeps those that failed.
void try_removals(Store& store, const PutOptions& options, std::vector<Removal>& removals) {
  std::vector<std::future<Status>> answers;
  for (const Removal& removal : removals) {
    auto answer = std::make_shared<std::promise<Status>>();
    answers.push_back(answer->get_future());
    store.remove(*removal.key, options,
                 [answer](const Result<PutReceipt>& receipt) { answer->set_value(receipt.status()); });
  }
  for (size_t i = 0; i < removals.size(); ++i) {
    removals[i].failure = answers[i].get();
    removals[i].may_be_applied |= removals[i].failure.code() == StatusCode::kUnknownOutcome;
  }
  std::erase_if(removals, [](const Removal& removal) {
    return removal.failure.ok() || removal.failure.code() == StatusCode::kNotFound;
  });
}

Status remove_together(Store& store, std::span<const std::string> keys, const PutOptions& options) {
  std::vector<Removal> removals;
  for (const std::string& key : keys) removals.push_back({.key = &key});
  const auto is_final = [](const Removal& removal) { return !is_worth_another_try(removal.failure); };
  const auto met_overload = [](const Removal& removal) {
    return removal.failure.code() == StatusCode::kOverloaded;
  };
  for (int tries = 1;; ++tries) {
    const size_t tried = removals.size();
    try_removals(store, options, removals);
    if (removals.empty()) return {};
    // An overloaded cluster that still takes some of the deletes only slows the others down.
    if (removals.size() < tried && std::any_of(removals.begin(), removals.end(), met_overload)) tries = 1;
    if (tries == kRemoveTriesMax || std::any_of(removals.begin(), removals.end(), is_final)) break;
    std::this_thread::sleep_for(kRemoveRetryPause * tries);
  }
  const auto refused = std::find_if(removals.begin(), removals.end(), is_final);
  const Status& failure = (refused != removals.end() ? *refused : removals.front()).failure;
  const bool is_unknown = std::any_of(removals.begin(), removals.end(),
                                      [](const Removal& removal) { return removal.may_be_applied; });
  return is_unknown ? unknown_outcome(failure.message()) : failure;
}

// A cursor is a storage key in base64: the token, the bucket's stored name, a zero byte and the key. All keys
// of a group have the same token, so it says nothing about the progress there.
double share_before(const std::string& cursor, std::string_view prefix) {
  if (cursor.empty()) return 1;
  const std::string position = from_base64(cursor).value_or("");
  const std::string_view named =
      std::string_view(position).substr(std::min(position.size(), sizeof(uint64_t)));
  if (names_group(prefix, bucket_separator(named.substr(0, named.find('\0'))))) return 0;
  double share = 0;
  for (size_t i = 0; i < std::min<size_t>(position.size(), 4); ++i)
    share += std::ldexp(static_cast<uint8_t>(position[i]), -8 * static_cast<int>(i + 1));
  return share;
}

}  // namespace

Status remove_keys(Store& store, const std::vector<std::string>& keys, const RemoveOptions& options) {
  if (Status status = check_may_wait_for(store); !status.ok()) return status;
  const PutOptions put_options{.bucket = options.bucket,
                               .w = options.w,
                               .durability = options.durability,
                               .primary = options.primary,
                               .timeout = options.timeout,
                               .scope = options.scope};
  for (size_t first = 0; first < keys.size(); first += kRemovesAtOnce) {
    const auto some = std::span(keys).subspan(first, std::min(kRemovesAtOnce, keys.size() - first));
    if (Status status = remove_together(store, some, put_options); !status.ok()) return status;
  }
  return {};
}

Result<RemoveProgress> remove_prefix(Store& store, std::string_view prefix,
                                     const RemovePrefixOptions& options) {
  if (prefix.empty())
    return invalid_argument("the prefix is empty, which would delete every key of the bucket");
  RemoveProgress progress{.after = options.after};
  do {
    Result<ScanPage> page = store.scan({.bucket = options.remove.bucket,
                                        .prefix = std::string(prefix),
                                        .after = progress.after,
                                        .timeout = options.remove.timeout,
                                        .scope = options.remove.scope});
    if (!page.ok()) return page.status();
    std::vector<std::string> keys;
    for (ScanEntry& entry : page->entries) keys.push_back(std::move(entry.key));
    if (Status status = remove_keys(store, keys, options.remove); !status.ok()) return status;
    progress = {progress.removed + keys.size(), share_before(page->after, prefix), std::move(page->after)};
    if (options.on_progress && !options.on_progress(progress)) break;
  } while (!progress.after.empty());
  return progress;
}

}  // namespace ringkv
