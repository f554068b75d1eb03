// Computes the effect of one write on the state of a register. These functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "base/requests/data_requests.h"
#include "base/requests/key_program.h"
#include "base/requests/update_codec.h"
#include "replication/protocol/arrival.h"
#include "replication/protocol/register_messages.h"
#include "ringkv/whole_key_types.h"

namespace ringkv {

// A client's write, decoded and checked.
struct RegisterWrite {
  ClientPut put;
  std::optional<uint64_t> if_revision = {};  // from the put's `if_revision` or its context
  uint64_t expires_at_ms = 0;                // used only by a plain put
  uint64_t doubt_ms = 0;                     // as in UpdateMoment
  uint64_t bucket_ttl_ms = 0;
  std::variant<std::monostate, Update, WholeKey> decoded = {};
  ProgramRunner* programs = nullptr;
  Status room = {};  // If the bucket is full, a write that would enlarge the key gets this error.

  bool places() const { return put.step && put.step->places(); }
  bool settles() const { return put.step && put.step->settles(); }
};

bool has_program(const RegisterWrite& write);

// On success, the put is moved into the result.
Result<RegisterWrite> decode_register_write(ClientPut& put, const BucketDescription& bucket, KeyTag tag,
                                            WallMicros wall_now, Duration clock_doubt);

// Returns the state that a round proposes if it changes nothing. That is a marker if nothing was found, and
// also if the value has expired, so that no clock can revive it. A version with an intent stays as it is.
Version unchanged_state(std::optional<Version> found, RegisterBallot ballot, uint64_t now_ms);

// The result of a write. The client receives it once the state that it depends on has been chosen.
struct WriteVerdict {
  Status status = {};
  uint64_t revision = 0;     // as clients see it
  std::string outcome = {};  // an update's results, or kCommittedOutcome if a slot's attempt has committed
};

struct WriteEffect {
  WriteVerdict verdict;
  std::optional<Version> next = {};  // empty if the write changes nothing
  bool may_exceed_group = true;
};

Status check_condition(const RegisterWrite& write, const Version& state);
// If the write changes the state, the new version gets `revision`, which must be above the state's revision.
// If the state has an intent, the write must be a step that settles an intent.
WriteEffect apply_write(const RegisterWrite& write, const Version& state, uint64_t revision, uint64_t now_ms);

// Returns an encoded record that holds only this version.
std::string encoded_alone(const Version& version);

}  // namespace ringkv
