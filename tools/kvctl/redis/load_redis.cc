//
// A load notes what the bucket has, copies each server's keys, and then checks that no server has changed its
// role. Only after that does --mode exact delete, and only keys for which the source answers EXISTS with 0.
#include <csignal>
#include <functional>
#include <optional>

#include "ringkv/bulk_remove.h"
#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/files/batch_loader.h"
#include "tools/kvctl/files/preflight.h"
#include "tools/kvctl/redis/load_redis.h"
#include "tools/kvctl/redis/report.h"
#include "tools/kvctl/redis/servers.h"
#include "tools/kvctl/redis/stored_keys.h"
#include "util/request_retry.h"

namespace ringkv::tools {
namespace {

// Asks each server about the keys that the earlier ones have redirected.
Result<std::vector<std::string>> absent_keys(std::vector<RedisConnection>& connections,
                                             std::vector<std::string> keys, size_t prefix_bytes) {
  std::vector<std::string> absent;
  for (RedisConnection& connection : connections) {
    std::vector<RedisCommand> commands;
    for (const std::string& key : keys)
      commands.push_back({"EXISTS", std::string_view(key).substr(prefix_bytes)});
    const Result<std::vector<RedisReply>> replies = connection.pipeline(commands);
    if (!replies.ok()) return replies.status();
    std::vector<std::string> elsewhere;
    for (size_t i = 0; i < keys.size(); ++i) {
      const RedisReply& reply = (*replies)[i];
      if (reply.is_error("MOVED") && &connection != &connections.back())
        elsewhere.push_back(keys[i]);
      else if (reply.kind != RedisReply::Kind::kNumber)
        return connection.unexpected("EXISTS", reply);
      else if (reply.number == 0)
        absent.push_back(keys[i]);
    }
    keys = std::move(elsewhere);
  }
  return absent;
}

enum class RedisLoadMode : uint8_t {
  kAssess,        // --dry-run reads only the source.
  kPreviewExact,  // --dry-run --mode exact also reads the bucket, and counts what it would delete.
  kCopy,          // The default writes, and deletes nothing.
  kCopyExact,     // --mode exact is the only one that deletes.
};

RedisLoadMode mode_of_load(const LoadRedisVerb& verb) {
  if (verb.dry_run) return verb.exact ? RedisLoadMode::kPreviewExact : RedisLoadMode::kAssess;
  return verb.exact ? RedisLoadMode::kCopyExact : RedisLoadMode::kCopy;
}

bool reads_bucket(RedisLoadMode mode) { return mode != RedisLoadMode::kAssess; }
bool writes_keys(RedisLoadMode mode) {
  return mode == RedisLoadMode::kCopy || mode == RedisLoadMode::kCopyExact;
}
bool finds_surplus_keys(RedisLoadMode mode) {
  return mode == RedisLoadMode::kPreviewExact || mode == RedisLoadMode::kCopyExact;
}
bool deletes_keys(RedisLoadMode mode) { return mode == RedisLoadMode::kCopyExact; }

class RedisLoad {
 public:
  // The session and the job are needed only if the mode reads the bucket.
  RedisLoad(const LoadRedisVerb& verb, std::vector<RedisServer> servers, Session* session, const BulkJob* job)
      : verb_(verb),
        mode_(mode_of_load(verb)),
        servers_(std::move(servers)),
        session_(session),
        job_(job),
        clock_(reads_bucket(mode_) ? SurveyedClock(job->survey()) : SurveyedClock()),
        report_(verb) {
    for (const RedisServer& server : servers_) keys_expected_ += server.keys;
    if (!writes_keys(mode_)) return;
    loader_.emplace(*session, *job, clock_,
                    [this](const Position&, const std::string& key, const Status& why) {
                      report_.refuse(key, why.message());
                    });
  }

