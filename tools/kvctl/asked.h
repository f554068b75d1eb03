// One question to every member, each of which answers for itself.
#pragma once

#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "ringkv/admin_reports.h"
#include "tools/kvctl/member_progress.h"
#include "tools/kvctl/session.h"
#include "tools/kvctl/standard_output.h"

namespace ringkv::tools {

// One after the other: what is asked for is work. `ask` takes a member's name and returns a Result.
template <class Ask>
auto ask_each(const std::vector<MemberInfo>& members, const Ask& ask, MemberProgress& progress) {
  Asked<std::decay_t<decltype(*ask(std::string()))>> asked;
  for (size_t i = 0; i < members.size(); ++i) {
    const std::string& name = members[i].name;
    progress.begin(name, {.number = i + 1, .of = members.size()});
    auto report = ask(name);
    if (report.ok()) {
      asked.answers.push_back({name, *std::move(report)});
    } else {
      asked.unanswered.push_back({name, report.status()});
    }
  }
  progress.end();
  return asked;
}

// Where it is quick.
template <class Ask>
auto ask_each(const std::vector<MemberInfo>& members, const Ask& ask) {
  MemberProgress nothing_shown;
  return ask_each(members, ask, nothing_shown);
}

// What couldn't be found out is said whatever else was; only when nobody has answered is that a failure.
template <class Report>
int finish(const Asked<Report>& asked, const std::string& document) {
  if (asked.answers.empty() && !asked.unanswered.empty()) {
    const Unanswered& first = asked.unanswered.front();
    return fail(Status(first.why.code(), reason_of(first)));
  }
  write_out(document);
  flush_out();
  for (const Unanswered& one : asked.unanswered) complain(reason_of(one));
  return kDone;
}

}  // namespace ringkv::tools
