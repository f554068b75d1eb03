// The commands of the Redis port that walk over all keys of a bucket, in the whole cluster.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/requests/key_count.h"
#include "base/security/missing_role.h"
#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/glob.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/scan_arguments.h"
#include "ports/redis/scan_cursor.h"

namespace ringkv {
namespace {

constexpr std::chrono::seconds kWalkWithin{60};
constexpr size_t kMatchedKeysMax = 100'000;
constexpr int64_t kScanCountMax = 10'000;
constexpr uint32_t kFlushPageKeys = 1000;

bool has_ordered_bucket(const RespSession& session) {
  const RingDescription* ring = session.port.settings.ring();
  const BucketDescription* bucket = ring == nullptr ? nullptr : ring->find_bucket(session.selection.bucket());
  return bucket != nullptr && bucket->separator.has_value();
}

// The cursor of SCAN is a token, and all keys of a group have the same one.
Status check_scan_fits_bucket(const RespSession& session) {
  const std::string& bucket = session.selection.bucket();
  // A caller without the role gets the node's refusal instead, which is audited.
  if (!has_ordered_bucket(session) || !session.caller->principal.has(Role::kRead, bucket)) return {};
  return invalid_argument(
      cat("SCAN doesn't work in the ordered bucket ", display_key(bucket),
          ", because its numeric cursor can't point into a group: use KEYS or kvctl scan, "
          "or make a bucket without a separator with `kvctl bucket create NAME`"));
}

// Asks for the pages of scans, all within one time limit.
class WalkJob : public RespJob {
 public:
  Status on_reply(RespRun& run, size_t tag, const ClientReply& reply) final {
    if (!reply.status.ok()) return reply.status;
    if (tag != kPageTag) return on_other_reply(run);
    const auto& page = std::get<ScanPage>(reply.body);
    scan_.after = page.after;
    keys_walked_ += keys_of_page(reply);
    return on_page(run, page);
  }

 protected:
  static constexpr size_t kPageTag = 0;

  virtual Status on_page(RespRun& run, const ScanPage& page) = 0;
  virtual Status on_other_reply(RespRun&) { return {}; }

  Status begin(RespRun& run, ClientScan scan) {
    scan_ = std::move(scan);
    return ask_for_page(run);
  }

  Status ask_for_page(RespRun& run) {
    const Time now = run.session().port.node.clock.now();
    if (!deadline_) deadline_ = now + kWalkWithin;
    if (now >= *deadline_)
      return unavailable(cat("the walk over the keys did not finish within ", kWalkWithin.count(), " s"));
    run.submit(kPageTag, {scan_, std::min<Duration>(*deadline_ - now, kRequestTimeoutDefault)});
    return {};
  }

  const ClientScan& scan() const { return scan_; }
  uint64_t keys_walked() const { return keys_walked_; }

 private:
  ClientScan scan_;
  uint64_t keys_walked_ = 0;
  std::optional<Time> deadline_;
};

class ScanJob final : public WalkJob {
 public:
  ScanJob(uint64_t cursor, RespScanOptions options) : cursor_(cursor), options_(std::move(options)) {}

  // It asks for one more key, because the last one belongs to the next page.
  Status start(RespRun& run) override {
    if (Status status = check_scan_fits_bucket(run.session()); !status.ok()) return status;
    return begin(run, {.bucket = run.session().selection.bucket(),
                       .prefix = options_.match.literal_prefix(),
                       .after = scan_position_of(cursor_),
                       .limit = static_cast<uint32_t>(std::min(options_.count, kScanCountMax) + 1)});
  }

 private:
  Status on_page(RespRun& run, const ScanPage& page) override {
    std::copy_if(page.entries.begin(), page.entries.end(), std::back_inserter(found_.entries),
                 [this](const ScanEntry& entry) {
                   return (!options_.type || *options_.type == name_of(entry.type)) &&
                          options_.match.matches(entry.key);
                 });
    found_.after = page.after;
    const std::optional<uint64_t> next =
        end_scan_page(found_, cursor_, scan().bucket, run.session().port.settings.token);
    if (!next) return ask_for_page(run);
    RespWriter out = run.out();
    out.array(2);
    out.bulk(std::to_string(*next));
    out.array(found_.entries.size());
    for (const ScanEntry& entry : found_.entries) out.bulk(entry.key);
    return {};
  }

  const uint64_t cursor_;
  const RespScanOptions options_;
  ScanPage found_;
};

class KeysJob final : public WalkJob {
 public:
  explicit KeysJob(Glob match) : match_(std::move(match)) {}

  Status start(RespRun& run) override {
    return begin(run, {.bucket = run.session().selection.bucket(), .prefix = match_.literal_prefix()});
  }

 private:
  Status on_page(RespRun& run, const ScanPage& page) override {
    const size_t bytes_before = encoded_keys_.size();
    for (const ScanEntry& entry : page.entries) {
      if (!match_.matches(entry.key)) continue;
      if (++keys_ > kMatchedKeysMax) {
        return too_large(cat("more than ", kMatchedKeysMax, " keys match: use ",
                             has_ordered_bucket(run.session()) ? "kvctl scan" : "SCAN"));
      }
      RespWriter(encoded_keys_, run.session().version).bulk(entry.key);
    }
    if (Status status = run.hold(encoded_keys_.size() - bytes_before); !status.ok()) return status;
    if (!page.after.empty()) return ask_for_page(run);
    run.out().array(keys_);
    run.out().encoded(encoded_keys_);
    return {};
  }

