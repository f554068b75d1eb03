#include "tools/formats/options.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include "ringkv/text.h"
#include "tools/common/typed_text.h"

namespace ringkv::tools {
namespace {

std::string extension_before_gz(std::string_view path) {
  if (has_gzip_extension(path)) path.remove_suffix(3);
  return lower_case(std::filesystem::path(path).extension().string());
}

}  // namespace

Result<FileFormat> parse_file_format(std::string_view word) {
  const std::string name = keyword_of(word);
  if (name == "jsonl" || name == "ndjson") return FileFormat::kJsonLines;
  if (name == "json") return FileFormat::kJsonArray;
  if (name == "consul") return FileFormat::kConsul;
  if (name == "etcd") return FileFormat::kEtcd;
  if (name == "csv") return FileFormat::kCsv;
  if (name == "tsv") return FileFormat::kTsv;
  return invalid_argument(display_key(word) + " is none of jsonl, json, csv, tsv, consul and etcd");
}

Result<char> parse_delimiter(std::string_view word) {
  if (word == "\t" || word == "\\t" || keyword_of(word) == "tab") return '\t';
  if (word.size() == 1 && word[0] >= ' ' && word[0] <= '~' && word[0] != '"') return word[0];
  return invalid_argument(display_key(word) +
                          " can't be a delimiter; give `tab`, or one ASCII character other than a quote");
}

bool has_gzip_extension(std::string_view path) { return lower_case(path).ends_with(".gz"); }

std::optional<FileFormat> format_by_extension(std::string_view path) {
  const std::string extension = extension_before_gz(path);
  if (extension == ".jsonl" || extension == ".ndjson") return FileFormat::kJsonLines;
  if (extension == ".json") return FileFormat::kJsonArray;
  if (extension == ".csv") return FileFormat::kCsv;
  if (extension == ".tsv" || extension == ".tab") return FileFormat::kTsv;
  return std::nullopt;
}

Status check_output_name(std::string_view path) {
  constexpr std::array kForeign = {".xlsx", ".xlsm",   ".xls",  ".ods",  ".numbers", ".zip",
                                   ".zst",  ".xz",     ".bz2",  ".lz4",  ".7z",      ".tar",
                                   ".tgz",  ".xml",    ".html", ".yaml", ".yml",     ".toml",
                                   ".sql",  ".sqlite", ".rdb",  ".pdf",  ".avro",    ".parquet"};
  const std::string extension = extension_before_gz(path);
  if (!std::ranges::contains(kForeign, extension)) return {};
  return invalid_argument(
      "kvctl can't write " + extension +
      " files; use .csv for a spreadsheet, or .tsv, .jsonl or .json, and add .gz to compress");
}

}  // namespace ringkv::tools
