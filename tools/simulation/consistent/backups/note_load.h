// Writes the notes, by which backups of a plain bucket are judged. A note is put once, and may then be
// deleted. It uses the clients of the RegisterLoad.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "tools/simulation/checkers/moment_checker.h"
#include "tools/simulation/consistent/backups/simulated_backup.h"
#include "tools/simulation/consistent/register_run.h"

namespace ringkv::simulation {

inline constexpr std::string_view kNoteBucket = "notes";

class NoteLoad {
 public:
  NoteLoad(RegisterRun::Cluster cluster, RegisterLoad& clients);

  // Each write begins when the one before it has been acknowledged, mostly through another node.
  void write_chain(size_t writes);
  // Call it when the backup has just finished. Returns what is wrong with its notes.
  std::optional<std::string> check(const SimulatedBackup& backup, Step moment) const;

 private:
  struct Note {
    std::string key;
    NoteHistory history = {};
    std::string context = {};  // of its put
    bool is_hinted = false;    // A hint has counted for one of its writes.
  };

  void submit(const ClientRequest::Body& request, const ClientPool::Done& done);
  bool is_owed(const Note& note, const SimulatedBackup& backup) const;

  const RegisterRun::Cluster cluster_;
  RegisterLoad& clients_;
  SeededRandom random_;
  std::deque<Note> notes_;
  std::deque<Note*> removable_;
};

}  // namespace ringkv::simulation