  int run() {
    Status status = report_.flush();
    if (status.ok() && finds_surplus_keys(mode_)) status = await_hints();
    if (status.ok() && reads_bucket(mode_)) status = note_stored_keys();
    if (!status.ok()) return fail(status);
    for (size_t i = 0; i < servers_.size() && status.ok(); ++i) status = copy(servers_[i]);
    // The cluster's failure goes first, because its exit code says whether something may have been written.
    if (const Status finished = finish_writes(); !finished.ok()) status = finished;
    if (status.ok()) status = conclude();
    if (status.ok() && reads_bucket(mode_)) status = job_->check_bucket();
    if (status.ok()) status = report_.flush();
    if (status.ok() && !gaps_.shortfall.empty())
      status =
          unavailable("keys that the source lacks may be left, so repeat the load later: " + gaps_.shortfall);
    if (status.ok() && !writes_keys(mode_)) report_.print_assessment(usage_);
    report_.print_summary(status.ok());
    if (status.ok()) return report_.counts.refused == 0 ? kDone : kWrongUse;
    report_.say(status.to_string());  // not fail(): a load has no --op-id
    return exit_code_of(status);
  }

 private:
  Status await_hints() {
    Result<ReadGaps> gaps = job_->await_hints(announced_hint_wait());
    if (!gaps.ok()) return gaps.status();
    gaps_ = *std::move(gaps);
    for (const std::string& warning : gaps_.warnings) report_.say("warning: " + warning);
    return {};
  }

  // `visit` returns false to end the walk early.
  Status walk_bucket(const std::string& phase, bool values,
                     const std::function<Result<bool>(const ExportPage&)>& visit) {
    ExportOptions options = job_->export_options();
    options.prefix = verb_.key_prefix;
    options.values = values;
    uint64_t keys = 0;
    do {
      const Result<ExportPage> page = with_retries(RetryRule::for_timeout(options.timeout), [&] {
        return WholeKeys(session_->store()).export_page(options);
      });
      if (!page.ok()) return page.status();
      if (const Result<bool> more = visit(*page); !more.ok() || !*more) return more.status();
      keys += page->keys.size();
      report_.progress.update(phase + ": " + counted(keys, "key"), std::nullopt);
      options.after = page->after;
    } while (!options.after.empty());
    return {};
  }

  Status note_stored_keys() {
    Status status = walk_bucket("reading the bucket", /*values=*/true, [this](const ExportPage& page) {
      if (!page.degraded.empty()) return true;  // Its values may be stale, so its keys are written again.
      for (const ExportedKey& key : page.keys) stored_.add(key.whole);
      return !stored_.is_full();
    });
    stored_.sort();
    return status;
  }

  Status copy(const RedisServer& server) {
    Result<RedisConnection> connection = connect_again(server, verb_.source);
    if (!connection.ok()) return connection.status();
    if (!server.other_databases.empty())
      report_.say("note: the source also has keys in " + short_list(server.other_databases) +
                  "; each database needs its own load");
    if (!writes_keys(mode_)) {
      const Result<RedisReply> statistics =
          connection->call({"INFO", "commandstats"}, RedisReply::Kind::kText);
      if (!statistics.ok()) return statistics.status();
      usage_.add(statistics->text);
      const Result<std::vector<RedisReply>> channels =
          connection->pipeline({{"PUBSUB", "CHANNELS", "__sentinel__:hello"}});
      if (!channels.ok()) return channels.status();
      if (!channels->front().items.empty()) usage_.note_sentinel();
    }
    return RedisScanner(*connection, clock_, [this](RedisKey key) { return take(std::move(key)); }).run();
  }

