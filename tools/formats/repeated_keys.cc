#include "tools/formats/repeated_keys.h"

#include <functional>

#include "ringkv/text.h"
#include "tools/common/units.h"

namespace ringkv::tools {
namespace {

constexpr size_t kFirstKeysMax = 500'000;
constexpr size_t kRecentKeysMax = 100'000;

}  // namespace

bool RepeatedKeys::may_contain(const std::string& key) const {
  const size_t hash = std::hash<std::string>()(key);
  return has_forgotten_ || first_keys_.contains(hash) || recent_keys_.contains(hash);
}

void RepeatedKeys::add(const std::string& key, const LineRange& lines) {
  const size_t hash = std::hash<std::string>()(key);
  if (first_keys_.contains(hash) || recent_keys_.contains(hash)) {
    if (repeats_++ == 0) first_repeat_ = display_key(key) + " in " + lines.text();
    return;
  }
  if (recent_keys_.size() == kRecentKeysMax) {
    recent_keys_.clear();
    has_forgotten_ = true;
  }
  (first_keys_.size() < kFirstKeysMax ? first_keys_ : recent_keys_).insert(hash);
}

bool RepeatedKeys::contains(const std::string& key) const {
  const size_t hash = std::hash<std::string>()(key);
  return first_keys_.contains(hash) || recent_keys_.contains(hash);
}

std::string RepeatedKeys::warning() const {
  if (repeats_ == 0) return "";
  return (has_forgotten_ ? "at least " : "") + counted(repeats_, "row") +
         (repeats_ == 1 ? " repeats" : " repeat") + " the key of an earlier row (first " + first_repeat_ +
         "), and only the last row of each key is kept; if another column or field is unique, name it with "
         "--key-field";
}

}  // namespace ringkv::tools
