#include "base/requests/write_kinds.h"

#include <type_traits>

#include "base/limits.h"
#include "base/requests/run_limits.h"
#include "base/requests/update_codec.h"
#include "base/text.h"

namespace ringkv {

const WriteTraits& traits_of(const WriteChange& change) {
  return std::visit([]<class Kind>(const Kind&) -> const WriteTraits& { return Kind::kTraits; }, change);
}

std::string_view payload_of(const WriteChange& change) {
  return std::visit(
      []<class Kind>(const Kind& kind) -> std::string_view {
        if constexpr (std::is_empty_v<Kind>) {
          return {};
        } else {
          return kind.bytes;
        }
      },
      change);
}

WriteChange without_payload(const WriteChange& change) {
  return std::visit([]<class Kind>(const Kind&) { return WriteChange(Kind()); }, change);
}

Status check_payload(std::string_view key, const WriteChange& change) {
  const size_t bytes = payload_of(change).size();
  if (std::holds_alternative<PutValue>(change)) return check_value(key, bytes);
  if (std::holds_alternative<EncodedRun>(change) && bytes > kRunBytesMax)
    return too_large(cat("a bulk import has ", bytes, " bytes, and the limit is ", kRunBytesMax));
  if (bytes <= kUpdateBytesMax) return {};
  return too_large(
      cat("key ", display_key(key), ": an update has ", bytes, " bytes, and the limit is ", kUpdateBytesMax));
}

}  // namespace ringkv
