#include <algorithm>
#include <chrono>
#include <optional>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/common/replica_count.h"
#include "tools/common/units.h"
#include "tools/kvctl/bucket.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/progress.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/task_wait.h"
#include "tools/kvctl/text/plain_text.h"

namespace ringkv::tools {
namespace {

int explain_drop(Session& session, const std::string& name) {
  const Result<std::vector<BucketInfo>> buckets = session.admin().buckets();
  if (!buckets.ok()) return fail(buckets.status());
  if (std::none_of(buckets->begin(), buckets->end(), [&](const BucketInfo& one) { return one.name == name; }))
    return fail(invalid_argument("there is no bucket " + display_key(name) + "; see `kvctl bucket list`"));
  complain("nothing was changed; repeat the command with --yes to permanently delete bucket " +
           display_key(name) + " and all its keys");
  return kConditionNotMet;
}

// Returns the last progress, when all members that answer are done or the time is up.
Result<DropProgress> wait_for_erasure(Session& session, std::optional<std::chrono::milliseconds> timeout) {
  warn_of_paused_tasks(session);
  TaskWait wait(timeout);
  Progress shown("erased");
  while (true) {
    Result<DropProgress> progress = session.admin().drop_progress();
    if (!progress.ok() || progress->working.empty()) return progress;
    if (wait.is_over(static_cast<double>(progress->erased) + progress->share_done)) return progress;
    shown.update(counted(progress->erased, "record"), progress->share_done);
    wait.sleep();
  }
}

int run_create_bucket(Session& session, const CreateBucketVerb& verb) {
  BucketInfo bucket = verb.bucket;
  for (uint32_t* count : {&bucket.r, &bucket.w}) {
    const Result<uint32_t> number = replicas_for_bucket(session.admin(), *count, bucket.name, bucket.scope);
    if (!number.ok()) return fail(number.status());
    *count = *number;
  }
  const Status status =
      session.admin().create_bucket_with(bucket, {.if_missing = verb.if_missing, .force = verb.force});
  return status.ok() ? kDone : fail(status);
}

int run_change_bucket(Session& session, const ChangeBucketVerb& verb) {
  Admin::BucketChange change = verb.change;
  for (std::optional<uint32_t>* count : {&change.r, &change.w}) {
    if (!*count) continue;
    const Result<uint32_t> number = replicas_for_bucket(session.admin(), **count, verb.name, change.scope);
    if (!number.ok()) return fail(number.status());
    *count = *number;
  }
  const Status status = session.admin().change_bucket(verb.name, change);
  return status.ok() ? kDone : fail(status);
}

// The drop itself decides the exit code. The erasure needs nothing more from this command.
int run_drop_bucket(Session& session, const DropBucketVerb& verb) {
  if (!verb.yes) return explain_drop(session, verb.name);
  if (Status status = session.admin().drop_bucket(verb.name); !status.ok()) return fail(status);
  complain("bucket " + display_key(verb.name) + " is dropped; the members erase their copies");
  const Result<DropProgress> progress = wait_for_erasure(session, verb.timeout);
  if (!progress.ok()) {
    complain("the members continue in the background, but their progress is unknown: " +
             progress.status().to_string());
    return kDone;
  }
  if (session.target().json) line_out(to_json(*progress));
  complain("erased " + counted(progress->erased, "record") + ", counting each copy");
  if (const std::vector<std::string>& working = progress->working; !working.empty()) {
    complain(short_list(working) +
             (working.size() == 1 ? " has not finished and continues" : " have not finished and continue") +
             " in the background; repeat the command to see the progress");
  }
  if (const std::vector<std::string>& unknown = progress->unknown; !unknown.empty()) {
    complain(short_list(unknown) + " gave no answer; " +
             (unknown.size() == 1 ? "it erases its copies when it returns"
                                  : "they erase their copies when they return"));
  }
  return kDone;
}

int run_list_buckets(Session& session) {
  const Result<std::vector<BucketInfo>> buckets = session.admin().buckets();
  if (!buckets.ok()) return fail(buckets.status());
  write_out(session.target().json ? to_json(*buckets) + '\n' : to_text(*buckets));
  return kDone;
}

constexpr const char* kBucketScopeHelp =
    "Which replicas count for --r and --w: those of all sites (global), or only those of the client's site "
    "(local). In a local bucket, \"all\" means the copies of the smallest site. A consistent bucket is "
    "always global";

template <class Bytes>
void add_max_size(CLI::App& command, Bytes& max_bytes) {
  const auto take = [&max_bytes](const std::string& text) {
    const Result<uint64_t> bytes = parse_size(text == "none" ? "0" : text);
    if (!bytes.ok()) throw CLI::ValidationError("--max-size", bytes.status().message());
    if (*bytes == 0 && text != "none")
      throw CLI::ValidationError("--max-size", "give a size above 0, or none for no limit");
    max_bytes = *bytes;
  };
  command
      .add_option_function<std::string>(
          "--max-size", take,
          "Refuse new data once one copy of the keys and values has about this size, such as 10GiB. Deletes "
          "always work")
      ->type_name("SIZE|none");
}

std::string separator_of_flag(const std::string& text) {
  std::string separator = unescaped(as_typed(text));
  if (separator.size() != 1) {
    throw CLI::ValidationError("--separator", display_key(separator) + " has " +
                                                  std::to_string(separator.size()) +
                                                  " bytes; give exactly one, such as / or : or \\x00");
  }
  return separator;
}

void add_bucket_creation(CommandLine& line, CLI::App& bucket) {
  auto& asked = line.keep<CreateBucketVerb>();
  auto& ttl = line.keep<std::optional<std::chrono::milliseconds>>();
  auto& scope = line.keep<std::optional<Scope>>();
  CLI::App& create = line.verb(bucket, "create", "Create a bucket",
                               "kvctl bucket create sessions --conflict lww --ttl 30m\n"
                               "kvctl bucket create names --conflict consistent\n"
                               "kvctl bucket create mail --separator /\n"
                               "kvctl bucket create carts --scope local");
  add_words(create, {{"NAME", "The bucket's name: 1 to 64 of A-Z a-z 0-9 . _ -"}});
  create
      .add_option(
          "--conflict", asked.bucket.conflict,
          "How concurrent puts are resolved. siblings keeps all their values until a later put replaces "
          "them. lww (last write wins) keeps only the value with the latest timestamp. consistent puts the "
          "reads and writes of each key into one order, and allows conditions such as --if-absent. It needs "
          "a majority of the key's owners, and takes no --r or --w (default: siblings)")
      ->transform(CLI::IsMember({"siblings", "lww", "consistent"}, CLI::ignore_case).description(""))
      ->type_name("siblings|lww|consistent");
  add_replica_count(create, "--r", asked.bucket.r,
                    "Replicas that must answer a get. \"all\" is stored as the current N");
  add_replica_count(create, "--w", asked.bucket.w,
                    "Replicas that must acknowledge a put. \"all\" is stored as the current N");
  add_duration(create, "--ttl", ttl, "Expire values after this time");
  create
      .add_option_function<std::string>(
          "--separator", [&](const std::string& text) { asked.bucket.separator = separator_of_flag(text); },
          "Make the bucket ordered: keys with the same part before this byte lie together, and scan reads "
          "them in order. Give one character, or \\xHH. It can't be changed later")
      ->type_name("C");
  add_max_size(create, asked.bucket.max_bytes);
  add_scope(create, scope, std::string(kBucketScopeHelp) + " (default: global)");
  create.add_flag(
      "--if-missing", asked.if_missing,
      "Also succeed if the bucket exists with this --conflict and --separator. Its other settings then stay");
  create.add_flag("--force", asked.force,
                  "Reuse the name of a dropped bucket even if a member may not know of the drop. Until that "
                  "member learns of it, the writes that it acknowledges are lost");
  line.when_given(create, [&]() -> Verb {
    asked.bucket.name = line.words(create)[0];
    if (ttl) asked.bucket.ttl_ms = static_cast<uint64_t>(ttl->count());
    asked.bucket.scope = scope.value_or(Scope::kGlobal);
    return {&run_create_bucket, asked};
  });
}

void add_bucket_change(CommandLine& line, CLI::App& bucket) {
  auto& ttl = line.keep<std::optional<std::chrono::milliseconds>>();
  auto& asked = line.keep<ChangeBucketVerb>();
  CLI::App& set = line.verb(bucket, "set", "Change a bucket's settings",
                            "kvctl bucket set sessions --w 3\n"
                            "kvctl bucket set sessions --max-size 10GiB\n"
                            "kvctl bucket set carts --scope local\n"
                            "kvctl bucket set \"\" --scope local");
  add_words(set, {{"NAME", "The bucket's name. The default bucket has the empty name, \"\""}});
  add_replica_count(set, "--r", asked.change.r,
                    "Replicas that must answer a get. \"all\" is stored as the current N");
  add_replica_count(set, "--w", asked.change.w,
                    "Replicas that must acknowledge a put. \"all\" is stored as the current N");
  add_duration(set, "--ttl", ttl, "Expire values after this time. It applies only to future puts");
  add_max_size(set, asked.change.max_bytes);
  add_scope(set, asked.change.scope, kBucketScopeHelp);
  line.when_given(set, [&]() -> Verb {
    asked.name = line.words(set)[0];
    if (ttl) asked.change.ttl_ms = static_cast<uint64_t>(ttl->count());
    return {&run_change_bucket, asked};
  });
}

void add_bucket_drop(CommandLine& line, CLI::App& bucket) {
  auto& asked = line.keep<DropBucketVerb>();
  CLI::App& drop = line.verb(
      bucket, "drop",
      "Delete a bucket and all its keys permanently\n"
      "The command waits while the members erase their copies. They continue if it is interrupted, and "
      "a member that is down erases its copies when it returns.",
      "kvctl bucket drop sessions --yes");
  add_words(drop, {{"NAME", "The bucket's name"}});
  drop.add_flag("--yes", asked.yes, "Really drop the bucket. Without --yes, nothing changes");
  line.when_given(drop, [&]() -> Verb {
    asked.name = line.words(drop)[0];
    if (asked.name.empty()) throw CLI::ValidationError("NAME", "the default bucket can't be dropped");
    asked.timeout = line.take_work_timeout();
    return {&run_drop_bucket, asked};
  });
}

}  // namespace

void add_buckets(CommandLine& line) {
  CLI::App& bucket =
      line.verb("bucket", "Create, change, drop and list buckets", "kvctl bucket create sessions --ttl 30m");
  bucket.require_subcommand(0, 1);
  add_bucket_creation(line, bucket);
  add_bucket_change(line, bucket);
  add_bucket_drop(line, bucket);

  CLI::App& list = line.verb(bucket, "list", "List the buckets", "kvctl bucket list");
  line.stands_for(list, {&run_list_buckets});
}

}  // namespace ringkv::tools
