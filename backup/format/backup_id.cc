#include "backup/format/backup_id.h"

#include <algorithm>
#include <tuple>

#include "base/text.h"
#include "ringkv/json.h"

namespace ringkv::backup {
namespace {

constexpr std::string_view kIdPattern = "00000000T000000Z-000000000";  // 0 stands for any digit
constexpr size_t kIdTimeBytes = 16;

}  // namespace

bool is_backup_id(std::string_view text) {
  if (text.size() < kIdTimeBytes || text.size() > kIdPattern.size() || text.ends_with('-')) return false;
  return std::equal(text.begin(), text.end(), kIdPattern.begin(), [](char found, char wanted) {
    return wanted == '0' ? found >= '0' && found <= '9' : found == wanted;
  });
}

bool is_earlier_id(std::string_view a, std::string_view b) {
  return std::tuple(a.substr(0, kIdTimeBytes), a.size(), a) <
         std::tuple(b.substr(0, kIdTimeBytes), b.size(), b);
}

std::string next_backup_id(uint64_t started_at_ms, std::string_view newest) {
  std::string id = utc_text(started_at_ms);
  std::erase_if(id, [](char c) { return c == '-' || c == ':'; });
  id = id.substr(0, kIdTimeBytes - 1) + 'Z';
  if (newest.empty() || is_earlier_id(newest, id)) return id;
  const uint64_t number =
      newest.size() == kIdTimeBytes ? 1 : std::stoull(std::string(newest.substr(kIdTimeBytes + 1)));
  return cat(newest.substr(0, kIdTimeBytes), "-", std::max<uint64_t>(number + 1, 2));
}

}  // namespace ringkv::backup
