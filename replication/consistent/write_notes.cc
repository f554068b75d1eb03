#include "replication/consistent/write_notes.h"

#include "base/plants.h"

namespace ringkv {

void WriteNotes::withdraw(RegisterBallot ballot) {
  if (!notes_.empty() && notes_.back().ballot == ballot) notes_.pop_back();
}

WriteNotes::Fate WriteNotes::fate_in(const std::optional<Version>& found,
                                     const RevisionAncestry& ancestry) const {
  if (notes_.empty()) return {};
  if (!found) return {.is_known = planted(Plant::kApplyAgain)};
  for (uint64_t ancestor = found->revision; ancestor >= notes_.front().ballot;) {
    for (const Note& note : notes_) {
      if (note.ballot != ancestor) continue;
      if (ancestor != found->revision && planted(Plant::kSkipOwnAncestor)) return {};
      return {.verdict = note.verdict};
    }
    const auto replaced = ancestry.find(ancestor);
    if (replaced == ancestry.end()) return {.is_known = planted(Plant::kApplyAgain)};
    ancestor = replaced->second;
  }
  return {};
}

}  // namespace ringkv
