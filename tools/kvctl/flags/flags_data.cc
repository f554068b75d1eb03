#include <charconv>
#include <optional>

#include "ringkv/text.h"
#include "tools/common/home_path.h"
#include "tools/kvctl/flags/verb_flags.h"

namespace ringkv::tools {
namespace {

std::string expanded_path(const std::string& argument, const std::string& path) {
  Result<std::string> expanded = expand_home(path);
  if (!expanded.ok()) throw CLI::ValidationError(argument, expanded.status().message());
  return *std::move(expanded);
}

template <class Integer>
std::optional<Integer> integer_in(const std::string& text) {
  Integer number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

int64_t amount_from(const std::string& text) {
  if (const std::optional<int64_t> amount = integer_in<int64_t>(text)) return *amount;
  throw CLI::ValidationError("N", display_key(text) + " isn't a whole number that fits into 64 bits");
}

uint64_t revision_of_flag(const std::string& text) {
  if (const std::optional<uint64_t> revision = integer_in<uint64_t>(text)) return *revision;
  throw CLI::ValidationError(
      "--if-revision",
      display_key(text) +
          " isn't a revision; give the number that kvctl get --json prints for a key of a consistent bucket");
}

void add_operation_id_flag(CLI::App& verb, std::string& operation_id) {
  verb.add_option("--op-id", operation_id,
                  "Retry a write whose outcome was unknown, with the operation id that it printed. The write "
                  "is applied at most once")
      ->type_name("ID");
}

}  // namespace

void CommandLine::add_scope_flag(CLI::App& verb) {
  add_scope(
      verb, target_.scope,
      "Which replicas count in a cluster with several sites: those of all sites (global), or only those "
      "of the client's site (local). Writes reach all sites in either case (default: the bucket's setting)");
}

void CommandLine::add_context_flag(CLI::App& verb, WriteFlags& write) {
  verb.add_option_function<std::string>(
          "--context",
          [&write](const std::string& text) { write.context = Context(decoded_base64("--context", text)); },
          "Replace the versions that a get returned with this context. An empty context replaces nothing. "
          "Without this flag, kvctl reads the key first. In a consistent bucket, a context is a condition, "
          "like --if-revision")
      ->type_name("CONTEXT");
}

void CommandLine::add_condition_flags(CLI::App& verb, WriteFlags& write) {
  CLI::Option* if_absent = verb.add_flag_callback(
      "--if-absent", [&write] { write.if_revision = 0; },
      "Write only if the key does not exist, and otherwise exit with 1. It needs a consistent bucket");
  verb.add_option_function<std::string>(
          "--if-revision",
          [&write](const std::string& text) { write.if_revision = revision_of_flag(as_typed(text)); },
          "Write only if the key has this revision, and otherwise exit with 1. get --json prints the "
          "revision, "
          "which is 0 for an absent key. It needs a consistent bucket")
      ->type_name("N")
      ->excludes(if_absent);
  // Otherwise --if-absent=false would be accepted, and would make the write unconditional.
  if_absent->disable_flag_override();
}

void CommandLine::add_write_flags(CLI::App& verb, WriteFlags& write) {
  add_condition_flags(verb, write);
  add_replica_count(
      verb, "--w", write.w,
      "Replicas that must acknowledge the write (default: the bucket's setting, normally a quorum)");
  add_durability(
      verb, "--durability", write.durability,
      "When a replica acknowledges: after syncing the write to disk (synced), or before (buffered)");
  verb.add_flag("--primary", write.primary,
                "Count only acknowledgements from the key's owners, not from nodes that store a hint");
  add_operation_id_flag(verb, write.operation_id);
  verb.add_flag("-v", write.receipt, "Print the epoch, the new context and which nodes acknowledged");
}

void CommandLine::add_put() {
  CLI::App& put = verb(app_, "put", "Store a value",
                       "kvctl put greeting hello\n"
                       "date | kvctl put now -\n"
                       "kvctl --bucket names put ada 17 --if-absent");
  add_words(put, {key_word(),
                  {"VALUE", "The value's bytes, or - to read them from standard input. Omit it with --file",
                   true}});
  put.add_option("--file", put_.file, "Read the value from this file")->type_name("FILE");
  add_context_flag(put, put_.write);
  add_write_flags(put, put_.write);
  add_scope_flag(put);
  add_duration(put, "--ttl", put_.write.ttl, "Expire the value after this time");
  when_given(put, [this, &put]() -> Verb {
    const auto typed = words(put);
    if (typed.size() == 1 && put_.file.empty()) throw CLI::RequiredError("VALUE (or -, or --file)");
    if (typed.size() == 2 && !put_.file.empty())
      throw CLI::ValidationError("--file", "it takes the place of VALUE; give one of them");
    put_.file = expanded_path("--file", put_.file);
    put_.key = typed[0];
    if (typed.size() == 2) put_.value = typed[1];
    return put_;
  });
}

void CommandLine::add_get() {
  CLI::App& get =
      verb(app_, "get",
           "Print a key's value\n"
           "Only the value's bytes are printed, with no newline added. If the key has several concurrent "
           "values (siblings), the exit code is 6; --json prints them all, with the context. A hash or set "
           "is printed as JSON. In a consistent bucket, --json also prints the key's revision.",
           "kvctl get greeting --json");
  add_words(get, {key_word()});
  add_replica_count(get, "--r", get_.r,
                    "Replicas that must answer (default: the bucket's setting, normally a quorum)");
  add_scope_flag(get);
  when_given(get, [this, &get]() -> Verb {
    get_.key = words(get)[0];
    return get_;
  });
}

void CommandLine::add_delete() {
  CLI::App& del = verb(app_, "del",
                       "Delete one key, or many\n"
                       "Deleting a key that does not exist is not an error.",
                       "kvctl del greeting\n"
                       "kvctl del --prefix tmp: --yes\n"
                       "kvctl scan -0 | grep -z old | kvctl del --stdin");
  add_words(del, {{"KEY", "The key's bytes; or --key-b64, --prefix or --stdin in its place", true}});
  CLI::Option* prefix =
      del.add_option("--prefix", delete_prefix_.prefix,
                     "Delete all keys that begin with this. If it is interrupted, run it again")
          ->type_name("P");
  del.add_flag("--yes", delete_prefix_.yes,
               "With --prefix: really delete. Without --yes, the keys are only counted");
  del.add_option_function<std::string>(
         "--after",
         [this](const std::string& text) { delete_prefix_.after = decoded_base64("--after", text); },
         "With --prefix: skip the part that an interrupted run has reported as done")
      ->type_name("CURSOR")
      ->needs(prefix);
  CLI::Option* input =
      del.add_flag("--stdin", delete_from_input_,
                   "Delete the keys on standard input, as scan or scan -0 prints them: one a line "
                   "with \\xHH escapes, or raw with a zero byte after each")
          ->excludes(prefix);
  del.add_flag("--null", delete_list_.raw,
               "With --stdin: treat the keys as raw, even if the input has no zero byte. -0 means the same")
      ->needs(input);
  add_context_flag(del, delete_.write);
  add_write_flags(del, delete_.write);
  add_scope_flag(del);
  when_given(del, [this, &del] { return given_delete(del); });
}

Verb CommandLine::given_delete(const CLI::App& del) {
  std::vector<std::string> typed = words(del);
  if (!delete_from_input_ && del.count("--prefix") == 0) {
    if (typed.empty()) throw CLI::RequiredError("KEY");
    delete_.key = typed[0];
    return delete_;
  }
  // -0 is not declared as a flag, because `kvctl del -0` deletes the key "-0".
  if (delete_from_input_ && std::erase(typed, "-0") > 0) delete_list_.raw = true;
  const std::string flag = delete_from_input_ ? "--stdin" : "--prefix";
  if (!typed.empty()) throw CLI::ValidationError(flag, "it takes the place of KEY; give one of them");
  for (const char* of_one_key : {"--context", "--if-absent", "--if-revision", "--op-id", "-v"}) {
    if (del.count(of_one_key) > 0)
      throw CLI::ValidationError(of_one_key, "it is for one key, not for " + flag);
  }
  if (delete_from_input_) return DeleteListVerb{delete_list_.raw, delete_.write};
  if (delete_prefix_.prefix.empty()) {
    throw CLI::ValidationError("--prefix",
                               "it is empty; to delete all keys, use kvctl bucket drop, or "
                               "kvctl scan | kvctl del --stdin");
  }
  return DeletePrefixVerb{as_typed(delete_prefix_.prefix), delete_prefix_.after, delete_prefix_.yes,
                          delete_.write};
}

void CommandLine::add_increment() {
  CLI::App& incr =
      verb(app_, "incr",
           "Add to a counter, and print its new value\n"
           "A key that does not exist counts as 0. Concurrent increments all count, and leave no "
           "siblings. After the first one, the cluster can't be downgraded to release 0.1.0.",
           "kvctl incr visits\n"
           "kvctl incr stock:apples -5");
  add_words(incr, {key_word(), {"N", "The whole number to add, which may be negative (default: 1)", true}});
  add_write_flags(incr, increment_.write);
  add_scope_flag(incr);
  when_given(incr, [this, &incr]() -> Verb {
    const auto typed = words(incr);
    increment_.key = typed[0];
    if (typed.size() == 2) increment_.amount = amount_from(typed[1]);
    return increment_;
  });
}

void CommandLine::add_atomic() {
  CLI::App& atomic =
      verb(app_, "atomic",
           "Change several keys together, or change nothing\n"
           "The file lists up to 100 entries, each a put, delete, update, get or check of a key in a "
           "consistent bucket. The answer is printed as JSON. A false condition or bound exits with 1. After "
           "the first atomic write, the cluster can't be downgraded to release 0.3.0.",
           "kvctl --bucket shop atomic sale.json\n"
           R"(echo '{"ops":[{"op":"get","key":"a"}]}' | kvctl --bucket shop atomic -)");
  add_words(atomic, {{"FILE", "The JSON of POST /v1/atomic, or - to read it from standard input"}});
  add_operation_id_flag(atomic, atomic_.operation_id);
  when_given(atomic, [this, &atomic]() -> Verb {
    atomic_.file = expanded_path("FILE", words(atomic)[0]);
    return atomic_;
  });
}

void CommandLine::add_exists() {
  CLI::App& exists = verb(app_, "exists",
                          "Check whether a key has a value\n"
                          "The exit code is 0 if it has, and 1 if not.",
                          "kvctl exists greeting && echo there");
  add_words(exists, {key_word()});
  add_replica_count(exists, "--r", exists_.r,
                    "Replicas that must answer (default: the bucket's setting, normally a quorum)");
  add_scope_flag(exists);
  when_given(exists, [this, &exists]() -> Verb {
    exists_.key = words(exists)[0];
    return exists_;
  });
}

void CommandLine::add_scan() {
  CLI::App& scan =
      verb(app_, "scan",
           "List keys\n"
           "Keys are printed one per line, in the order of their tokens (hashes), not alphabetically. In an "
           "ordered bucket (kvctl bucket create NAME --separator /), a prefix that contains the separator "
           "reads only that group, in byte order. Only such a scan takes --follow. With --index, the keys "
           "come in the order of that index. These two kinds of scan take --from, --until and --reverse.",
           "kvctl scan --prefix user: --limit 100\n"
           "kvctl --bucket mail scan --prefix ada/ --reverse --limit 20\n"
           "kvctl --bucket mail scan --prefix ada/ --from ada/2027-01 --until ada/2027-02\n"
           "kvctl --bucket issues scan --index by-age --equal open --from 100 --reverse --limit 20\n"
           "kvctl --bucket chat scan --prefix lobby/ --from lobby/0042 --follow");
  scan.add_option("--prefix", scan_.prefix, "List only keys that begin with this prefix")->type_name("P");
  scan.add_option("--limit", scan_.limit,
                  "Stop after N keys, and print a cursor for --after on standard error")
      ->type_name("N");
  scan.add_option_function<std::string>(
          "--after", [this](const std::string& text) { scan_.after = decoded_base64("--after", text); },
          "Continue after this cursor")
      ->type_name("CURSOR");
  scan.add_flag("-0,--null", scan_.raw,
                "Print each key's raw bytes and a zero byte, for xargs -0 or kvctl del --stdin. Without it, "
                "backslashes and bytes outside printable ASCII are printed as \\xHH, except that a terminal "
                "shows visible UTF-8 characters as text");
  add_range_flags(scan);
  add_index_flags(scan);
  add_scope_flag(scan);
  when_given(scan, [this, &scan]() -> Verb {
    (void)words(scan);
    take_index_flags(scan);
    if (scan_.raw && target_.json) throw CLI::ValidationError("-0", "it can't be combined with --json");
    if (scan_.follow && scan_.reverse) {
      throw CLI::ValidationError("--follow",
                                 "it can't be combined with --reverse; find the key to begin at with "
                                 "--reverse --limit N, and give it to --from");
    }
    if (scan_.follow && !scan_.after.empty())
      throw CLI::ValidationError("--follow",
                                 "it can't be combined with --after; give the first key to --from");
    for (std::string* text : {&scan_.prefix, &scan_.from, &scan_.until}) *text = as_typed(*text);
    return scan_;
  });
}

void CommandLine::add_range_flags(CLI::App& scan) {
  scan.add_option("--from", scan_.from, "List only this key and higher ones. Give the whole key")
      ->type_name("KEY");
  scan.add_option("--until", scan_.until, "List only keys that are lower than this one. Give the whole key")
      ->type_name("KEY");
  scan.add_flag("--reverse", scan_.reverse, "List the highest key first");
  scan.add_flag("--follow", scan_.follow,
                "After the last key, wait for higher ones and print them as they appear. A key that is "
                "written below the last printed one is not shown");
}

void CommandLine::add_watch() {
  CLI::App& watch =
      verb(app_, "watch",
           "Print the state of a key or a group, and again whenever it changes\n"
           "Each state is one line of JSON: the document of get --json, and a cursor in \"after\". A key "
           "that does not exist has no values. Quick writes may be merged into one line. The command "
           "continues at another node if its node fails.",
           "kvctl watch config\n"
           "kvctl --bucket chat watch --prefix lobby/\n"
           "kvctl watch config --once --after \"$(kvctl watch config --once | jq -r .after)\"");
  add_words(watch, {{"KEY", "The key's bytes; or --key-b64 or --prefix in its place", true}});
  watch
      .add_option_function<std::string>(
          "--prefix", [this](const std::string& typed) { watch_.prefix = as_typed(typed); },
          "Print each key with this prefix in one group of an ordered bucket, and then each that changes or "
          "is \"deleted\". These lines have no cursor")
      ->type_name("P");
  watch
      .add_option("--after", watch_.after, "Print nothing while the key is in the state that had this cursor")
      ->excludes("--prefix")
      ->type_name("CURSOR");
  watch.add_flag("--once", watch_.once, "End after the present state, or with --after the next one");
  when_given(watch, [this, &watch]() -> Verb {
    const std::vector<std::string> typed = words(watch);
    if (watch_.prefix && !typed.empty())
      throw CLI::ValidationError("--prefix", "it takes the place of KEY; give one of them");
    if (watch_.prefix) return watch_;
    if (typed.empty()) throw CLI::RequiredError("KEY");
    watch_.key = typed[0];
    watch_.after = as_typed(watch_.after);
    return watch_;
  });
}

}  // namespace ringkv::tools
