// The part of a run that `--backups` adds. It makes one backup after another of all buckets, and
// judges each by I17. An increment is also compared with a full backup of the same cut. It uses the clients
// of the RegisterLoad.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "tools/simulation/consistent/atomic_judge.h"
#include "tools/simulation/consistent/backups/note_load.h"
#include "tools/simulation/consistent/backups/pinned_state.h"
#include "tools/simulation/consistent/backups/simulated_backup.h"

namespace ringkv::simulation {

class BackupRun {
 public:
  // Lets time pass, and returns false once some promise is broken.
  using Pass = std::function<bool(Duration)>;

  BackupRun(RegisterRun::Cluster cluster, RegisterLoad& clients);

  // Call it after each tick of the nodes.
  void look();
  void on_frame(const std::string& machine, const Frame& frame);
  // An intent has been written to some disk. A cut that is due follows it closely.
  void on_intent();

  // L6: a cluster that has converged with all its members gives a complete backup of one moment.
  std::optional<Violation> demand_backup(const Pass& pass);
  // I17: all pins and cuts end, also those that nobody has dropped.
  std::optional<Violation> outlast_pins(const Pass& pass) const;

  // What was wrong with a hold, a page or a note.
  const std::optional<Violation>& violation() const { return violation_; }
  std::optional<Violation> check(const AtomicShop& shop, const AtomicJudge& judge) const;

 private:
  struct Finished {
    SimulatedBackup backup;
    std::optional<Step> moment;  // It is unknown if the keeper has released no other member.
  };

  bool is_at_work() const { return is_demanded_ || clients_.settings().may_write(); }
  Duration up_to(Duration most) { return Duration(random_.below(most.count() + 1)); }
  void ask(const ClientRequest::Body& request, const ClientPool::Done& done);
  void tell_keeper(ClientCut::Action action);
  void rest();
  void take_cut();
  void begin_copy(const CutReport& cut);
  void read_page(int failures);
  void finish();
  void judge(const SimulatedBackup& made);
  void remark(std::string_view what, const std::string& text) const;
  void broken(const std::string& what);

  const RegisterRun::Cluster cluster_;
  RegisterLoad& clients_;
  SeededRandom random_;
  NoteLoad notes_;
  std::optional<Time> due_since_;  // The next cut waits for an intent.
  bool is_demanded_ = false;
  std::optional<SimulatedBackup> copy_;
  PinnedState pinned_;       // of the cut of `copy_`
  bool is_control_ = false;  // `copy_` is the full backup for the increment that has just finished.
  Time renewed_at_;
  Status last_failure_;
  std::deque<Finished> finished_;
  std::map<std::pair<std::string, uint64_t>, Step> moments_;  // by keeper and cut
  std::map<std::string, Time> holding_since_;                 // by machine
  std::optional<Violation> violation_;
};

}  // namespace ringkv::simulation
