// Recovery of a store of which table files were set aside. What is left is treated as an old copy: of a key
// in a lost range an older version may be back, or one that was erased.
//
// So nothing that this node claims to have merged may be claimed any more for partitions that lost records,
// or the other owners' copies would be taken for superseded when they come, and the loss would spread:
// neither by rounds' floors, nor for its own earlier lives, nor for closed ones. Elsewhere all of it stays
// true, and is kept there as floors of single partitions. Contexts that were stripped beside those claims are
// filled.
//
// Lost floors are lost records: they are all that is left of deletes that were let go.
#pragma once

#include <cstdint>
#include <vector>

#include "storage/engine/lost_ranges.h"
#include "storage/recovery.h"

namespace ringkv {

// That lost records, or what is known of them (Family::kDigests: then all). In order.
std::vector<Partition> partitions_with_losses(const LostRanges& lost, uint32_t partitions);

// As recover_store. Reads all data. Blocks. `lost` is what the record kLostRangesKey says; partitions whose
// records turn out not to give their leaves are added to that record. Until it is gone every start repeats
// this.
Result<RecoveredStore> recover_after_loss(Engine& engine, uint32_t partitions, const Actor& actor,
                                          const LostRanges& lost);

}  // namespace ringkv
