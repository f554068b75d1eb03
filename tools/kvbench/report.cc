#include "tools/kvbench/report.h"

#include <cmath>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "ringkv/text.h"
#include "tools/kvbench/operation_mix.h"

namespace ringkv::tools {
namespace {

using Json = nlohmann::ordered_json;

Json count_or_null(uint32_t count) { return count == 0 ? Json(nullptr) : Json(count); }

Json durability_or_null(const std::optional<Durability>& durability) {
  if (!durability) return nullptr;
  return *durability == Durability::kSynced ? "synced" : "buffered";
}

Json scope_or_null(const std::optional<Scope>& scope) {
  if (!scope) return nullptr;
  return *scope == Scope::kLocal ? "local" : "global";
}

double rounded(double value) { return std::round(value * 10) / 10; }

struct ProtocolNames {
  const char* in_json;
  const char* in_text;
};

ProtocolNames protocol_of(const BenchSettings& settings) {
  if (!settings.http.empty()) return {"http", " HTTP"};
  if (!settings.resp.empty()) return {"resp", " Redis"};
  return {"native", ""};
}

std::string load_text(const BenchSettings& settings) {
  std::string text = settings.workload == Workload::kWatch
                         ? "one put at a time"
                         : std::to_string(settings.connections) + protocol_of(settings).in_text +
                               " connections, " + std::to_string(settings.depth) + " under way on each";
  if (settings.workload == Workload::kMirror) text = "one writer";
  if (settings.blocking) text += ", blocking calls";
  text += ", values of " + human_bytes(settings.value_bytes);
  text += shares_one_key(settings.workload) ? ", one key" : ", keys " + name_of(settings.distribution);
  if (settings.groups > 0)
    text += " in " + std::to_string(settings.groups) + (settings.groups == 1 ? " group" : " groups");
  if (settings.watches > 0) text += ", " + std::to_string(settings.watches) + " waiting watches";
  if (settings.read_first) text += ", puts read first";
  if (settings.scope) text += *settings.scope == Scope::kLocal ? ", local scope" : ", global scope";
  if (!settings.site.empty()) text += ", site " + escaped(settings.site);
  if (settings.rate_per_second)
    text += ", " + std::to_string(std::llround(*settings.rate_per_second)) + " a second";
  return text;
}

}  // namespace

std::string successes_text(const Successes& successes) {
  return "each of " + std::to_string(successes.clients) + " clients succeeded " +
         std::to_string(successes.fewest) + " to " + std::to_string(successes.most) + " times";
}

std::string milliseconds_text(uint64_t microseconds) {
  char text[32];
  std::snprintf(text, sizeof text, "%.2f ms", static_cast<double>(microseconds) / 1000);
  return text;
}

std::string second_text(uint32_t second, const Tally& tally, std::chrono::milliseconds warm_up) {
  return std::to_string(second) + " s: " + std::to_string(tally.answered) + " ops, p99 " +
         milliseconds_text(tally.latency_us.quantile_us(0.99)) + ", errors " + std::to_string(tally.errors) +
         ", unknown " + std::to_string(tally.unknown) +
         (std::chrono::seconds(second) <= warm_up ? " (not counted)" : "");
}

std::string to_json(const BenchSettings& settings, const Measurement& measurement) {
  const Tally& tally = measurement.tally;
  const LatencyHistogram& latency = tally.latency_us;
  const auto of_puts = [&](double share) {
    return settings.workload == Workload::kWatch ? Json(measurement.put_latency_us.quantile_us(share))
                                                 : Json(nullptr);
  };
  const Json json = {
      {"ops_per_s", rounded(measurement.per_second())},
      {"p50_us", latency.quantile_us(0.5)},
      {"p95_us", latency.quantile_us(0.95)},
      {"p99_us", latency.quantile_us(0.99)},
      {"p999_us", latency.quantile_us(0.999)},
      {"max_us", latency.max_us()},
      {"errors", tally.errors},
      {"unknown", tally.unknown},
      {"misses", tally.misses},
      {"unsent", tally.unsent},
      {"ops", tally.answered},
      {"workload", name_of(settings.workload)},
      {"node", addresses_of(settings)},
      {"connections", settings.connections},
      {"depth", settings.depth},
      {"value_size", settings.value_bytes},
      {"keys", settings.keys},
      {"duration_s", static_cast<double>(settings.duration.count()) / 1000},
      {"rate", settings.rate_per_second ? Json(*settings.rate_per_second) : Json(nullptr)},
      {"distribution", name_of(settings.distribution)},
      {"w", count_or_null(settings.w)},
      {"r", count_or_null(settings.r)},
      {"durability", durability_or_null(settings.durability)},
      {"protocol", protocol_of(settings).in_json},
      {"read_first", settings.read_first},
      {"bucket", settings.bucket},
      {"groups", settings.groups},
      {"scan_length", reads_ranges(mix_of(settings.workload)) ? Json(settings.scan_length) : Json(nullptr)},
      {"watches", settings.watches},
      {"put_p50_us", of_puts(0.5)},
      {"put_p99_us", of_puts(0.99)},
      {"conflicts", tally.conflicts},
      {"fewest_successes", measurement.successes ? Json(measurement.successes->fewest) : Json(nullptr)},
      {"most_successes", measurement.successes ? Json(measurement.successes->most) : Json(nullptr)},
      {"scope", scope_or_null(settings.scope)},
      {"site", settings.site.empty() ? Json(nullptr) : Json(escaped(settings.site))},
      {"blocking", settings.blocking},
      {"mirror_read_ns", measurement.reads ? Json(measurement.reads->mirror_ns) : Json(nullptr)},
      {"map_read_ns", measurement.reads ? Json(measurement.reads->map_ns) : Json(nullptr)}};
  return json.dump() + '\n';
}

std::string to_text(const BenchSettings& settings, const Measurement& measurement) {
  const Tally& tally = measurement.tally;
  const LatencyHistogram& latency = tally.latency_us;
  const auto percentile = [&latency](double share) { return std::to_string(latency.quantile_us(share)); };
  std::string text =
      name_of(settings.workload) + ": " + std::to_string(std::llround(measurement.per_second())) +
      " ops/s with " + load_text(settings) + "\nlatency in µs: p50 " + percentile(0.5) + ", p95 " +
      percentile(0.95) + ", p99 " + percentile(0.99) + ", p99.9 " + percentile(0.999) + ", max " +
      std::to_string(latency.max_us()) + "\nerrors " + std::to_string(tally.errors) + ", unknown outcomes " +
      std::to_string(tally.unknown) + ", misses " + std::to_string(tally.misses) + '\n';
  if (settings.workload == Workload::kWatch) {
    text +=
        "The latency is the time from the start of a put until its watcher is answered. The puts alone took, "
        "in µs: p50 " +
        std::to_string(measurement.put_latency_us.quantile_us(0.5)) + ", p99 " +
        std::to_string(measurement.put_latency_us.quantile_us(0.99)) + '\n';
  }
  if (measurement.reads) {
    text += "The latency is the time until the mirror has a put. A read of the mirror took " +
            std::to_string(measurement.reads->mirror_ns) + " ns, and one of std::map " +
            std::to_string(measurement.reads->map_ns) + " ns.\n";
  }
  if (needs_consistent_bucket(settings.workload) || tally.conflicts > 0) {
    text += "false conditions " + std::to_string(tally.conflicts);
    text += measurement.successes ? "; " + successes_text(*measurement.successes) + '\n' : "\n";
  }
  if (tally.unsent > 0 && settings.workload == Workload::kMirror) {
    text +=
        std::to_string(tally.unsent) +
        " puts were left out, because their key's last put had not arrived; raise --keys or lower --rate.\n";
  } else if (tally.unsent > 0) {
    text += std::to_string(tally.unsent) +
            " requests were due and couldn't be sent: the cluster can't sustain this rate with these "
            "--connections and --depth. The latencies include their waiting time.\n";
  }
  if (!tally.last_error.empty()) text += "last error: " + tally.last_error + '\n';
  return text;
}

}  // namespace ringkv::tools
