#include "tools/simulation/history/key_call.h"

#include <chrono>
#include <iomanip>
#include <sstream>

#include "base/text.h"
#include "tools/simulation/world/event_queue.h"

namespace ringkv::simulation {
namespace {

constexpr const char* kCallKindTexts[] = {"get",     "put",        "import",  "delete",    "read",
                                          "set",     "remove",     "append",  "increment", "expire",
                                          "set_add", "set_remove", "hash_set"};
constexpr const char* kCallPortTexts[] = {"", "Redis ", "script "};
constexpr const char* kCallConditionTexts[] = {"", " if absent", " if present"};
constexpr const char* kCallRefusalTexts[] = {"", "too many siblings", "wrong type", "not an integer",
                                             "stale context"};

std::string bracketed(const std::vector<std::string>& values) {
  std::string list;
  for (const std::string& value : values) list += cat(list.empty() ? "" : " ", value);
  return cat("(", list, ")");
}

std::string second_of_run(Time time) {
  std::ostringstream text;
  text << std::fixed << std::setprecision(4)
       << std::chrono::duration<double>(time - EventQueue().now()).count();
  return text.str();
}

std::string question_text(const KeyCall& call) {
  const bool persists = call.kind == KeyCall::Kind::kExpire && call.expiry_days == 0;
  std::string text = cat(kCallPortTexts[static_cast<size_t>(call.port)],
                         persists ? "persist" : kCallKindTexts[static_cast<size_t>(call.kind)]);
  if (!call.field.empty()) text += cat(" ", call.field);
  if (!call.value.empty()) text += cat(" ", call.value);
  if (call.expiry_days != 0) text += cat(" for ", call.expiry_days, " days");
  text += kCallConditionTexts[static_cast<size_t>(call.condition)];
  if (call.returns_old) text += " and get";
  if (call.reads_first) text += " after a read";
  if (call.context) text += cat(" with the context of ", bracketed(call.context->values));
  return text;
}

std::string answer_text(const KeyCall::Answer& answer) {
  if (answer.refusal != KeyCall::Refusal::kNone)
    return kCallRefusalTexts[static_cast<size_t>(answer.refusal)];
  if (!answer.values) return answer.number ? cat(*answer.number) : "ok";
  const uint64_t days = answer.expiry_days.value_or(0);
  return cat(bracketed(*answer.values), days == 0 ? "" : cat(" for ", days, " days"));
}

}  // namespace

std::string KeyCall::text() const {
  return cat(second_of_run(invoked), " to ", second_of_run(completed), " s, ", client, ": ",
             question_text(*this), " -> ", answer_text(answer));
}

}  // namespace ringkv::simulation
