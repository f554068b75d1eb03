#include "ports/redis/atomic/key_copy.h"

#include <algorithm>
#include <string_view>

#include "base/requests/partial_read.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "ports/redis/key_operations.h"
#include "storage/typed/apply_update.h"

namespace ringkv {
namespace {

struct KeyBorrower final : ProgramRunner {
  // The failure saves apply_update() the work of encoding the state.
  ProgramEnd run(std::string_view, ProgramKey& key) override {
    status = use(key);
    return {.reply = "-", .has_failed = true};
  }

  std::function<Status(ProgramKey&)> use;
  Status status;
};

}  // namespace

// apply_update() lends a key's decoded state to a program while that runs. So the calls nest, one for each
// key.
Status KeyCopy::open(std::span<KeyCopy> copies, Times times, const std::function<Status()>& use) {
  if (copies.empty()) return use();
  KeyBorrower borrower;
  borrower.use = [&](ProgramKey& state) {
    copies.front().state_ = &state;
    if (!copies.front().restore())
      return too_large(cat("key ", display_key(copies.front().key_),
                           " is too large for this command: ", message_of(OperationFault::kTooLarge)));
    return open(copies.subspan(1), times, use);
  };
  const Result<AppliedUpdate> applied = apply_update({.operations = {{.kind = kProgramOperation}}}, {},
                                                     {.dot = {Actor{NodeId{1}, Boot{1}}, 1},
                                                      .time = 1,
                                                      .now_ms = times.now_ms,
                                                      .bucket_ttl_ms = times.bucket_ttl_ms,
                                                      .programs = &borrower});
  return applied.ok() ? borrower.status : applied.status();
}

OperationResult KeyCopy::apply(const Operation& operation) {
  OperationResult result = state_->apply(operation);
  if (is_read(operation) || result.fault != OperationFault::kNone) return result;
  changes_.emplace_back(operation).get = false;
  change_bytes_ += sizeof(Operation) + operation.value.size();
  for (const ValueEntry& entry : operation.entries)
    change_bytes_ += sizeof(ValueEntry) + entry.name.size() + entry.value.size();
  return result;
}

void KeyCopy::save() {
  saved_ = state_->apply(Operation::read()).value;
  saved_changes_ = changes_.size();
}

bool KeyCopy::restore() {
  changes_.resize(saved_changes_);
  const std::vector<Operation> operations =
      saved_ ? resp_operations_that_store(*std::move(saved_)) : std::vector{Operation::remove()};
  return std::all_of(operations.begin(), operations.end(), [this](const Operation& operation) {
    return state_->apply(operation).fault == OperationFault::kNone;
  });
}

}  // namespace ringkv
