// kvbench: how many requests a second, and how long each takes.
#include <unistd.h>

#include <iostream>

#include "ringkv/client.h"
#include "tools/common/replica_count.h"
#include "tools/kvbench/bench.h"
#include "tools/kvbench/compare/comparison.h"
#include "tools/kvbench/mirror_bench.h"
#include "tools/kvbench/report.h"
#include "tools/kvbench/settings.h"
#include "tools/kvbench/socket_bench.h"
#include "tools/kvbench/watch_bench.h"

namespace ringkv::tools {
namespace {

constexpr int kFailed = 3;

// Replaces "all" and "quorum" in --r and --w with this cluster's numbers.
Status resolve_replica_counts(BenchSettings& settings) {
  if (settings.r <= kReplicaCountMax && settings.w <= kReplicaCountMax) return {};
  ClientOptions options = client_options_of(settings);
  options.route = !settings.site.empty();  // The given nodes may be in another site.
  const Result<std::unique_ptr<Client>> client = Client::connect(options);
  if (!client.ok()) return client.status();
  for (uint32_t* count : {&settings.r, &settings.w}) {
    const Result<uint32_t> number = replicas_for_request(**client, *count, settings.bucket, settings.scope);
    if (!number.ok()) return number.status();
    *count = *number;
  }
  return {};
}

Result<Measurement> measure(BenchSettings& settings, bool by_second) {
  if (!settings.http.empty() || !settings.resp.empty()) return run_socket_bench(settings);
  if (const Status resolved = resolve_replica_counts(settings); !resolved.ok()) return resolved;
  if (settings.workload == Workload::kWatch) return run_watch_bench(settings);
  if (settings.workload == Workload::kMirror) return run_mirror_bench(settings);
  return run_bench(settings, by_second);
}

int run(int argc, char** argv) {
  const auto parsed = parse_bench_flags(argc, argv);
  if (const int* exit_code = std::get_if<int>(&parsed)) return *exit_code;
  BenchSettings settings = std::get<BenchSettings>(parsed);
  const bool by_second = ::isatty(STDERR_FILENO) != 0;
  if (settings.compare) return compare(settings, by_second) ? 0 : kFailed;
  const Result<Measurement> measurement = measure(settings, by_second);
  if (!measurement.ok()) {
    std::cerr << "kvbench: " << measurement.status().to_string() << '\n';
    return kFailed;
  }
  std::cout << (settings.json ? to_json(settings, *measurement) : to_text(settings, *measurement))
            << std::flush;
  return 0;
}

}  // namespace
}  // namespace ringkv::tools

int main(int argc, char** argv) { return ringkv::tools::run(argc, argv); }
