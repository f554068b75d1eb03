#include "tools/formats/json_reader.h"

#include <algorithm>
#include <utility>

#include "ringkv/text.h"
#include "tools/formats/encoding.h"
#include "tools/formats/json_entry.h"
#include "tools/formats/json_object.h"
#include "tools/formats/json_splitter.h"

namespace ringkv::tools {
namespace {

// For a range without keys, etcdctl prints only the header.
bool is_empty_etcd_export(std::string_view text) {
  Result<JsonObject> object = JsonObject::parse(text);
  if (!object.ok() || object->fields().size() != 1) return false;
  const JsonField& only = object->fields().front();
  return only.name == "header" && only.json.contains("\"cluster_id\"");
}

// A list named kvs is not enough, because its values need not be base64.
bool begins_etcd_export(std::string_view text) {
  const size_t length = etcd_opening_length(text);
  return length > 0 && (text.substr(0, length).find("\"header\"") != std::string_view::npos ||
                        text.contains("\"create_revision\""));
}

bool has_consul_fields(JsonObject& object) {
  if (object.use({"key"}) == nullptr || object.use({"value"}) == nullptr) return false;
  const JsonField* flags = object.use({"flags"});
  object.use({"namespace"});
  object.use({"partition"});
  return flags != nullptr && std::all_of(object.fields().begin(), object.fields().end(),
                                         [](const JsonField& one) { return one.used; });
}

bool is_readable(const std::string& bytes) {
  return is_utf8(bytes) && std::none_of(bytes.begin(), bytes.end(), [](unsigned char byte) {
           return byte < ' ' && byte != '\t' && !is_line_end(byte);
         });
}

// Consul exports an array of key, flags and value. Other programs may use these names for plain values, and
// a word such as "test" is valid base64, so the layout or the values must support the guess.
Result<FileFormat> json_dialect(std::string_view head) {
  if (is_empty_etcd_export(head)) return FileFormat::kEtcd;
  ByteStream in(head);
  JsonSplitter splitter(in, false);
  const bool has_consul_layout =
      head.starts_with("[\n\t{\n\t\t\"key\": ") || head.starts_with("[\r\n\t{\r\n\t\t\"key\": ");
  bool is_checked = false;
  bool is_padded = false;
  bool all_readable = true;
  while (const std::optional<FileRow> row = splitter.next()) {
    if (begins_etcd_export(row->text)) return FileFormat::kEtcd;
    Result<JsonObject> object = JsonObject::parse(row->text);
    if (!object.ok()) continue;
    if (object->find({"key_b64"}) != nullptr) return FileFormat::kJsonLines;
    if (object->find({"create_revision"}) && object->find({"mod_revision"})) return FileFormat::kEtcd;
    if (object->find({"LockIndex"}) && object->find({"ModifyIndex"})) return FileFormat::kConsul;
    if (!splitter.has_seen_array() || !has_consul_fields(*object)) return FileFormat::kJsonLines;
    const std::string_view json = object->find({"value"})->json;
    const std::optional<std::string> bytes =
        is_json_string(json) ? from_base64(json_content(json)) : std::nullopt;
    if (!bytes) return FileFormat::kJsonLines;
    is_checked = true;
    is_padded = is_padded || json.ends_with("=\"");
    all_readable = all_readable && is_readable(*bytes);
  }
  if (!is_checked) {
    // The first value may be longer than the head.
    const bool has_flags = head.find("\",\n\t\t\"flags\": ") != std::string_view::npos;
    return has_consul_layout && has_flags ? FileFormat::kConsul : FileFormat::kJsonLines;
  }
  if (has_consul_layout || is_padded || all_readable) return FileFormat::kConsul;
  return invalid_argument(
      "it has the fields of a Consul export, but its values may be base64 or plain text; give --format "
      "consul "
      "to decode them, or --format json to store them as they are");
}

class JsonReader final : public RowReader {
 public:
  JsonReader(std::unique_ptr<ByteStream> in, ReadOptions options)
      : in_(std::move(in)),
        options_(std::move(options)),
        splitter_(*in_, options_.format == FileFormat::kEtcd) {}

  Result<std::optional<FileRow>> next() override {
    std::optional<FileRow> row = splitter_.next();
    if (Status status = in_->failure(); !status.ok()) return status;
    if (!row || row->text.empty() || !row->fault.ok()) return row;
    Result<LoadEntry> entry = parse_json_entry(*row, options_, remarks_);
    if (entry.ok()) {
      note_kind(entry->values.front() == row->text, row->lines);
      row->entry = *std::move(entry);
    } else if (options_.format != FileFormat::kEtcd || !is_empty_etcd_export(row->text)) {
      row->fault = entry.status();
    }
    return row;
  }

  std::string description() const override {
    if (options_.format == FileFormat::kConsul)
      return "a Consul export, whose values are decoded from base64 (--format json would keep them as they "
             "are)";
    if (options_.format == FileFormat::kEtcd)
      return "an etcd export, whose keys and values are decoded from base64";
    const std::string layout = splitter_.has_seen_array() ? "a JSON array" : "JSON lines";
    if (!is_first_whole_.value_or(false) || options_.whole_line) return layout;
    return layout + "; the key is the field " + display_key(options_.key_field) +
           ", and the value is the whole object";
  }

 private:
  void note_kind(bool is_whole, const LineRange& lines) {
    if (!is_first_whole_) is_first_whole_ = is_whole;
    if (is_whole == *is_first_whole_) return;
    remarks_.add(std::string(is_whole ? "an object without a value field is stored whole"
                                      : "of an object with a value field, only that value is stored") +
                     ", unlike the first one; --whole-line stores all objects whole",
                 lines);
  }

  const std::unique_ptr<ByteStream> in_;
  const ReadOptions options_;
  JsonSplitter splitter_;
  std::optional<bool> is_first_whole_;  // whether the first entry's value is its whole object
};

}  // namespace

Result<std::unique_ptr<RowReader>> open_json(std::unique_ptr<ByteStream> in, std::string_view head,
                                             ReadOptions options) {
  if (options.header || options.delimiter)
    return invalid_argument("it is JSON, but --header, --no-header and --delimiter are for CSV and TSV");
  const bool names_fields = !options.key_field.empty() || !options.value_field.empty() || options.whole_line;
  if (!options.format && !names_fields) {
    const Result<FileFormat> dialect = json_dialect(head);
    if (!dialect.ok()) return dialect.status();
    options.format = *dialect;
  }
  return std::unique_ptr<RowReader>(std::make_unique<JsonReader>(std::move(in), std::move(options)));
}

}  // namespace ringkv::tools
