// Keeps many puts under way and knows up to which line all of them were acknowledged.
//
// An import is used only for what puts can't store, because it prevents a downgrade: a hash, a set, an expiry
// time, or very many siblings. If the cluster can't take imports, strings are stored by puts with a ttl.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_set>
#include <utility>

#include "ringkv/store.h"
#include "ringkv/whole_keys.h"
#include "tools/formats/row.h"

namespace ringkv::tools {

struct LoaderLimits {
  size_t entries_max = 256;                 // under way at once
  uint64_t bytes_max = uint64_t{64} << 20;  // so are their values
  uint32_t tries_max = 5;        // of one entry that a node couldn't take, or whose outcome is unknown
  uint32_t repetitions_max = 3;  // of one such try, under its operation id
  std::chrono::milliseconds retry_after{200};
};

// Whether a request that has failed in this way may succeed in another try.
bool may_pass(const Status& status);

// One row of the file. A row may have several lines, and a line several rows.
struct Position {
  uint64_t line = 0;      // its last one; 0 if the source is not a file
  uint64_t checksum = 0;  // of all rows up to it
  uint64_t row = 0;       // counted from 1
  uint64_t first_line = 0;

  friend bool operator==(const Position&, const Position&) = default;
};

// add() is called from one thread; acknowledgements arrive on the store's.
class Loader {
 public:
  // An entry that can't be stored is told to `refused`, from the thread of add() and finish().
  using Refused = std::function<void(const Position& position, const std::string& text, const Status& why)>;

  // `clock` converts between ttls and expiry times.
  Loader(Store& store, PutOptions options, LoaderLimits limits, Refused refused, SurveyedClock clock = {});
  ~Loader();

  // Waits while too much is under way, and while an earlier entry of the same key is: the later one must win.
  // An error ends the load: what is under way is still waited for.
  // `text` is only handed back with a refusal.
  Status add(const Position& position, LoadEntry entry, std::string text = "");

  // A line without an entry: it counts as acknowledged.
  void skip(const Position& position);

  // Waits for everything under way.
  Status finish();

  // All lines up to this one were acknowledged, or refused for good and told.
  Position acknowledged() const;
  uint64_t stored() const;
  bool has_replaced_imports() const;

 private:
  enum class Imports : uint8_t { kUntried, kWork, kReplaced };

  struct Job {
    Position position;
    LoadEntry entry;
    std::string text;
    bool is_import = false;
    bool tries_imports = false;  // It is the first import, and nothing else is under way.
    size_t next_value = 0;
    bool is_consistent = false;  // The receipt of the first value tells it.
    uint32_t tries = 0;
    uint64_t stored_before = 0;     // the value of stored_ when this job last failed
    std::string operation_id = {};  // the next put repeats that one
    uint32_t repetitions = 0;
    bool may_be_stored = false;  // that value, by an earlier try
    uint64_t bytes = 0;
  };
  using JobPointer = std::shared_ptr<Job>;

  void submit(const JobPointer& job);
  bool falls_back_to_puts(Job& job, const Status& status);
  void note_outcome(Job& job, const Status& status) const;
  bool may_try_again(Job& job, const Status& status) const;
  void on_answer(const JobPointer& job, const Status& status);
  void settle(const Position& position);
  // Tells refusals and sends retries off.
  void run_errands(std::unique_lock<std::mutex>& lock);
  template <class Condition>
  void wait_until(std::unique_lock<std::mutex>& lock, Condition condition);

  Store& store_;
  WholeKeys whole_keys_;
  const PutOptions options_;
  const LoaderLimits limits_;
  const Refused refused_;
  const SurveyedClock clock_;

  mutable std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  std::unordered_set<std::string> keys_;  // under way
  uint64_t bytes_ = 0;
  // The rows after acknowledged_, by line and row. Those with a position are done.
  std::map<std::pair<uint64_t, uint64_t>, std::optional<Position>> lines_;
  std::deque<JobPointer> retries_;
  std::deque<std::pair<JobPointer, Status>> refusals_;
  Imports imports_ = Imports::kUntried;
  Status failure_;
  Position acknowledged_;
  uint64_t stored_ = 0;
};

}  // namespace ringkv::tools
