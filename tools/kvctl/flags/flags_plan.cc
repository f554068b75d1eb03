#include <charconv>

#include "ringkv/admin_input.h"
#include "ringkv/text.h"
#include "tools/kvctl/flags/verb_flags.h"

namespace ringkv::tools {
namespace {

uint64_t epoch_of(const std::string& text) {
  uint64_t number = 0;
  const char* end = text.data() + text.size();
  const auto [read_to, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc() || read_to != end)
    throw CLI::ValidationError("EPOCH", "'" + escaped(text) + "' isn't a number");
  return number;
}

PlanVerb plan_verb(const CLI::App& step, std::vector<std::string> words, bool force = false) {
  words.insert(words.begin(), step.get_name());
  if (force) words.emplace_back("--force");
  Result<std::vector<PlanStep>> steps = parse_plan_steps(std::move(words));
  if (!steps.ok()) throw CLI::ValidationError(steps.status().message());
  return {*std::move(steps)};
}

}  // namespace

void CommandLine::add_plan() {
  CLI::App& plan = verb(app_, "plan",
                        "Draft, review and commit a change of the cluster\n"
                        "Add steps to a draft with join, leave and the other verbs. Check the forecast with "
                        "show, and start the change with commit. No data moves before that.",
                        "kvctl plan join n4 && kvctl plan commit && kvctl wait joined");
  plan.require_subcommand(0, 1);
  add_planning(plan);

  CLI::App& show = verb(plan, "show", "Show the draft or running change, what it moves, and its progress",
                        "kvctl plan show --json");
  show.add_flag("--all")->description("List every move and warning, also of a plan for more than 12 members");
  when_given(show, [this, &show]() -> Verb {
    (void)words(show);
    return ShowPlanVerb{.all = show.count("--all") > 0};
  });

  CLI::App& commit = verb(plan, "commit", "Start the drafted change", "kvctl plan commit");
  add_words(
      commit,
      {{"EPOCH",
        "Commit only the draft that `kvctl plan show` showed for this epoch (default: the current epoch)",
        true}});
  when_given(commit, [this, &commit]() -> Verb {
    const auto typed = words(commit);
    if (typed.empty()) return CommitPlanVerb{};
    return CommitPlanVerb{epoch_of(typed[0])};
  });

  CLI::App& cancel = verb(plan, "cancel",
                          "Discard the draft, or undo a change that has just started\n"
                          "A change can be undone as long as its new owners don't serve reads yet. With "
                          "neither a draft nor such a change, this clears the list of nodes that wait to "
                          "join. A node that is still waiting soon reappears there.",
                          "kvctl plan cancel");
  when_given(cancel, [this, &cancel]() -> Verb {
    (void)words(cancel);
    return CancelPlanVerb{};
  });
}

void CommandLine::add_planning(CLI::App& plan) {
  const Word name{"NAME", "The member's name"};

  CLI::App& join = verb(plan, "join",
                        "Add waiting nodes to the cluster\n"
                        "Start the nodes with kvnode --plan-only first. They all join in one change. This "
                        "only adds a step to the draft; kvctl plan commit starts it.",
                        "kvctl plan join n4 n5");
  CLI::Option* joiners = join.add_option_function<std::vector<std::string>>(
                                 "NAME", [](const std::vector<std::string>&) {}, "The nodes' names")
                             ->type_name("");
  when_given(join, [&join, joiners]() -> Verb {
    if (joiners->count() == 0) throw CLI::RequiredError("NAME");
    return plan_verb(join, joiners->results());
  });

  CLI::App& leave = verb(plan, "leave",
                         "Remove a member\n"
                         "Its data moves to the other members first. This only adds a step to the draft; "
                         "kvctl plan commit starts it.",
                         "kvctl plan leave n3");
  add_words(leave, {name});
  leave.add_flag("--force", force_leave_,
                 "Remove the member even if it is down. Data that only its disk holds is lost");
  when_given(leave, [this, &leave]() -> Verb { return plan_verb(leave, words(leave), force_leave_); });

  CLI::App& replace = verb(plan, "replace",
                           "Replace a lost member with a waiting node\n"
                           "Start the new node with kvnode --plan-only first. This only adds a step to the "
                           "draft; kvctl plan commit starts it.",
                           "kvctl plan replace n3 n6");
  add_words(replace, {{"OLD", "The member that is permanently lost"},
                      {"NEW", "The waiting node that takes its place"}});
  replace.add_flag("--force", force_replacement_, "Replace OLD even if it is up");
  when_given(replace,
             [this, &replace]() -> Verb { return plan_verb(replace, words(replace), force_replacement_); });

  CLI::App& weight = verb(plan, "weight",
                          "Change a member's share of the data\n"
                          "Its share is proportional to its weight. This only adds a step to the draft; "
                          "kvctl plan commit starts it.",
                          "kvctl plan weight n2 2");
  add_words(weight, {name, {"W", "The new weight: above 0, at most 100"}});
  when_given(weight, [this, &weight]() -> Verb { return plan_verb(weight, words(weight)); });

  CLI::App& rack = verb(plan, "rack",
                        "Change a member's rack\n"
                        "This only adds a step to the draft; kvctl plan commit starts it.",
                        "kvctl plan rack n2 b");
  add_words(rack, {name, {"R", "The new rack"}});
  when_given(rack, [this, &rack]() -> Verb { return plan_verb(rack, words(rack)); });

  CLI::App& host = verb(plan, "host",
                        "Say on which machine a member runs\n"
                        "Members of one host don't hold copies of the same key, unless their site has fewer "
                        "hosts than copies. This only adds a step to the draft; kvctl plan commit starts it.",
                        "kvctl plan host n2 big1");
  add_words(host, {name, {"HOST", "The machine's label, as for kvnode --host"}});
  when_given(host, [this, &host]() -> Verb { return plan_verb(host, words(host)); });

  CLI::App& replicas = verb(plan, "replicas",
                            "Change the number of copies of each key\n"
                            "This only adds a step to the draft; kvctl plan commit starts it.",
                            "kvctl plan replicas 5\n"
                            "kvctl plan replicas 2 --site us");
  add_words(replicas, {{"N", "The new number of copies in the site"}});
  add_site(replicas, site_,
           "The site whose copies change. It may be one that the draft adds. It is required if there are "
           "several sites, and RINGKV_SITE does not replace it");
  when_given(replicas, [this, &replicas]() -> Verb {
    std::vector<std::string> typed = words(replicas);
    if (!site_.empty()) typed.insert(typed.end(), {"--site", site_});
    return plan_verb(replicas, std::move(typed));
  });

  CLI::App& move =
      verb(plan, "move",
           "Move one partition to a member\n"
           "It needs the balanced placer. This only adds a step to the draft; kvctl plan commit starts it.",
           "kvctl plan move 17 n2");
  add_words(move, {{"PARTITION", "The partition's number. kvctl explain KEY shows the partition of a key"},
                   {"NODE", "The member's name"}});
  when_given(move, [this, &move]() -> Verb { return plan_verb(move, words(move)); });
}

}  // namespace ringkv::tools
