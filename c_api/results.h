// The handles in which the C API returns what it has read or written.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "c_api/errors.h"
#include "ringkv/c.h"
#include "ringkv/store.h"

struct ringkv_entry_t {
  std::string key;
  ringkv::GetResult read;
  std::string cursor = {};  // set by a watch or a scan
};

struct ringkv_receipt_t {
  ringkv::PutReceipt written;
};

struct ringkv_update_result_t {
  struct OfOperation {
    ringkv::OperationFault fault = ringkv::OperationFault::kNone;
    int64_t number = 0;
    std::optional<ringkv_entry_t> entry;
  };

  std::vector<OfOperation> of_operations;
  bool written = false;
  ringkv_receipt_t receipt;
};

struct ringkv_results_t {
  std::vector<std::variant<ringkv_error_t, ringkv_entry_t, ringkv_receipt_t, ringkv_update_result_t>> of_keys;
};

namespace ringkv::c_api {

ringkv_entry_t handle_of_entry(ScanEntry entry);
ringkv_update_result_t handle_of_update(std::string_view key, UpdateResult updated);

}  // namespace ringkv::c_api
