// Ordered bytes on a disk: what RecordStore stands on. RocksdbEngine is the real one; MemoryEngine, for tests
// and simulation, can fail its n-th call and forget what was not synced. One suite of tests runs over both.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"

namespace ringkv {

enum class Family : uint8_t { kData, kDigests, kHints, kMeta, kIndexes };
inline constexpr int kFamilies = 5;

// Keys have at most 16 bytes of ids and tokens before a bucket's name, which is ASCII. An index entry begins
// with a byte below 0x80.
inline std::string above_all_keys() { return std::string(32, '\xff'); }

// Writes that become visible and durable together or not at all.
class Batch {
 public:
  virtual ~Batch() = default;
  virtual void put(Family family, std::string_view key, std::string_view value) = 0;
  virtual void erase(Family family, std::string_view key) = 0;
  // All keys in [lower, upper) that were put before, in this batch too.
  virtual void erase_range(Family family, std::string_view lower, std::string_view upper) = 0;
  virtual size_t bytes() const = 0;
  virtual bool empty() const = 0;
};

// Walks one family in key order or against it, on a snapshot. One thread at a time; never outlives its
// engine.
class Cursor {
 public:
  virtual ~Cursor() = default;
  // It may read a large value from the disk. If that fails, it returns false.
  virtual bool valid() const = 0;
  // Returns the key without reading a large value, or nothing if the walk has ended or failed. The caller may
  // then move on, but must ask valid() before it uses the value. The view lasts until either happens.
  virtual std::optional<std::string_view> peek() const {
    return valid() ? std::optional(key()) : std::nullopt;
  }
  virtual std::string_view key() const = 0;    // until it is moved
  virtual std::string_view value() const = 0;  // until it is moved
  virtual void next() = 0;
  // On to the first entry whose key isn't below `from`, which lies above key(). Only on a cursor that
  // walks forward, and stands at a key.
  virtual void skip_to(std::string_view from) = 0;
  virtual Status status() const = 0;  // why valid() became false: ok at the end of the range
  // Counts the marks of erased keys that the cursor has stepped over. Only a compaction removes them.
  virtual uint64_t erasures_passed() const { return 0; }
};

enum class Lookup : uint8_t { kFound, kAbsent, kWouldBlock };

// Whether the engine keeps in memory what a cursor reads from the disk. A long walk would push out what
// clients need, while a short one that clients repeat gains much.
enum class Caching : uint8_t { kOff, kOn };

// Says how well the engine's background work keeps up with the writes.
struct EngineLoad {
  uint32_t backlog_percent = 0;  // At 100, the engine stops all writes until a compaction has ended.
  uint64_t memtable_bytes = 0;
  uint64_t table_writes = 0;    // It grows while flushes and compactions get their data to the disk.
  bool is_writing_log = false;  // An append or a sync of the log is under way.
  uint64_t table_reads = 0;     // that have ended, apart from those of compactions
};

class Engine {
 public:
  virtual ~Engine() = default;

  virtual std::unique_ptr<Batch> new_batch() = 0;

  // Appends to the log, and with `sync` waits until it is on disk. One caller at a time (the commit lane).
  // The batch is empty afterwards, for reuse. OUT_OF_SPACE, CORRUPTION, or UNAVAILABLE for any other reason.
  // After a failure the engine refuses further writes: what reached the disk is known only after a reopen.
  virtual Status write(Batch& batch, bool sync) = 0;
  // The same, unless the engine would hold the write back until it has flushed or compacted.
  // It then returns nothing, and leaves the batch as it is.
  virtual std::optional<Status> write_unless_stalled(Batch& batch, bool sync) { return write(batch, sync); }

  // Any thread. May wait for the disk. kFound or kAbsent. CORRUPTION names the damaged file.
  virtual Result<Lookup> get(Family family, std::string_view key, std::string& value) = 0;

  // The same, for who keeps or replaces what it finds: get_cached() will seldom find it afterwards.
  virtual Result<Lookup> get_in_passing(Family family, std::string_view key, std::string& value) {
    return get(family, key, value);
  }

  // Never waits for the disk: kWouldBlock where it would have to, and perhaps for an empty value. For the
  // loop.
  virtual Result<Lookup> get_cached(Family family, std::string_view key, std::string& value) = 0;

  // [lower, upper); an empty upper is the end of the family. May wait for the disk.
  virtual std::unique_ptr<Cursor> seek(Family family, std::string_view lower, std::string_view upper) = 0;
  // The same for a caller that chooses the caching. seek() has none. Without caching, the cursor counts as a
  // step of a walk, and the engine may read ahead for the next step.
  virtual std::unique_ptr<Cursor> seek_forward(Family family, std::string_view lower, std::string_view upper,
                                               Caching) {
    return seek(family, lower, upper);
  }
  // The same range, from its highest key down: next() moves to the key before.
  virtual std::unique_ptr<Cursor> seek_back(Family family, std::string_view lower, std::string_view upper,
                                            Caching caching) = 0;

  // Returns an engine that keeps showing the present contents (storage/engine/pinned_engine.h). It must be
  // destroyed before this one. The call never waits for the disk.
  virtual std::unique_ptr<Engine> pin() = 0;

  // Everything written so far into table files, synced.
  virtual Status flush() = 0;

  // What was erased in [lower, upper) gives its disk back. Takes as long as rewriting the range; any thread
  // but the loop's. Large values of all ranges share files. They are rewritten if the range is the whole
  // family, or if that frees a tenth of it.
  virtual Status reclaim(Family family, std::string_view lower, std::string_view upper) = 0;
  // The engine is to be closed: what is reclaimed ends soon, with UNAVAILABLE, and so does whatever would be
  // begun. Any thread.
  virtual void stop_reclaiming() = 0;
  // Ends all compactions, also the automatic one that a stopped reclaim() may be waiting for. No flush
  // succeeds afterwards. It may wait for a moment.
  virtual void end_compactions() {}

  virtual uint64_t disk_free_bytes() const = 0;
  virtual uint64_t disk_size_bytes() const = 0;
  // Not OK if the engine's files are gone, so that nothing which it writes could be found again.
  virtual Status check_files() const { return {}; }

  // Any thread. It never waits.
  virtual EngineLoad load() const { return {}; }

  // Figures for `stats`, by name.
  virtual std::map<std::string, uint64_t> statistics() const = 0;
};

// What opening found. `log_damage` is empty when the log was whole (a tail torn by kill -9 counts as whole:
// nothing in it was acknowledged as synced); else it says which file and what was dropped.
struct OpenedEngine {
  std::unique_ptr<Engine> engine;
  std::string log_damage;
  // Table files or large values that couldn't be read were set aside; what they held may be lost, and of
  // their keys older values may be back. Told again by every open until Family::kMeta has no kLostRangesKey
  // (storage/engine/lost_ranges.h) any more. Never of Family::kMeta itself, without which there is no node:
  // then opening fails.
  struct LostRange {
    Family family = Family::kData;
    std::string first;  // keys, both included
    std::string last;
    std::string file;  // where it is now; empty: none is known (misfit_range)
    std::string why;   // what is wrong with it

    friend bool operator==(const LostRange&, const LostRange&) = default;
  };
  std::vector<LostRange> lost;
};

enum class OpenMode : uint8_t {
  kPlain,
  // A file was found damaged: all files are checked first, and what can't be read is set aside.
  kSetDamagedAside,
};

// Opens the engine of one node, again after it was fenced. Blocks. With kSetDamagedAside CORRUPTION says what
// no setting aside helps against.
using EngineOpener = std::function<Result<OpenedEngine>(OpenMode)>;

}  // namespace ringkv
