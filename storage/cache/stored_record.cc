#include "storage/cache/stored_record.h"

#include "storage/typed/state_codec.h"

namespace ringkv {

SharedRecord share_record(std::shared_ptr<const std::string> bytes,
                          std::span<const std::shared_ptr<const EntryIndex>> indexes) {
  constexpr size_t kBookkeepingBytes = 256;  // for the record, and for each version
  DecodedRecord decoded;
  Result<Record> record = decode_shared_record(bytes, decoded.hash);
  if (!record.ok()) return nullptr;
  decoded.record = *std::move(record);
  decoded.memory_bytes = bytes->capacity() + kBookkeepingBytes;
  decoded.bytes = std::move(bytes);
  for (size_t i = 0; i < decoded.record.versions.size(); ++i) {
    Version& version = decoded.record.versions[i];
    if (i < indexes.size() && indexes[i] != nullptr) version.value.set_index(indexes[i]);
    decoded.memory_bytes += kBookkeepingBytes + version.intent.size();
    if (version.value.size() < ValueBytes::kSharedBytesMin) {
      decoded.memory_bytes += version.value.size();
      continue;
    }
    index_entries(version);
    if (const auto index = version.value.index()) decoded.memory_bytes += index->memory_bytes();
  }
  return std::make_shared<const DecodedRecord>(std::move(decoded));
}

Result<Record> StoredRecord::decode(Hash128& stored_hash) const {
  if (shared_ == nullptr) return decode_record(bytes_, stored_hash);
  stored_hash = shared_->hash;
  return shared_->record;
}

Result<Record> StoredRecord::decode() const {
  Hash128 stored_hash;
  return decode(stored_hash);
}

const SharedRecord& StoredRecord::share() {
  if (shared_ != nullptr || !is_large_record(bytes_)) return shared_;
  const auto bytes = std::make_shared<std::string>(std::exchange(bytes_, {}));
  shared_ = share_record(bytes);
  if (shared_ == nullptr) bytes_ = std::move(*bytes);
  return shared_;
}

}  // namespace ringkv
