#include "storage/typed/state_codec.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/text.h"
#include "storage/typed/cell_codec.h"

// Part of format 2 of a record. Numbers without a size are varints, and a list begins with its count.
//
//   state    time of the expiry's update
//            list of actors, in order; each u64 node, u64 boot
//            a string: a cell
//            a hash or set: the vector, as a list of dots in order; then a list of entries in order of name
//   entry    string name, list of adds in order; each a dot and, in a hash, a cell
//   dot      the actor's index, counter
//   cell     string base, base time, list of shares in order
//   share    first dot, last counter, last time, u64 low and u64 high half of the sum
//
// With the feature retired-boots, a dot of the vector and the first dot of a share may be a mark. The state
// then ends with the number of its first usable mark, unless that is zero.
namespace ringkv {
namespace {

constexpr size_t kStateActorBytes = 16;

ActorUses actors_of_state(const TypedState& state) {
  ActorUses uses = state.entries.actor_uses();
  std::erase_if(uses, [](const auto& use) { return use.second == 0; });
  for (const Share& share : state.cell.shares) uses.try_emplace(share.first.actor);
  for (const VersionVector::Entry& entry : state.seen.entries()) uses.try_emplace(entry.actor);
  return uses;
}

VersionVector read_seen(const std::vector<Actor>& actors, ByteReader& in) {
  VersionVector seen;
  for (size_t left = in.count(kDotBytesMin); left > 0 && in.ok(); --left) {
    const Dot dot = read_state_dot(actors, in);
    if (!seen.empty() && seen.entries().back().actor >= dot.actor) in.fail();
    seen.raise(dot.actor, dot.counter);
  }
  return seen;
}

}  // namespace

ValueBytes encode_state(const TypedState& state) {
  const ActorUses uses = actors_of_state(state);
  std::vector<Actor> actors;
  std::string bytes;
  ByteWriter out(bytes);
  out.varint(state.expiry_time);
  out.varint(uses.size());
  for (const auto& [actor, count] : uses) {
    actors.push_back(actor);
    out.u64(actor.node.value);
    out.u64(actor.boot.value);
  }
  std::shared_ptr<const EntryIndex> index;
  if (state.type == ValueType::kString) {
    write_cell(state.cell, actors, out);
  } else {
    out.varint(state.seen.entries().size());
    for (const VersionVector::Entry& entry : state.seen.entries())
      write_state_dot({entry.actor, entry.counter}, actors, out);
    index = state.entries.write(uses, bytes);
  }
  if (state.first_usable_mark != 0) out.varint(state.first_usable_mark);
  ValueBytes value(std::move(bytes));
  if (index != nullptr) value.set_index(std::move(index));
  return value;
}

Result<TypedState> decode_state(ValueType type, const ValueBytes& bytes) {
  ByteReader in(bytes);
  TypedState state{.type = type, .expiry_time = in.varint()};
  std::vector<Actor> actors(in.count(kStateActorBytes));
  for (Actor& actor : actors) actor = {{in.u64()}, {in.u64()}};
  if (type == ValueType::kString) {
    state.cell = read_cell(bytes, actors, in);
  } else {
    state.seen = read_seen(actors, in);
    state.entries.read(bytes, std::move(actors), state.seen, in);
  }
  if (!in.at_end()) {
    state.first_usable_mark = in.varint();
    if (state.first_usable_mark <= 1) in.fail();
  }
  if (!in.finished())
    return corruption(cat("the state of a ", name_of(type), " is malformed (", bytes.size(), " bytes)"));
  return state;
}

void index_entries(Version& version) {
  const bool has_entries = version.kind == VersionKind::kHash || version.kind == VersionKind::kSet;
  if (!has_entries || version.value.index() != nullptr) return;
  const Result<TypedState> state = decode_state(type_of(version.kind), version.value);
  if (state.ok()) version.value.set_index(state->entries.index());
}

}  // namespace ringkv
