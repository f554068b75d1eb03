#include "storage/typed/entry_table.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/crc32c.h"
#include "storage/typed/cell_codec.h"

namespace ringkv {
namespace {

// Most entries have one add without shares, which can be read without an allocation.
struct PlainAdd {
  uint64_t actor = 0;  // its place in the list
  uint64_t counter = 0;
  std::string_view text;
};

// Moves the reader only if the entry has such an add.
std::optional<PlainAdd> read_plain_add(bool has_cells, ByteReader& reader) {
  ByteReader in = reader;
  if (in.varint() != 1) return std::nullopt;
  PlainAdd add{.actor = in.varint(), .counter = in.varint()};
  if (has_cells) {
    add.text = in.string(in.rest().size());
    in.varint();  // the base's time
    if (in.varint() != 0) return std::nullopt;
  }
  reader = in;
  return add;
}

Adds read_adds(bool has_cells, const ValueBytes& bytes, const std::vector<Actor>& actors, ByteReader& in) {
  Adds adds;
  for (size_t left = in.count(kDotBytesMin); left > 0 && in.ok(); --left) {
    const Dot dot = read_state_dot(actors, in);
    if (!adds.empty() && adds.back().dot >= dot) in.fail();
    adds.push_back({dot, has_cells ? read_cell(bytes, actors, in) : Cell()});
  }
  if (adds.empty()) in.fail();
  return adds;
}

void encode_entry(bool has_cells, std::string_view name, const Adds& adds, const std::vector<Actor>& actors,
                  std::string& bytes) {
  ByteWriter out(bytes);
  out.string(name);
  out.varint(adds.size());
  for (const Add& add : adds) {
    write_state_dot(add.dot, actors, out);
    if (has_cells) write_cell(add.cell, actors, out);
  }
}

template <class Visit>
void for_each_actor_use(const Adds& adds, Visit visit) {
  for (const Add& add : adds) {
    visit(add.dot.actor);
    for (const Share& share : add.cell.shares) visit(share.first.actor);
  }
}

// The size must not depend on the list of retired boots, which may grow while the index is cached.
size_t entry_content_bytes(std::string_view name, const Adds& adds) {
  return adds.empty() ? 0 : name.size() + text_of(cell_of(adds, nullptr)).size();
}

// Checks encoded entries, and makes their index.
class EntryIndexer {
 public:
  EntryIndexer(bool has_cells, const ValueBytes& state, std::vector<Actor> actors, const VersionVector& seen)
      : has_cells_(has_cells), state_(state), seen_(seen), index_{.actors = std::move(actors)} {
    index_.uses.resize(index_.actors.size());
    for (const Actor& actor : index_.actors) highest_counters_.push_back(highest_counter(actor));
  }

  std::shared_ptr<const EntryIndex> read(size_t count, ByteReader& in) {
    const size_t bytes_left = in.rest().size();
    index_.offsets.reserve(count + 1);
    std::string_view last_name;
    for (size_t position = 0; position < count && in.ok(); ++position) {
      index_.offsets.push_back(static_cast<uint32_t>(bytes_left - in.rest().size()));
      const std::string_view name = in.string(in.rest().size());
      if (position > 0 && last_name >= name) in.fail();
      last_name = name;
      read_entry(name, in);
    }
    index_.offsets.push_back(static_cast<uint32_t>(bytes_left - in.rest().size()));
    return std::make_shared<const EntryIndex>(std::move(index_));
  }

 private:
  // A mark may stand for any actor, and only the list of retired boots tells for which.
  uint64_t highest_counter(const Actor& actor) const {
    return seen_.has_marks() ? UINT64_MAX : seen_.counter_of(actor);
  }

  void read_entry(std::string_view name, ByteReader& in) {
    if (const std::optional<PlainAdd> add = read_plain_add(has_cells_, in)) {
      if (add->actor >= index_.actors.size() || add->counter == 0 ||
          add->counter > highest_counters_[add->actor])
        return in.fail();
      ++index_.uses[add->actor];
      index_.content_bytes += name.size() + add->text.size();
      return;
    }
    const Adds adds = read_adds(has_cells_, state_, index_.actors, in);
    for (const Add& add : adds) {
      if (add.dot.counter > highest_counter(add.dot.actor)) in.fail();
    }
    if (!in.ok()) return;
    const std::vector<Actor>& actors = index_.actors;
    for_each_actor_use(adds, [&](const Actor& actor) {
      ++index_.uses[std::find(actors.begin(), actors.end(), actor) - actors.begin()];
    });
    index_.content_bytes += entry_content_bytes(name, adds);
  }

