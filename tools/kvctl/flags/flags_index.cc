#include <memory>
#include <string>
#include <vector>

#include "tools/kvctl/flags/verb_flags.h"

namespace ringkv::tools {
namespace {

constexpr const char* kIndexBucketHelp = "The bucket's name. The default bucket has the empty name, \"\"";

// The flag takes one value each time. CLI11's own lists would split a value such as "[a,b]".
CLI::Option* add_repeated_flag(CLI::App& verb, const std::string& flag, const std::string& help) {
  return verb
      .add_option_function<std::string>(
          flag, [](const std::string&) {}, help)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
}

std::vector<std::string> repeated_values(const CLI::App& verb, const std::string& flag) {
  std::vector<std::string> values = verb.get_option(flag)->results();
  for (std::string& value : values) value = as_typed(value);
  return values;
}

}  // namespace

void CommandLine::add_index_flags(CLI::App& scan) {
  scan.add_option(
          "--index", scan_.index.name,
          "List the keys in the order of this index. --from and --until then take values of the first "
          "field that --equal leaves open")
      ->type_name("NAME");
  add_repeated_flag(
      scan, "--equal",
      "List only keys with this value in the index's first field. Repeat it for the next fields")
      ->type_name("VALUE");
}

void CommandLine::take_index_flags(const CLI::App& scan) {
  scan_.index.name = as_typed(scan_.index.name);
  scan_.index.equal = repeated_values(scan, "--equal");
  if (scan.count("--index") == 0) {
    if (!scan_.index.equal.empty()) throw CLI::ValidationError("--equal", "it needs --index");
    return;
  }
  if (scan_.index.name.empty()) throw CLI::ValidationError("--index", "it is empty; see kvctl index list");
  if (scan_.follow) throw CLI::ValidationError("--follow", "it can't be combined with --index");
  if (!scan_.prefix.empty())
    throw CLI::ValidationError("--prefix",
                               "it can't be combined with --index; use --equal, --from and --until");
}

void CommandLine::add_indexes() {
  CLI::App& index =
      verb(app_, "index",
           "Create, drop and list indexes\n"
           "An index sorts a bucket's keys by fields of their values. kvctl scan --index reads it.",
           "kvctl index create issues by-owner --field owner");
  index.require_subcommand(0, 1);

  CLI::App& create = verb(
      index, "create",
      "Create an index, and wait until it is built\n"
      "The index lists the keys whose value is a JSON object with all its fields. In a consistent bucket, it "
      "lists hashes too. It is no error if the index exists with the same fields. The command doesn't wait "
      "for a member that is down. The exit code is 1 if another member hasn't finished within --timeout, or "
      "has made no progress for 10 minutes, or has a full disk. After the first index, the cluster can't be "
      "downgraded to release 0.4.0.",
      "kvctl index create issues by-age --field status --field created:number");
  add_words(create,
            {{"BUCKET", kIndexBucketHelp}, {"NAME", "The index's name: 1 to 64 of A-Z a-z 0-9 . _ -"}});
  add_repeated_flag(
      create, "--field",
      "A top-level field of the values. It sorts as text, unless :number follows. Give 1 to 3, in "
      "the order in which they sort")
      ->type_name("FIELD[:number]");
  const auto no_wait = std::make_shared<bool>(false);
  create.add_flag("--no-wait", *no_wait, "Don't wait for the build");
  when_given(create, [this, &create, no_wait]() -> Verb {
    const auto typed = words(create);
    if (create.count("--field") == 0) throw CLI::RequiredError("--field");
    return CreateIndexVerb{typed[0], typed[1], repeated_values(create, "--field"), *no_wait,
                           take_work_timeout()};
  });

  CLI::App& drop =
      verb(index, "drop", "Drop an index\nThe bucket keeps all its keys.", "kvctl index drop issues by-age");
  add_words(drop, {{"BUCKET", kIndexBucketHelp}, {"NAME", "The index's name"}});
  when_given(drop, [this, &drop]() -> Verb {
    const auto typed = words(drop);
    return DropIndexVerb{typed[0], typed[1]};
  });

  CLI::App& list =
      verb(index, "list",
           "List the indexes, with each member's progress and skipped keys\n"
           "Each member counts its own keys, in its build and in each later check, such as kvctl scrub.",
           "kvctl index list issues");
  add_words(list, {{"BUCKET", "List only this bucket's indexes", true}});
  when_given(list, [this, &list]() -> Verb {
    const auto typed = words(list);
    if (!typed.empty()) return ListIndexesVerb{typed[0]};
    return app_.count("--bucket") > 0 ? ListIndexesVerb{target_.bucket} : ListIndexesVerb{};
  });
}

}  // namespace ringkv::tools
