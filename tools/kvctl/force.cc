#include <iostream>

#include "ringkv/json.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/plain_text.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {

// Not done: exit 1, as whatever isn't so.
int run(Session& session, const ForceRingVerb& verb) {
  const Result<ForceReport> report = session.admin().force_ring(verb.lost, verb.yes);
  if (!report.ok()) return fail(report.status());
  write_out(session.target().json ? to_json(*report) + '\n' : to_text(*report));
  if (const Result<std::vector<TokenInfo>> tokens = session.admin().tokens();
      tokens.ok() && !tokens->empty()) {
    std::cerr << "kvctl: a forced ring has the tokens that this node knows, including any whose revocation "
                 "it has missed: "
                 "check `kvctl token list`\n";
  }
  if (report->forced) return kDone;
  std::cerr << "kvctl: nothing was changed; repeat the command with --yes to force the ring\n";
  return kNotFound;
}

}  // namespace ringkv::tools
