#include "tools/kvbench/watch_bench.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <memory>
#include <random>
#include <string>
#include <thread>
#include <utility>

#include "tools/kvbench/bench.h"
#include "tools/kvbench/waiting_watches.h"

namespace ringkv::tools {
namespace {

// Receives the result of one call. It takes the time in the callback, before the waiting thread is woken.
template <class T>
class TimedAnswer {
 public:
  struct Arrival {
    Result<T> result;
    LoadGenerator::Clock::time_point time;
  };

  Store::Callback<T> callback() const {
    return [promise = promise_](Result<T> result) {
      promise->set_value({std::move(result), LoadGenerator::Clock::now()});
    };
  }
  Arrival wait() { return future_.get(); }

 private:
  std::shared_ptr<std::promise<Arrival>> promise_ = std::make_shared<std::promise<Arrival>>();
  std::future<Arrival> future_ = promise_->get_future();
};

class WatchBench {
 public:
  WatchBench(Store& writer, Store& watcher, const BenchSettings& settings)
      : writer_(writer), watcher_(watcher), settings_(settings), choice_(settings.distribution) {}

  Measurement measure() {
    run_for(settings_.warm_up);
    return run_for(settings_.duration);
  }

 private:
  // A client can't see when its watch begins to wait at the node. This is ample time for that on a LAN.
  static constexpr std::chrono::milliseconds kPauseBeforePut{3};

  Measurement run_for(std::chrono::milliseconds duration) {
    Measurement measurement{.tally = {}, .seconds = std::chrono::duration<double>(duration).count()};
    const auto end = LoadGenerator::Clock::now() + duration;
    while (LoadGenerator::Clock::now() < end) {
      const Status status = measure_one(measurement);
      if (status.ok()) continue;
      measurement.tally.count(status, 0, false, true);
      std::this_thread::sleep_for(kPauseBeforePut);
    }
    return measurement;
  }

  Status measure_one(Measurement& measurement) {
    const std::string key = KeyNames(settings_.groups).name_of(choice_.choose(settings_.keys, random_));
    const Result<WatchResult> before = watcher_.watch(key, {.bucket = settings_.bucket});
    if (!before.ok()) return before.status();
    TimedAnswer<WatchResult> watch;
    const WaitHandle handle =
        watcher_.watch(key, {.bucket = settings_.bucket, .after = before->after}, watch.callback());
    const std::string value = random_bytes(random_, settings_.value_bytes);
    PutOptions options = put_options_of(settings_);
    options.context = before->state.context;
    std::this_thread::sleep_for(kPauseBeforePut);

    TimedAnswer<PutReceipt> put;
    const auto start = LoadGenerator::Clock::now();
    writer_.put(key, value, options, put.callback());
    const auto written = put.wait();
    if (!written.result.ok()) handle.cancel();
    const auto heard = watch.wait();
    if (!written.result.ok()) return written.result.status();
    if (!heard.result.ok()) return heard.result.status();

    const auto& values = heard.result->state.values;
    const bool missed = !std::ranges::contains(values, value);
    measurement.tally.count({}, microseconds(std::max(heard.time, start) - start), missed, true);
    measurement.put_latency_us.add(microseconds(written.time - start));
    return {};
  }

  Store& writer_;
  Store& watcher_;
  const BenchSettings& settings_;
  std::mt19937_64 random_{std::random_device()()};
  KeyChoice choice_;
};

}  // namespace

Result<Measurement> run_watch_bench(const BenchSettings& settings) {
  const ClientOptions options = client_options_of(settings);
  const Result<std::unique_ptr<Client>> writer = connect_for_bench(options);
  if (!writer.ok()) return writer.status();
  const Result<std::unique_ptr<Client>> watcher = connect_for_bench(options);
  if (!watcher.ok()) return watcher.status();
  const Result<WatchResult> trial =
      (*watcher)->watch(KeyNames(settings.groups).name_of(0), {.bucket = settings.bucket});
  if (!trial.ok()) return trial.status();
  return beside_waiting_watches(settings,
                                [&] { return WatchBench(**writer, **watcher, settings).measure(); });
}

}  // namespace ringkv::tools
