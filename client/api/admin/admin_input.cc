#include "ringkv/admin_input.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "base/text.h"
#include "client/api/admin/counted.h"
#include "ringkv/units.h"

namespace ringkv {
namespace {

constexpr uint64_t kRateMin = 1024;
constexpr uint64_t kRateMax = 2'000'000'000;

struct StepSyntax {
  std::string_view verb;
  size_t arguments = 0;
  std::string_view usage;
};

constexpr std::array<StepSyntax, 8> kStepSyntax = {{{"join", 1, "NAME..."},
                                                    {"leave", 1, "NAME [--force]"},
                                                    {"replace", 2, "OLD NEW [--force]"},
                                                    {"weight", 2, "NAME W"},
                                                    {"rack", 2, "NAME R"},
                                                    {"host", 2, "NAME HOST"},
                                                    {"replicas", 1, "N [--site SITE]"},
                                                    {"move", 2, "PARTITION NODE"}}};

Status check_step_syntax(const std::vector<std::string>& words) {
  const std::string_view verb = words.empty() ? std::string_view() : words[0];
  const auto* syntax = std::find_if(kStepSyntax.begin(), kStepSyntax.end(),
                                    [verb](const StepSyntax& one) { return one.verb == verb; });
  if (syntax == kStepSyntax.end())
    return invalid_argument(
        cat("a step begins with join, leave, replace, weight, rack, host, replicas or move, not ",
            display_key(verb)));
  const size_t given = words.size() - 1;
  if (given == syntax->arguments || (verb == "join" && given > 0)) return {};
  return invalid_argument(cat("the words of this step are: ", verb, " ", syntax->usage));
}

// Reads `text` into the field `number` of `step`.
template <class Step, class Number>
Result<PlanStep> step_with_number(Step step, Number Step::* number, std::string_view what,
                                  const std::string& text) {
  const char* end = text.data() + text.size();
  const auto [read_to, error] = std::from_chars(text.data(), end, step.*number);
  if (error != std::errc() || read_to != end)
    return invalid_argument(cat(what, ": ", display_key(text), " isn't a number"));
  return PlanStep(std::move(step));
}

Result<PlanStep> single_step_from(const std::vector<std::string>& words, bool force,
                                  const std::string& site) {
  const std::string& verb = words[0];
  if (verb == "leave") return PlanStep(PlanLeave{words[1], force});
  if (verb == "replace") return PlanStep(PlanReplace{words[1], words[2], force});
  if (verb == "rack") return PlanStep(PlanRack{words[1], words[2]});
  if (verb == "host") return PlanStep(PlanHost{words[1], words[2]});
  if (verb == "weight") return step_with_number(PlanWeight{words[1]}, &PlanWeight::weight, "W", words[2]);
  if (verb == "replicas")
    return step_with_number(PlanReplicas{.site = site}, &PlanReplicas::replicas, "N", words[1]);
  return step_with_number(PlanMove{.name = words[2]}, &PlanMove::partition, "PARTITION", words[1]);
}

}  // namespace

Result<std::vector<PlanStep>> parse_plan_steps(std::vector<std::string> words) {
  const bool force =
      words.size() > 2 && (words[0] == "leave" || words[0] == "replace") && words.back() == "--force";
  if (force) words.pop_back();
  std::string site;
  if (words.size() == 4 && words[0] == "replicas" && words[2] == "--site" && !words[3].empty()) {
    site = std::move(words[3]);
    words.resize(2);
  }
  if (Status status = check_step_syntax(words); !status.ok()) return status;
  std::vector<PlanStep> steps;
  if (words[0] == "join") {
    for (size_t i = 1; i < words.size(); ++i) steps.emplace_back(PlanJoin{words[i]});
    return steps;
  }
  Result<PlanStep> step = single_step_from(words, force, site);
  if (!step.ok()) return step.status();
  steps.push_back(*std::move(step));
  return steps;
}

Result<uint64_t> parse_rate(std::string_view text) {
  if (lower_case(without_blanks(text)) == "auto") return uint64_t{0};
  if (text.ends_with("/s")) text.remove_suffix(2);
  if (text.ends_with("Kb") || text.ends_with("Mb") || text.ends_with("Gb"))
    return invalid_argument(cat(display_key(text), " could mean bits; give bytes, like 50MB"));
  const Result<uint64_t> rate = parse_size(text);
  if (!rate.ok())
    return invalid_argument(
        cat(display_key(text), " is neither auto nor a number of bytes per second, like 50MB"));
  if (*rate < kRateMin) {
    const bool lacks_unit = *rate > 0 && text.find_first_not_of("0123456789") == std::string_view::npos;
    return invalid_argument(cat(escaped(text), " means ", counted(*rate, "byte"),
                                " a second; the minimum is 1KiB",
                                lacks_unit ? cat(". Did you mean ", text, "MB?") : ""));
  }
  if (*rate > kRateMax) return invalid_argument("the maximum is 2GB a second");
  return *rate;
}

}  // namespace ringkv
