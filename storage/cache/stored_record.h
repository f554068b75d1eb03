// A record as the store has found it. A large one can be decoded once, and then shared by all its readers.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "storage/record/record_codec.h"

namespace ringkv {

struct DecodedRecord {
  std::shared_ptr<const std::string> bytes;
  Record record;  // Its large values lie in those bytes, and its hashes and sets have their indexes.
  Hash128 hash;
  size_t memory_bytes = 0;
};
using SharedRecord = std::shared_ptr<const DecodedRecord>;

inline bool is_large_record(std::string_view bytes) { return bytes.size() >= ValueBytes::kSharedBytesMin; }

// `indexes` is as in EncodedRecord, or empty. Returns nullptr if the record is malformed.
SharedRecord share_record(std::shared_ptr<const std::string> bytes,
                          std::span<const std::shared_ptr<const EntryIndex>> indexes = {});

class StoredRecord {
 public:
  StoredRecord() = default;  // an absent key
  explicit StoredRecord(std::string bytes) : bytes_(std::move(bytes)) {}
  explicit StoredRecord(SharedRecord shared) : shared_(std::move(shared)) {}

  std::string_view bytes() const { return shared_ == nullptr ? bytes_ : *shared_->bytes; }
  Result<Record> decode(Hash128& stored_hash) const;
  Result<Record> decode() const;

  // Decodes a large record for sharing. Returns nullptr for a small or malformed one.
  const SharedRecord& share();

 private:
  std::string bytes_;
  SharedRecord shared_;
};

}  // namespace ringkv
