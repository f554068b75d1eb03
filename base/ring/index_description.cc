// The indexes of one bucket are stored like this:
//
//   varint indexes, up to 8 | each: string name, u64 id, varint fields, each field as a string
#include "base/ring/index_description.h"

#include <algorithm>

#include "base/ring/ring_description.h"
#include "base/text.h"
#include "util/utf8.h"

namespace ringkv {
namespace {

constexpr size_t kFieldNameBytesMax = 64;
constexpr std::string_view kNumberSuffix = ":number";

Result<IndexField> parse_index_field(std::string_view text) {
  const bool is_number = text.ends_with(kNumberSuffix);
  const std::string_view name = text.substr(0, text.size() - (is_number ? kNumberSuffix.size() : 0));
  const auto is_control = [](char byte) { return static_cast<uint8_t>(byte) < ' ' || byte == '\x7f'; };
  if (name.empty() || name.size() > kFieldNameBytesMax)
    return invalid_argument(cat("must have a name of 1 to ", kFieldNameBytesMax, " bytes"));
  if (name.contains(':')) return invalid_argument("has an unknown type; write NAME for text, or NAME:number");
  if (name.contains('.')) return invalid_argument("has a dot, but only top-level fields can be indexed");
  if (name.find(',') != std::string_view::npos)
    return invalid_argument("has a comma; give each field by itself");
  if (!is_utf8(name) || std::any_of(name.begin(), name.end(), is_control))
    return invalid_argument("must be UTF-8 without control characters");
  return IndexField{std::string(name), is_number};
}

}  // namespace

std::vector<std::string> IndexDescription::field_texts() const {
  std::vector<std::string> texts;
  texts.reserve(fields.size());
  for (const IndexField& field : fields)
    texts.push_back(cat(field.name, field.is_number ? kNumberSuffix : ""));
  return texts;
}

Result<IndexDescription> parse_index(std::string_view name, const std::vector<std::string>& field_texts) {
  if (Status status = check_name("index name", name); !status.ok()) return status;
  if (field_texts.empty() || field_texts.size() > kIndexFieldsMax) {
    return invalid_argument(cat("index ", display_key(name), " must have 1 to ", kIndexFieldsMax,
                                " fields, and has ", field_texts.size()));
  }
  IndexDescription index{std::string(name), {}};
  for (const std::string& text : field_texts) {
    Result<IndexField> field = parse_index_field(text);
    for (const IndexField& earlier : index.fields) {
      if (field.ok() && field->name == earlier.name) field = invalid_argument("is given twice");
    }
    if (!field.ok()) {
      return invalid_argument(
          cat("index ", display_key(name), ": field ", display_key(text), " ", field.status().message()));
    }
    index.fields.push_back(*std::move(field));
  }
  return index;
}

void write_indexes(ByteWriter& out, const std::vector<IndexDescription>& indexes) {
  out.varint(indexes.size());
  for (const IndexDescription& index : indexes) {
    out.string(index.name);
    out.u64(index.id);
    out.varint(index.fields.size());
    for (const std::string& text : index.field_texts()) out.string(text);
  }
}

std::vector<IndexDescription> read_indexes(ByteReader& in) {
  std::vector<IndexDescription> indexes;
  for (size_t left = in.count(1); left > 0 && in.ok(); --left) {
    const std::string_view name = in.string(kFieldNameBytesMax);
    const uint64_t id = in.u64();
    std::vector<std::string> texts(std::min(in.count(1), kIndexFieldsMax + 1));
    for (std::string& text : texts) text = in.string(kFieldNameBytesMax + kNumberSuffix.size());
    Result<IndexDescription> index = parse_index(name, texts);
    if (!index.ok() || id >> 63 != 0 || left > kIndexesOfBucketMax ||
        (!indexes.empty() && indexes.back().name >= name)) {
      in.fail();
    } else {
      indexes.emplace_back(*std::move(index)).id = id;
    }
  }
  return indexes;
}

}  // namespace ringkv
