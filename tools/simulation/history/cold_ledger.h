// What is owed of keys that are put once, synced, with their own name as the value, and deleted at most once.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/simulation/history/disk_losses.h"

namespace ringkv::simulation {

class ColdLedger {
 public:
  enum class Write : uint8_t { kPut, kDelete };
  using Shown = std::multimap<std::string, std::string>;  // key, value

  void asked(const std::string& key, Write write, Step step) { last_[key] = {write, step}; }
  // What was asked last, by so many owners.
  void acknowledged(const std::string& key, size_t owners, std::vector<std::string> names = {}) {
    last_.at(key).owners = owners;
    last_.at(key).names = std::move(names);
  }
  size_t keys() const { return last_.size(); }

  // It must be somewhere: acknowledged, not deleted, and no quorum of disks was lost since.
  bool is_owed(const std::string& key, const DiskLosses& losses) const;

  // I1: no node erases an acknowledged value that nobody has deleted. No lost disk excuses that.
  std::optional<Violation> check_erasure(const std::string& key) const;
  // Of all that is there once it has converged. I1, I2: a write holds unless a quorum of disks was lost
  // since. I5, I6: each value is there once, and is what was written.
  std::optional<Violation> check(const Shown& shown, const DiskLosses& losses) const;

 private:
  struct Last {
    Write write = Write::kPut;
    Step invoked = 0;
    size_t owners = 0;  // 0: not acknowledged
    std::vector<std::string> names = {};

    bool holds(const DiskLosses& losses) const;
  };

  std::map<std::string, Last> last_;
};

}  // namespace ringkv::simulation
