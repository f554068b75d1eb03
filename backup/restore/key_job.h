// A KeyJob holds one key of a restore, and the action that the restore takes on it.
#pragma once

#include <cstdint>

#include "backup/restore/selection.h"

namespace ringkv::backup {

enum class RestoreAction : uint8_t {
  kWrite,
  kWriteIfAbsent,
  // The same, but a get must find the key, because a get repairs a key that an interrupted restore has left
  // on too few owners. If it finds nothing, the action becomes kWriteIfPartial.
  kWriteUnlessConfirmed,
  kWriteIfDifferent,
  kWriteIfPartial,  // Writes unless the cluster has a value in the key that the backup lacks.
  kDelete,
};

struct KeyJob {
  RestoreAction action = RestoreAction::kWrite;
  SelectedKey key;
  uint64_t bytes = 0;           // its payload_bytes()
  bool is_paid = false;         // The limit on the rate has counted it.
  bool may_be_applied = false;  // by any try
};

}  // namespace ringkv::backup
