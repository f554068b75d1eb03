#include "backup/format/manifest.h"

#include <algorithm>
#include <limits>
#include <stdexcept>
#include <string_view>

#include "backup/format/backup_id.h"
#include "backup/format/lines.h"
#include "base/limits.h"
#include "base/ring/index_description.h"
#include "base/ring/ring_description.h"
#include "base/security/sha256.h"
#include "base/text.h"
#include "client/api/json/json_document.h"
#include "ringkv/whole_key_types.h"

namespace ringkv::backup {
namespace {

// A parsed value takes many times its text, so the size of the file alone is no bound on memory.
constexpr size_t kManifestValuesMax = 200'000;
constexpr int kManifestDepthMax = 8;

// Unlike the ordered type, this one finds a field in logarithmic time.
using ParsedJson = nlohmann::json;

void require(bool holds, std::string_view field) {
  if (!holds) throw std::invalid_argument(cat("its field \"", field, "\" is missing or wrong"));
}

const ParsedJson& field_of(const ParsedJson& object, std::string_view name, ParsedJson::value_t type) {
  const auto found = object.find(std::string(name));
  require(found != object.end() && found->type() == type, name);
  return *found;
}

uint64_t number_field(const ParsedJson& object, const std::string& name,
                      uint64_t max = std::numeric_limits<uint64_t>::max()) {
  const auto number = field_of(object, name, ParsedJson::value_t::number_unsigned).get<uint64_t>();
  require(number <= max, name);
  return number;
}

std::string text_field(const ParsedJson& object, const std::string& name) {
  return field_of(object, name, ParsedJson::value_t::string).get<std::string>();
}

bool optional_flag(const ParsedJson& object, const std::string& name) {
  return object.contains(name) && field_of(object, name, ParsedJson::value_t::boolean).get<bool>();
}

const ParsedJson& list_field(const ParsedJson& object, std::string_view name) {
  return field_of(object, name, ParsedJson::value_t::array);
}

std::vector<std::string> texts_field(const ParsedJson& object, const std::string& name) {
  std::vector<std::string> texts;
  for (const ParsedJson& text : list_field(object, name)) {
    require(text.is_string(), name);
    texts.push_back(text.get<std::string>());
  }
  return texts;
}

std::string sha256_field(const ParsedJson& object, const std::string& name) {
  std::string digits = text_field(object, name);
  require(digits.size() == 64 && digits.find_first_not_of("0123456789abcdef") == std::string::npos, name);
  return digits;
}

std::string content_digest_of(const Manifest& manifest) {
  Sha256 sha256;
  for (const auto& [index, slice] : manifest.slices) sha256.add(slice.state.digest);
  return sha256.finish();
}

Json slice_document(uint32_t index, const Slice& slice, uint32_t format) {
  Json json = {{"slice", index},
               {"keys", slice.state.keys},
               {"digest", slice.state.digest},
               {"first_expiry_ms", slice.state.first_expiry_ms}};
  if (!slice.file) return json;
  json["file"] = {{"name", file_name_of(index, format)},
                  {"bytes", slice.file->bytes},
                  {"lines", slice.file->lines},
                  {"gone", slice.file->gone},
                  {"sha256", slice.file->sha256}};
  return json;
}

// A file's name is only checked. Paths are made from the number of the slice.
Slice slice_from(const ParsedJson& json, uint32_t index, uint32_t format) {
  Slice slice{
      {number_field(json, "keys"), sha256_field(json, "digest"), number_field(json, "first_expiry_ms")}};
  if (!json.contains("file")) return slice;
  const ParsedJson& file = json["file"];
  require(text_field(file, "name") == file_name_of(index, format), "name");
  const uint64_t lines = number_field(file, "lines");
  slice.file = {number_field(file, "bytes"), lines, number_field(file, "gone", lines),
                sha256_field(file, "sha256")};
  return slice;
}

Json bucket_document(const SurveyedBucket& bucket) {
  const BucketInfo& settings = bucket.settings;
  Json json = {{"name", settings.name}, {"conflict", settings.conflict}, {"r", settings.r},
               {"w", settings.w},       {"ttl_ms", settings.ttl_ms},     {"generation", bucket.generation}};
  if (!settings.separator.empty()) json["separator_b64"] = base64(settings.separator);
  if (settings.scope == Scope::kLocal) json["scope"] = "local";
  if (settings.max_bytes != 0) json["max_bytes"] = settings.max_bytes;
  if (!settings.indexes.empty()) json["indexes"] = settings.indexes;
  return json;
}

std::string separator_field(const ParsedJson& bucket) {
  if (!bucket.contains("separator_b64")) return {};
  std::string separator = from_base64(text_field(bucket, "separator_b64")).value_or("");
  require(separator.size() == 1 && !text_field(bucket, "name").empty(), "separator_b64");
  return separator;
}

Scope scope_field(const ParsedJson& bucket) {
  if (!bucket.contains("scope")) return Scope::kGlobal;
  require(text_field(bucket, "scope") == "local", "scope");
  return Scope::kLocal;
}

Indexes indexes_field(const ParsedJson& bucket) {
  Indexes indexes;
  if (!bucket.contains("indexes")) return indexes;
  const ParsedJson& listed = field_of(bucket, "indexes", ParsedJson::value_t::object);
  require(listed.size() <= kIndexesOfBucketMax, "indexes");
  for (auto index = listed.begin(); index != listed.end(); ++index) {
    const auto is_text = [](const ParsedJson& field) { return field.is_string(); };
    require(index->is_array() && std::all_of(index->begin(), index->end(), is_text), "indexes");
    require(parse_index(index.key(), index->get_to(indexes[index.key()])).ok(), "indexes");
  }
  return indexes;
}

SurveyedBucket bucket_from(const ParsedJson& json) {
  constexpr uint64_t kQuorumMax = std::numeric_limits<uint32_t>::max();
  const BucketInfo settings{.name = text_field(json, "name"),
                            .conflict = text_field(json, "conflict"),
                            .r = static_cast<uint32_t>(number_field(json, "r", kQuorumMax)),
                            .w = static_cast<uint32_t>(number_field(json, "w", kQuorumMax)),
                            .ttl_ms = number_field(json, "ttl_ms", kTtlMillisecondsMax),
                            .separator = separator_field(json),
                            .scope = scope_field(json),
                            .max_bytes = json.contains("max_bytes") ? number_field(json, "max_bytes") : 0,
                            .indexes = indexes_field(json)};
  require(is_bucket_name(settings.name), "name");
  if (is_consistent(settings)) {
    require(!settings.name.empty(), "conflict");
    require(settings.r == 0, "r");
    require(settings.w == 0, "w");
    require(settings.scope == Scope::kGlobal, "scope");
  } else {
    require(settings.conflict == "siblings" || settings.conflict == "lww", "conflict");
  }
  return {settings, number_field(json, "generation")};
}

Manifest head_from(const ParsedJson& json) {
  require(number_field(json, "format") <= kNewestFormat, "format");
  Manifest manifest{.id = text_field(json, "id"), .version = text_field(json, "version")};
  require(is_backup_id(manifest.id), "id");
  if (json.contains("parent")) {
    manifest.parent = text_field(json, "parent");
    require(is_backup_id(manifest.parent) && is_earlier_id(manifest.parent, manifest.id), "parent");
    manifest.parent_sha256 = sha256_field(json, "parent_sha256");
  }
  const std::optional<uint64_t> cluster_id = from_hex(text_field(json, "cluster_id"));
  require(cluster_id.has_value(), "cluster_id");
  manifest.cluster_id = cluster_id.value_or(0);
  if (json.contains("bucket")) {
    manifest.bucket = text_field(json, "bucket");
    require(is_bucket_name(*manifest.bucket), "bucket");
  }
  if (json.contains("excluded_buckets")) manifest.excluded_buckets = texts_field(json, "excluded_buckets");
  for (const std::string& name : manifest.excluded_buckets) require(is_bucket_name(name), "excluded_buckets");
  manifest.started_at_ms = number_field(json, "started_at_ms", kExpiryMsMax);
  manifest.ended_at_ms = number_field(json, "ended_at_ms", kExpiryMsMax);
  manifest.degraded = field_of(json, "degraded", ParsedJson::value_t::boolean).get<bool>();
  manifest.warnings = texts_field(json, "warnings");
  return manifest;
}

Manifest manifest_from(const ParsedJson& json) {
  Manifest manifest = head_from(json);
  for (const ParsedJson& bucket : list_field(json, "buckets"))
    manifest.buckets.push_back(bucket_from(bucket));
  manifest.has_fingerprints = number_field(json, "format") == kThirdFormat;
  const uint32_t format = manifest.format();
  require(number_field(json, "format") == format, "format");
  for (const ParsedJson& slice : list_field(json, "slices")) {
    const auto index = static_cast<uint32_t>(number_field(slice, "slice", kSlices - 1));
    require(manifest.slices.emplace(index, slice_from(slice, index, format)).second, "slice");
  }
  require(text_field(json, "content_digest") == content_digest_of(manifest), "content_digest");
  manifest.moment_is_off = optional_flag(json, "moment_is_off");
  manifest.one_moment = optional_flag(json, "one_moment");
  if (json.contains("completes")) manifest.completes = text_field(json, "completes");
  require(manifest.completes.empty() || is_backup_id(manifest.completes), "completes");
  return manifest;
}

bool needs_second_format(const BucketInfo& bucket) {
  return !bucket.separator.empty() || is_consistent(bucket) || bucket.scope == Scope::kLocal;
}

}  // namespace

uint32_t Manifest::format() const {
  if (has_fingerprints) return kThirdFormat;
  const auto is_newer = [](const SurveyedBucket& bucket) { return needs_second_format(bucket.settings); };
  return std::any_of(buckets.begin(), buckets.end(), is_newer) ? kSecondFormat : kFirstFormat;
}

std::string file_name_of(uint32_t slice, uint32_t format) {
  return hex(slice).substr(14) + (format < kThirdFormat ? ".jsonl.gz" : ".jsonl.zst");
}

std::string encode_manifest(const Manifest& manifest) {
  const uint32_t format = manifest.format();
  Json json = {{"format", format}, {"id", manifest.id}};
  if (!manifest.parent.empty()) {
    json["parent"] = manifest.parent;
    json["parent_sha256"] = manifest.parent_sha256;
  }
  json["cluster_id"] = hex(manifest.cluster_id);
  json["version"] = manifest.version;
  if (manifest.bucket) json["bucket"] = *manifest.bucket;
  if (!manifest.excluded_buckets.empty()) json["excluded_buckets"] = manifest.excluded_buckets;
  json["started_at_ms"] = manifest.started_at_ms;
  json["ended_at_ms"] = manifest.ended_at_ms;
  json["one_moment"] = manifest.one_moment;
  if (manifest.moment_is_off) json["moment_is_off"] = true;
  if (!manifest.completes.empty()) json["completes"] = manifest.completes;
  json["degraded"] = manifest.degraded;
  json["warnings"] = manifest.warnings;
  json["content_digest"] = content_digest_of(manifest);
  json["buckets"] = Json::array();
  for (const SurveyedBucket& bucket : manifest.buckets) json["buckets"].push_back(bucket_document(bucket));
  json["slices"] = Json::array();
  for (const auto& [index, slice] : manifest.slices)
    json["slices"].push_back(slice_document(index, slice, format));
  return one_line(json) + '\n';
}

Result<Manifest> decode_manifest(std::string_view text) {
  size_t values = 0;
  const auto bound = [&values](int depth, ParsedJson::parse_event_t, const ParsedJson&) {
    if (depth > kManifestDepthMax || ++values > kManifestValuesMax)
      throw std::invalid_argument("it has more values than any manifest");
    return true;
  };
  try {
    Manifest manifest = manifest_from(ParsedJson::parse(text, bound));
    manifest.sha256 = sha256_of(text);
    manifest.bytes = text.size();
    return manifest;
  } catch (const ParsedJson::exception&) {
    return corruption("it isn't JSON");
  } catch (const std::invalid_argument& fault) {
    return corruption(fault.what());
  }
}

BackupInfo info_of(const Manifest& manifest) {
  BackupInfo info{.id = manifest.id,
                  .parent = manifest.parent,
                  .cluster_id = manifest.cluster_id,
                  .bucket = manifest.bucket,
                  .started_at_ms = manifest.started_at_ms,
                  .ended_at_ms = manifest.ended_at_ms,
                  .bytes_written = manifest.bytes,
                  .content_digest = content_digest_of(manifest),
                  .degraded = manifest.degraded,
                  .warnings = manifest.warnings,
                  .one_moment = manifest.one_moment,
                  .completes = manifest.completes,
                  .excluded_buckets = manifest.excluded_buckets};
  for (const auto& [index, slice] : manifest.slices) {
    info.keys += slice.state.keys;
    if (!slice.file) continue;
    info.keys_written += slice.file->lines - slice.file->gone;
    info.keys_gone += slice.file->gone;
    info.bytes_written += slice.file->bytes;
  }
  return info;
}

bool is_same_series(const Manifest& a, const Manifest& b) {
  return a.cluster_id == b.cluster_id && a.bucket == b.bucket && a.excluded_buckets == b.excluded_buckets;
}

bool has_same_buckets(const std::vector<SurveyedBucket>& a, const std::vector<SurveyedBucket>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const auto& one, const auto& other) {
    return one.settings.name == other.settings.name && one.generation == other.generation &&
           one.settings.separator == other.settings.separator;
  });
}

}  // namespace ringkv::backup
