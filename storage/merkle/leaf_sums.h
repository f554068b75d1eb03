// Adds up the records on disk to the values that their Merkle leaves should have. leaf_audit.h compares them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "storage/engine/engine.h"
#include "storage/merkle/leaf_table.h"
#include "storage/record/record_codec.h"

namespace ringkv {

// Has one entry for each leaf that was read completely, including the leaves in which nothing was found.
using LeafSums = std::map<LeafId, Leaf>;

void add_record(const RecordHead& head, Leaf& sum);
// Skips an entry that doesn't decode, as the rebuilding of the leaves after a loss does.
void add_stored_record(std::string_view storage_key, std::string_view bytes, Leaf& sum);

// The leaf in whose range a position lies. The position may be any string, such as a scan's cursor.
LeafId leaf_at(std::string_view position, uint32_t partitions);
std::string first_key_of_leaf(LeafId leaf, uint32_t partitions);
// Empty for the last leaf of the ring.
std::string end_key_of_leaf(LeafId leaf, uint32_t partitions);

// Whether the read of one record adds up its leaf too.
enum class SumLeaf : uint8_t { kNever, kIfAbsent, kAlways };

struct FoundRecord {
  std::string bytes;  // empty: the key is absent
  LeafSums sums;      // if there is one, it comes from the same snapshot as `bytes`
};

// Blocks on the disk. With caching, the engine keeps the record's block for the reads of its neighbours.
Result<FoundRecord> read_record(Engine& engine, std::string_view storage_key, SumLeaf sum_leaf,
                                uint32_t partitions, Caching caching = Caching::kOff);

}  // namespace ringkv
