// Applies the operations of an update to the live siblings of a record. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/requests/key_program.h"
#include "base/requests/update_codec.h"
#include "storage/record/record.h"

namespace ringkv {

struct UpdateMoment {
  Dot dot;  // of the version that the update becomes
  HybridTime time = 0;
  uint64_t now_ms = 0;
  uint64_t doubt_ms = 0;  // The true time may be so much later, so a ttl counts from then.
  uint64_t bucket_ttl_ms = 0;
  Conflict conflict = Conflict::kSiblings;
  const RetiredBoots* retired = nullptr;
  Mark mark = {};      // of the partition's floor
  Mark foldable = {};  // Every owner holds all increments under this one.
  ProgramRunner* programs = nullptr;
  bool is_consistent = false;  // the key's bucket
};

struct AppliedUpdate {
  UpdateOutcome outcome;
  // If outcome.written, the version that replaces all siblings.
  VersionKind kind = VersionKind::kTombstone;
  ValueBytes value = {};
  uint64_t expires_at_ms = 0;
  uint32_t percent_of_limit = 0;  // of a hash or set that was written
  // A new expiry keeps plain siblings, so these versions stand beside that one. They have no dot or time yet.
  std::vector<Version> siblings = {};
  std::vector<bool> has_written = {};  // for each operation, if there are several
};

// False if the result does not depend on what the key holds, so the record's versions may be left out.
bool needs_present_value(const Update& update);

// An error means that nothing is to be written.
Result<AppliedUpdate> apply_update(const Update& update, const Record& record, const UpdateMoment& moment);

// The update was made of several updates, which had so many operations each. This moves the results into one
// encoded outcome for each of them.
std::vector<std::string> encode_outcomes_of_parts(AppliedUpdate& applied, std::span<const size_t> parts);

}  // namespace ringkv
