// An in-memory copy of a key of a consistent bucket. The copy records the operations that may have changed
// it. These operations have the same effect on the real key, provided that the key still has the revision
// that was copied.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "base/requests/key_program.h"
#include "ringkv/status.h"
#include "ringkv/update.h"

namespace ringkv {

class KeyCopy final : public ProgramKey {
 public:
  struct Times {
    uint64_t now_ms = 0;
    uint64_t bucket_ttl_ms = 0;
  };

  KeyCopy() = default;
  KeyCopy(std::string_view key, std::optional<Value> value) : key_(key), saved_(std::move(value)) {}

  // Opens the copies and calls `use`. The copies accept operations only during that call.
  static Status open(std::span<KeyCopy> copies, Times times, const std::function<Status()>& use);

  OperationResult apply(const Operation& operation) override;
  uint64_t now_ms() const override { return state_->now_ms(); }
  bool is_in_consistent_bucket() const override { return true; }

  void save();
  // Undoes the operations since save(). Returns false if the value is past the limits of its type.
  bool restore();

  size_t change_bytes() const { return change_bytes_; }  // includes the changes that were undone
  std::vector<Operation> take_changes() { return std::move(changes_); }

 private:
  std::string_view key_;
  ProgramKey* state_ = nullptr;
  std::vector<Operation> changes_;
  size_t change_bytes_ = 0;
  std::optional<Value> saved_;
  size_t saved_changes_ = 0;
};

}  // namespace ringkv
