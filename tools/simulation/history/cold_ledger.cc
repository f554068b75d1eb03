#include "tools/simulation/history/cold_ledger.h"

#include <algorithm>

#include "base/text.h"

namespace ringkv::simulation {
namespace {

// An operator may have lowered the number of copies to that.
constexpr size_t kCopiesMin = 2;

}  // namespace

bool ColdLedger::Last::holds(const DiskLosses& losses) const {
  return losses.disks_lost({invoked, kNever}, /*synced=*/true, kNever) < std::min(owners, kCopiesMin) ||
         losses.outlives_site(names, invoked, kCopiesMin);
}

bool ColdLedger::is_owed(const std::string& key, const DiskLosses& losses) const {
  const Last& last = last_.at(key);
  return last.write == Write::kPut && last.holds(losses);
}

std::optional<Violation> ColdLedger::check_erasure(const std::string& key) const {
  const Last& last = last_.at(key);
  if (last.write == Write::kDelete || last.owners == 0) return std::nullopt;
  return Violation{"I1", cat("erases cold key ", key, ", which nobody has deleted")};
}

std::optional<Violation> ColdLedger::check(const Shown& shown, const DiskLosses& losses) const {
  for (const auto& [key, value] : shown) {
    if (value != key || !last_.contains(key))
      return Violation{"I6", cat("cold key ", key, " shows what nobody had written")};
    if (shown.count(key) > 1) return Violation{"I5", cat("cold key ", key, " is shown twice")};
  }
  for (const auto& [key, last] : last_) {
    if (shown.contains(key) == (last.write == Write::kPut) || !last.holds(losses)) continue;
    if (last.write == Write::kPut) return Violation{"I1", cat("cold key ", key, " is gone")};
    return Violation{"I2", cat("cold key ", key, " was deleted, and is back")};
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
