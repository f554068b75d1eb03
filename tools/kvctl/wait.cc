#include "ringkv/wait.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include "tools/common/units.h"
#include "tools/kvctl/member_progress.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

constexpr std::chrono::milliseconds kOneRequestMin{100};  // --timeout 0 still checks once

struct Wanted {
  std::string name;
  Status (*wait)(Store&, const WaitOptions&);
};

Wanted wanted_for(const WaitVerb& verb) {
  switch (verb.what) {
    case WaitVerb::For::kConverged:
      return {"converged", &wait_until_converged};
    case WaitVerb::For::kHintsDrained:
      return {"drained", &wait_until_hints_drained};
    case WaitVerb::For::kJoined:
      break;
  }
  return {"joined", &wait_until_joined};
}

}  // namespace

int run(Session& session, const WaitVerb& verb) {
  std::optional<MemberProgress> progress;  // destroying it clears its line
  std::string last_missing;
  WaitOptions options{.timeout = session.patience_left(),
                      .members = verb.members,
                      .member = verb.member,
                      .request_timeout = std::max(session.target().timeout, kOneRequestMin)};
  options.on_comparing = [&](const std::string& member, size_t number, size_t of) {
    if (!progress) progress.emplace("comparing");
    progress->begin(member, {.number = number, .of = of});
  };
  options.on_missing = [&](const std::string& missing) {
    progress.reset();
    last_missing = missing;
  };
  options.on_warning = [&](const std::string& warning) {
    progress.reset();
    complain(warning);
  };
  const Wanted wanted = wanted_for(verb);
  const Status status = wanted.wait(session.store(), options);
  if (status.ok()) return kDone;
  if (last_missing.empty() || status.code() == StatusCode::kForbidden) return fail(status);
  // The library's message would leave out the time that it took to connect.
  complain("not " + wanted.name + " within " + duration_text(session.target().patience) + ": " +
           last_missing);
  return kConditionNotMet;
}

}  // namespace ringkv::tools
