// WATCH and UNWATCH. WATCH reads the revisions of keys in a consistent bucket, and EXEC compares them.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/limits.h"
#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/resp_errors.h"
#include "ringkv/atomic.h"

namespace ringkv {
namespace {

class WatchJob final : public RespJob {
 public:
  explicit WatchJob(RespArguments arguments) : arguments_(std::move(arguments)) {}

  Status start(RespRun& run) override {
    const std::string& bucket = run.session().selection.bucket();
    watched_ = run.session().watch.watched;
    const size_t known = watched_.size();
    for (const std::string& key : keys()) {
      if (Status status = check_key(key); !status.ok()) return status;
      // As in Redis, the first WATCH of a key counts.
      const auto is_same = [&](const RespWatchedKey& one) { return one.is(bucket, key); };
      if (std::none_of(watched_.begin(), watched_.end(), is_same)) watched_.push_back({bucket, key});
      if (watched_.size() > kAtomicEntriesMax)
        return resp_unsupported("watch", cat("a connection can watch at most ", kAtomicEntriesMax, " keys"));
    }
    for (size_t i = known; i < watched_.size(); ++i)
      run.submit(
          i, {ClientGet{.bucket = bucket, .key = watched_[i].key, .values = false}, kRequestTimeoutDefault});
    if (run.unanswered() == 0) run.out().ok();
    return {};
  }

  Status on_reply(RespRun& run, size_t tag, const ClientReply& reply) override {
    if (!reply.status.ok()) return reply.status;
    const std::optional<uint64_t> revision = std::get<ExistsAnswer>(reply.body).revision;
    if (!revision) return resp_needs_consistent_bucket("watch");
    watched_[tag].revision = *revision;
    if (run.unanswered() > 0) return {};
    RespWatch& watch = run.session().watch;
    watch = {.watched = std::move(watched_),
             .has_failed = watch.has_failed && watch.failed_keys != RespWatch::hash_of(keys())};
    run.out().ok();
    return {};
  }

  void on_failed(RespSession& session) override { session.watch.on_failed(keys()); }

 private:
  std::span<const std::string> keys() const { return std::span(arguments_).subspan(1); }

  const RespArguments arguments_;
  std::vector<RespWatchedKey> watched_;  // It replaces the session's list once all revisions are known.
};

Result<std::unique_ptr<RespJob>> make_watch(RespArguments&& arguments) {
  return {std::make_unique<WatchJob>(std::move(arguments))};
}

void on_unwatch(const RespArguments&, RespSession& session, RespWriter& out) {
  session.watch = {};
  out.ok();
}

}  // namespace

RespCommands resp_watch_commands() {
  return {
      {"watch", -2, kRespAllKeys, kRespReads | kRespChangesWatch, make_watch,
       "Make EXEC depend on keys of a consistent bucket"},
      {"unwatch", 1, kRespNoKey, kRespChangesWatch, on_unwatch, "Forget the watched keys"},
  };
}

}  // namespace ringkv
