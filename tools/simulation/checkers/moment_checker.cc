#include "tools/simulation/checkers/moment_checker.h"

#include <utility>

#include "base/text.h"

namespace ringkv::simulation {

std::optional<std::string> check_moment(std::vector<AtomicCall> calls,
                                        const std::vector<std::optional<int64_t>>& values, Step moment) {
  AtomicCall read{calls.size(), {}, moment, moment, RegisterCall::Outcome::kOk};
  std::string shown;
  for (size_t key = 0; key < values.size(); ++key) {
    const std::optional<int64_t> value = values[key];
    read.accesses.push_back({.key = key, .seen = {.value = value, .exists = value.has_value()}});
    shown += value ? cat(" ", *value) : " -";
  }
  std::erase_if(calls, [moment](const AtomicCall& call) { return call.invoked > moment; });
  calls.push_back(std::move(read));
  if (!check_serializable(std::move(calls), moment)) return std::nullopt;
  return cat("no order of the calls before the moment leads to the values", shown);
}

std::optional<std::string> check_note(const NoteHistory& note, bool is_in_backup, Step moment, bool is_owed) {
  if (is_in_backup && note.put.invoked > moment) return "it was put after the moment";
  if (!is_owed) return std::nullopt;
  if (is_in_backup && note.removal.acknowledged < moment) return "it was deleted before the moment";
  if (!is_in_backup && note.put.acknowledged < moment && note.removal.invoked > moment)
    return "it is missing, although it existed at the moment";
  return std::nullopt;
}

}  // namespace ringkv::simulation
