// One question to every member, each of which answers for itself.
#pragma once

#include <algorithm>
#include <atomic>
#include <optional>
#include <string>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

#include "ringkv/admin_reports.h"
#include "tools/kvctl/member_progress.h"
#include "tools/kvctl/session.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/summary_text.h"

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

// Asks many members at once, so that their round trips and timeouts don't add up. This is for questions that
// cost a member little. `ask` is called from several threads.
template <class Ask>
auto ask_each(const std::vector<MemberInfo>& members, const Ask& ask) {
  constexpr size_t kAskedAtOnceMax = 32;
  std::vector<std::optional<decltype(ask(std::string()))>> replies(members.size());
  std::atomic<size_t> next = 0;
  std::vector<std::thread> threads;
  while (threads.size() < std::min(members.size(), kAskedAtOnceMax)) {
    threads.emplace_back([&] {
      for (size_t i = next++; i < members.size(); i = next++) replies[i].emplace(ask(members[i].name));
    });
  }
  for (std::thread& thread : threads) thread.join();
  MemberProgress nothing_shown;
  auto reply = replies.begin();
  return ask_each(
      members, [&reply](const std::string&) { return std::move(*reply++).value(); }, nothing_shown);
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
  const size_t members = asked.answers.size() + asked.unanswered.size();
  for (const std::string& line : unanswered_lines(asked.unanswered, members)) complain(line);
  return kDone;
}

}  // namespace ringkv::tools
