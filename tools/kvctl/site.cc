// kvctl site list and kvctl site rename.
#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/plain_text.h"

namespace ringkv::tools {
namespace {

struct RenameSiteVerb {
  std::string name;
  std::string new_name;
};

int run_list_sites(Session& session) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  write_out(session.target().json ? to_json(status->sites) + '\n' : to_text(status->sites));
  return kDone;
}

int run_rename_site(Session& session, const RenameSiteVerb& verb) {
  if (Status status = session.admin().rename_site(verb.name, verb.new_name); !status.ok())
    return fail(status);
  complain("site " + escaped(verb.name) + " is now called " + escaped(verb.new_name) +
           "; change the name wherever a node or client is started with it");
  return kDone;
}

}  // namespace

void add_sites(CommandLine& line) {
  CLI::App& site =
      line.verb("site",
                "List and rename sites\n"
                "A site is a data centre with its own copies of every key. To add one, start nodes "
                "with kvnode --site NAME, and run kvctl plan join for them.",
                "kvctl site list");
  site.require_subcommand(0, 1);

  line.stands_for(
      line.verb(site, "list",
                "Show each site's state, nodes, copies, round trip and lag\n"
                "The figures are those of the node that is asked. The lag says how long a site has lacked "
                "a write that this node knows of.",
                "kvctl site list --json"),
      {&run_list_sites});

  CLI::App& rename = line.verb(
      site, "rename",
      "Give a site another name\n"
      "No data moves, and running clients continue. A node that is started with --site needs the new "
      "name from then on.",
      "kvctl site rename default eu");
  add_words(rename,
            {{"OLD", "The site's name. A cluster's first site is called default, unless it was named"},
             {"NEW", "The new name: 1 to 64 of A-Z a-z 0-9 . _ -"}});
  line.when_given(rename, [&]() -> Verb {
    const auto typed = line.words(rename);
    return {&run_rename_site, RenameSiteVerb{typed[0], typed[1]}};
  });
}

}  // namespace ringkv::tools
