// Keeps many puts under way and knows up to which line all of them were acknowledged.
//
// An import stores what puts can't: a hash, a set, an expiry time, or very many siblings.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "ringkv/store.h"
#include "ringkv/whole_keys.h"
#include "tools/formats/row.h"
#include "util/bulk_window.h"

namespace ringkv::tools {

// Returns about the memory that the entry's key and content take.
uint64_t entry_bytes_of(const LoadEntry& entry);

// Whether puts can't store the entry.
bool needs_import(const LoadEntry& entry);

struct LoaderLimits {
  BulkLimits window;
  RetryRule retries;
  size_t rows_ahead_max = 100'000;  // that are remembered behind a row that is not done

  static LoaderLimits for_timeout(std::chrono::milliseconds timeout);
};

// One row of the file. A row may have several lines, and a line several rows.
struct Position {
  uint64_t line = 0;      // its last one; 0 if the source is not a file
  uint64_t checksum = 0;  // of all rows up to it
  uint64_t row = 0;       // counted from 1
  uint64_t first_line = 0;

  friend bool operator==(const Position&, const Position&) = default;
};

// One thread makes all calls. Answers are handled only within add(), skip() and finish().
class Loader {
 public:
  // An entry that can't be stored is told to `refused`.
  using Refused = std::function<void(const Position& position, const std::string& text, const Status& why)>;

  // `clock` converts between ttls and expiry times.
  Loader(Store& store, PutOptions options, const LoaderLimits& limits, Refused refused,
         SurveyedClock clock = {});

  // Waits while too much is under way, and while an earlier entry of the same key is: the later one must win.
  // An error ends the load, and finish() then waits for what is under way.
  // `text` is only handed back with a refusal. `reads_first` is for an entry that some owners may already
  // have from a bulk import. A blind put at another owner would become a sibling of that.
  Status add(const Position& position, LoadEntry entry, std::string text = "", bool reads_first = false);

  // A line without an entry: it counts as acknowledged.
  void skip(const Position& position);

  // Waits for everything under way.
  Status finish();

  // All lines up to this one were acknowledged, or refused for good and told.
  Position acknowledged() const { return acknowledged_; }
  uint64_t stored() const { return stored_; }

 private:
  struct Job {
    Position position;
    LoadEntry entry;
    std::string text;
    bool is_import = false;
    bool reads_first = false;
    int unavailable_answers = 0;
    bool is_begun = false;
    size_t next_value = 0;
    bool is_consistent = false;     // The receipt of the first value tells it.
    std::string operation_id = {};  // the next put repeats that one
    int repetitions = 0;
    bool may_be_stored = false;  // that value, by an earlier try
  };

  void send(Job& job, Store::Callback<PutReceipt> reply);
  BulkStep on_answer(Job& job, const Result<PutReceipt>& answer, bool may_repeat);
  static void note_outcome(Job& job, const Status& status);
  void conclude(const Job& job, const Status& status);
  void settle(const Position& position);

  Store& store_;
  const PutOptions options_;
  const size_t rows_ahead_max_;
  const Refused refused_;
  const SurveyedClock clock_;

  BulkWindow<Job, PutReceipt> window_;
  // The rows after acknowledged_, by line and row. Those with a position are done.
  std::map<std::pair<uint64_t, uint64_t>, std::optional<Position>> lines_;
  Status failure_;
  Position acknowledged_;
  uint64_t stored_ = 0;
};

}  // namespace ringkv::tools