  const bool has_cells_;
  const ValueBytes& state_;
  const VersionVector& seen_;
  EntryIndex index_;
  std::vector<uint64_t> highest_counters_;  // that an add of each actor may have
};

}  // namespace

Cell cell_of(const Adds& adds, const RetiredBoots* retired) {
  Cell cell;
  for (const Add& add : adds) join_cell(cell, add.cell, retired);
  return cell;
}

// It includes the order for scans, which may be made later.
size_t EntryIndex::memory_bytes() const {
  return actors.size() * (sizeof(Actor) + sizeof(size_t)) +
         offsets.size() * (sizeof(uint32_t) + sizeof(uint64_t));
}

void EntryTable::read(const ValueBytes& state, std::vector<Actor> actors, const VersionVector& seen,
                      ByteReader& in) {
  CHECK(index_ == nullptr && changes_.empty());
  const size_t count = in.count(2 + kDotBytesMin);
  const std::string_view entries = in.rest();
  std::shared_ptr<const EntryIndex> index = state.index();
  if (index == nullptr) {
    index = EntryIndexer(has_cells_, state, std::move(actors), seen).read(count, in);
  } else {
    in.bytes(index->offsets.back());
  }
  if (!in.ok()) return;
  CHECK(index->offsets.size() == count + 1);
  bytes_ = state.part(entries.substr(0, index->offsets.back()));
  size_ = count;
  content_bytes_ = index->content_bytes;
  index_ = std::move(index);
}

ActorUses EntryTable::actor_uses() const {
  ActorUses uses;
  for (size_t i = 0; index_ != nullptr && i < index_->actors.size(); ++i)
    uses[index_->actors[i]] += index_->uses[i];
  for (const auto& [name, adds] : changes_) {
    for_each_actor_use(adds, [&uses](const Actor& actor) { ++uses[actor]; });
    for_each_actor_use(encoded_adds(name), [&uses](const Actor& actor) { --uses[actor]; });
  }
  return uses;
}

std::shared_ptr<const EntryIndex> EntryTable::write(const ActorUses& uses, std::string& out) const {
  constexpr size_t kEntryBytesUsual = 64;  // beside its content
  EntryIndex index{.content_bytes = content_bytes_};
  for (const auto& [actor, count] : uses) {
    index.actors.push_back(actor);
    index.uses.push_back(count);
  }
  index.offsets.reserve(size_ + 1);
  size_t bytes = out.size() + bytes_.size() + kEntryBytesUsual;
  for (const auto& [name, adds] : changes_) {
    if (!adds.empty()) bytes += name.size() + adds.front().cell.base.size() + kEntryBytesUsual;
  }
  out.reserve(bytes);
  ByteWriter(out).varint(size_);

  const size_t start = out.size();
  size_t copied = 0;
  for (const auto& [name, adds] : changes_) {
    const size_t position = position_of(name);
    copy_entries(copied, position, start, index, out);
    copied = is_at(position, name) ? position + 1 : position;
    if (adds.empty()) continue;
    index.offsets.push_back(static_cast<uint32_t>(out.size() - start));
    encode_entry(has_cells_, name, adds, index.actors, out);
  }
  copy_entries(copied, encoded_size(), start, index, out);
  CHECK(index.offsets.size() == size_);
  index.offsets.push_back(static_cast<uint32_t>(out.size() - start));
  return std::make_shared<const EntryIndex>(std::move(index));
}

// The new entries begin at `start` in `out`. Dots name actors by their places, so another list of actors
// means that each entry must be encoded anew. That happens about once in a boot of the key's first owner.
void EntryTable::copy_entries(size_t first, size_t end, size_t start, EntryIndex& index,
                              std::string& out) const {
  if (first == end) return;
  if (index.actors != index_->actors) {
    for (size_t position = first; position < end; ++position) {
      index.offsets.push_back(static_cast<uint32_t>(out.size() - start));
      encode_entry(has_cells_, name_at(position), adds_at(position), index.actors, out);
    }
    return;
  }
  const std::span<const uint32_t> offsets = std::span(index_->offsets).subspan(first, end - first);
  const auto shift = static_cast<uint32_t>(out.size() - start - offsets.front());  // It may wrap around.
  const auto copies = index.offsets.insert(index.offsets.end(), offsets.begin(), offsets.end());
  if (shift != 0) std::for_each(copies, index.offsets.end(), [shift](uint32_t& offset) { offset += shift; });
  out += bytes_.view().substr(offsets.front(), index_->offsets[end] - offsets.front());
}

Adds EntryTable::find(std::string_view name) const {
  const auto change = changes_.find(name);
  return change == changes_.end() ? encoded_adds(name) : change->second;
}

Adds EntryTable::replace(std::string_view name, Adds adds) {
  const auto [change, is_first] = changes_.try_emplace(std::string(name));
  Adds before = is_first ? encoded_adds(name) : std::move(change->second);
  size_ += adds.empty() ? 0 : 1;
  size_ -= before.empty() ? 0 : 1;
  content_bytes_ += entry_content_bytes(name, adds);
  content_bytes_ -= entry_content_bytes(name, before);
  change->second = std::move(adds);
  return before;
}

EntryTable EntryTable::settled() const {
  if (changes_.empty()) return *this;
  std::string bytes;
  EntryTable table(has_cells_);
  table.index_ = write(actor_uses(), bytes);
  const ValueBytes list(std::move(bytes));
  table.bytes_ = list.part(list.view().substr(list.size() - table.index_->offsets.back()));
  table.size_ = size_;
  table.content_bytes_ = content_bytes_;
  return table;
}

ByteReader EntryTable::reader_at(size_t position) const {
  CHECK(position < encoded_size());
  return ByteReader(bytes_.view().substr(index_->offsets[position]));
}

std::string_view EntryTable::name_at(size_t position) const {
  return reader_at(position).string(bytes_.size());
}

Adds EntryTable::adds_at(size_t position) const {
  ByteReader in = reader_at(position);
  in.string(bytes_.size());
  return read_adds(has_cells_, bytes_, index_->actors, in);
}

std::string EntryTable::text_at(size_t position, const RetiredBoots* retired) const {
  if (!has_cells_) return {};
  ByteReader in = reader_at(position);
  in.string(bytes_.size());
  if (const std::optional<PlainAdd> add = read_plain_add(has_cells_, in)) return std::string(add->text);
  return text_of(cell_of(adds_at(position), retired)).take();
}

// Returns the position of the first encoded entry whose name is not below this one.
size_t EntryTable::position_of(std::string_view name) const {
  if (index_ == nullptr) return 0;
  const std::string_view bytes = bytes_;
  const auto is_below = [&](uint32_t offset) {
    return ByteReader(bytes.substr(offset)).string(bytes.size()) < name;
  };
  const std::vector<uint32_t>& offsets = index_->offsets;
  return std::partition_point(offsets.begin(), offsets.end() - 1, is_below) - offsets.begin();
}

bool EntryTable::is_at(size_t position, std::string_view name) const {
  return position < encoded_size() && name_at(position) == name;
}

Adds EntryTable::encoded_adds(std::string_view name) const {
  const size_t position = position_of(name);
  return is_at(position, name) ? adds_at(position) : Adds();
}

std::span<const uint64_t> EntryTable::scan_order() const {
  CHECK(changes_.empty());
  if (empty()) return {};
  std::vector<uint64_t>& order = index_->scan_order;
  if (!order.empty()) return order;
  order.reserve(size_);
  for (size_t position = 0; position < size_; ++position)
    order.push_back(uint64_t{crc32c(name_at(position))} << 32 | position);
  std::sort(order.begin(), order.end());
  return order;
}

bool operator==(const EntryTable& a, const EntryTable& b) {
  if (a.size() != b.size()) return false;
  const EntryTable left = a.settled();
  const EntryTable right = b.settled();
  for (size_t position = 0; position < left.size(); ++position) {
    if (left.name_at(position) != right.name_at(position) ||
        left.adds_at(position) != right.adds_at(position))
      return false;
  }
  return true;
}

}  // namespace ringkv
