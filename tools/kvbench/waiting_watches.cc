#include "tools/kvbench/waiting_watches.h"

#include <algorithm>
#include <condition_variable>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "tools/kvbench/bench.h"

namespace ringkv::tools {
namespace {

class WaitingWatches {
 public:
  WaitingWatches(Store& store, std::string bucket) : store_(store), bucket_(std::move(bucket)) {}

  ~WaitingWatches() {
    for (const WaitHandle& handle : handles_) handle.cancel();
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return ended_ == handles_.size(); });
  }

  // The watches start in batches, so that the nodes don't get all of them at once.
  Status start(uint32_t count) {
    for (uint32_t first = 0; first < count; first += kBatch) {
      std::vector<std::future<Result<WatchResult>>> states;
      for (uint32_t i = first; i < std::min(count, first + kBatch); ++i) states.push_back(read_cursor(i));
      for (uint32_t i = 0; i < states.size(); ++i) {
        const Result<WatchResult> state = states[i].get();
        if (!state.ok()) return state.status();
        wait_for_change(first + i, state->after);
      }
    }
    return failure();
  }

  Status failure() const {
    const std::lock_guard lock(mutex_);
    return failure_;
  }

 private:
  static constexpr uint32_t kBatch = 128;

  static std::string key_of(uint32_t number) { return "bench:watched:" + std::to_string(number); }

  std::future<Result<WatchResult>> read_cursor(uint32_t number) {
    auto state = std::make_shared<std::promise<Result<WatchResult>>>();
    store_.watch(key_of(number), {.bucket = bucket_},
                 [state](Result<WatchResult> result) { state->set_value(std::move(result)); });
    return state->get_future();
  }

  void wait_for_change(uint32_t number, const std::string& cursor) {
    handles_.push_back(store_.watch(key_of(number), {.bucket = bucket_, .after = cursor, .wait = kWaitMax},
                                    [this](const Result<WatchResult>& result) { on_end(result.status()); }));
  }

  void on_end(const Status& status) {
    const std::lock_guard lock(mutex_);
    if (ended_++ == 0) {
      failure_ =
          Status(status.ok() ? StatusCode::kUnavailable : status.code(),
                 "one of the --watches ended early: " +
                     (status.ok() ? "its key has changed, or its 10 minutes are over" : status.message()));
    }
    changed_.notify_all();
  }

  Store& store_;
  const std::string bucket_;
  std::vector<WaitHandle> handles_;

  mutable std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  size_t ended_ = 0;
  Status failure_;
};

}  // namespace

Result<Measurement> beside_waiting_watches(const BenchSettings& settings,
                                           const std::function<Result<Measurement>()>& measure) {
  if (settings.watches == 0) return measure();
  const Result<std::unique_ptr<Client>> client = connect_for_bench(client_options_of(settings));
  if (!client.ok()) return client.status();
  WaitingWatches watches(**client, settings.bucket);
  if (const Status status = watches.start(settings.watches); !status.ok()) return status;
  Result<Measurement> measurement = measure();
  if (const Status status = watches.failure(); !status.ok()) return status;
  return measurement;
}

}  // namespace ringkv::tools
