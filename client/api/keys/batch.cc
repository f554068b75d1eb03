#include "client/api/keys/batch.h"

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <thread>
#include <type_traits>
#include <unordered_map>
#include <utility>

#include "client/api/calls/own_thread.h"
#include "client/api/keys/batch_window.h"
#include "util/answer_queue.h"

namespace ringkv {
namespace {

constexpr std::chrono::milliseconds kOverloadPause{10};

struct BatchRequest {
  size_t bytes = 0;
  // Writes of one key are sent one at a time, so that sending one again can't change their order.
  bool follows_another = false;
  std::optional<size_t> follower = {};
};

template <class T>
struct BatchAnswer {
  size_t index;
  Result<T> result;
};

size_t answer_bytes_of(const Result<PutReceipt>&) { return 0; }

size_t answer_bytes_of(const Result<GetResult>& result) {
  if (!result.ok()) return 0;
  size_t bytes = 0;
  for (const std::string& value : result->values) bytes += value.size();
  return bytes;
}

template <class T>
class BatchRun {
 public:
  using Send = std::function<void(size_t index, Store::Callback<T> done)>;

  BatchRun(std::vector<BatchRequest> requests, std::chrono::milliseconds timeout, Send send)
      : requests_(std::move(requests)),
        timeout_(timeout),
        send_(std::move(send)),
        results_(requests_.size(), unavailable("the request was not sent")) {
    for (size_t i = 0; i < requests_.size(); ++i) {
      if (!requests_[i].follows_another) ready_.push_back(i);
    }
  }

  std::vector<Result<T>> run() && {
    while (!ready_.empty() || !window_.empty()) {
      fill_window();
      bool any_finished = false;
      for (auto& answer : answers_->take(window_.requests()))
        any_finished |= on_answer(answer.index, std::move(answer.result));
      if (!any_finished && window_.empty()) std::this_thread::sleep_for(kOverloadPause);
    }
    return std::move(results_);
  }

 private:
  using Clock = std::chrono::steady_clock;
  using Answers = AnswerQueue<BatchAnswer<T>>;

  void fill_window() {
    while (!ready_.empty() && window_.has_room_for(requests_[ready_.front()].bytes)) {
      const size_t index = ready_.front();
      ready_.pop_front();
      window_.on_sent(requests_[index].bytes);
      send_(index, [answers = answers_, index](Result<T> result) {
        answers->add({index, std::move(result)});
      });
    }
  }

  // Returns false if the request has to be sent again.
  bool on_answer(size_t index, Result<T> result) {
    const BatchRequest& request = requests_[index];
    if (result.status().code() != StatusCode::kOverloaded) {
      last_served_ = Clock::now();
    } else if (std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - last_served_) <
               timeout_) {
      window_.on_overloaded(request.bytes);
      ready_.push_front(index);
      return false;
    }
    window_.on_answered(request.bytes, answer_bytes_of(result));
    if (result.status().code() == StatusCode::kUnknownOutcome) {
      refuse_followers(request);
    } else if (request.follower) {
      ready_.push_front(*request.follower);
    }
    results_[index] = std::move(result);
    return true;
  }

  // A write with an unknown outcome may still be applied, and would then replace a later write of its key.
  void refuse_followers(const BatchRequest& request) {
    for (auto later = request.follower; later; later = requests_[*later].follower)
      results_[*later] = unavailable("not sent, because an earlier write of this key has an unknown outcome");
  }

  const std::vector<BatchRequest> requests_;
  const std::chrono::milliseconds timeout_;
  const Send send_;
  // Shared with the callbacks, which outlive this object if the caller's thread runs out of memory.
  const std::shared_ptr<Answers> answers_ = std::make_shared<Answers>();

  std::vector<Result<T>> results_;
  std::deque<size_t> ready_;
  BatchWindow window_{std::is_same_v<T, PutReceipt> ? BatchWindow::kRequestsMax
                                                    : BatchWindow::kRequestsAtFirst};
  Clock::time_point last_served_ = Clock::now();
};

std::vector<BatchRequest> requests_for(const std::vector<PutEntry>& entries) {
  std::vector<BatchRequest> requests(entries.size());
  std::unordered_map<std::string_view, size_t> last_write_of;
  last_write_of.reserve(entries.size());
  for (size_t i = 0; i < entries.size(); ++i) {
    requests[i].bytes = entries[i].key.size() + entries[i].value.size();
    const auto [last, is_first] = last_write_of.try_emplace(entries[i].key, i);
    if (is_first) continue;
    requests[i].follows_another = true;
    requests[std::exchange(last->second, i)].follower = i;
  }
  return requests;
}

}  // namespace

std::vector<Result<GetResult>> get_batch(Store& store, const std::vector<std::string>& keys,
                                         const GetOptions& options) {
  if (const Status refusal = check_may_wait_for(store); !refusal.ok())
    return std::vector<Result<GetResult>>(keys.size(), refusal);
  std::vector<BatchRequest> requests;
  for (const std::string& key : keys) requests.push_back({.bytes = key.size()});
  const auto send = [&](size_t index, Store::Callback<GetResult> done) {
    store.get(keys[index], options, std::move(done));
  };
  return BatchRun<GetResult>(std::move(requests), options.timeout, send).run();
}

std::vector<Result<PutReceipt>> put_batch(Store& store, const std::vector<PutEntry>& entries,
                                          const PutOptions& options) {
  Status refusal = check_may_wait_for(store);
  if (!options.operation_id.empty()) {
    refusal = invalid_argument(
        "put_many takes no operation_id, because an id belongs to one write: repeat that write with put");
  }
  if (!refusal.ok()) return std::vector<Result<PutReceipt>>(entries.size(), refusal);
  PutOptions entry_options = options;
  const auto send = [&](size_t index, Store::Callback<PutReceipt> done) {
    const PutEntry& entry = entries[index];
    entry_options.context = entry.context ? entry.context : options.context;
    store.put(entry.key, entry.value, entry_options, std::move(done));
  };
  return BatchRun<PutReceipt>(requests_for(entries), options.timeout, send).run();
}

}  // namespace ringkv
