#include "tools/kvctl/files/index_fit.h"

#include <string_view>
#include <utility>

#include "base/text.h"
#include "replication/index/value_fields.h"
#include "tools/common/units.h"

namespace ringkv::tools {
namespace {

struct RowFinding {
  uint64_t rows = 0;
  std::string first;  // where it is, and why it counts
};

// As "12.000" does.
bool may_have_thousands_point(std::string_view number) {
  if (number.starts_with('-')) number.remove_prefix(1);
  const size_t point = number.find_first_not_of("0123456789");
  return point >= 1 && point <= 3 && number.front() != '0' && number[point] == '.' &&
         number.size() == point + 4 && number.find_last_not_of("0123456789") == point;
}

}  // namespace

struct IndexFit::Counts {
  bool is_consistent = false;
  bool has_semicolons = false;
  std::vector<IndexDescription> indexes = {};
  std::vector<RowFinding> skipped = {};  // by index
  RowFinding ambiguous = {};

  void look_for_ambiguous(const ValueFields& value, const LineRange& lines) {
    for (const IndexDescription& index : indexes) {
      for (const IndexField& wanted : index.fields) {
        const ValueFields::Field& field = value.field_named(wanted.name);
        if (!wanted.is_number || field.fault != nullptr || !may_have_thousands_point(field.text)) continue;
        if (ambiguous.rows++ == 0)
          ambiguous.first = cat(lines.text(), " has ", field.text, " in the field ", display_key(wanted.name),
                                " of index ", display_key(index.name));
        return;
      }
    }
  }
};

IndexFit::IndexFit(const BucketInfo& bucket, bool has_semicolons)
    : counts_(std::make_unique<Counts>(Counts{bucket.conflict == "consistent", has_semicolons})) {
  for (const auto& [name, fields] : bucket.indexes) {
    if (Result<IndexDescription> index = parse_index(name, fields); index.ok())
      counts_->indexes.push_back(*std::move(index));
  }
  counts_->skipped.resize(counts_->indexes.size());
}

IndexFit::~IndexFit() = default;

// If a row has several values, this function checks only the last one.
void IndexFit::add(const LoadEntry& entry, const LineRange& lines) {
  const std::vector<IndexDescription>& indexes = counts_->indexes;
  if (indexes.empty()) return;
  const ValueFields value =
      entry.type == ValueType::kString
          ? ValueFields::of_json(indexes, entry.values.back())
          : ValueFields::of_typed(indexes, entry.type, entry.entries, counts_->is_consistent);
  for (size_t i = 0; i < indexes.size(); ++i) {
    if (std::string terms; value.append_terms(indexes[i], terms)) continue;
    RowFinding& skipped = counts_->skipped[i];
    if (skipped.rows++ == 0) skipped.first = cat(lines.text(), ", because ", value.why_skipped(indexes[i]));
  }
  if (counts_->has_semicolons) counts_->look_for_ambiguous(value, lines);
}

std::vector<std::string> IndexFit::warnings() const {
  std::vector<std::string> warnings;
  for (size_t i = 0; i < counts_->indexes.size(); ++i) {
    const RowFinding& skipped = counts_->skipped[i];
    if (skipped.rows == 0) continue;
    warnings.push_back(cat("index ", display_key(counts_->indexes[i].name), " leaves out ",
                           counted(skipped.rows, "row"), "; the first is ", skipped.first));
  }
  if (const RowFinding& ambiguous = counts_->ambiguous; ambiguous.rows > 0) {
    warnings.push_back(cat("an index reads a point as a decimal point, but it may separate thousands in ",
                           counted(ambiguous.rows, "row"), ": ", ambiguous.first));
  }
  return warnings;
}

}  // namespace ringkv::tools
