#include "tools/simulation/machines/simulated_directory.h"

namespace ringkv::simulation {

Result<Identity> SimulatedDirectory::open(const Identity& first) {
  has_died_ = false;
  Result<std::unique_ptr<DataDirectory>> opened = DataDirectory::open("/data/ringkv", files_);
  if (!opened.ok()) return opened.status();
  opened_ = *std::move(opened);
  const Identity& found = opened_->identity();
  if ((relied_on_.disk && found.disk != relied_on_.disk) || (relied_on_.founded && found != relied_on_))
    return corruption("the IDENTITY of its last life is gone");
  if (found.founded && !has_database()) return corruption("db/ is gone");
  if (!opened_->has_identity()) {
    if (Status status = opened_->write_identity(first); !status.ok()) return status;
  }
  return relied_on_ = opened_->identity();
}

Status SimulatedDirectory::mark_founded(const Identity& identity) {
  Status status = relied_on_.founded ? Status() : opened_->mark_founded(identity);
  relied_on_ = opened_->identity();
  return status;
}

void SimulatedDirectory::wipe() {
  files_.wipe();
  relied_on_ = {};
}

}  // namespace ringkv::simulation
