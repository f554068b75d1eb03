#include "ports/http/keys/batch_run.h"

#include <optional>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "base/text.h"
#include "client/api/json/json_writer.h"

namespace ringkv {
namespace {

// Many writes at once share a sync. Gets are fewer, because each answer may be large.
constexpr size_t kBatchWritesUnderWayMax = 128;
constexpr size_t kBatchGetsUnderWayMax = 16;

Status answer_too_large() {
  return too_large(cat("the gets of a batch may return at most ", human_bytes(kBatchAnswerBytesMax),
                       ": ask for this key again"));
}

// Covers the fixed text around the parts of a result, so that a large string never has to grow.
constexpr size_t kBatchFramingBytes = 32;

std::string batch_result_json(const HttpResponse& response) {
  JsonWriter out;
  out.reserve(response.body.size() + kBatchFramingBytes);
  out.begin_object();
  out.field("status").number(response.status);
  for (const HttpHeader& header : response.headers) {
    if (response.status == 404 && header.name == "Ringkv-Context") out.field("context").text(header.value);
    if (response.status == 404 && header.name == "ETag") out.field("revision").number(0);
  }
  out.fields_of(response.body);
  out.end_object();
  return out.take();
}

}  // namespace

HttpBatchRun::HttpBatchRun(HttpCallPtr call, std::shared_ptr<KeyOperations> keys, const Clock& clock,
                           DoorBudget& budget, Turns& turns, std::vector<Operation> operations,
                           Duration timeout)
    : call_(std::move(call)),
      keys_(std::move(keys)),
      clock_(clock),
      budget_(budget),
      deadline_(call_->arrived_at + timeout),
      slice_(turns) {
  for (Operation& operation : operations) steps_.push_back({.operation = std::move(operation)});
  std::unordered_map<std::string_view, size_t> first_step_of;
  for (size_t i = 0; i < steps_.size(); ++i) {
    const auto key =
        std::visit([](const auto& request) { return std::string_view(request.key); }, steps_[i].operation);
    steps_[i].key = first_step_of.try_emplace(key, i).first->second;
    if (order_.enter(steps_[i].key, i)) ready_.push_back(i);
  }
}

void HttpBatchRun::run() {
  if (std::exchange(running_, true)) return;
  while (!ready_.empty() && has_room_for(steps_[ready_.front()])) {
    if (slice_.must_yield([self = shared_from_this()] { self->run(); })) break;
    const size_t index = ready_.front();
    ready_.pop_front();
    start(index);
  }
  running_ = false;
  if (under_way_ == 0 && ready_.empty()) respond();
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
    return KeyOperations::get(*call_, std::move(*get), left, KeyOperations::Format::kJson, Preconditions(),
                              done, admit_result);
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
  size_t bytes = 2 * key_bytes + got.context.bytes().size() + answer_bytes_of(got.values, got.entries);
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
  step.result = batch_result_json(response);
  if (const std::optional<uint64_t> next = order_.leave(step.key)) {
    steps_[*next].follows_unknown_write = step.follows_unknown_write || response.status == 504;
    ready_.push_back(*next);
  }
  --under_way_;
  run();
}

void HttpBatchRun::respond() const {
  budget_.release_upload(reserved_bytes_);
  size_t bytes = kBatchFramingBytes;
  for (const Step& step : steps_) bytes += step.result.size() + 1;
  JsonWriter out;
  out.reserve(bytes);
  out.begin_object();
  out.field("results").begin_array();
  for (const Step& step : steps_) out.document(step.result);
  out.end_array();
  out.end_object();
  call_->respond({.body = out.take()});
}

}  // namespace ringkv
