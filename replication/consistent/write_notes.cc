#include "replication/consistent/write_notes.h"

#include "base/plants.h"

namespace ringkv {

void WriteNotes::withdraw(RegisterBallot ballot) {
  if (!notes_.empty() && notes_.back().ballot == ballot) notes_.pop_back();
}

WriteNotes::Fate WriteNotes::fate_in(const std::optional<Version>& found,
                                     const RevisionAncestry& ancestry) const {
  if (notes_.empty()) return {};
  if (planted(Plant::kApplyAgain) && !found) return {};
  if (!found) return {.is_known = false};
  for (uint64_t ancestor = found->revision; ancestor >= notes_.front().ballot;) {
    for (const Note& note : notes_) {
      if (note.ballot != ancestor) continue;
      if (planted(Plant::kSkipOwnAncestor) && ancestor != found->revision) return {};
      return {.verdict = note.verdict};
    }
    const auto replaced = ancestry.find(ancestor);
    if (planted(Plant::kApplyAgain) && replaced == ancestry.end()) return {};
    if (replaced == ancestry.end()) return {.is_known = false};
    ancestor = replaced->second;
  }
  return {};
}

}  // namespace ringkv
