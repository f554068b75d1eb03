// WATCH and UNWATCH. WATCH reads the revision of one key in a consistent bucket, and KeyBatch compares it.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "base/limits.h"
#include "base/requests/revision_context.h"
#include "node/doors/resp/command_groups.h"
#include "node/doors/resp/resp_errors.h"

namespace ringkv {
namespace {

class WatchJob final : public RespJob {
 public:
  explicit WatchJob(RespArguments arguments) : arguments_(std::move(arguments)) {}

  Status start(RespRun& run) override {
    if (Status status = check_key(key()); !status.ok()) return status;
    const std::string& bucket = run.session().selection.bucket();
    const std::optional<RespWatchedKey>& watched = run.session().watch.watched;
    const auto is_other = [this](const std::string& argument) { return argument != key(); };
    if (std::any_of(arguments_.begin() + 1, arguments_.end(), is_other) ||
        (watched && (watched->key != key() || watched->bucket != bucket))) {
      return resp_unsupported(
          "watch", "a connection can watch only one key, because a transaction is atomic only on one key");
    }
    // As in Redis, the first WATCH of a key counts.
    if (watched) {
      run.out().ok();
    } else {
      run.submit(0, {ClientGet{.bucket = bucket, .key = key()}, kRequestTimeoutDefault});
    }
    return {};
  }

  Status on_reply(RespRun& run, size_t, const ClientReply& reply) override {
    if (!reply.status.ok()) return reply.status;
    const std::optional<uint64_t> revision = revision_in(std::get<GetResult>(reply.body).context.bytes());
    if (!revision) return resp_needs_consistent_bucket("watch");
    RespSession& session = run.session();
    session.watch = {.watched = RespWatchedKey{session.selection.bucket(), key(), *revision},
                     .has_failed = session.watch.has_failed && session.watch.failed_key != key_hash()};
    run.out().ok();
    return {};
  }

  void on_failed(RespSession& session) override {
    RespWatch& watch = session.watch;
    const bool is_only_key = !watch.has_failed || watch.failed_key == key_hash();
    watch.failed_key = is_only_key ? std::optional(key_hash()) : std::nullopt;
    watch.has_failed = true;
  }

 private:
  const std::string& key() const { return arguments_[1]; }
  size_t key_hash() const { return std::hash<std::string>()(key()); }

  const RespArguments arguments_;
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
       "Make EXEC depend on one key of a consistent bucket"},
      {"unwatch", 1, kRespNoKey, kRespChangesWatch, on_unwatch, "Forget the watched key"},
  };
}

}  // namespace ringkv
