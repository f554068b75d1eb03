// Turns each kind of write into what the coordinator asks its own replica to stamp. These functions are pure.
#pragma once

#include <optional>
#include <vector>

#include "replication/protocol/arrival.h"
#include "replication/protocol/messages.h"

namespace ringkv {

struct StampDraft {
  StampPut stamp;
  std::optional<StampUpdate> update = {};  // added to the stamp once the key has been read
  std::vector<StampPut> run = {};          // The stamps of a run. `stamp` then holds only what they share.
};

struct StampSetting {
  const Arrival& arrival;
  const BucketDescription& bucket;
  const Place& place;
  // The true time may be this much later than the wall clock. A ttl counts from that later time.
  Duration clock_doubt;
  Durability durability;  // the default for a write that specifies none
  ProgramRunner* programs = nullptr;
  Placement placement = {};  // for the other keys of a run
};

// Moves the payload out of `put`. If it returns an error, the write must be refused with it.
Result<StampDraft> draft_stamp(ClientPut& put, const StampSetting& setting);

}  // namespace ringkv
