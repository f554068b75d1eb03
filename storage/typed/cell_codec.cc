#include "storage/typed/cell_codec.h"

#include <algorithm>

namespace ringkv {
namespace {

constexpr size_t kShareBytesMin = 20;

}  // namespace

void write_state_dot(const Dot& dot, const std::vector<Actor>& actors, ByteWriter& out) {
  out.varint(std::lower_bound(actors.begin(), actors.end(), dot.actor) - actors.begin());
  out.varint(dot.counter);
}

Dot read_state_dot(const std::vector<Actor>& actors, ByteReader& in) {
  const uint64_t place = in.varint();
  const uint64_t counter = in.varint();
  if (place >= actors.size() || counter == 0) in.fail();
  return in.ok() ? Dot{actors[place], counter} : Dot();
}

void write_cell(const Cell& cell, const std::vector<Actor>& actors, ByteWriter& out) {
  out.string(cell.base);
  out.varint(cell.base_time);
  out.varint(cell.shares.size());
  for (const Share& share : cell.shares) {
    write_state_dot(share.first, actors, out);
    out.varint(share.last_counter);
    out.varint(share.last_time);
    out.u64(static_cast<uint64_t>(share.sum));
    out.u64(static_cast<uint64_t>(share.sum >> 64));
  }
}

Cell read_cell(const ValueBytes& bytes, const std::vector<Actor>& actors, ByteReader& in) {
  Cell cell{bytes.part(in.string(in.rest().size())), in.varint()};
  for (size_t left = in.count(kShareBytesMin); left > 0 && in.ok(); --left) {
    Share share{read_state_dot(actors, in), in.varint(), in.varint()};
    const uint64_t low = in.u64();
    share.sum = static_cast<WideSum>(static_cast<int64_t>(in.u64())) << 64 | low;
    if (!cell.shares.empty() && cell.shares.back().first >= share.first) in.fail();
    cell.shares.push_back(share);
  }
  return cell;
}

}  // namespace ringkv
