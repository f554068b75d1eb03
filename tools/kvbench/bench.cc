#include "tools/kvbench/bench.h"

#include <sys/prctl.h>

#include <algorithm>
#include <iostream>
#include <random>
#include <thread>

#include "tools/kvbench/waiting_watches.h"

namespace ringkv::tools {
namespace {

using Clock = LoadGenerator::Clock;

// Each client has a thread of its own: a few with many connections each leave the cores to the node.
constexpr uint32_t kClientsMax = 2;
constexpr std::chrono::milliseconds kTick{50};
// At a high rate, the pacing thread sends several requests each time it wakes.
constexpr std::chrono::microseconds kBetweenTurnsMin{100};
// No run can sell this many.
constexpr const char* kFirstStock = "1000000000000";

uint32_t clients_for(const BenchSettings& settings) {
  // A Client sends its writes of one key one at a time, so contenders can't share one.
  if (settings.blocking || settings.workload == Workload::kContended) return settings.connections;
  return std::min(settings.connections, kClientsMax);
}

// Blocking calls would take too long for this, so it uses pipelined clients of its own.
Status load_for_blocking_calls(BenchSettings settings) {
  const BenchSettings defaults;
  settings.blocking = false;
  settings.connections = defaults.connections;
  settings.depth = defaults.depth;
  Bench bench(settings);
  if (const Status status = bench.connect(); !status.ok()) return status;
  return bench.load();
}

// Sends a put with a false condition. Revisions are times, so no key has the revision 1.
Status check_conditions(Client& client, const BenchSettings& settings) {
  const Status status =
      client.put(KeyNames(settings.groups).name_of(0), "", {.bucket = settings.bucket, .if_revision = 1})
          .status();
  if (status.code() == StatusCode::kConditionFailed) return {};
  if (status.code() != StatusCode::kInvalidArgument) return status;
  return invalid_argument("conditional writes need a consistent bucket: " + status.message());
}

}  // namespace

Result<std::unique_ptr<Client>> connect_for_bench(const ClientOptions& options) {
  Result<std::unique_ptr<Client>> client = Client::connect(options);
  if (client.ok() || client.status().code() != StatusCode::kUnavailable) return client;
  return Status(
      client.status().code(),
      client.status().message() + "; start nodes with tools/cluster up, or give their addresses with --node");
}

Status Bench::connect() {
  const uint32_t clients = clients_for(settings_);
  for (uint32_t i = 0; i < clients; ++i) {
    ClientOptions options = client_options_of(settings_);
    options.connections = settings_.connections / clients + (i < settings_.connections % clients ? 1 : 0);
    options.pipeline_depth = settings_.depth;
    const uint32_t requests = options.connections * settings_.depth;
    options.requests_max = std::max(options.requests_max, requests);
    Result<std::unique_ptr<Client>> client = connect_for_bench(options);
    if (!client.ok()) return client.status();
    clients_.push_back(*std::move(client));
    // Other keys in each run: those of the run before are in the nodes' caches.
    generators_.push_back(std::make_unique<LoadGenerator>(*clients_.back(), keys_, settings_, requests,
                                                          std::random_device()()));
  }
  return {};
}

Status Bench::check_bucket() {
  if (settings_.bucket.empty() && !settings_.scope) return {};
  Client& client = *clients_.front();
  if (needs_consistent_bucket(settings_.workload)) return check_conditions(client, settings_);
  const KeyNames names(settings_.groups);
  if (!needs_ordered_bucket(settings_.workload)) {
    const Status status =
        client.get(names.name_of(0), {.bucket = settings_.bucket, .scope = settings_.scope}).status();
    // A token may be allowed to write and not to read.
    return status.code() == StatusCode::kForbidden ? Status() : status;
  }
  const Status status = client
                            .scan({.bucket = settings_.bucket,
                                   .prefix = names.prefix_of(0),
                                   .limit = 1,
                                   .reverse = true,
                                   .scope = settings_.scope})
                            .status();
  if (status.code() != StatusCode::kInvalidArgument) return status;
  return invalid_argument("the workload " + name_of(settings_.workload) +
                          " needs an ordered bucket with the separator '/': " + status.message());
}

Status Bench::load() {
  if (settings_.workload == Workload::kSale)
    return clients_.front()->put(kStockKey, kFirstStock, put_options_of(settings_)).status();
  if (settings_.blocking) return load_for_blocking_calls(settings_);
  std::vector<Status> statuses(generators_.size());
  std::vector<std::thread> threads;
  for (size_t i = 0; i < generators_.size(); ++i) {
    const KeyRange part{.first = settings_.keys * i / generators_.size(),
                        .end = settings_.keys * (i + 1) / generators_.size()};
    threads.emplace_back([this, &statuses, i, part] { statuses[i] = generators_[i]->load(part); });
  }
  for (std::thread& thread : threads) thread.join();
  for (const Status& status : statuses) {
    if (!status.ok()) return status;
  }
  return {};
}

Measurement Bench::measure(bool by_second) {
  const Clock::time_point start = Clock::now();
  const LoadGenerator::Window window{.from = start + settings_.warm_up,
                                     .until = start + settings_.warm_up + settings_.duration};
  for (size_t i = 0; i < generators_.size(); ++i) generators_[i]->start(window, pace_of(i, start), by_second);
  std::vector<std::thread> callers;
  if (settings_.blocking) {
    for (auto& generator : generators_)
      callers.emplace_back(&LoadGenerator::call_until_stopped, generator.get());
  }
  run_until(window.until, by_second);
  for (std::thread& caller : callers) caller.join();
  Measurement measurement;
  measurement.seconds = std::chrono::duration<double>(settings_.duration).count();
  std::vector<uint64_t> successes;
  for (auto& generator : generators_) {
    generator->stop();
    measurement.tally.add(generator->tally());
    for (const uint64_t count : generator->successes_by_client()) successes.push_back(count);
  }
  if (shares_one_key(settings_.workload) && !successes.empty()) {
    const auto [fewest, most] = std::minmax_element(successes.begin(), successes.end());
    measurement.successes = Successes{.clients = successes.size(), .fewest = *fewest, .most = *most};
  }
  return measurement;
}

std::optional<Pace> Bench::pace_of(size_t generator, Clock::time_point start) const {
  if (!settings_.rate_per_second) return std::nullopt;
  return Pace(*settings_.rate_per_second, start, static_cast<uint32_t>(generators_.size()),
              static_cast<uint32_t>(generator));
}

void Bench::run_until(Clock::time_point end, bool by_second) {
  Clock::time_point next_second = Clock::now() + std::chrono::seconds(1);
  // Linux ends a sleep up to 50 µs late by default. At a fixed rate, that would count in every latency.
  ::prctl(PR_SET_TIMERSLACK, 1UL);
  Clock::time_point last_turn = Clock::now();
  while (Clock::now() < end) {
    std::this_thread::sleep_until(std::min(std::max(next_turn(), last_turn + kBetweenTurnsMin), end));
    last_turn = Clock::now();
    for (auto& generator : generators_) generator->top_up();
    if (!by_second || Clock::now() < next_second) continue;
    next_second += std::chrono::seconds(1);
    show_second();
  }
}

Clock::time_point Bench::next_turn() const {
  Clock::time_point turn = Clock::now() + kTick;
  for (const auto& generator : generators_) {
    if (const auto due = generator->next_due()) turn = std::min(turn, *due);
  }
  return turn;
}

void Bench::show_second() {
  Tally tally;
  for (auto& generator : generators_) tally.add(generator->take_second());
  std::cerr << second_text(++seconds_shown_, tally, settings_.warm_up) << '\n';
}

Result<Measurement> run_bench(const BenchSettings& settings, bool by_second) {
  Bench bench(settings);
  if (const Status status = bench.connect(); !status.ok()) return status;
  if (const Status status = bench.check_bucket(); !status.ok()) return status;
  if (settings.load && reads(mix_of(settings.workload))) {
    std::cerr << "kvbench: storing " << settings.keys << (settings.keys == 1 ? " key" : " keys")
              << " first\n";
    if (const Status status = bench.load(); !status.ok()) return status;
  }
  return beside_waiting_watches(settings, [&] { return bench.measure(by_second); });
}

}  // namespace ringkv::tools
