// kvctl site list and kvctl site rename.
#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/plain_text.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {

int run(Session& session, const ListSitesVerb&) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  if (status->sites.empty()) {
    return fail(
        invalid_argument("the node at " + session.store().node() +
                         " runs a release without sites; upgrade it to 0.3.0 or later, or ask another node"));
  }
  write_out(session.target().json ? to_json(status->sites) + '\n' : to_text(status->sites));
  return kDone;
}

int run(Session& session, const RenameSiteVerb& verb) {
  if (Status status = session.admin().rename_site(verb.name, verb.new_name); !status.ok())
    return fail(status);
  complain("site " + escaped(verb.name) + " is now called " + escaped(verb.new_name) +
           "; change the name wherever a node or client is started with it");
  return kDone;
}

}  // namespace ringkv::tools
