// Checks the options of a Db, and derives its identity, addresses and shares of memory from them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "base/environment/log.h"
#include "base/environment/random.h"
#include "node/node.h"
#include "ringkv/db.h"
#include "storage/engine/data_directory.h"

namespace ringkv {

inline constexpr uint64_t kMemoryBytesMin = uint64_t{32} << 20;

// Options::memory_bytes, shared out. A sixth is left for leaves, operations and what else grows with use.
// Memory beyond the default is usually given for large data, so half of it goes to the engine, whose indexes
// and filters need only 2 bytes for each key.
struct MemoryShares {
  explicit MemoryShares(uint64_t bytes)
      : heads(bytes / 4 - beyond_default(bytes) / 12),
        engine(std::max(bytes / 3, kMemoryBytesMin / 2) + beyond_default(bytes) / 6),
        records(bytes - bytes / 6 - heads - engine),
        positions(bytes / 8) {}

  static uint64_t beyond_default(uint64_t bytes) { return bytes - std::min(bytes, Options().memory_bytes); }

  uint64_t heads;      // without which each put reads what it replaces
  uint64_t engine;     // memtables; indexes, filters and some blocks
  uint64_t records;    // for gets: in a block a small one would take twenty times the room
  uint64_t positions;  // The bucket map may take so much of `records` for its positions, besides its rows.
};

class CallbackLog final : public Log {
 public:
  explicit CallbackLog(const Options& options)
      : severity_(options.log_severity), names_(options.option_names), log_(options.log) {}

  bool wants(LogLevel level) const override {
    return log_ && static_cast<uint8_t>(level) >= static_cast<uint8_t>(severity_);
  }
  void write(LogLevel level, std::string_view room, std::string_view message) override;

 private:
  const LogSeverity severity_;
  const OptionNames names_;
  const std::function<void(LogSeverity, std::string_view, std::string_view)> log_;
};

// The checks that need no data directory.
Status check_db_options(const Options& options);
// Makes the paths absolute, and fills in what `in_memory` implies.
Options with_implied_options(Options options);

std::optional<PlacerKind> placer_kind(std::optional<Placer> placer);
Founding founding_of(const Options& options);
FoundingRules founding_rules_of(const Options& options);

// Not OK if the options give a member's directory another name.
Status check_node_name(const std::string& directory, const Identity& identity, const Options& options);

// At the first start the identity is drawn; later it is what the directory says. One that never became a
// member, under another name, is drawn anew.
Result<Identity> identity_for_start(DataDirectory& directory, const Options& options, Random& random);

// Where others find what listens at `listening`.
Result<Address> advertised(std::string_view flag, const Address& listening, const Address& given);

// A wildcard is no error here. The node's other advertised addresses give the host, or else it is loopback.
Result<Address> advertised_resp(const Options& options, const Address& listening, const Address& client,
                                const Address& peer);

}  // namespace ringkv
