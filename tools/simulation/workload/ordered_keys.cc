#include "tools/simulation/workload/ordered_keys.h"

#include <iterator>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "tools/simulation/history/ordered_buckets.h"

namespace ringkv::simulation {
namespace {

struct KeyGroup {
  std::string_view name;
  uint64_t keys = 0;

  std::string prefix() const { return cat(name, std::string(1, kGroupSeparator)); }
  // All numbers have two digits, so that they sort as text. Numbers from `keys` on name no key.
  std::string key(uint64_t number) const { return cat(prefix(), 10 + number); }
  ClientScan scan() const {
    return {.bucket = std::string(kOrderedBucket), .prefix = prefix(), .values = true};
  }
  // It is a key, or lies between two.
  std::string any_bound(Random& random) const {
    const std::string near = key(random.below(keys + 1));
    return random.one_in(3) ? near + "5" : near;
  }
};

constexpr KeyGroup kKeyGroups[] = {{"a", 14}, {"ab", 3}, {"b", 9}};
constexpr uint32_t kRangePageKeys = 3;

const KeyGroup& any_key_group(Random& random) { return kKeyGroups[random.below(std::size(kKeyGroups))]; }

}  // namespace

std::vector<std::string> ordered_keys() {
  std::vector<std::string> keys{std::string(kKeyGroups[0].name)};
  for (const KeyGroup& group : kKeyGroups) {
    for (uint64_t number = 0; number < group.keys; ++number) keys.push_back(group.key(number));
  }
  return keys;
}

std::vector<ClientScan> whole_groups() {
  std::vector<ClientScan> scans;
  for (const KeyGroup& group : kKeyGroups) scans.push_back(group.scan());
  return scans;
}

ClientScan any_range(Random& random) {
  const KeyGroup& group = any_key_group(random);
  ClientScan scan = group.scan();
  if (random.one_in(5)) scan.prefix += random.one_in(2) ? "1" : "2";
  if (random.one_in(2)) scan.from = group.any_bound(random);
  if (random.one_in(2)) scan.until = group.any_bound(random);
  if (!scan.until.empty() && scan.until < scan.from) std::swap(scan.from, scan.until);
  scan.reverse = random.one_in(2);
  scan.values = !random.one_in(6);
  scan.limit = random.one_in(8) ? 0 : kRangePageKeys;
  return scan;
}

ClientScan any_narrow_range(Random& random) {
  const KeyGroup& group = any_key_group(random);
  const uint64_t first = random.below(group.keys);
  ClientScan scan = group.scan();
  scan.from = group.key(first);
  scan.until = group.key(first + 1 + random.below(kRangePageKeys));
  scan.limit = kRangePageKeys;
  return scan;
}

}  // namespace ringkv::simulation