  Status take(RedisKey key) {
    report_.count(key);
    const uint64_t number = report_.counts.read.lines;
    report_.progress.update(
        "reading the source: " + counted(number, "key"),
        static_cast<double>(number) / static_cast<double>(std::max(number, keys_expected_)));
    if (key.state == RedisKey::State::kGone) return {};
    std::string name = key.entry.key;
    key.entry.key.insert(0, verb_.key_prefix);
    const Status fit =
        key.state == RedisKey::State::kGood ? check_entry(key.entry) : invalid_argument(key.fault);
    if (!fit.ok()) {
      report_.refuse(name, fit.message());
      return {};
    }
    if (stored_.take_match(key.entry)) {
      ++report_.counts.unchanged;
      return {};
    }
    if (loader_) return loader_->add({.row = number}, std::move(key.entry), std::move(name));
    ++report_.counts.stored;
    return {};
  }

  Status finish_writes() {
    if (!loader_) return {};
    Status status = loader_->finish();
    report_.counts.stored = loader_->stored();
    return status;
  }

  Status conclude() {
    std::vector<RedisConnection> connections;
    for (const RedisServer& server : servers_) {
      Result<RedisConnection> connection = connect_again(server, verb_.source);
      if (!connection.ok()) return connection.status();
      connections.push_back(*std::move(connection));
    }
    if (!finds_surplus_keys(mode_)) return {};
    if (const uint64_t unread = report_.counts.unread; unread > 0)
      return unavailable("nothing was deleted, because " + counted(unread, "key") + " could not be read");
    return walk_bucket("looking for deleted keys", /*values=*/false,
                       [&](const ExportPage& page) -> Result<bool> {
                         if (Status status = remove_absent(connections, page); !status.ok()) return status;
                         return true;
                       });
  }

  Status remove_absent(std::vector<RedisConnection>& connections, const ExportPage& page) {
    if (!page.degraded.empty())
      return unavailable("the load can't see all keys that it must delete: " + page.degraded);
    if (report_.counts.stored + report_.counts.unchanged == 0 && !page.keys.empty()) {
      return invalid_argument(
          "nothing was deleted, because the source is empty or has only refused keys; check the URL and its "
          "database");
    }
    std::vector<std::string> keys;
    for (const ExportedKey& key : page.keys) keys.push_back(key.whole.key);
    const Result<std::vector<std::string>> absent =
        absent_keys(connections, std::move(keys), verb_.key_prefix.size());
    if (!absent.ok()) return absent.status();
    const RemoveOptions options{.bucket = session_->target().bucket, .timeout = session_->target().timeout};
    Status status = deletes_keys(mode_) ? job_->remove_exported(*absent, options) : Status();
    if (status.ok()) report_.counts.deleted += absent->size();
    return status;
  }

  const LoadRedisVerb& verb_;
  const RedisLoadMode mode_;
  const std::vector<RedisServer> servers_;
  Session* const session_;
  const BulkJob* const job_;
  const SurveyedClock clock_;
  uint64_t keys_expected_ = 0;
  RedisReport report_;
  CommandUsage usage_;
  StoredKeys stored_;
  ReadGaps gaps_;
  std::optional<BatchLoader> loader_;
};

}  // namespace

int run_load_redis(const Target& target, const LoadRedisVerb& verb) {
  const RedisLoadMode mode = mode_of_load(verb);
  if (deletes_keys(mode) && !verb.yes) {
    complain(
        "nothing was changed; --mode exact deletes the keys that the source doesn't have. Repeat the command "
        "with --dry-run to count them, or with --yes to load");
    return kConditionNotMet;
  }
  std::signal(SIGPIPE, SIG_IGN);
  Result<std::vector<RedisServer>> servers = find_servers(verb.source);
  if (!servers.ok()) return fail(servers.status());
  if (!reads_bucket(mode)) return RedisLoad(verb, *std::move(servers), nullptr, nullptr).run();
  Result<Session> session = Session::open(target, /*routed=*/true);
  if (!session.ok()) return fail(session.status());
  const Result<BulkJob> job = begin_job(*session);
  if (!job.ok()) return fail(job.status());
  return RedisLoad(verb, *std::move(servers), &*session, &*job).run();
}

}  // namespace ringkv::tools
