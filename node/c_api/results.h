// The handles in which the C API returns what it has read or written.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "node/c_api/errors.h"
#include "ringkv/c.h"
#include "ringkv/store.h"

struct ringkv_entry_t {
  std::string key;
  ringkv::GetResult read;
  std::string cursor = {};  // of a watch
};

struct ringkv_receipt_t {
  ringkv::PutReceipt written;
};

struct ringkv_results_t {
  std::vector<std::variant<ringkv_error_t, ringkv_entry_t, ringkv_receipt_t>> of_keys;
};
