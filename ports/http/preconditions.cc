#include "ports/http/preconditions.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "ringkv/text.h"

namespace ringkv {
namespace {

struct EntityTag {
  std::string_view text;  // without the quotes
  bool is_weak = false;
};

// `header` is the name for messages. A tag may contain commas, and a list may have empty elements.
Result<std::vector<EntityTag>> entity_tags_from(std::string_view header, std::string_view list) {
  std::vector<EntityTag> tags;
  for (std::string_view rest = list;;) {
    rest.remove_prefix(std::min(rest.find_first_not_of(", \t"), rest.size()));
    if (rest.empty() && !tags.empty()) return tags;
    const bool is_weak = rest.starts_with("W/");
    if (is_weak) rest.remove_prefix(2);
    const size_t end = rest.starts_with('"') ? rest.find('"', 1) : std::string_view::npos;
    if (end == std::string_view::npos) break;
    tags.push_back({rest.substr(1, end - 1), is_weak});
    rest = without_blanks(rest.substr(end + 1));
    if (!rest.empty() && !rest.starts_with(',')) break;
  }
  return invalid_argument(cat(header, ": ", display_key(list),
                              " isn't an entity tag: send the ETag of an earlier answer, with its quotes"));
}

// Tags are compared as text, so "07" is not the revision 7.
std::optional<uint64_t> revision_of_entity_tag(const EntityTag& tag) {
  uint64_t revision = 0;
  std::from_chars(tag.text.data(), tag.text.data() + tag.text.size(), revision);
  return std::to_string(revision) == tag.text ? std::optional(revision) : std::nullopt;
}

enum class TagComparison : uint8_t { kStrong, kWeak };

Result<bool> matches_revision(std::string_view header, std::string_view list, uint64_t revision,
                              TagComparison comparison) {
  if (list == "*") return true;
  const Result<std::vector<EntityTag>> tags = entity_tags_from(header, list);
  if (!tags.ok()) return tags.status();
  return std::any_of(tags->begin(), tags->end(), [&](const EntityTag& tag) {
    return (!tag.is_weak || comparison == TagComparison::kWeak) && revision_of_entity_tag(tag) == revision;
  });
}

Status unsupported_precondition(std::string_view what) {
  return invalid_argument(cat(what,
                              ". A write in a consistent bucket takes If-Match with one ETag, or "
                              "If-None-Match: *. In another bucket, send the Ringkv-Context of a get"));
}

}  // namespace

HttpHeader entity_tag_header(uint64_t revision) { return {"ETag", cat("\"", revision, "\"")}; }

Preconditions::Preconditions(const HttpRequest& request) {
  for (const HttpHeader& header : request.headers) {
    if (header.name != "if-match" && header.name != "if-none-match") continue;
    std::optional<std::string>& list = header.name == "if-match" ? if_match_ : if_none_match_;
    if (list) {
      list->append(", ").append(header.value);
    } else {
      list = header.value;
    }
  }
}

Result<std::optional<uint64_t>> Preconditions::revision_for_write() const {
  if (if_match_ && if_none_match_)
    return unsupported_precondition("If-Match can't be combined with If-None-Match");
  if (if_none_match_) {
    if (*if_none_match_ != "*") return unsupported_precondition("If-None-Match on a write must be one *");
    return std::optional<uint64_t>(0);
  }
  if (!if_match_) return std::optional<uint64_t>();
  if (*if_match_ == "*") return unsupported_precondition("If-Match: * isn't supported on a write");
  const Result<std::vector<EntityTag>> tags = entity_tags_from("If-Match", *if_match_);
  if (!tags.ok()) return tags.status();
  if (tags->size() > 1) return unsupported_precondition("If-Match has several entity tags");
  if (tags->front().is_weak) {
    return invalid_argument(
        "If-Match has a weak entity tag, which never matches. A proxy that compresses answers may have added "
        "the W/. Remove the W/, or send the body's revision in quotes");
  }
  const std::optional<uint64_t> revision = revision_of_entity_tag(tags->front());
  if (!revision)
    return unsupported_precondition(cat("If-Match: ", display_key(*if_match_), " isn't an ETag of ringkv"));
  return revision;
}

Result<Preconditions::ReadVerdict> Preconditions::judge_read(uint64_t revision) const {
  if (if_match_) {
    const Result<bool> matches = matches_revision("If-Match", *if_match_, revision, TagComparison::kStrong);
    if (!matches.ok()) return matches.status();
    if (!*matches)
      return condition_failed(cat("If-Match doesn't name the key's revision, which is ", revision), revision);
  }
  if (!if_none_match_) return ReadVerdict::kProceed;
  const Result<bool> matches =
      matches_revision("If-None-Match", *if_none_match_, revision, TagComparison::kWeak);
  if (!matches.ok()) return matches.status();
  return *matches ? ReadVerdict::kNotModified : ReadVerdict::kProceed;
}

}  // namespace ringkv