  const Glob match_;
  size_t keys_ = 0;
  std::string encoded_keys_;
};

class DbsizeJob final : public WalkJob {
 public:
  Status start(RespRun& run) override {
    return begin(run, {.bucket = run.session().selection.bucket(), .counts = true});
  }

 private:
  Status on_page(RespRun& run, const ScanPage& page) override {
    if (!page.after.empty()) return ask_for_page(run);
    run.out().integer(static_cast<int64_t>(keys_walked()));
    return {};
  }
};

class FlushJob final : public WalkJob {
 public:
  explicit FlushJob(bool all_databases) : all_databases_(all_databases) {}

  Status start(RespRun& run) override {
    const RespSession& session = run.session();
    if (Status status = check_rights(session); !status.ok()) return status;
    if (!all_databases_) return begin(run, {.bucket = session.selection.bucket(), .limit = kFlushPageKeys});
    const RingDescription* ring = session.port.settings.ring();
    for (int64_t database = 1; database < kRespDatabases && ring != nullptr; ++database) {
      if (ring->find_bucket(resp_bucket_of(database)) != nullptr)
        buckets_left_.push_back(resp_bucket_of(database));
    }
    buckets_left_.emplace_back();
    // The named buckets are taken first, so that nothing is deleted if one of them is missing.
    add_if_named(session.selection.bucket_after_reconnect());
    add_if_named(session.selection.bucket());
    return begin_next_bucket(run);
  }

 private:
  static constexpr size_t kDeleteTag = 1;

  void add_if_named(const std::string& bucket) {
    for (int64_t database = 0; database < kRespDatabases; ++database) {
      if (bucket == resp_bucket_of(database)) return;
    }
    if (buckets_left_.back() != bucket) buckets_left_.push_back(bucket);
  }

  // The node checks each delete too, but an empty bucket would have none.
  Status check_rights(const RespSession& session) const {
    const Principal& principal = session.caller->principal;
    const std::string& bucket = session.selection.bucket();
    if (all_databases_ ? principal.has(Role::kAdmin) : principal.has(Role::kWrite, bucket)) return {};
    const std::string_view action = all_databases_ ? "FLUSHALL" : "FLUSHDB";
    Status refusal = all_databases_ ? missing_role(action, principal, Role::kAdmin, std::nullopt)
                                    : missing_role(action, principal, Role::kWrite, bucket);
    session.port.node.gatekeeper.report_refusal(*session.caller, action, all_databases_ ? "" : bucket,
                                                refusal);
    return refusal;
  }

  Status on_page(RespRun& run, const ScanPage& page) override {
    for (const ScanEntry& entry : page.entries) keys_left_.push_back(entry.key);
    return on_other_reply(run);
  }

  Status on_other_reply(RespRun& run) override {
    for (; !keys_left_.empty() && run.unanswered() < kRespRequestsAtOnceMax; keys_left_.pop_back())
      run.update(kDeleteTag, scan().bucket, keys_left_.back(), {Operation::remove()}, false);
    if (run.unanswered() > 0) return {};
    if (!scan().after.empty()) return ask_for_page(run);
    if (buckets_left_.empty()) {
      run.out().ok();
      return {};
    }
    return begin_next_bucket(run);
  }

  Status begin_next_bucket(RespRun& run) {
    ClientScan next{.bucket = std::move(buckets_left_.back()), .limit = kFlushPageKeys};
    buckets_left_.pop_back();
    return begin(run, std::move(next));
  }

  const bool all_databases_;
  std::vector<std::string> buckets_left_;
  std::vector<std::string> keys_left_;  // of the present page
};

Result<std::unique_ptr<RespJob>> make_scan(RespArguments&& arguments) {
  const Result<uint64_t> cursor = resp_cursor_from(arguments[1]);
  if (!cursor.ok()) return cursor.status();
  if (*cursor >> kScanCursorBits != 0) return invalid_argument("invalid cursor");
  Result<RespScanOptions> options = resp_scan_options(arguments);
  if (!options.ok()) return options.status();
  return {std::make_unique<ScanJob>(*cursor, *std::move(options))};
}

Result<std::unique_ptr<RespJob>> make_keys(RespArguments&& arguments) {
  Result<Glob> match = Glob::from(arguments[1]);
  if (!match.ok()) return match.status();
  return {std::make_unique<KeysJob>(*std::move(match))};
}

Result<std::unique_ptr<RespJob>> make_dbsize(RespArguments&&) { return {std::make_unique<DbsizeJob>()}; }

// With ASYNC too, the reply comes when all keys are deleted.
template <bool kAllDatabases>
Result<std::unique_ptr<RespJob>> make_flush(RespArguments&& arguments) {
  const std::string mode = arguments.size() == 1 ? "sync" : lower_case(arguments[1]);
  if (arguments.size() > 2 || (mode != "sync" && mode != "async")) return resp_syntax_error();
  return {std::make_unique<FlushJob>(kAllDatabases)};
}

}  // namespace

RespCommands resp_walk_commands() {
  return {
      {"scan", -2, kRespNoKey, kRespReads, make_scan, "Get a page of the database's keys"},
      {"keys", 2, kRespNoKey, kRespReads, make_keys, "Get the keys that match a pattern"},
      {"dbsize", 1, kRespNoKey, kRespReads, make_dbsize, "Count the keys of the database"},
      {"flushdb", -1, kRespNoKey, kRespWrites, &make_flush<false>, "Delete all keys of the database"},
      {"flushall", -1, kRespNoKey, kRespWrites, &make_flush<true>,
       "Delete all keys of databases 0 to 15 and of this connection's bucket"},
  };
}

}  // namespace ringkv
