#include "tools/kvbench/operation_mix.h"

#include <initializer_list>
#include <utility>

namespace ringkv::tools {

OperationKind OperationMix::kind_of(uint64_t roll) const {
  const auto percent = static_cast<uint32_t>(roll % 100);
  uint32_t below = 0;
  for (const auto& [kind, share] :
       {std::pair(OperationKind::kRead, read_percent), std::pair(OperationKind::kUpdate, update_percent),
        std::pair(OperationKind::kInsert, insert_percent), std::pair(OperationKind::kScan, scan_percent),
        std::pair(OperationKind::kTail, tail_percent),
        std::pair(OperationKind::kConditionalPut, conditional_put_percent),
        std::pair(OperationKind::kAtomic, atomic_percent), std::pair(OperationKind::kSale, sale_percent)}) {
    below += share;
    if (percent < below) return kind;
  }
  return OperationKind::kReadModifyWrite;
}

OperationMix mix_of(Workload workload) {
  switch (workload) {
    case Workload::kPut:
    case Workload::kWatch:
    case Workload::kMirror:
      return {.update_percent = 100};
    case Workload::kGet:
      return {.read_percent = 100};
    case Workload::kMixed:
      return {.read_percent = 50, .update_percent = 50};
    case Workload::kYcsbA:
      return {.read_percent = 50, .update_percent = 50};
    case Workload::kYcsbB:
      return {.read_percent = 95, .update_percent = 5};
    case Workload::kYcsbC:
      return {.read_percent = 100};
    case Workload::kYcsbD:
      return {.read_percent = 95, .insert_percent = 5};
    case Workload::kYcsbE:
      return {.insert_percent = 5, .scan_percent = 95};
    case Workload::kYcsbF:
      return {.read_percent = 50, .read_modify_write_percent = 50};
    case Workload::kAppend:
      return {.insert_percent = 100};
    case Workload::kTail:
      return {.tail_percent = 100};
    case Workload::kCas:
      return {.conditional_put_percent = 100};
    case Workload::kContended:
      return {.read_modify_write_percent = 100};
    case Workload::kAtomic:
      return {.atomic_percent = 100};
    case Workload::kSale:
      return {.sale_percent = 100};
  }
  return {};
}

}  // namespace ringkv::tools
