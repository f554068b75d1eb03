#include "ports/redis/key_operations.h"

#include <cstddef>
#include <utility>
#include <variant>

#include "base/limits.h"
#include "ports/redis/resp_errors.h"

namespace ringkv {
namespace {

OperationFault fault_of(const OperationResult& result, RespOnKeys::Reads reads) {
  using Reads = RespOnKeys::Reads;
  if (!result.value || reads == Reads::kAnyValue || reads == Reads::kExistence) return result.fault;
  const ValueType wanted = reads == Reads::kString ? ValueType::kString
                           : reads == Reads::kHash ? ValueType::kHash
                                                   : ValueType::kSet;
  return result.value->type == wanted ? result.fault : OperationFault::kWrongType;
}

}  // namespace

Result<std::vector<KeyOperation>> resp_operations_of(RespCall& call, int64_t now_ms) {
  const auto& action = std::get<RespOnKeys>(call.command->action);
  RespArguments& arguments = call.arguments;
  std::vector<KeyOperation> operations;
  operations.reserve(call.command->keys.last < 0 ? arguments.size() - 1 : 1);
  Status mistake;
  call.for_each_key([&](size_t place) {
    if (!mistake.ok()) return;
    Result<Operation> operation = action.operation({arguments, place, now_ms});
    mistake = operation.ok() ? check_key(arguments[place]) : operation.status();
    if (mistake.ok()) mistake = check_value(arguments[place], operation->value.size());
    if (mistake.ok()) operations.push_back({arguments[place], *std::move(operation)});
  });
  if (!mistake.ok()) return mistake;
  return operations;
}

void resp_write_answer(const RespCommand& command, const RespAnswer& answer, RespWriter& out) {
  const auto& action = std::get<RespOnKeys>(command.action);
  for (const OperationResult* result : answer.results) {
    if (const OperationFault fault = fault_of(*result, action.reads); fault != OperationFault::kNone)
      return out.error(resp_error(fault, command.name));
  }
  action.reply(answer, out);
}

std::vector<Operation> resp_operations_that_store(Value value) {
  const Expiry expiry = value.expires_at_ms == 0
                            ? Expiry{Expiry::Kind::kNever}
                            : Expiry{Expiry::Kind::kAt, static_cast<int64_t>(value.expires_at_ms)};
  if (value.type == ValueType::kString) return {Operation::set(std::move(value.bytes), expiry)};
  return {Operation::remove(),
          {.kind = value.type == ValueType::kHash ? Operation::Kind::kHashSet : Operation::Kind::kSetAdd,
           .entries = std::move(value.entries)},
          {.kind = Operation::Kind::kExpire, .expiry = expiry}};
}

}  // namespace ringkv
