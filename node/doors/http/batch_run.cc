#include "node/doors/http/batch_run.h"

#include <map>
#include <string_view>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

// Many writes at once share a sync. Gets are fewer, because each answer may be large.
constexpr size_t kBatchWritesUnderWayMax = 128;
constexpr size_t kBatchGetsUnderWayMax = 16;

Status answer_too_large() {
  return too_large(cat("the gets of a batch may return at most ", human_bytes(kBatchAnswerBytesMax),
                       ": ask for this key again"));
}

}  // namespace

HttpBatchRun::HttpBatchRun(HttpCallPtr call, std::shared_ptr<KeyOperations> keys, const Clock& clock,
                           DoorBudget& budget, std::vector<Operation> operations, Duration timeout)
    : call_(std::move(call)),
      keys_(std::move(keys)),
      clock_(clock),
      budget_(budget),
      deadline_(call_->arrived_at + timeout) {
  for (Operation& operation : operations) steps_.push_back({.operation = std::move(operation)});
  std::map<std::string_view, size_t> last_step_of;
  for (size_t i = 0; i < steps_.size(); ++i) {
    const auto key =
        std::visit([](const auto& request) { return std::string_view(request.key); }, steps_[i].operation);
    const auto [last, is_first] = last_step_of.try_emplace(key, i);
    if (is_first) {
      ready_.push_back(i);
    } else {
      steps_[std::exchange(last->second, i)].follower = i;
    }
  }
}

void HttpBatchRun::run() {
  if (std::exchange(running_, true)) return;
  while (!ready_.empty() && has_room_for(steps_[ready_.front()])) {
    const size_t index = ready_.front();
    ready_.pop_front();
    start(index);
  }
  running_ = false;
  if (under_way_ == 0) respond();
}

bool HttpBatchRun::has_room_for(const Step& step) const {
  return under_way_ < (std::holds_alternative<ClientGet>(step.operation) ? kBatchGetsUnderWayMax
                                                                         : kBatchWritesUnderWayMax);
}

void HttpBatchRun::start(size_t index) {
  ++under_way_;
  Step& step = steps_[index];
  const auto done = [self = shared_from_this(), index](const HttpResponse& response) {
    self->on_result(index, response);
  };
  const Duration left = deadline_ - clock_.now();
  if (left <= Duration())
    return done(error_response(unavailable("not started, because the batch has timed out")));
  if (auto* get = std::get_if<ClientGet>(&step.operation)) {
    if (answer_bytes_ > kBatchAnswerBytesMax) return done(error_response(answer_too_large()));
    // `done` keeps this object alive.
    const auto admit_result = [this, key_bytes = get->key.size()](const GetResult& got) {
      return admit(key_bytes, got);
    };
    return KeyOperations::get(*call_, std::move(*get), left, KeyOperations::Format::kJson, done,
                              admit_result);
  }
  // The earlier write may still be applied, and would then replace this one.
  if (step.follows_unknown_write)
    return done(error_response(
        unavailable("not started, because an earlier write of this key has an unknown outcome")));
  keys_->write(*call_, std::get<ClientPut>(std::move(step.operation)), deadline_ - call_->arrived_at, done);
}

// Counts a get's result as base64. The document has the key twice.
Status HttpBatchRun::admit(size_t key_bytes, const GetResult& got) {
  if (!got.found()) return {};
  size_t bytes = 2 * key_bytes + got.context.bytes().size();
  for (const std::string& value : got.values) bytes += value.size();
  // Each entry also has quotes, separators and padding.
  for (const ValueEntry& entry : got.entries) bytes += entry.name.size() + entry.value.size() + 8;
  bytes += bytes / 3;
  if (answer_bytes_ + bytes > kBatchAnswerBytesMax) {
    answer_bytes_ += bytes;  // The remaining gets are not even started.
    return answer_too_large();
  }
  if (answer_bytes_ + bytes > DoorBudget::kSmallBytesMax) {
    if (!budget_.reserve_upload(bytes))
      return overloaded(cat(human_bytes(budget_.upload_bytes()),
                            " of unfinished requests are buffered: ask for this key again"));
    reserved_bytes_ += bytes;
  }
  answer_bytes_ += bytes;
  return {};
}

void HttpBatchRun::on_result(size_t index, const HttpResponse& response) {
  Step& step = steps_[index];
  // Each body is a JSON object with fields. The status goes in front of them.
  step.result = R"({"status":)" + std::to_string(response.status) + ',';
  if (response.status == 404) {
    for (const HttpHeader& header : response.headers) {
      if (header.name == "Ringkv-Context") step.result += R"("context":")" + header.value + R"(",)";
    }
  }
  step.result.append(response.body, 1);
  if (step.follower) {
    steps_[*step.follower].follows_unknown_write = step.follows_unknown_write || response.status == 504;
    ready_.push_back(*step.follower);
  }
  --under_way_;
  run();
}

void HttpBatchRun::respond() const {
  budget_.release_upload(reserved_bytes_);
  HttpResponse response{.body = R"({"results":[)"};
  for (const Step& step : steps_) {
    if (&step != &steps_.front()) response.body += ',';
    response.body += step.result;
  }
  response.body += "]}";
  call_->respond(response);
}

}  // namespace ringkv
