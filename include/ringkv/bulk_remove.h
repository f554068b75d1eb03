// Deletes many keys through any Store. To remove a whole bucket, Admin::drop_bucket is faster and atomic.
//
// Each key gets an ordinary delete, so these calls are not atomic: after a failure some keys are gone and
// others are not. They keep up to 256 deletes under way. A delete that the cluster can't take is repeated for
// twice the timeout. They go on for longer while an overloaded cluster still takes some of the deletes. They
// wait, so they must not be called from a store's callback.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/backup_progress.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

struct RemoveOptions {
  std::string bucket = {};  // empty: the default bucket
  // These have the same meaning as in PutOptions.
  uint32_t w = 0;
  std::optional<Durability> durability = {};
  bool primary = false;
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;  // of one request
  std::optional<Scope> scope = {};
};

// A key that is absent is no error. UNKNOWN_OUTCOME: at least one delete may or may not have been applied.
Status remove_keys(Store& store, const std::vector<std::string>& keys, const RemoveOptions& options = {});

// How a job waits for the hints that counted towards W. It doesn't wait for those whose owner is down.
struct AwaitHintsOptions {
  std::chrono::milliseconds timeout = std::chrono::seconds(60);
  BackupProgressCallback on_progress = {};
};

// Why the reads of a job may have missed writes that were acknowledged before it began.
struct ReadGaps {
  std::string shortfall = {};              // If it isn't empty, hints remained or too few owners answered.
  std::vector<std::string> warnings = {};  // They name the members that could not be asked for their hints.
};

struct RemoveProgress {
  uint64_t removed = 0;   // keys, by this call
  double share_done = 0;  // of the scan, 0 to 1; in one group of an ordered bucket, 0 until the end
  std::string after;      // a scan's cursor: all keys up to it are done. Empty at the end.
  ReadGaps gaps = {};     // After a shortfall, keys before the cursor may be left.
};

struct RemovePrefixOptions {
  RemoveOptions remove = {};
  std::string after = {};  // resumes at the RemoveProgress::after of an earlier call
  // Called on the caller's thread after each page of the scan. Return false to stop.
  std::function<bool(const RemoveProgress&)> on_progress = {};
  AwaitHintsOptions hints = {};
  bool strict = true;  // If false, a shortfall is no error, and only RemoveProgress::gaps tells of it.
};

// Deletes every key that begins with `prefix`, which must not be empty, and returns the last progress. A key
// that is written meanwhile may survive. Repeating the call after a failure deletes the rest; `after` only
// saves it the scan of what is done.
//
// It first waits for hints, and then reads enough owners to see every acknowledged write. After a shortfall,
// it deletes the keys that it finds and fails with UNAVAILABLE. If `scope` is Scope::kLocal, it reads only r
// owners in the client's site. It fails with the reason kNoSuchBucket if the bucket was dropped since the
// call began, or since `after` was returned.
Result<RemoveProgress> remove_prefix(Store& store, std::string_view prefix,
                                     const RemovePrefixOptions& options = {});

}  // namespace ringkv
#pragma GCC visibility pop
