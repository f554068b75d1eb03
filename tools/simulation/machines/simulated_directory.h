// A machine's data directory: the very DataDirectory, used as kvnode uses it, on simulated files. Of db/ it
// has the name alone; what is in it is the machine's MemoryDisk.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "storage/engine/data_directory.h"
#include "tools/simulation/machines/simulated_files.h"

namespace ringkv::simulation {

class SimulatedDirectory {
 public:
  // `dies` is asked before each change of a file: whether the process ends just there.
  explicit SimulatedDirectory(std::function<bool()> dies)
      : files_([this, dies = std::move(dies)] { return has_died_ = has_died_ || dies(); }) {}
  SimulatedDirectory(const SimulatedDirectory&) = delete;
  SimulatedDirectory& operator=(const SimulatedDirectory&) = delete;

  // The steps of a start. An empty directory gets the identity `first`. Unless the process has died, a
  // failure is a broken promise: a start is refused, or something is gone that a life has relied on.
  Result<Identity> open(const Identity& first);
  Status make_database() { return files_.make_directory(opened_->db_path()); }
  Status mark_founded(const Identity& identity);
  Status write_identity(const Identity& identity) { return opened_->write_identity(identity); }
  Status write_dispute(std::string_view why) { return opened_->write_dispute(why); }
  bool is_disputed() const { return opened_->is_disputed(); }
  bool has_died() const { return has_died_; }  // in this start

  bool has_database() const { return opened_ != nullptr && files_.exists(opened_->db_path()); }
  // A power cut. True: a name was lost.
  bool crash(Random& random) { return files_.crash(random); }
  void wipe();

 private:
  bool has_died_ = false;
  SimulatedFiles files_;
  std::unique_ptr<DataDirectory> opened_;  // last
  Identity relied_on_;
};

}  // namespace ringkv::simulation
