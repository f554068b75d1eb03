// I18: judges one page of an index by the writes of its bucket. It is pure, and shares no code with the
// product's indexes.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ring/token.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

// Every index of a run has both fields.
struct RowFields {
  int64_t status = 0;  // It is written as one letter.
  int64_t rank = 0;
};

struct RowPosition {
  int64_t first = 0;  // These two are the fields, in the order of the index.
  int64_t second = 0;
  Token token = 0;
  std::string key = {};

  friend auto operator<=>(const RowPosition&, const RowPosition&) = default;
};

struct RowWrite {
  std::optional<RowFields> fields;  // A delete has none, and neither has a value that the indexes skip.
  Step invoked = 0;
  Step acknowledged = kNever;
  bool has_failed = false;
  std::set<size_t> replaces = {};  // It has surely replaced these writes of its key.
  bool is_sibling = false;         // It has surely replaced nothing.

  // These three depend on the page that is judged.
  bool is_owed = true;  // If it was acknowledged in time, none of a get's exceptions applies.
  bool may_have_expired = false;
  bool must_have_expired = false;
};

struct RowKey {
  Token token = 0;
  std::vector<RowWrite> writes = {};  // A write's position here is its number.
};
using RowKeys = std::map<std::string, RowKey>;

struct RowPage {
  struct Row {
    RowPosition position;
    std::vector<size_t> writes = {};  // whose values it shows; empty: the scan has asked for none
  };

  bool is_by_rank = false;  // The rank is the first field.
  std::optional<int64_t> equal = {};
  std::optional<int64_t> from = {};
  std::optional<int64_t> until = {};
  bool reverse = false;
  size_t limit = 0;
  std::optional<RowPosition> after = {};  // the cursor of the request
  Step invoked = 0;

  Step completed = kNever;
  std::vector<Row> rows = {};
  std::optional<RowPosition> end = {};  // the cursor of the answer
};

struct RowVerdict {
  std::optional<std::string> wrong;
  size_t keys_owed = 0;  // The page had to list so many keys.
};

RowVerdict check_index_page(const RowPage& page, const RowKeys& keys);

}  // namespace ringkv::simulation
