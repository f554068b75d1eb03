// kvctl's updates take the same flags as its puts.
#pragma once

#include "ringkv/store.h"

namespace ringkv::tools {

inline UpdateOptions update_options_like(const PutOptions& put) {
  return {.bucket = put.bucket,
          .w = put.w,
          .durability = put.durability,
          .primary = put.primary,
          .operation_id = put.operation_id,
          .timeout = put.timeout,
          .if_revision = put.if_revision,
          .scope = put.scope};
}

}  // namespace ringkv::tools
