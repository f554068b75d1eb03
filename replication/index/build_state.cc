// In Family::kMeta, for each index. Numbers without a size are varints.
//
//   key   "indexes/" | u64 the index's id, big-endian
//   value u8 version (1) | generation | u8 1 if the walk has ended | string position | u8 1 if outdated
//         | keys | skipped | string key | string cause
#include "replication/index/build_state.h"

#include <memory>
#include <utility>

#include "base/bytes.h"
#include "replication/index/entries.h"
#include "storage/record/storage_key.h"
#include "storage/recovery.h"

namespace ringkv {
namespace {

constexpr std::string_view kBuildStatePrefix = "indexes/";
constexpr uint8_t kBuildStateVersion = 1;

}  // namespace

std::string build_state_key(uint64_t index) { return std::string(kBuildStatePrefix) + entry_prefix(index); }

std::string encode_build_state(const BuildState& state, uint64_t generation) {
  std::string bytes;
  ByteWriter out(bytes);
  out.u8(kBuildStateVersion);
  out.varint(generation);
  out.u8(state.position ? 0 : 1);
  out.string(state.position.value_or(""));
  out.u8(state.is_outdated ? 1 : 0);
  write_index_counts(state.counts, out);
  return bytes;
}

std::optional<StoredBuildState> decode_build_state(std::string_view bytes) {
  ByteReader in(bytes);
  if (in.u8() != kBuildStateVersion) return std::nullopt;
  StoredBuildState stored{.state = {}, .generation = in.varint()};
  const bool has_ended = in.u8() != 0;
  stored.state.position = in.string(bytes.size());
  if (has_ended) stored.state.position.reset();
  stored.state.is_outdated = in.u8() != 0;
  stored.state.counts = read_index_counts(in);
  if (!in.finished()) return std::nullopt;
  return stored;
}

Result<SavedIndexes> recover_indexes(Engine& engine, uint64_t generation) {
  const Result<std::string> check = read_meta(engine, kIndexStateKey);
  if (!check.ok()) return check.status();
  SavedIndexes saved{.check = decode_check_state(*check), .generation = generation};
  const std::string prefix(kBuildStatePrefix);
  const std::unique_ptr<Cursor> cursor = engine.seek(Family::kMeta, prefix, position_behind_prefix(prefix));
  for (; cursor->valid(); cursor->next()) {
    const uint64_t index = index_of_entry(cursor->key().substr(prefix.size()));
    std::optional<StoredBuildState> stored = decode_build_state(cursor->value());
    const bool is_current = saved.check && stored && stored->generation + 1 == generation;
    saved.builds[index] = is_current ? std::move(stored->state) : BuildState();
  }
  if (!cursor->status().ok()) return cursor->status();
  return saved;
}

}  // namespace ringkv
