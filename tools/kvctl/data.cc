#include <charconv>
#include <fstream>
#include <iostream>
#include <istream>
#include <optional>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/common/standard_descriptors.h"
#include "tools/kvctl/bulk_delete.h"
#include "tools/kvctl/data.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/update_options.h"
#include "util/value_entries.h"

namespace ringkv::tools {
namespace {

// A value from a stream, of which never more is read than could be stored.
Result<std::string> value_from(std::istream& in, const std::string& name) {
  std::string value(kValueBytesMax + 1, '\0');
  in.read(value.data(), static_cast<std::streamsize>(value.size()));
  if (reading_failed(in)) return invalid_argument(name + ": can't be read");
  value.resize(static_cast<size_t>(in.gcount()));
  if (value.size() > kValueBytesMax)
    return too_large(name + ": a value has at most " + human_bytes(kValueBytesMax));
  return value;
}

Result<std::string> value_of(const PutVerb& verb) {
  if (!verb.file.empty()) {
    std::ifstream in(verb.file, std::ios::binary);
    if (!in) return invalid_argument(verb.file + ": can't be opened");
    return value_from(in, verb.file);
  }
  if (verb.value == "-") {
    if (Status status = check_standard_input(); !status.ok()) return status;
    return value_from(std::cin, "standard input");
  }
  return verb.value;
}

// With --json, a script gets the present revision of a false condition without a second request. It is
// nested as in an HTTP error, so that no script mistakes it for the revision of its own write.
int fail_write(const Session& session, const Status& status) {
  if (status.code() == StatusCode::kConditionFailed && session.target().json)
    line_out(R"({"error":{"code":"CONDITION_FAILED","revision":)" + std::to_string(status.revision()) + "}}");
  return fail(status);
}

int finish_write(const Session& session, const WriteFlags& flags, const Result<PutReceipt>& receipt) {
  if (!receipt.ok()) return fail_write(session, receipt.status());
  if (flags.receipt || session.target().json) line_out(to_json(*receipt));
  return kDone;
}

// scan prints keys escaped, but KEY is taken as it is typed.
Status check_key_is_not_escaped(Session& session, const std::string& key) {
  const std::string meant = unescaped(key);
  if (meant == key) return {};
  const Result<bool> typed_exists = session.store().exists(key, session.get_options());
  if (!typed_exists.ok() || *typed_exists) return typed_exists.status();
  const Result<bool> meant_exists = session.store().exists(meant, session.get_options());
  if (!meant_exists.ok() || !*meant_exists) return meant_exists.status();
  return invalid_argument(
      "nothing was deleted, because del takes \\xHH literally and there is no such key. To delete the key "
      "that scan prints in this way, give --key-b64 " +
      base64(meant) + ", or pipe the output of scan or scan -0 into kvctl del --stdin");
}

int run_put(Session& session, const PutVerb& verb) {
  const Result<std::string> value = value_of(verb);
  if (!value.ok()) return fail(value.status());
  const Result<PutOptions> options = session.write_options(verb.write);
  if (!options.ok()) return fail(options.status());
  return finish_write(session, verb.write, session.store().put(verb.key, *value, *options));
}

int run_delete(Session& session, const DeleteVerb& verb) {
  const Result<PutOptions> options = session.write_options(verb.write);
  if (!options.ok()) return fail(options.status());
  // An earlier try of the operation may have deleted the key as it is typed.
  if (!verb.is_key_base64 && verb.write.operation_id.empty()) {
    if (const Status status = check_key_is_not_escaped(session, verb.key); !status.ok()) return fail(status);
  }
  const Result<PutReceipt> receipt = session.store().remove(verb.key, *options);
  if (receipt.status().code() == StatusCode::kNotFound) return kDone;
  return finish_write(session, verb.write, receipt);
}

int run_increment(Session& session, const IncrementVerb& verb) {
  const Result<PutOptions> options = session.write_options(verb.write);
  if (!options.ok()) return fail(options.status());
  const Result<UpdateResult> result =
      session.store().update(verb.key, {Operation::increment(verb.amount)}, update_options_like(*options));
  if (!result.ok()) return fail_write(session, result.status());
  const bool as_json = verb.write.receipt || session.target().json;
  line_out(as_json ? to_json(*result) : std::to_string(result->results.front().number));
  return kDone;
}

int run_get(Session& session, const GetVerb& verb) {
  const Result<uint32_t> r = session.replica_count(verb.r);
  if (!r.ok()) return fail(r.status());
  GetOptions options = session.get_options();
  options.r = *r;
  options.entries = verb.entries;
  const Result<GetResult> result = session.store().get(verb.key, options);
  if (!result.ok()) return fail(result.status());
  if (session.target().json) {
    line_out(to_json({.key = verb.key, .bucket = session.target().bucket}, *result));
    return result->found() ? kDone : kNotFound;
  }
  if (!result->found()) return fail(not_found("key " + display_key(verb.key)));
  if (result->values.size() > 1) {
    complain("key " + display_key(verb.key) + " has " + std::to_string(result->values.size()) +
             " concurrent values; kvctl get --json prints them all, and a put replaces them by one");
    return kSeveralValues;
  }
  if (!has_only_utf8(result->entries)) {
    return fail(
        invalid_argument("key " + display_key(verb.key) + " is a " + std::string(name_of(result->type)) +
                         " with bytes that are not UTF-8; kvctl get --json prints its entries in base64"));
  }
  write_out(result->values.front());
  return kDone;
}

int run_exists(Session& session, const ExistsVerb& verb) {
  const Result<uint32_t> r = session.replica_count(verb.r);
  if (!r.ok()) return fail(r.status());
  GetOptions options = session.get_options();
  options.r = *r;
  const Result<bool> exists = session.store().exists(verb.key, options);
  if (!exists.ok()) return fail(exists.status());
  if (session.target().json) line_out(to_json({.key = verb.key, .bucket = session.target().bucket}, *exists));
  return *exists ? kDone : kNotFound;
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

void add_context_flag(CLI::App& verb, WriteFlags& write) {
  verb.add_option_function<std::string>(
          "--context",
          [&write](const std::string& text) { write.context = Context(decoded_base64("--context", text)); },
          "Replace the versions that a get returned with this context. An empty context replaces nothing. "
          "Without this flag, kvctl reads the key first. In a consistent bucket, a context is a condition, "
          "like --if-revision")
      ->type_name("CONTEXT");
}

void add_condition_flags(CLI::App& verb, WriteFlags& write) {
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

void add_write_flags(CLI::App& verb, WriteFlags& write) {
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

struct DeleteFlags {
  DeleteVerb one;
  DeletePrefixVerb prefix;
  DeleteListVerb list;
  bool from_input = false;
};

Verb given_delete(CommandLine& line, const CLI::App& del, DeleteFlags& flags) {
  std::vector<std::string> typed = line.words(del);
  if (!flags.from_input && del.count("--prefix") == 0) {
    if (typed.empty()) throw CLI::RequiredError("KEY");
    flags.one.key = typed[0];
    flags.one.is_key_base64 = del.get_parent()->count("--key-b64") > 0;
    return {&run_delete, flags.one, {.works_on_keys = true, .operation_id = flags.one.write.operation_id}};
  }
  // -0 is not declared as a flag, because `kvctl del -0` deletes the key "-0".
  if (flags.from_input && std::erase(typed, "-0") > 0) flags.list.raw = true;
  const std::string flag = flags.from_input ? "--stdin" : "--prefix";
  if (!typed.empty()) throw CLI::ValidationError(flag, "it takes the place of KEY; give one of them");
  for (const char* of_one_key : {"--context", "--if-absent", "--if-revision", "--op-id", "-v"}) {
    if (del.count(of_one_key) > 0)
      throw CLI::ValidationError(of_one_key, "it is for one key, not for " + flag);
  }
  const Needs many{.works_on_keys = true, .is_routed = true};
  if (flags.from_input) return {&run_delete_list, DeleteListVerb{flags.list.raw, flags.one.write}, many};
  if (flags.prefix.prefix.empty()) {
    throw CLI::ValidationError("--prefix",
                               "it is empty; to delete all keys, use kvctl bucket drop, or "
                               "kvctl scan | kvctl del --stdin");
  }
  DeletePrefixVerb asked = flags.prefix;
  asked.prefix = as_typed(asked.prefix);
  asked.write = flags.one.write;
  return {&run_delete_prefix, asked, many};
}

}  // namespace

void add_put(CommandLine& line) {
  auto& asked = line.keep<PutVerb>();
  CLI::App& put = line.verb("put", "Store a value",
                            "kvctl put greeting hello\n"
                            "date | kvctl put now -\n"
                            "kvctl --bucket names put ada 17 --if-absent");
  add_words(put, {key_word(),
                  {"VALUE", "The value's bytes, or - to read them from standard input. Omit it with --file",
                   true}});
  put.add_option("--file", asked.file, "Read the value from this file")->type_name("FILE");
  add_context_flag(put, asked.write);
  add_write_flags(put, asked.write);
  line.add_scope_flag(put);
  add_duration(put, "--ttl", asked.write.ttl, "Expire the value after this time");
  line.when_given(put, [&]() -> Verb {
    const auto typed = line.words(put);
    if (typed.size() == 1 && asked.file.empty()) throw CLI::RequiredError("VALUE (or -, or --file)");
    if (typed.size() == 2 && !asked.file.empty())
      throw CLI::ValidationError("--file", "it takes the place of VALUE; give one of them");
    asked.file = expanded_path("--file", asked.file);
    asked.key = typed[0];
    if (typed.size() == 2) asked.value = typed[1];
    return {&run_put, asked, {.works_on_keys = true, .operation_id = asked.write.operation_id}};
  });
}

void add_get(CommandLine& line) {
  auto& asked = line.keep<GetVerb>();
  CLI::App& get = line.verb(
      "get",
      "Print a key's value\n"
      "Only the value's bytes are printed, with no newline added. If the key has several concurrent "
      "values (siblings), the exit code is 6; --json prints them all, with the context. A hash or set "
      "is printed as JSON, and needs --json if it has bytes that are not UTF-8. In a consistent bucket, "
      "--json also prints the key's revision.",
      "kvctl get greeting --json\n"
      "kvctl get cart:ada --entry milk --entry eggs");
  add_words(get, {key_word()});
  add_repeated_flag(get, "--entry",
                    "Print only this field of a hash or member of a set, if it exists. Repeat it for more")
      ->type_name("NAME");
  add_replica_count(get, "--r", asked.r,
                    "Replicas that must answer (default: the bucket's setting, normally a quorum)");
  line.add_scope_flag(get);
  line.when_given(get, [&]() -> Verb {
    asked.key = line.words(get)[0];
    asked.entries = repeated_values(get, "--entry");
    return {&run_get, asked, {.works_on_keys = true}};
  });
}

void add_delete(CommandLine& line) {
  auto& flags = line.keep<DeleteFlags>();
  CLI::App& del = line.verb("del",
                            "Delete one key, or many\n"
                            "Deleting a key that does not exist is not an error.",
                            "kvctl del greeting\n"
                            "kvctl del --prefix tmp: --yes\n"
                            "kvctl scan -0 | grep -z old | kvctl del --stdin");
  add_words(del, {{"KEY", "The key's bytes; or --key-b64, --prefix or --stdin in its place", true}});
  CLI::Option* prefix =
      del.add_option("--prefix", flags.prefix.prefix,
                     "Delete all keys that begin with this. If it is interrupted, run it again")
          ->type_name("P");
  del.add_flag("--yes", flags.prefix.yes,
               "With --prefix: really delete. Without --yes, the keys are only counted");
  del.add_option_function<std::string>(
         "--after", [&](const std::string& text) { flags.prefix.after = decoded_base64("--after", text); },
         "With --prefix: skip the part that an interrupted run has reported as done")
      ->type_name("CURSOR")
      ->needs(prefix);
  add_strict(del, flags.prefix.strict,
             "--prefix may have missed keys, because hints remain or too few owners answer");
  CLI::Option* input =
      del.add_flag("--stdin", flags.from_input,
                   "Delete the keys on standard input, as scan or scan -0 prints them: one a line "
                   "with \\xHH escapes, or raw with a zero byte after each")
          ->excludes(prefix);
  del.add_flag("--null", flags.list.raw,
               "With --stdin: treat the keys as raw, even if the input has no zero byte. -0 means the same")
      ->needs(input);
  add_context_flag(del, flags.one.write);
  add_write_flags(del, flags.one.write);
  line.add_scope_flag(del);
  line.when_given(del, [&] { return given_delete(line, del, flags); });
}

void add_increment(CommandLine& line) {
  auto& asked = line.keep<IncrementVerb>();
  CLI::App& incr =
      line.verb("incr",
                "Add to a counter, and print its new value\n"
                "A key that does not exist counts as 0. Concurrent increments all count, and leave no "
                "siblings.",
                "kvctl incr visits\n"
                "kvctl incr stock:apples -5");
  add_words(incr, {key_word(), {"N", "The whole number to add, which may be negative (default: 1)", true}});
  add_write_flags(incr, asked.write);
  line.add_scope_flag(incr);
  line.when_given(incr, [&]() -> Verb {
    const auto typed = line.words(incr);
    asked.key = typed[0];
    if (typed.size() == 2) asked.amount = amount_from(typed[1]);
    return {&run_increment, asked, {.works_on_keys = true, .operation_id = asked.write.operation_id}};
  });
}

void add_exists(CommandLine& line) {
  auto& asked = line.keep<ExistsVerb>();
  CLI::App& exists = line.verb("exists",
                               "Check whether a key has a value\n"
                               "The exit code is 0 if it has, and 1 if not.",
                               "kvctl exists greeting && echo there");
  add_words(exists, {key_word()});
  add_replica_count(exists, "--r", asked.r,
                    "Replicas that must answer (default: the bucket's setting, normally a quorum)");
  line.add_scope_flag(exists);
  line.when_given(exists, [&]() -> Verb {
    asked.key = line.words(exists)[0];
    return {&run_exists, asked, {.works_on_keys = true}};
  });
}

}  // namespace ringkv::tools
