// The documents of `kvctl backup … --json`.
#include "client/api/json/json_document.h"
#include "ringkv/backup.h"
#include "ringkv/json.h"
#include "ringkv/text.h"

namespace ringkv {
namespace {

Json backup_document(const BackupInfo& backup) {
  const auto time = [](uint64_t ms) { return ms == 0 ? Json() : Json(utc_text(ms)); };
  Json json = {
      {"id", backup.id},
      {"parent", backup.parent.empty() ? Json() : Json(backup.parent)},
      {"started_at", time(backup.started_at_ms)},
      {"ended_at", time(backup.ended_at_ms)},
      {"keys", backup.keys},
      {"keys_written", backup.keys_written},
      {"keys_gone", backup.keys_gone},
      {"bytes_written", backup.bytes_written},
      {"degraded", backup.degraded},
      {"warnings", backup.warnings},
      {"kind", backup.content_digest.empty() ? Json() : Json(backup.parent.empty() ? "full" : "incremental")},
      {"cluster_id", hex(backup.cluster_id)},
      {"bucket", backup.bucket ? Json(*backup.bucket) : Json()},
      {"content_digest", backup.content_digest},
      {"one_moment", backup.one_moment}};
  if (!backup.excluded_buckets.empty()) json["excluded_buckets"] = backup.excluded_buckets;
  if (!backup.completes.empty()) json["completes"] = backup.completes;
  if (!backup.damage.empty()) json["damage"] = backup.damage;
  return json;
}

Json pruning_document(const PruneReport& report) {
  return {{"kept", report.kept},
          {"removed", report.removed},
          {"bytes_freed", report.bytes_freed},
          {"warnings", report.warnings}};
}

}  // namespace

std::string to_json(const BackupReport& report) {
  Json json = backup_document(report.backup);
  json["resumed"] = report.resumed;
  json["keys_read"] = report.keys_read;
  json["bytes_read"] = report.bytes_read;
  if (report.pruned && report.pruned->ok()) json["pruned"] = pruning_document(**report.pruned);
  return one_line(json);
}

std::string to_json(const std::vector<BackupInfo>& backups) {
  Json json = {{"backups", Json::array()}};
  for (const BackupInfo& backup : backups) json["backups"].push_back(backup_document(backup));
  return one_line(json);
}

std::string to_json(const VerifyReport& report) {
  Json json = backup_document(report.backup);
  json["intact"] = report.damage.empty();
  json["chain"] = report.chain;
  json["files"] = report.files;
  json["bytes"] = report.bytes;
  json["damage"] = Json::array();
  for (const BackupDamage& damage : report.damage)
    json["damage"].push_back({{"file", damage.file}, {"fault", damage.fault}, {"spoils", damage.spoils}});
  return one_line(json);
}

std::string to_json(const PruneReport& report) { return one_line(pruning_document(report)); }

}  // namespace ringkv
