// The runs whose changes a replica has taken and not yet finished. Each run gets one answer, after its last
// change. This class is pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "base/check.h"
#include "base/ids.h"
#include "base/plants.h"
#include "replication/protocol/messages.h"

namespace ringkv {

struct OpenRun {
  enum class Kind : uint8_t {
    kSlice,   // of a TransferPut
    kCopies,  // of a RunPut
    kStamps,  // of a StampRun
  };

  Kind kind = Kind::kSlice;
  NodeId asker;
  RequestNumber request = 0;
  size_t changes_left = 0;
  Status status = {};        // the first failure
  std::string stamped = {};  // the records that a StampRun has made (replication/protocol/run_records.h)
};

class OpenRuns {
 public:
  // Returns the run's ticket, which is never zero. Request numbers can't serve, because they come from
  // several nodes, and a request may come twice.
  uint64_t open(OpenRun run) {
    CHECK(run.changes_left > 0);
    runs_.emplace(++last_ticket_, std::move(run));
    return last_ticket_;
  }

  bool empty() const { return runs_.empty(); }
  OpenRun& at(uint64_t ticket) { return runs_.at(ticket); }

  // The first failure counts, but a surviving version takes precedence, because it fails the whole run.
  void note_failure(uint64_t ticket, Status status) {
    OpenRun& run = at(ticket);
    if (run.status.ok() || status.code() == StatusCode::kConditionFailed) run.status = std::move(status);
  }

  // Returns the run if this was its last change. It must then be answered.
  std::optional<OpenRun> end_change(uint64_t ticket, Status status) {
    note_failure(ticket, std::move(status));
    OpenRun& run = at(ticket);
    if (--run.changes_left == 0) return std::move(runs_.extract(ticket).mapped());
    if (planted(Plant::kSliceAckedEarly) && run.kind == OpenRun::Kind::kSlice) return run;
    if (planted(Plant::kRunAckedEarly) && run.kind == OpenRun::Kind::kCopies) return run;
    return std::nullopt;
  }

 private:
  std::unordered_map<uint64_t, OpenRun> runs_;  // by ticket
  uint64_t last_ticket_ = 0;
};

}  // namespace ringkv
