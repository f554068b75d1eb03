#include "client/api/json/known_names.h"

#include <algorithm>
#include <optional>

#include "base/text.h"

namespace ringkv {

Status check_known_name(std::string_view kind, std::string_view name, const std::vector<std::string>& known) {
  if (std::ranges::contains(known, name)) return {};
  const std::string unknown = cat("unknown ", kind, " ", display_key(name));
  if (known.empty()) return invalid_argument(cat(unknown, "; this route takes none"));
  constexpr size_t kComparedBytesMax = 64;
  const std::optional<std::string> meant = nearest(name.substr(0, kComparedBytesMax), known);
  return invalid_argument(cat(unknown, meant ? cat("; did you mean '", *meant, "'? The ") : "; the ", kind,
                              "s are: ", comma_separated(known)));
}

std::string comma_separated(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : ", ") + word;
  return text;
}

}  // namespace ringkv
