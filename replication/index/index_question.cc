#include "replication/index/index_question.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "base/plants.h"
#include "base/text.h"
#include "replication/index/entries.h"
#include "replication/index/terms.h"
#include "util/base64.h"

namespace ringkv {
namespace {

// This is above the base64 of the longest entry.
constexpr size_t kIndexCursorBytesMax = size_t{128} << 10;

Status no_such_index(const BucketDescription& bucket, std::string_view name) {
  std::vector<std::string> names;
  names.reserve(bucket.indexes.size());
  for (const IndexDescription& index : bucket.indexes) names.push_back(index.name);
  return invalid_argument(
             cat(bucket.name.empty() ? "the default bucket" : "bucket " + display_key(bucket.name),
                 " has no index ", display_key(name),
                 names.empty() ? "; `kvctl index create` creates one" : "; it has " + short_list(names)))
      .with_reason(StatusReason::kNoSuchIndex);
}

Status check_index_options(const ClientScan& scan, const IndexDescription& index) {
  if (!scan.prefix.empty())
    return invalid_argument("the scan of an index takes no prefix; use equal, from and until");
  if (scan.exported) return invalid_argument("an export can't read an index");
  const std::string has_fields =
      cat("index ", display_key(index.name), " has the fields ", short_list(index.field_texts()));
  const size_t given = scan.index.equal.size();
  if (given > index.fields.size())
    return invalid_argument(cat(has_fields, ", but equal gives ", given, " values"));
  if (given == index.fields.size() && (!scan.from.empty() || !scan.until.empty()))
    return invalid_argument(has_fields +
                            ", and equal gives all of them, so no field is left for from or until");
  return {};
}

// `option` is the name under which the user gave the text.
Status append_asked_term(const IndexField& field, std::string_view option, std::string_view text,
                         std::string& out) {
  if (append_term(field, text, out)) return {};
  if (text.size() > kIndexedValueBytesMax) {
    return too_large(cat("field ", display_key(field.name), ": ", option, " has ", text.size(),
                         " bytes, and at most ", kIndexedValueBytesMax, " are allowed"));
  }
  return invalid_argument(
      cat("field ", display_key(field.name), " is a number, but ", option, " gives ", display_key(text)));
}

Status narrow_to_cursor(std::string_view cursor, const std::string& prefix, const IndexDescription& index,
                        ScanBounds& bounds) {
  std::optional<std::string> after =
      cursor.size() > kIndexCursorBytesMax ? std::nullopt : from_any_base64(cursor);
  const std::optional<EntryTarget> target = after ? target_of_entry(index, *after) : std::nullopt;
  if (!after || !target || !after->starts_with(prefix)) {
    return invalid_argument(cat("cursor ", display_key(cursor), " is not from a scan of index ",
                                display_key(index.name), " with the same values for equal"));
  }
  if (planted(Plant::kIndexCursorWithoutKey)) {
    after->resize(after->size() - target->key.size() - sizeof(Token));
    if (!bounds.reverse) after = position_behind_prefix(*after);
  }
  if (bounds.reverse) {
    bounds.upper = std::min(bounds.upper, *after);
  } else {
    bounds.lower = std::max(bounds.lower, *after + '\0');
  }
  return {};
}

Result<ScanBounds> index_bounds(const ClientScan& scan, const IndexDescription& index) {
  std::string prefix = entry_prefix(index.id);
  auto field = index.fields.begin();
  for (const std::string& value : scan.index.equal) {
    if (Status status = append_asked_term(*field++, "equal", value, prefix); !status.ok()) return status;
  }
  ScanBounds bounds{prefix, scan.until.empty() ? position_behind_prefix(prefix) : prefix, scan.reverse};
  Status status;
  if (!scan.from.empty()) status = append_asked_term(*field, "from", scan.from, bounds.lower);
  if (status.ok() && !scan.until.empty())
    status = append_asked_term(*field, "until", scan.until, bounds.upper);
  if (status.ok() && !scan.after.empty()) status = narrow_to_cursor(scan.after, prefix, index, bounds);
  if (!status.ok()) return status;
  return bounds;
}

}  // namespace

Result<IndexQuestion> index_question(const ClientScan& scan, const RingDescription& ring) {
  const BucketDescription* bucket = ring.find_bucket(scan.bucket);
  if (bucket == nullptr)
    return invalid_argument(cat("there is no bucket ", display_key(scan.bucket)))
        .with_reason(StatusReason::kNoSuchBucket);
  if (scan.index.name.empty()) return invalid_argument("a scan with equal needs an index");
  const IndexDescription* index = bucket->find_index(scan.index.name);
  if (index == nullptr) return no_such_index(*bucket, scan.index.name);
  if (Status status = check_index_options(scan, *index); !status.ok()) return status;
  Result<ScanBounds> bounds = index_bounds(scan, *index);
  if (!bounds.ok()) return bounds.status();
  return IndexQuestion{bucket, index, *std::move(bounds),
                       scan.limit == 0 ? kIndexRowsDefault : std::min<size_t>(scan.limit, kIndexRowsMax),
                       scan.values};
}

std::string index_cursor(std::string_view entry) { return url_safe_base64(entry); }

}  // namespace ringkv
