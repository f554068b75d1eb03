// Notices rows that have the key of an earlier row, which they replace.
//
// It remembers hashes of the first 500,000 keys and of up to 100,000 recent ones, which takes about 26 MiB.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_set>

#include "tools/formats/row.h"

namespace ringkv::tools {

class RepeatedKeys {
 public:
  void add(const std::string& key, const LineRange& lines);
  bool contains(const std::string& key) const;

  // False only if the key certainly was not added.
  bool may_contain(const std::string& key) const;

  // Empty if no repeated key was noticed.
  std::string warning() const;

 private:
  std::unordered_set<size_t> first_keys_;
  std::unordered_set<size_t> recent_keys_;  // It is emptied whenever it is full.
  bool has_forgotten_ = false;
  uint64_t repeats_ = 0;
  std::string first_repeat_;
};

}  // namespace ringkv::tools
