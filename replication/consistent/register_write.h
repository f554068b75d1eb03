// What one write does to the state of a register. These functions are pure.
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
  std::optional<uint64_t> if_revision = {};  // from that field or from the context
  uint64_t expires_at_ms = 0;                // of a plain put
  uint64_t doubt_ms = 0;                     // as in UpdateMoment
  uint64_t bucket_ttl_ms = 0;
  std::variant<std::monostate, Update, WholeKey> decoded = {};
  ProgramRunner* programs = nullptr;
  Status room = {};  // If the bucket is full, a write that would enlarge the key gets this error.
};

bool has_program(const RegisterWrite& write);

// On success, the put is moved into the result.
Result<RegisterWrite> decode_register_write(ClientPut& put, const BucketDescription& bucket, KeyTag tag,
                                            WallMicros wall_now, Duration clock_doubt);

// Returns the state that a round proposes if it changes nothing. That is a marker if nothing was found, and
// also if the value has expired, so that no clock can revive it.
Version unchanged_state(std::optional<Version> found, RegisterBallot ballot, uint64_t now_ms);

// What the client is told once the state that it depends on has been chosen.
struct WriteVerdict {
  Status status = {};
  uint64_t revision = 0;     // as clients see it
  std::string outcome = {};  // of an update
};

struct WriteEffect {
  WriteVerdict verdict;
  std::optional<Version> next = {};  // It is empty if the write changes nothing.
};

Status check_condition(const RegisterWrite& write, const Version& state);
// A change gets this revision, which must be above the state's.
WriteEffect apply_write(const RegisterWrite& write, const Version& state, uint64_t revision, uint64_t now_ms);

// Clients see 0 for a key that is absent.
inline uint64_t visible_revision(const Version& state) {
  return state.expires_at_ms == kMarkerExpiryMs || state.kind == VersionKind::kTombstone ? 0 : state.revision;
}

}  // namespace ringkv
