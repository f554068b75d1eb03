// A round may stamp a write and then lose. This pure class tells from the state that a later round finds
// whether that write has taken effect.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "replication/consistent/register_write.h"

namespace ringkv {

// Maps each revision that a rival has proposed to the revision that it replaced.
using RevisionAncestry = std::map<uint64_t, uint64_t>;

// The rounds that have written something since one write was first stamped.
class WriteNotes {
 public:
  bool empty() const { return notes_.empty(); }

  // The verdict holds if the version with this ballot takes effect. It is empty if the write had to wait.
  void add(RegisterBallot ballot, const std::optional<WriteVerdict>& verdict) {
    notes_.push_back({ballot, verdict});
  }
  // Removes the note for this ballot, because its round has stamped nothing after all.
  void withdraw(RegisterBallot ballot);

  struct Fate {
    bool is_known = true;
    // Without a verdict, the write is not part of the state, and must be applied again.
    std::optional<WriteVerdict> verdict = {};
  };
  Fate fate_in(const std::optional<Version>& found, const RevisionAncestry& ancestry) const;

 private:
  struct Note {
    RegisterBallot ballot = 0;
    std::optional<WriteVerdict> verdict;
  };

  std::vector<Note> notes_;  // in the order of their ballots
};

}  // namespace ringkv
