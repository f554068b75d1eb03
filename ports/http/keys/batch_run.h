// Runs the operations of one batch. Operations on the same key run in order. Operations on different keys run
// concurrently.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "base/environment/time_slice.h"
#include "base/time.h"
#include "client/api/calls/key_order.h"
#include "ports/door_budget.h"
#include "ports/http/http_call.h"
#include "ports/http/keys/key_operations.h"

namespace ringkv {

inline constexpr size_t kBatchAnswerBytesMax = size_t{32} << 20;  // for all gets of a batch

class HttpBatchRun : public std::enable_shared_from_this<HttpBatchRun> {
 public:
  using Operation = std::variant<ClientGet, ClientPut>;

  // The timeout is for the whole batch.
  HttpBatchRun(HttpCallPtr call, std::shared_ptr<KeyOperations> keys, const Clock& clock, DoorBudget& budget,
               Turns& turns, std::vector<Operation> operations, Duration timeout);

  // Responds to the call when all operations have their results.
  void run();

 private:
  struct Step {
    Operation operation;
    size_t key = 0;  // the index of the first step with the same key
    bool follows_unknown_write = false;
    std::string result = {};
  };

  bool has_room_for(const Step& step) const;
  void start(size_t index);
  Status admit(size_t key_bytes, const GetResult& got);
  void on_result(size_t index, const HttpResponse& response);
  void respond() const;

  const HttpCallPtr call_;
  const std::shared_ptr<KeyOperations> keys_;
  const Clock& clock_;
  DoorBudget& budget_;
  const Time deadline_;
  TimeSlice slice_;
  std::vector<Step> steps_;
  KeyOrder<size_t> order_;
  std::deque<size_t> ready_;
  size_t under_way_ = 0;
  size_t answer_bytes_ = 0;
  size_t reserved_bytes_ = 0;  // reserved in the budget for finished results until the response is sent
  bool running_ = false;       // A result can come from within start().
};

}  // namespace ringkv
