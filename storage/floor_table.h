// The floors of a node's partitions: for each, "all dots up to here have been merged here, or are superseded
// by what was merged here" (the server-wide clocks of DottedDB, one a partition; "Floors" in
// docs/internals/versions.md).
//
// What it holds of each partition:
//   floor    actor -> counter, raised by rounds. The own lives aren't here: RecordStore knows them.
//   erased   the joined contexts of all records that were erased there (tombstones, expired values). It is
//            part of the context of every absent record: always under the floor, and empty where nothing was
//            ever erased, so that a store without deletes pays nothing for it.
//            Both hold the partition's mark instead of the retired boots that it covers.
// And of the whole store the closed lives: ended boots of which nothing can come any more. Their floor is
// everything, everywhere but in limited partitions. Lives are closed in this way only until the cluster
// retires boots. The first batch then takes them over.
//
// A limited partition is one whose data were let go, with its floor, or that wasn't owned when a life was
// closed. What holds everywhere else doesn't hold there: neither that the own lives have merged what they
// stamped, nor that of closed lives nothing is lacking. There only `floor` counts, until rounds have raised
// it over all that: then the limit is lifted.
//
// On disk in Family::kDigests, in the batch of the data that they speak of (the formats are drawn in
// floor_table.cc): one record a partition, and one an actor for what a whole pair has found equal at once, so
// that a round between equal nodes writes one small record and not thousands. The limits are one record in
// Family::kMeta, which is never lost alone.
//
// Loop thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ring/token.h"
#include "ringkv/status.h"
#include "storage/engine/engine.h"
#include "storage/floor_tail.h"
#include "storage/record/record.h"

namespace ringkv {

class FloorTable {
 public:
  // The list is borrowed. Without one, marks are kept and cover nothing.
  explicit FloorTable(uint32_t partitions, const RetiredBoots* retired = nullptr);

  // As put_changes() left it. CORRUPTION names the damaged record. Blocks.
  static Result<FloorTable> recover(Engine& engine, uint32_t partitions,
                                    const RetiredBoots* retired = nullptr);
  // For when it can't be recovered: all of it goes. Blocks.
  static Status forget_all(Engine& engine);

  const VersionVector& floor(Partition partition) const;
  const CausalContext& erased(Partition partition) const;
  bool covers(Partition partition, const Dot& dot) const;  // closed lives too

  const std::vector<Actor>& closed() const { return closed_; }  // in order
  // Those that count as closed there.
  const std::vector<Actor>& closed(Partition partition) const;
  bool is_closed(const Actor& actor) const;

  // Each tells true where it told something new; what is on disk follows with put_changes().
  bool raise(Partition partition, const VersionVector& floor, const CausalContext& erased);
  // The same floor for many partitions (in order) at once; one small record for each actor. Limited ones are
  // left out, and so are marks, which belong to one partition.
  bool raise(const std::vector<Partition>& partitions, const VersionVector& floor);
  bool add_erased(Partition partition, const CausalContext& context);
  bool close(const std::vector<Actor>& ended);
  // Elsewhere something may be lost: there the closed lives don't count as closed any more.
  void limit_closed(const std::vector<Partition>& partitions);  // in order
  // Something of the partition may be lost: it claims nothing any more.
  void reset(Partition partition);
  // Its data go, and what it claims. `own_lives`: how far the own lives had come when they last stamped
  // there.
  void limit(Partition partition, const VersionVector& own_lives);
  // Its data stay, but no rounds feed it: what it claims stays too, and lives that are closed later don't
  // count.
  void limit_as_it_is(Partition partition);
  bool is_limited(Partition partition) const { return is_limited_[partition]; }
  std::vector<Partition> limited() const;  // in order
  // Whether an own life's dots there can be taken for merged, as they are elsewhere.
  bool claims_own(Partition partition, const Actor& own) const;
  // Of those own lives of which it can't.
  FloorTail tail(Partition partition, const VersionVector& own_lives) const;

  // Call once the floor of every partition with data covers the mark. The boots under it then leave the
  // closed list, the limits and the records of many partitions. The node claims its own ones only by marks
  // from now on, because the limits no longer say where it may claim them.
  void outgrow(const Mark& mark);
  const VersionVector& outgrown() const { return outgrown_; }
  // Returns the partitions whose marks have changed since the last call.
  std::set<Partition> take_changed_marks() { return std::exchange(changed_marks_, {}); }

  bool has_changes() const {
    return !changed_.empty() || !changed_wide_.empty() || closed_changed_ || limits_changed_ ||
           outgrown_changed_;
  }
  // All changes since the last call, into the batch of the data that they speak of, or a later one.
  void put_changes(Batch& batch);

 private:
  struct PartitionFloor {
    VersionVector floor;  // of what is on disk under 'f' and 'w' together
    CausalContext erased;

    bool empty() const { return floor.empty() && erased.vector.empty(); }
  };
  using PartitionBits = std::vector<uint64_t>;  // the lowest bit of a word first
  struct WideFloor {
    uint64_t counter = 0;
    PartitionBits partitions;
  };

  Status read(std::string_view key, std::string_view value);
  Status read_partition(std::string_view key, std::string_view value);
  Status read_wide(std::string_view key, std::string_view value);
  Status read_limits(std::string_view value);
  Status read_outgrown(std::string_view value);
  Status read_meta_records(Engine& engine);
  PartitionFloor empty_floor() const;
  void shorten(Partition partition);
  bool raise_wide(const std::vector<Partition>& partitions, const PartitionBits& named,
                  const VersionVector::Entry& entry);
  void put_partition(Partition partition, Batch& batch) const;
  void put_wide(const Actor& actor, Batch& batch) const;
  void put_limits(Batch& batch) const;
  void put_outgrown(Batch& batch) const;
  void lift_limit(Partition partition);
  void forget_closed();

  const RetiredBoots* retired_;
  std::vector<PartitionFloor> partitions_;
  std::map<Actor, WideFloor> wide_;
  std::vector<Actor> closed_;
  std::map<Partition, VersionVector> limits_;  // the own lives then
  std::vector<bool> is_limited_;
  VersionVector outgrown_;  // only marks

  std::set<Partition> changed_;
  std::set<Actor> changed_wide_;
  bool closed_changed_ = false;
  bool limits_changed_ = false;
  bool outgrown_changed_ = false;
  std::set<Partition> changed_marks_;
};

}  // namespace ringkv
