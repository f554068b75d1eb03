#include "ports/redis/scripts/script_cache.h"

#include <cstdint>
#include <utility>

#include "base/ring/token.h"
#include "ringkv/text.h"

namespace ringkv {

std::string ScriptCache::digest_of(std::string_view source) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string digest;
  for (const uint8_t byte : sha1_of(source).sha1) digest += {kDigits[byte >> 4], kDigits[byte & 15]};
  return digest;
}

const std::string* ScriptCache::find(std::string_view digest) {
  if (digest.size() != kDigestBytes) return nullptr;
  const auto found = by_digest_.find(lower_case(digest));
  if (found == by_digest_.end()) return nullptr;
  scripts_.splice(scripts_.begin(), scripts_, found->second);
  return &found->second->source;
}

void ScriptCache::add(std::string digest, std::string source) {
  bytes_ += source.size();
  scripts_.push_front({std::move(digest), std::move(source)});
  by_digest_.emplace(scripts_.front().digest, scripts_.begin());
  while (scripts_.size() > kScriptsMax || bytes_ > kBytesMax) {
    bytes_ -= scripts_.back().source.size();
    by_digest_.erase(scripts_.back().digest);
    scripts_.pop_back();
  }
}

void ScriptCache::clear() {
  by_digest_.clear();
  scripts_.clear();
  bytes_ = 0;
}

}  // namespace ringkv
