// The keys of a mirror. One thread at a time applies answers, and any thread reads without a lock.
//
// There are two indexes of the same entries, as in the left-right technique. Readers use the front one. The
// writer changes the back one, and then swaps them. It repeats those changes in the other index only at the
// next answer, when its readers have normally long left.
#pragma once

#include <array>
#include <atomic>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "ringkv/group_watch.h"
#include "ringkv/mirror.h"

namespace ringkv {

class MirrorTable {
 public:
  struct Difference {
    Mirror::Entry entry;  // A deleted key has no values.
    bool is_new = false;
  };
  std::vector<Difference> apply(GroupChanges answer);

  Mirror::Entry get(std::string_view key) const;
  std::vector<Mirror::Entry> entries() const;
  size_t size() const;

 private:
  using Row = std::shared_ptr<const GroupChange>;
  struct alignas(64) Index {
    void set(const Row& row);

    std::unordered_map<std::string_view, Row> rows;  // A key points into its row.
    mutable std::atomic<size_t> readers = 0;
  };
  struct Leave {
    void operator()(const Index* index) const { --index->readers; }
  };
  std::unique_ptr<const Index, Leave> enter() const;

  std::array<Index, 2> indexes_;
  std::atomic<size_t> front_ = 0;
  std::vector<Row> missing_in_back_;
};

}  // namespace ringkv
