// Records as bytes: on disk, and, with their context filled, between replicas.
//
// (The format is drawn in record_codec.cc.)
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ring/token.h"
#include "ringkv/status.h"
#include "ringkv/store.h"
#include "storage/record/record.h"
#include "storage/record/record_hash.h"

namespace ringkv {

// What decoding accepts. A record past these can be encoded but never read again: whoever merges or stamps
// asks within_limits() first.
inline constexpr size_t kRecordVersionsMax = 1000;
inline constexpr size_t kContextActorsMax = 4096;

bool within_limits(const Record& record);

// All of a record but its values: enough to stamp, to compare and to keep leaves, and cheap to read.
struct RecordHead {
  CausalContext context;
  std::vector<Dot> dots;       // of the versions, in order
  Hash128 hash;                // as RecordHasher computes it; stored in the bytes
  uint64_t content_bytes = 0;  // as content_bytes() computes it; stored in the bytes
  // It may go some day by itself: no version is a value that stays. True for a record without versions. It
  // follows from the rest of the record, and takes no part in comparisons: a head may be made without it.
  bool transient = false;
  bool typed = false;   // One of its versions is typed. This takes no part in comparisons either.
  bool voted = false;   // Its version is this node's vote. Nor does this take part in comparisons.
  bool marker = false;  // Its version is a delete marker. Comparisons ignore this too.
  bool locked = false;  // Its version has an intent. Comparisons ignore this too.
  Due due = {};         // It has a meaning only if the record is transient. Comparisons ignore it.

  bool absent() const { return dots.empty() && context.vector.empty(); }

  friend bool operator==(const RecordHead& a, const RecordHead& b) {
    return a.context == b.context && a.dots == b.dots && a.hash == b.hash &&
           a.content_bytes == b.content_bytes;
  }
};

// All of a record but the bytes of its values; that they are there in whole has been checked.
struct RecordOutline {
  RecordHead head;
  std::vector<Version> versions;  // Their values are empty, and an intent has only its first byte.
};

// A record as it goes to the disk and to other nodes, encoded once. Its context is filled.
struct EncodedRecord {
  std::shared_ptr<const std::string> bytes;
  RecordHead head;
  // A large record has one for each version. They let the cache skip reading the entries of a hash or set.
  std::vector<std::shared_ptr<const EntryIndex>> indexes = {};
};

RecordHead head_of(const Record& record, const Hash128& hash, uint64_t content_bytes);

// Appends. `hash` and `content_bytes` are stored in front, so that they are computed once in a record's life.
void encode_record(const Record& record, const Hash128& hash, uint64_t content_bytes, std::string& out);

// Bytes from outside: refused when malformed, never trusted. CORRUPTION otherwise.
Result<Record> decode_record(std::string_view bytes);
Result<Record> decode_record(std::string_view bytes, Hash128& stored_hash);
// The large values of the result share the buffer.
Result<Record> decode_shared_record(const std::shared_ptr<const std::string>& bytes, Hash128& stored_hash);
Result<RecordHead> decode_record_head(std::string_view bytes);
Result<RecordOutline> decode_record_outline(std::string_view bytes);
bool encodes_intent(std::string_view record);

// Most records hold one string without an expiry. This view of such a record takes no allocation.
struct PlainValue {
  std::string_view value;
  bool stripped = false;  // as in CausalContext
};
// Returns nothing for any other record, and for a malformed one.
std::optional<PlainValue> plain_value_of(std::string_view record);
// Appends the record that `plain` is from, as encode_record() would with an empty value.
void encode_without_value(std::string_view record, const PlainValue& plain, std::string& out);
// Checks only that the bytes are long enough to have a hash.
std::optional<Hash128> stored_hash_of(std::string_view record);

// CORRUPTION. No bytes stand for an absent key on their way to a replica, and absent under a floor is
// deleted, on all owners: so who finds a key without any must say this.
Status empty_record();

// A client's context: opaque to it, bound to the key's tag, with a checksum. INVALID_ARGUMENT when it is
// damaged, or was made for another key. (The format is drawn in client_context.cc.)
std::string encode_client_context(const CausalContext& context, KeyTag key);
Result<CausalContext> decode_client_context(std::string_view bytes, KeyTag key);

// The context for a client that is shown this record. `mark` is that of an owner which holds the same
// versions, and is added if it makes the context shorter. The context of a proposal holds only its revision.
std::string encode_client_context(const Record& record, const Mark& mark, KeyTag key);
// Returns the same context without the entries that its marks cover, or an empty text if it is damaged.
std::string shortened_client_context(std::string_view bytes, const RetiredBoots* retired, KeyTag key);

}  // namespace ringkv
