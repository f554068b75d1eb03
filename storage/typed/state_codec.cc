#include "storage/typed/state_codec.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/text.h"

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
constexpr size_t kDotBytesMin = 2;
constexpr size_t kShareBytesMin = 20;

class StateWriter {
 public:
  explicit StateWriter(std::string& bytes) : out_(bytes) {}

  void write(const TypedState& state) {
    note_actors(state);
    out_.varint(state.expiry_time);
    out_.varint(actors_.size());
    for (const Actor& actor : actors_) {
      out_.u64(actor.node.value);
      out_.u64(actor.boot.value);
    }
    if (state.type == ValueType::kString) return write(state.cell);
    out_.varint(state.seen.entries().size());
    for (const VersionVector::Entry& entry : state.seen.entries()) write(Dot{entry.actor, entry.counter});
    out_.varint(state.entries.size());
    for (const auto& [name, adds] : state.entries) {
      out_.string(name);
      out_.varint(adds.size());
      for (const Add& add : adds) {
        write(add.dot);
        if (state.type == ValueType::kHash) write(add.cell);
      }
    }
  }

 private:
  void note(const Actor& actor) {
    const auto place = std::lower_bound(actors_.begin(), actors_.end(), actor);
    if (place == actors_.end() || *place != actor) actors_.insert(place, actor);
  }

  void note_actors(const TypedState& state) {
    for (const Share& share : state.cell.shares) note(share.first.actor);
    for (const VersionVector::Entry& entry : state.seen.entries()) note(entry.actor);
    for (const auto& [name, adds] : state.entries) {
      for (const Add& add : adds) {
        note(add.dot.actor);
        for (const Share& share : add.cell.shares) note(share.first.actor);
      }
    }
  }

  void write(const Dot& dot) {
    out_.varint(std::lower_bound(actors_.begin(), actors_.end(), dot.actor) - actors_.begin());
    out_.varint(dot.counter);
  }

  void write(const Cell& cell) {
    out_.string(cell.base);
    out_.varint(cell.base_time);
    out_.varint(cell.shares.size());
    for (const Share& share : cell.shares) {
      write(share.first);
      out_.varint(share.last_counter);
      out_.varint(share.last_time);
      out_.u64(static_cast<uint64_t>(share.sum));
      out_.u64(static_cast<uint64_t>(share.sum >> 64));
    }
  }

  ByteWriter out_;
  std::vector<Actor> actors_;
};

// After a wrong field the reader fails and yields zeros, so the loops end by themselves.
class StateReader {
 public:
  explicit StateReader(std::string_view bytes) : in_(bytes) {}

  TypedState read(ValueType type) {
    TypedState state{.type = type, .expiry_time = in_.varint()};
    actors_.resize(in_.count(kStateActorBytes));
    for (Actor& actor : actors_) actor = {{in_.u64()}, {in_.u64()}};
    if (type == ValueType::kString) {
      state.cell = read_cell();
      return state;
    }
    for (size_t left = in_.count(kDotBytesMin); left > 0 && in_.ok(); --left) {
      const Dot dot = read_dot();
      expect(state.seen.empty() || state.seen.entries().back().actor < dot.actor);
      state.seen.raise(dot.actor, dot.counter);
    }
    for (size_t left = in_.count(2 + kDotBytesMin); left > 0 && in_.ok(); --left) {
      const std::string_view name = in_.string(in_.rest().size());
      expect(state.entries.empty() || state.entries.rbegin()->first < name);
      state.entries.emplace_hint(state.entries.end(), name, read_adds(state));
    }
    return state;
  }

  uint64_t read_first_usable_mark() {
    if (in_.finished()) return 0;
    const uint64_t number = in_.varint();
    expect(number > 1);
    return number;
  }

  bool finished() const { return in_.finished(); }

 private:
  void expect(bool holds) {
    if (!holds) in_.fail();
  }

  Dot read_dot() {
    const uint64_t index = in_.varint();
    const uint64_t counter = in_.varint();
    expect(index < actors_.size() && counter > 0);
    return in_.ok() ? Dot{actors_[index], counter} : Dot();
  }

  std::vector<Add> read_adds(const TypedState& state) {
    std::vector<Add> adds;
    for (size_t left = in_.count(kDotBytesMin); left > 0 && in_.ok(); --left) {
      const Dot dot = read_dot();
      expect((state.seen.has_marks() || state.seen.covers(dot)) && (adds.empty() || adds.back().dot < dot));
      adds.push_back({dot, state.type == ValueType::kHash ? read_cell() : Cell()});
    }
    expect(!adds.empty());
    return adds;
  }

  Cell read_cell() {
    Cell cell{std::string(in_.string(in_.rest().size())), in_.varint()};
    for (size_t left = in_.count(kShareBytesMin); left > 0 && in_.ok(); --left) {
      Share share{read_dot(), in_.varint(), in_.varint()};
      const uint64_t low = in_.u64();
      share.sum = static_cast<WideSum>(static_cast<int64_t>(in_.u64())) << 64 | low;
      expect(cell.shares.empty() || cell.shares.back().first < share.first);
      cell.shares.push_back(share);
    }
    return cell;
  }

  ByteReader in_;
  std::vector<Actor> actors_;
};

}  // namespace

std::string encode_state(const TypedState& state) {
  std::string bytes;
  StateWriter(bytes).write(state);
  if (state.first_usable_mark != 0) ByteWriter(bytes).varint(state.first_usable_mark);
  return bytes;
}

Result<TypedState> decode_state(ValueType type, std::string_view bytes) {
  StateReader reader(bytes);
  TypedState state = reader.read(type);
  state.first_usable_mark = reader.read_first_usable_mark();
  if (!reader.finished())
    return corruption(cat("the state of a ", name_of(type), " is malformed (", bytes.size(), " bytes)"));
  return state;
}

}  // namespace ringkv
