// The state is stored like this. Numbers without a size are varints.
//
//   u8 version (1) | counting | ready | u8 walk | string position | u8 then | checked in ms
//
// Both lists are a count, and for each index: u64 id, keys, skipped, string key, string cause.
#include "replication/index/check_state.h"

#include "base/bytes.h"

namespace ringkv {
namespace {

constexpr uint8_t kCheckStateVersion = 1;

void write_index_counts(ByteWriter& out, const std::map<uint64_t, IndexCounts>& all) {
  out.varint(all.size());
  for (const auto& [id, counts] : all) {
    out.u64(id);
    out.varint(counts.keys);
    out.varint(counts.skipped);
    out.string(counts.skipped_key);
    out.string(counts.why_skipped);
  }
}

std::string read_state_text(ByteReader& in) { return std::string(in.string(in.rest().size())); }

std::map<uint64_t, IndexCounts> read_index_counts(ByteReader& in) {
  std::map<uint64_t, IndexCounts> all;
  for (size_t left = in.count(sizeof(uint64_t)); left > 0; --left) {
    const uint64_t id = in.u64();
    all[id] = {in.varint(), in.varint(), read_state_text(in), read_state_text(in)};
  }
  return all;
}

CheckWalk read_check_walk(ByteReader& in) {
  const auto walk = static_cast<CheckWalk>(in.u8());
  if (walk > CheckWalk::kRecords) in.fail();
  return walk;
}

}  // namespace

void IndexCounts::add(const IndexCounts& more) {
  if (skipped == 0) {
    skipped_key = more.skipped_key;
    why_skipped = more.why_skipped;
  }
  keys += more.keys;
  skipped += more.skipped;
}

std::string encode_check_state(const CheckState& state) {
  std::string bytes;
  ByteWriter out(bytes);
  out.u8(kCheckStateVersion);
  write_index_counts(out, state.counting);
  write_index_counts(out, state.ready);
  out.u8(static_cast<uint8_t>(state.walk));
  out.string(state.position);
  out.u8(static_cast<uint8_t>(state.then));
  out.varint(state.checked_ms);
  return bytes;
}

CheckState decode_check_state(std::string_view bytes) {
  ByteReader in(bytes);
  if (in.u8() != kCheckStateVersion) return {};
  CheckState state{read_index_counts(in), read_index_counts(in), read_check_walk(in),
                   read_state_text(in),   read_check_walk(in),   in.varint()};
  if (!in.finished()) return {};
  return state;
}

}  // namespace ringkv
