// The entries of an atomic write and their results as bytes. They travel in this form between clients and
// nodes, so the format only grows. It is drawn in atomic_codec.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/requests/data_requests.h"
#include "base/ring/token.h"
#include "ringkv/atomic.h"

namespace ringkv {

// Checks the entries, and returns their request. `bucket` is for those that name none.
Result<ClientPut> atomic_put(const std::vector<AtomicEntry>& entries, std::string_view bucket);

// Its texts point into the request.
struct EncodedEntry {
  AtomicEntry::Kind kind = AtomicEntry::Kind::kGet;
  std::string_view bucket;
  std::string_view key;
  std::optional<uint64_t> if_revision;
  std::optional<uint64_t> ttl_ms;
  std::string_view payload;  // a put's value, or an encoded update

  bool only_reads() const { return kind == AtomicEntry::Kind::kGet || kind == AtomicEntry::Kind::kCheck; }
};

// Returns no entries if the put is not an atomic write, or is malformed.
std::vector<EncodedEntry> atomic_entries(const ClientPut& put);
bool only_reads(const std::vector<EncodedEntry>& entries);
// Checks everything that doesn't depend on the ring.
Status check_entries(const std::vector<EncodedEntry>& entries);

// Returns the failure with the entry's index, which its message names too.
Status of_entry(size_t index, const Status& failure);
// `what` is "entries" or "results".
Status too_many_atomic_bytes(std::string_view what);

struct EntryOutcome {
  AtomicEntry::Kind kind = AtomicEntry::Kind::kGet;
  KeyTag tag{};
  uint64_t revision = 0;
  // This is the encoded UpdateOutcome of an update. A get has that of one Operation::read().
  std::string outcome = {};
};

// The bytes are the `outcome` of the reply. That is empty if the node no longer has the results.
std::string encode_entry_outcomes(const std::vector<EntryOutcome>& outcomes);
Result<std::vector<EntryOutcome>> decode_entry_outcomes(std::string_view bytes);

}  // namespace ringkv
