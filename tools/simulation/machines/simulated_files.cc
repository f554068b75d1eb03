#include "tools/simulation/machines/simulated_files.h"

namespace ringkv::simulation {
namespace {

Status died() { return unavailable("the simulated process has died"); }

}  // namespace

bool SimulatedFiles::crash(Random& random) {
  Entries either = entries_;
  either.insert(synced_.begin(), synced_.end());
  Entries left;
  for (const auto& [path, contents] : either) {
    const Entries& state = random.one_in(2) ? entries_ : synced_;
    const bool is_reached = path.parent_path() == path.root_path() || left.contains(path.parent_path());
    if (is_reached && state.contains(path)) left[path] = state.at(path);
  }
  synced_ = left;
  return std::exchange(entries_, left) != left;
}

void SimulatedFiles::wipe() {
  entries_.clear();
  synced_.clear();
}

Result<std::optional<std::string>> SimulatedFiles::read(const Path& path) const {
  return exists(path) ? std::optional(entries_.at(path)) : std::nullopt;
}

Status SimulatedFiles::write(const Path& path, std::string_view contents) {
  if (has_died_()) return died();
  entries_[path] = contents;
  return {};
}

Status SimulatedFiles::rename(const Path& from, const Path& to) {
  if (has_died_()) return died();
  entries_[to] = entries_.at(from);
  entries_.erase(from);
  return {};
}

Status SimulatedFiles::make_directory(const Path& path) {
  if (exists(path)) return {};
  if (has_died_()) return died();
  for (Path made = path; made.has_relative_path(); made = made.parent_path()) entries_[made];
  return {};
}

Status SimulatedFiles::sync_directory(const Path& path) {
  if (has_died_()) return died();
  const auto is_in_it = [&](const auto& entry) { return entry.first.parent_path() == path; };
  std::erase_if(synced_, is_in_it);
  for (const auto& entry : entries_) {
    if (is_in_it(entry)) synced_.insert(entry);
  }
  return {};
}

}  // namespace ringkv::simulation
