#include "storage/typed/cell.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>
#include <tuple>
#include <utility>

#include "base/plants.h"

namespace ringkv {
namespace {

__extension__ using WideBits = unsigned __int128;

constexpr size_t kIntegerBytesMax = sizeof("-9223372036854775808") - 1;

// Only the shortest decimal form counts as an integer, as in Redis.
std::optional<int64_t> base_number(const Cell& cell) {
  if (cell.base_time == 0) return 0;
  // Parsing would read all of a long run of zeros, once for each increment of an update.
  if (cell.base.size() > kIntegerBytesMax) return std::nullopt;
  int64_t number = 0;
  const std::string_view base = cell.base;
  if (std::from_chars(base.data(), base.data() + base.size(), number).ec != std::errc() ||
      std::to_string(number) != base)
    return std::nullopt;
  return number;
}

// No real sum comes near 128 bits, but a damaged one must not cause undefined behaviour.
WideSum wrapping_sum(WideSum a, WideSum b) {
  return static_cast<WideSum>(static_cast<WideBits>(a) + static_cast<WideBits>(b));
}

WideSum total_of(const Cell& cell, int64_t base) {
  WideSum total = base;
  for (const Share& share : cell.shares) total = wrapping_sum(total, share.sum);
  return total;
}

std::vector<Share>::iterator place_of_share(std::vector<Share>& shares, const Dot& first) {
  return std::lower_bound(shares.begin(), shares.end(), first,
                          [](const Share& share, const Dot& dot) { return share.first < dot; });
}

// Returns the mark of the cell's sum of retired boots, or no mark.
Mark folded_mark(const Cell& cell) {
  Mark highest;
  for (const Share& share : cell.shares) {
    if (!is_mark(share.first.actor)) break;
    highest = std::max(highest, Mark::of(share.first));
  }
  return highest;
}

void drop_folded_shares(Cell& cell, const RetiredBoots* retired) {
  const Mark folded = folded_mark(cell);
  if (!folded) return;
  std::erase_if(cell.shares, [&](const Share& share) {
    if (is_mark(share.first.actor)) return Mark::of(share.first) != folded;
    if (planted(Plant::kKeepFoldedShares)) return false;
    return retired != nullptr && retired->covers(folded, share.first.actor);
  });
}

}  // namespace

void fold_shares(Cell& cell, const Mark& mark, const RetiredBoots& retired) {
  // Another owner may have folded further, or on another branch of the list.
  if (!mark || mark == folded_mark(cell) || !retired.covers(mark, folded_mark(cell))) return;
  drop_folded_shares(cell, &retired);
  const auto is_retired = [&](const Share& share) {
    return !is_mark(share.first.actor) && retired.covers(mark, share.first.actor);
  };
  if (std::none_of(cell.shares.begin(), cell.shares.end(), is_retired)) return;
  Share folded{.first = mark.entry(), .last_counter = mark.number};
  std::vector<Share> shares{folded};
  for (const Share& share : cell.shares) {
    if (is_mark(share.first.actor) || is_retired(share)) {
      folded.last_time = std::max(folded.last_time, share.last_time);
      folded.sum = wrapping_sum(folded.sum, share.sum);
    } else {
      shares.push_back(share);
    }
  }
  shares.front() = folded;
  cell.shares = std::move(shares);
}

void join_cell(Cell& cell, const Cell& other, const RetiredBoots* retired) {
  if (std::tuple(other.base_time, other.base.view()) > std::tuple(cell.base_time, cell.base.view())) {
    cell.base = other.base;
    cell.base_time = other.base_time;
  }
  for (const Share& share : other.shares) {
    const auto own = place_of_share(cell.shares, share.first);
    if (own == cell.shares.end() || own->first != share.first) {
      cell.shares.insert(own, share);
    } else if (share.last_counter > own->last_counter) {
      *own = share;
    }
  }
  drop_folded_shares(cell, retired);
  std::erase_if(cell.shares, [&cell](const Share& share) { return share.last_time <= cell.base_time; });
}

// The share has the earliest time that a join keeps, so that every later set drops it.
void add_origin(Cell& cell, const Dot& origin) {
  const auto place = place_of_share(cell.shares, origin);
  if (place != cell.shares.end() && place->first == origin) return;
  cell.shares.insert(place,
                     {.first = origin, .last_counter = origin.counter, .last_time = cell.base_time + 1});
}

bool is_origin(const Share& share) {
  return share.sum == 0 && share.last_counter == share.first.counter && !is_mark(share.first.actor);
}

bool is_renewed(const Cell& cell) {
  return cell.base_time != 0 && !cell.shares.empty() &&
         std::all_of(cell.shares.begin(), cell.shares.end(), is_origin);
}

std::string wide_text(WideSum number) {
  WideBits rest = number < 0 ? 0 - static_cast<WideBits>(number) : static_cast<WideBits>(number);
  std::string digits;
  do {
    digits += static_cast<char>('0' + static_cast<int>(rest % 10));
    rest /= 10;
  } while (rest != 0);
  if (number < 0) digits += '-';
  return {digits.rbegin(), digits.rend()};
}

ValueBytes text_of(const Cell& cell) {
  const std::optional<int64_t> base = cell.shares.empty() ? std::nullopt : base_number(cell);
  return base ? ValueBytes(wide_text(total_of(cell, *base))) : cell.base;
}

OperationResult number_in(const Cell& cell) {
  const std::optional<int64_t> base = base_number(cell);
  if (!base) return {OperationFault::kNotAnInteger};
  const WideSum total = total_of(cell, *base);
  if (total != static_cast<int64_t>(total)) return {OperationFault::kOverflow};
  return {.number = static_cast<int64_t>(total)};
}

OperationResult increment_cell(Cell& cell, int64_t amount, const Dot& dot, HybridTime time) {
  const std::optional<int64_t> base = base_number(cell);
  if (!base) return {OperationFault::kNotAnInteger};
  const WideSum total = wrapping_sum(total_of(cell, *base), amount);
  bool fits = total >= std::numeric_limits<int64_t>::min() && total <= std::numeric_limits<int64_t>::max();
  if (planted(Plant::kWrapIncrement)) fits = true;
  if (!fits) return {OperationFault::kOverflow};
  const OperationResult result{.number = static_cast<int64_t>(total)};
  // The same update has set the base, and a share of the same time would be dropped.
  if (cell.base_time >= time) {
    cell.base = std::to_string(result.number);
    return result;
  }
  if (planted(Plant::kFoldShares)) {
    cell.shares = {{dot, dot.counter, time, total - *base}};
    return result;
  }
  const auto next = place_of_share(cell.shares, {dot.actor, std::numeric_limits<uint64_t>::max()});
  const bool has_share = next != cell.shares.begin() && std::prev(next)->first.actor == dot.actor;
  Share& own = has_share ? *std::prev(next) : *cell.shares.insert(next, {dot});
  own = {own.first, dot.counter, time, wrapping_sum(own.sum, amount)};
  return result;
}

}  // namespace ringkv
