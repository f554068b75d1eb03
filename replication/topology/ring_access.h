// The edits by which an operator changes the TLS mode, the CAs and the tokens. They are pure. Like all edits,
// each returns the ring unchanged if the ring already has the change.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "replication/topology/ring_edits.h"

namespace ringkv {

// Returns INVALID_ARGUMENT if the TLS mode is off. The message names the next step.
Status check_tls_is_on(const RingDescription& ring);

// Records the feature, the mode `optional` and the keys in one epoch. `security` must have a key for every
// member that is not lost.
RingEdit enabled_tls(RingSecurity security);
RingEdit required_tls();

// Replaces the second CA if there is one.
RingEdit second_authority(std::string certificate);
// Makes that second CA the only one, and voids all join tokens, because they name the first CA.
RingEdit finished_rotation(std::string certificate);

// The next two edits erase an expired token only if the new one needs its name or the list is full, because
// even a majority of the clocks may be wrong. `confirmed_ms` is a time that such a majority has reached, or
// zero.
RingEdit new_api_token(ApiToken token, uint64_t confirmed_ms);
RingEdit new_join_token(JoinToken token, std::vector<std::string> authorities, uint64_t confirmed_ms);
RingEdit without_api_token(uint64_t id);
RingEdit without_join_token(uint64_t id);

// Each warning names a risk and its remedy.
std::vector<std::string> security_warnings(const RingSecurity& security);

}  // namespace ringkv
