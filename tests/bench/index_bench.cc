// Loads and reads a bucket of JSON values, for `tools/demo indexes`. Each step prints one figure.
// The values have the fields `status` and `created`, and the pages are those of the index `by-age`.
#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <mutex>
#include <random>
#include <string>
#include <vector>

#include "base/text.h"
#include "ringkv/client.h"

namespace ringkv {
namespace {

using BenchClock = std::chrono::steady_clock;

constexpr int kPutsInFlight = 48;
constexpr uint64_t kStatuses = 5;
constexpr uint64_t kTimes = 1'000'000'000;
constexpr uint64_t kWaitingJobs = 1000;

void require(const Status& status) {
  if (status.ok()) return;
  std::fprintf(stderr, "index_bench: %s\n", status.to_string().c_str());
  std::_Exit(1);
}

class IndexBench {
 public:
  IndexBench(Client& client, std::string bucket, size_t value_bytes)
      : client_(client), bucket_(std::move(bucket)), value_bytes_(value_bytes) {}

  // Stores every key once. Returns the puts a second.
  double load(uint64_t keys) {
    return put_all(keys, [this](uint64_t number) { return random_issue(number); });
  }

  // Gives random keys other fields, so that each put replaces an entry of every index.
  double overwrite(uint64_t keys, uint64_t puts) {
    return put_all(puts, [this, keys](uint64_t) { return random_issue(random_() % keys); });
  }

  // Each job replaces the one at the head of the queue, and a worker polls the head meanwhile.
  double run_jobs(uint64_t jobs) {
    return put_all(jobs, [this](uint64_t number) {
      if (number % kWaitingJobs == 0) read_page("0", "");
      return issue(number % kWaitingJobs, 0, number);
    });
  }

  // These three return the median in microseconds.
  double time_get(uint64_t keys) {
    return median_of(
        [&] { require(client_.get(cat("issue:", random_() % keys), {.bucket = bucket_}).status()); });
  }
  double time_page() {
    return median_of([this] { read_full_page(cat(random_() % kStatuses), cat(random_() % (kTimes / 2))); });
  }
  double time_head() {
    return median_of([this] { read_full_page("0", ""); });
  }

 private:
  PutEntry random_issue(uint64_t number) { return issue(number, random_() % kStatuses, random_() % kTimes); }

  PutEntry issue(uint64_t number, uint64_t status, uint64_t created) {
    std::string value = cat(R"({"status":")", status, R"(","owner":"user)", random_() % 1000,
                            R"(","created":)", created, R"(,"title":")");
    while (value.size() + 2 < value_bytes_) value += static_cast<char>('a' + random_() % 26);
    return {cat("issue:", number), value + "\"}"};
  }

  void await_answers(int in_flight_max, int then_sent) {
    std::unique_lock lock(mutex_);
    answered_.wait(lock, [&] { return in_flight_ <= in_flight_max; });
    in_flight_ += then_sent;
  }

  double put_all(uint64_t count, const std::function<PutEntry(uint64_t)>& make) {
    const BenchClock::time_point began = BenchClock::now();
    for (uint64_t number = 0; number < count; ++number) {
      const PutEntry entry = make(number);
      await_answers(kPutsInFlight - 1, 1);
      client_.put(entry.key, entry.value, {.bucket = bucket_, .timeout = std::chrono::seconds(30)},
                  [this](const Result<PutReceipt>& put) {
                    require(put.status());
                    const std::lock_guard lock(mutex_);
                    --in_flight_;
                    answered_.notify_one();
                  });
    }
    await_answers(0, 0);
    return static_cast<double>(count) / std::chrono::duration<double>(BenchClock::now() - began).count();
  }

  size_t read_page(const std::string& status, const std::string& from) {
    const Result<ScanPage> page = client_.scan(
        {.bucket = bucket_, .limit = 20, .values = true, .from = from, .index = {"by-age", {status}}});
    require(page.status());
    return page->entries.size();
  }

  void read_full_page(const std::string& status, const std::string& from) {
    if (read_page(status, from) != 20) require(not_found("a page has fewer than 20 rows"));
  }

  static double median_of(const std::function<void()>& call) {
    std::vector<double> times(2001);
    for (double& time : times) {
      const BenchClock::time_point began = BenchClock::now();
      call();
      time = std::chrono::duration<double, std::micro>(BenchClock::now() - began).count();
    }
    std::sort(times.begin(), times.end());
    return times[times.size() / 2];
  }

  Client& client_;
  const std::string bucket_;
  const size_t value_bytes_;
  std::mt19937_64 random_{std::random_device()()};
  std::mutex mutex_;
  std::condition_variable answered_;
  int in_flight_ = 0;
};

Result<double> run_step(IndexBench& bench, const std::string& step, uint64_t count) {
  constexpr uint64_t kOverwrites = 50'000;
  if (step == "load") return bench.load(count);
  if (step == "overwrite") return bench.overwrite(count, kOverwrites);
  if (step == "jobs") return bench.run_jobs(count);
  if (step == "get") return bench.time_get(count);
  if (step == "page") return bench.time_page();
  if (step == "head") return bench.time_head();
  return invalid_argument("the steps are load, overwrite, jobs, get, page and head");
}

}  // namespace
}  // namespace ringkv

int main(int count, char** arguments) {
  using namespace ringkv;
  if (count < 5 || std::strtoull(arguments[4], nullptr, 10) == 0)
    require(invalid_argument("usage: index_bench HOST:PORT BUCKET STEP KEYS [VALUE_BYTES]"));
  const auto client = Client::connect({.nodes = {arguments[1]}});
  require(client.status());
  IndexBench bench(**client, arguments[2], count > 5 ? std::strtoull(arguments[5], nullptr, 10) : 200);
  const Result<double> figure = run_step(bench, arguments[3], std::strtoull(arguments[4], nullptr, 10));
  require(figure.status());
  std::printf("%.0f\n", *figure);
}
