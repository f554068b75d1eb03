// The kinds of write, and the one table of how they differ. A kind that is added to WriteChange doesn't
// compile until it has a row here.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <variant>

#include "base/ring/features.h"
#include "ringkv/status.h"

namespace ringkv {

struct AtomicTurn;

enum class ReadFirst : uint8_t {
  kIfAsked,   // It reads the versions only if the client asks for that and gives no context.
  kVersions,  // Without a context, it reads which versions there are, to replace them.
  kValue,     // It is computed from the present value, so it uses no context and has results.
};

enum class StampedBy : uint8_t {
  kAnyOwner,    // unless the bucket takes updates (replication/coordinator/permits.h)
  kFirstOwner,  // the first one that can be reached
};

struct WriteTraits {
  std::string_view name;
  const char* feature = nullptr;  // The write waits until the ring lists it.
  ReadFirst read_first = ReadFirst::kIfAsked;
  StampedBy stamped_by = StampedBy::kAnyOwner;
  bool is_ordered = true;  // A client sends such writes of one key one after another.

  bool has_results() const { return read_first == ReadFirst::kValue; }
};

struct PutValue {
  static constexpr WriteTraits kTraits{.name = "put",
                                       .read_first = ReadFirst::kIfAsked,
                                       .stamped_by = StampedBy::kAnyOwner,
                                       .is_ordered = true};
  std::string bytes;
};

struct Delete {
  static constexpr WriteTraits kTraits{.name = "delete",
                                       .read_first = ReadFirst::kVersions,
                                       .stamped_by = StampedBy::kAnyOwner,
                                       .is_ordered = true};
};

// Operations on a counter, hash or set (base/requests/update_codec.h).
struct EncodedUpdate {
  static constexpr WriteTraits kTraits{.name = "update",
                                       .feature = kTypedValuesFeature,
                                       .read_first = ReadFirst::kValue,
                                       .stamped_by = StampedBy::kFirstOwner,
                                       .is_ordered = false};
  std::string bytes;
  // Only between members. The update takes the latest of several plain siblings, instead of failing. The
  // Redis port sets this, because its clients can't merge siblings.
  bool joins_siblings = false;
};

// Siblings with their expiry times, or a hash or set (base/requests/whole_key_codec.h).
struct EncodedImport {
  static constexpr WriteTraits kTraits{.name = "import",
                                       .feature = kTypedValuesFeature,
                                       .read_first = ReadFirst::kIfAsked,
                                       .stamped_by = StampedBy::kAnyOwner,
                                       .is_ordered = true};
  std::string bytes;
};

// The entries of an atomic write (base/requests/atomic_codec.h). The put has the bucket and key of the first
// one.
struct EncodedAtomic {
  static constexpr WriteTraits kTraits{.name = "atomic",
                                       .feature = kAtomicWritesFeature,
                                       .read_first = ReadFirst::kValue,
                                       .stamped_by = StampedBy::kFirstOwner,
                                       .is_ordered = false};
  std::string bytes;
  std::shared_ptr<AtomicTurn> turn = {};  // only within a node
};

// A run of imports in one bucket and partition (base/requests/whole_key_codec.h). The put has the key of the
// first one. Messages call it a bulk import.
struct EncodedRun {
  static constexpr WriteTraits kTraits{.name = "bulk-import",
                                       .feature = kTypedValuesFeature,
                                       .read_first = ReadFirst::kIfAsked,
                                       .stamped_by = StampedBy::kFirstOwner,
                                       .is_ordered = false};
  std::string bytes;
};

using WriteChange = std::variant<PutValue, Delete, EncodedUpdate, EncodedImport, EncodedAtomic, EncodedRun>;

const WriteTraits& traits_of(const WriteChange& change);
// Returns the bytes that travel with the write. A delete has none.
std::string_view payload_of(const WriteChange& change);
// Returns a write of the same kind without those bytes.
WriteChange without_payload(const WriteChange& change);
// Returns TOO_LARGE, naming the key, if the payload exceeds the limit of its kind.
Status check_payload(std::string_view key, const WriteChange& change);

}  // namespace ringkv
