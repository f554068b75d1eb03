#include "tools/kvbench/mirror_bench.h"

#include <atomic>
#include <condition_variable>
#include <iostream>
#include <map>
#include <mutex>
#include <random>
#include <thread>

#include "ringkv/mirror.h"
#include "tools/kvbench/bench.h"
#include "tools/kvbench/group_watchers.h"

namespace ringkv::tools {
namespace {

// Times reads of the same random keys in a mirror and in a std::map.
class ReadComparison {
 public:
  explicit ReadComparison(const BenchSettings& settings) : keys_(settings.keys) {
    for (uint64_t key = 0; key < keys_; ++key) map_[KeyNames(1).name_of(key)].resize(settings.value_bytes);
  }

  void sample(const Mirror& mirror) {
    std::vector<std::string> keys(kReads);
    for (std::string& key : keys) key = KeyNames(1).name_of(random_() % keys_);
    map_ns_.add(nanoseconds_of(keys, [&](const std::string& key) { return map_.contains(key); }));
    mirror_ns_.add(nanoseconds_of(keys, [&](const std::string& key) { return mirror.get(key) != nullptr; }));
  }

  void add_to(Measurement& measurement) const {
    measurement.reads = {mirror_ns_.quantile_us(0.5), map_ns_.quantile_us(0.5)};
    measurement.tally.misses += misses_;
  }

 private:
  static constexpr uint64_t kReads = 10'000;

  template <class Read>
  uint64_t nanoseconds_of(const std::vector<std::string>& keys, const Read& finds) {
    const auto start = LoadGenerator::Clock::now();
    for (const std::string& key : keys) misses_ += finds(key) ? 0 : 1;
    return microseconds(LoadGenerator::Clock::now() - start) * 1000 / kReads;
  }

  const uint64_t keys_;
  std::map<std::string, std::string> map_;
  std::mt19937_64 random_{std::random_device()()};
  LatencyHistogram mirror_ns_;
  LatencyHistogram map_ns_;
  uint64_t misses_ = 0;
};

class MirrorBench {
 public:
  MirrorBench(Store& writer, Mirror& mirror, const BenchSettings& settings)
      : writer_(writer), mirror_(mirror), settings_(settings), reads_(settings) {}

  Measurement measure() {
    std::thread listener([this] {
      while (!is_over_) listen();
    });
    std::thread reader([this] {
      do {
        std::this_thread::sleep_for(kPause);
        reads_.sample(mirror_);
      } while (!is_over_);
    });
    write_for(settings_.warm_up);
    std::cerr << "kvbench: measuring\n";
    Measurement measurement{write_for(settings_.duration),
                            std::chrono::duration<double>(settings_.duration).count()};
    is_over_ = true;
    listener.join();
    reader.join();
    reads_.add_to(measurement);
    return measurement;
  }

 private:
  using Clock = LoadGenerator::Clock;
  static constexpr std::chrono::milliseconds kPause{200};
  static constexpr std::chrono::seconds kArrivalTimeMax{15};  // A lost notice delays a change by 10 s.

  Tally write_for(std::chrono::milliseconds duration) {
    const auto gap = std::chrono::duration_cast<Clock::duration>(
        std::chrono::duration<double>(1 / *settings_.rate_per_second));
    const auto start = Clock::now();
    for (auto due = start; due < start + duration; due += gap) {
      std::this_thread::sleep_until(due);
      put(KeyNames(1).name_of(next_key_++ % settings_.keys), due);
    }
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return open_puts_ == 0; });
    changed_.wait_for(lock, kArrivalTimeMax, [this] { return unheard_.empty(); });
    tally_.misses += std::exchange(unheard_, {}).size();
    return std::exchange(tally_, {});
  }

  void put(const std::string& key, Clock::time_point due) {
    {
      const std::lock_guard lock(mutex_);
      // The mirror could report two puts of one key as one change.
      if (!unheard_.emplace(key, due).second) {
        ++tally_.unsent;
        return;
      }
      ++open_puts_;
    }
    writer_.put(key, random_bytes(random_, settings_.value_bytes), put_options_of(settings_),
                [this, key](const Result<PutReceipt>& receipt) {
                  const std::lock_guard lock(mutex_);
                  if (!receipt.ok() && unheard_.erase(key) > 0)
                    tally_.count(receipt.status(), 0, false, true);
                  --open_puts_;
                  changed_.notify_all();
                });
  }

  void listen() {
    const Result<Mirror::Keys> keys = mirror_.changes(kPause);
    if (!keys.ok()) return;
    const std::lock_guard lock(mutex_);
    for (const std::string& key : *keys) {
      if (const auto due = unheard_.extract(key))
        tally_.count({}, microseconds(Clock::now() - due.mapped()), false, true);
    }
    changed_.notify_all();
  }

  Store& writer_;
  Mirror& mirror_;
  const BenchSettings& settings_;
  ReadComparison reads_;
  std::mt19937_64 random_{std::random_device()()};
  uint64_t next_key_ = 0;
  std::atomic<bool> is_over_ = false;

  std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  std::map<std::string, Clock::time_point> unheard_;
  size_t open_puts_ = 0;
  Tally tally_;
};

Status store_mirrored_keys(const BenchSettings& settings) {
  Bench bench(settings);
  Status status = bench.connect();
  if (status.ok()) status = bench.check_bucket();
  return status.ok() && settings.load ? bench.load() : status;
}

}  // namespace

Result<Measurement> run_mirror_bench(const BenchSettings& settings) {
  if (const Status status = store_mirrored_keys(settings); !status.ok()) return status;
  const Result<std::unique_ptr<Client>> writer = connect_for_bench(client_options_of(settings));
  if (!writer.ok()) return writer.status();
  const Result<std::unique_ptr<Client>> reader = connect_for_bench(client_options_of(settings));
  if (!reader.ok()) return reader.status();
  const std::string prefix = KeyNames(1).prefix_of(0);
  Result<Mirror> mirror = (*reader)->mirror({.bucket = settings.bucket, .prefix = prefix});
  if (!mirror.ok()) return mirror.status();
  GroupWatchers watchers;
  if (const Status status = watchers.start(settings, prefix); !status.ok()) return status;
  Measurement measurement = MirrorBench(**writer, *mirror, settings).measure();
  if (const Status status = watchers.failure(); !status.ok()) return status;
  return measurement;
}

}  // namespace ringkv::tools
