// The file system under a simulated data directory: names, of which a power cut takes any that weren't
// synced.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "base/environment/random.h"
#include "storage/engine/files.h"

namespace ringkv::simulation {

class SimulatedFiles final : public Files {
 public:
  // `has_died` is asked before each change; where it says so, nothing is changed and the call fails.
  explicit SimulatedFiles(std::function<bool()> has_died) : has_died_(std::move(has_died)) {}

  // A power cut: each name is as it is now or as it was synced; with a directory goes all that is in it.
  // True: something was lost.
  bool crash(Random& random);
  void wipe();

  // Paths are absolute.
  bool exists(const Path& path) const override { return entries_.contains(path); }
  Result<Path> resolve(const Path& path) const override { return path; }
  Result<std::optional<std::string>> read(const Path& path) const override;
  Status write(const Path& path, std::string_view contents) override;
  Status rename(const Path& from, const Path& to) override;
  Status make_directory(const Path& path) override;
  Status sync_directory(const Path& path) override;
  Result<std::unique_ptr<Claim>> claim(const Path&) override { return std::make_unique<Claim>(); }

 private:
  using Entries = std::map<Path, std::string>;  // a directory has no contents, and comes before what is in it

  const std::function<bool()> has_died_;
  Entries entries_;
  Entries synced_;
};

}  // namespace ringkv::simulation
