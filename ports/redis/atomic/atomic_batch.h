// Translates commands of the Redis port into the entries of atomic writes. The job in atomic_job.h sends the
// entries.
#pragma once

#include <cstdint>
#include <vector>

#include "base/requests/update_codec.h"
#include "ports/redis/resp_command.h"
#include "ports/redis/resp_run.h"
#include "ringkv/atomic.h"

namespace ringkv {

class AtomicBatch {
 public:
  using Entries = std::vector<AtomicEntry>;
  struct Outcome {
    uint64_t revision = 0;
    UpdateOutcome update;
  };

  virtual ~AtomicBatch() = default;

  virtual void add(RespCall call) = 0;
  // Returns gets and updates in the selected bucket, without conditions.
  virtual Result<Entries> first_entries(RespRun& run) = 0;
  // Takes the outcomes of the first entries, and returns the entries of a second write, if one is needed. If
  // a condition of that write is false, the first entries are sent again.
  virtual Result<Entries> second_entries(RespRun& run, std::vector<Outcome> outcomes) = 0;
  virtual Status write_replies(RespRun& run) const = 0;
};

}  // namespace ringkv
