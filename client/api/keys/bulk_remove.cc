#include "ringkv/bulk_remove.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "client/api/calls/own_thread.h"
#include "util/bulk_window.h"

namespace ringkv {
namespace {

struct Removal {
  std::string_view key;
  bool may_be_applied = false;  // by any try
};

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
  Status failure;
  bool is_unknown = false;
  const auto send = [&](const Removal& removal, Store::Callback<PutReceipt> reply) {
    store.remove(removal.key, put_options, std::move(reply));
  };
  const auto on_answer = [&](Removal& removal, const Result<PutReceipt>& answer, bool may_repeat) {
    const Status& status = answer.status();
    if (status.ok() || status.code() == StatusCode::kNotFound) return BulkStep::kDone;
    removal.may_be_applied |= status.code() == StatusCode::kUnknownOutcome;
    if (may_repeat && failure.ok()) return BulkStep::kRepeat;
    is_unknown |= removal.may_be_applied;
    if (failure.ok()) failure = status;
    return BulkStep::kDone;
  };

  BulkWindow<Removal, PutReceipt> window(BulkLimits(), RetryRule::for_timeout(options.timeout), send,
                                         on_answer);
  for (size_t i = 0; i < keys.size() && failure.ok(); ++i) {
    window.add({keys[i]}, {.bytes = keys[i].size()});
    window.wait_for_room();
  }
  window.drain();
  return is_unknown ? unknown_outcome(failure.message()) : failure;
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
