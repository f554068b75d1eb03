// What is measured and how.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "ringkv/store.h"
#include "tools/common/login.h"

namespace ringkv::tools {

// The letters are YCSB's core workloads (Cooper et al., 2010).
enum class Workload : uint8_t {
  kPut,
  kGet,
  kMixed,
  kYcsbA,
  kYcsbB,
  kYcsbC,
  kYcsbD,
  kYcsbE,
  kYcsbF,
  kAppend,     // puts of new keys
  kTail,       // reads of the latest keys of a group
  kWatch,      // the time until a watcher hears of a put
  kCas,        // conditional puts of different keys
  kContended,  // compare-and-set on one key by all clients
  kAtomic,     // atomic writes of two different keys
  kSale,       // atomic writes that take from one counter and create a key
  kMirror,     // the reads of a mirror, and the time until it has a put
};

// All clients of such a workload write the same key, so the report compares their successes.
inline bool shares_one_key(Workload workload) {
  return workload == Workload::kContended || workload == Workload::kSale;
}

inline bool needs_consistent_bucket(Workload workload) {
  return workload == Workload::kCas || workload == Workload::kAtomic || shares_one_key(workload);
}

// The workload `cas` keeps the revision of every key in memory.
inline constexpr uint64_t kCasKeysMax = 100'000'000;
// A node refuses to watch a larger group.
inline constexpr uint64_t kMirroredKeysMax = 20'000;
// Each client of the workload `contended` has a thread.
inline constexpr uint32_t kContendersMax = 256;
// With --blocking, each connection has a client and a thread.
inline constexpr uint32_t kBlockingClientsMax = 256;

inline constexpr std::chrono::milliseconds kWarmUpDefault{1000};

std::string name_of(Workload workload);

// Which keys are asked for.
struct Distribution {
  enum class Kind : uint8_t {
    kUniform,
    kZipfian,  // YCSB's, scrambled: few keys anywhere are asked for most
    kLatest,   // the keys stored last are
    kHotspot,  // hot_share of the requests are for one key, the rest for all alike
  };

  Kind kind = Kind::kUniform;
  double hot_share = 0;

  friend bool operator==(const Distribution&, const Distribution&) = default;
};

std::string name_of(const Distribution& distribution);

// What each is measured with when nothing else is asked for: uniform, and YCSB's own.
Distribution distribution_of(Workload workload);

struct BenchSettings {
  std::vector<std::string> nodes = {"127.0.0.1:7401"};
  std::vector<std::string> http;  // If there are any, these HTTP addresses are used in place of `nodes`.
  std::vector<std::string> resp;  // The same holds for these Redis addresses.
  Workload workload = Workload::kPut;
  uint32_t connections = 8;
  uint32_t depth = 8;  // requests under way on each connection, at most
  uint64_t value_bytes = 100;
  uint64_t keys = 100'000;
  std::chrono::milliseconds duration{10'000};
  std::optional<double> rate_per_second;  // nothing: a closed loop
  Distribution distribution;
  uint32_t w = 0;
  uint32_t r = 0;
  std::optional<Durability> durability;
  bool read_first = false;
  bool load = true;
  bool compare = false;
  bool json = false;
  Login login;
  std::string bucket;
  uint64_t groups = 0;        // 0: the keys are not in groups.
  uint32_t scan_length = 20;  // A tail reads this many keys, and a scan of YCSB E at most this many.
  uint32_t watches = 0;       // These wait for other keys during the measurement.
  std::chrono::milliseconds warm_up = kWarmUpDefault;
  std::string site = {};            // empty: that of the first node that answers
  std::optional<Scope> scope = {};  // nothing: the bucket's
  bool blocking = false;            // Each connection is a thread that makes blocking calls.
};

inline ClientOptions client_options_of(const BenchSettings& settings) {
  ClientOptions options = settings.login.options_for(settings.nodes);
  options.site = settings.site;
  return options;
}

// Returns the addresses that get the load.
inline const std::vector<std::string>& addresses_of(const BenchSettings& settings) {
  if (!settings.http.empty()) return settings.http;
  return settings.resp.empty() ? settings.nodes : settings.resp;
}

// An exit code when there is nothing to do any more.
std::variant<BenchSettings, int> parse_bench_flags(int argc, const char* const* argv);

}  // namespace ringkv::tools
