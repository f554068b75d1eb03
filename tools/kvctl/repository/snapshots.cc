#include "tools/kvctl/repository/snapshots.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "ringkv/token.h"
#include "tools/common/private_stream.h"
#include "util/file_io.h"
#include "util/local_path.h"

namespace ringkv::tools {
namespace {

// An empty file with this name and a snapshot's id marks a directory as a download.
constexpr const char* kDownloadMark = "RESTIC-SNAPSHOT-";
constexpr size_t kSnapshotIdDigits = 8;  // as restic shows them
// A file with this name and a hash of a repository's location holds the part that the next check reads.
constexpr const char* kCheckMark = "RESTIC-CHECK-";
constexpr int64_t kCheckParts = 30;

struct ResticSnapshot {
  std::string id;
  std::string series;
  std::string directory;
  std::string time;  // RFC 3339, in the uploader's time zone
};

std::string series_of(const BackupInfo& backup) {
  return "ringkv-" + hex(backup.cluster_id) + (backup.bucket ? '/' + *backup.bucket : "");
}

struct SnapshotList {
  std::vector<ResticSnapshot> readable;  // oldest first
  std::string of_unreadable;             // what restic says of the others; empty if there are none
};

// Returns ringkv's snapshots in the output of `restic snapshots --json`.
Result<SnapshotList> parse_snapshots(const std::string& text, std::string of_unreadable) {
  std::vector<ResticSnapshot> snapshots;
  try {
    for (const nlohmann::json& one : nlohmann::json::parse(text)) {
      const auto tags = one.value("tags", std::vector<std::string>());
      if (std::ranges::count(tags, std::string("ringkv")) == 0) continue;
      snapshots.push_back({one.at("id"), one.at("hostname"), one.at("paths").at(0), one.at("time")});
    }
  } catch (const nlohmann::json::exception&) {
    return unavailable("restic's list of snapshots can't be read");
  }
  return SnapshotList{std::move(snapshots), std::move(of_unreadable)};
}

// After 0.19, `restic snapshots` fails at the first snapshot that it can't read, and names it. This function
// asks for the others by their ids. restic takes no --tag beside ids.
Result<SnapshotList> list_past_unreadable(const Restic& restic, Status failure) {
  const Result<ResticOutput> listed = restic.run({"list", "snapshots", "--no-lock"});
  if (!listed.ok()) return listed.status();
  std::vector<std::string> ids;
  std::istringstream lines(listed->text);
  for (std::string id; lines >> id;) ids.push_back(id);

  const auto is_named = [&failure](const std::string& id) {
    return failure.message().contains(id.substr(0, kSnapshotIdDigits));
  };
  std::string of_unreadable;
  while (failure.code() == StatusCode::kCorruption && std::erase_if(ids, is_named) > 0) {
    of_unreadable += (of_unreadable.empty() ? "" : "; ") + failure.message();
    if (ids.empty()) return SnapshotList{{}, std::move(of_unreadable)};
    std::vector<std::string> words = {"snapshots", "--no-lock", "--json"};
    words.insert(words.end(), ids.begin(), ids.end());
    const Result<ResticOutput> output = restic.run(words);
    if (output.ok()) return parse_snapshots(output->text, std::move(of_unreadable));
    failure = output.status();
  }
  return failure;
}

Result<SnapshotList> list_snapshots(const Restic& restic) {
  const Result<ResticOutput> output = restic.run({"snapshots", "--no-lock", "--json", "--tag=ringkv"});
  if (output.ok()) return parse_snapshots(output->text, output->has_ignored_snapshot ? output->warnings : "");
  if (output.status().code() != StatusCode::kCorruption) return output.status();
  return list_past_unreadable(restic, output.status());
}

Result<std::string> choose_snapshot(const std::vector<ResticSnapshot>& snapshots, const std::string& wanted) {
  const std::string tomorrow = utc_text((std::time(nullptr) + 86'400) * 1000);
  // The newest of each series is a candidate. A snapshot from a clock that was ahead must not hide it.
  std::map<std::string, ResticSnapshot> candidates;
  for (const ResticSnapshot& one : snapshots) {
    if (one.id.starts_with(wanted))
      candidates[wanted.empty() && one.time < tomorrow ? one.series : one.id] = one;
  }
  if (candidates.size() == 1) return candidates.begin()->second.id;
  if (candidates.empty())
    return invalid_argument("the repository has no snapshot " +
                            (wanted.empty() ? "of ringkv" : display_key(wanted)));
  std::vector<std::string> names;
  for (const auto& [key, one] : candidates)
    names.push_back(one.id.substr(0, kSnapshotIdDigits) + " (" + one.series + ", " + one.time.substr(0, 19) +
                    ')');
  return invalid_argument("it is unclear which snapshot is meant; give --snapshot with one of " +
                          short_list(names));
}

Status claim_for_download(const std::string& directory, const std::string& snapshot) {
  const std::string mark = directory + '/' + kDownloadMark + snapshot;
  std::error_code error;
  if (std::filesystem::exists(mark, error)) return {};
  std::filesystem::create_directories(directory, error);
  if (error) return invalid_argument("can't create " + directory + ": " + error.message());
  if (!std::filesystem::is_empty(directory, error))
    return invalid_argument(directory + " holds other files than snapshot " + snapshot +
                            "; give a new or empty directory");
  (void)::chmod(directory.c_str(), 0700);
  return private_stream(mark) ? Status() : invalid_argument("can't write into " + directory);
}

}  // namespace

Result<Upload> Upload::prepare(const Restic& restic, const std::string& directory) {
  Upload upload;
  upload.restic_ = restic;
  std::error_code error;
  upload.directory_ = std::filesystem::weakly_canonical(std::filesystem::absolute(directory, error), error);
  if (upload.directory_.empty()) return invalid_argument("can't use the directory " + display_key(directory));
  if (upload.directory_.ends_with('/')) upload.directory_.pop_back();
  if ((restic.repository + '/').starts_with(upload.directory_ + '/'))
    return invalid_argument("the repository must not be inside the backup directory");
  const Status probed = restic.probe();
  if (probed.code() == StatusCode::kUnavailable)
    return unavailable(probed.message() +
                       "; if the repository doesn't exist yet, create it with `restic init`");
  if (!probed.ok() && probed.code() != StatusCode::kNotFound) return probed;
  upload.has_repository_ = probed.ok();
  return upload;
}

Result<std::string> Upload::send(BackupInfo& backup, const BackupProgressCallback& on_progress) const {
  // The readers' lock keeps other commands from pruning what has been verified.
  const auto lock = FileDescriptor::open(directory_ + "/LOCK", O_RDONLY);
  if (::flock(lock.number(), LOCK_SH | LOCK_NB) != 0)
    return unavailable(directory_ + " is in use by another backup command");
  const Result<VerifyReport> verified =
      verify_backup(directory_, {.id = backup.id, .on_progress = on_progress, .checksums_only = true});
  if (!verified.ok()) return verified.status();
  if (!verified->damage.empty()) return verified->status();

  on_progress({.phase = "uploading"});
  // `unlock` removes only stale locks, such as that of a killed upload.
  if (Status status = has_repository_ ? restic_.run({"unlock"}).status() : create_repository(); !status.ok())
    return status;
  Result<std::string> snapshot = add_snapshot(backup);
  // A damaged index fails `restic backup` itself, and the check then shows the cause.
  if (!snapshot.ok() && !snapshot.status().message().starts_with("restic backup has failed")) return snapshot;
  on_progress({.phase = "checking the repository"});
  Status checked = check_repository();
  // Another job's pruning, or a failed download, also looks like damage.
  if (checked.code() == StatusCode::kCorruption) checked = check_repository();
  if (checked.ok()) return snapshot;
  const std::string advice =
      restic_.reads_back ? "\nIf the storage is an archive that refuses reads, give --no-read-back." : "";
  if (checked.code() != StatusCode::kCorruption)
    return snapshot.ok() ? checked.with_message(checked.message() + advice) : snapshot.status();
  on_progress({.phase = "repairing the repository"});
  snapshot = replace_damaged(backup, snapshot);
  if (!snapshot.ok()) {
    return corruption(
        "the repository is damaged, and kvctl couldn't repair it: " + snapshot.status().message() +
        "\nIf restic names a damaged pack, move that file out of the repository's folder data. If it names a "
        "tree, run `restic repair snapshots --forget` (restic 0.16 or later). Then repeat the backup. "
        "You can also upload to a new repository." +
        advice);
  }
  backup.warnings.emplace_back(
      "the repository had lost data, and kvctl has repaired it; check the storage and its expiry rules");
  return snapshot;
}

// Before 0.17, `restic init` also accepts a repository that has lost only its file `config`. It then adds a
// second master key, with which the old snapshots can't be read. Only a local folder can be looked at
// beforehand.
Status Upload::create_repository() const {
  const std::string lost = "the repository has a key but has lost its file config; ";
  const std::string& location = restic_.repository;
  const std::string keys = (location.starts_with("local:") ? location.substr(6) : location) + "/keys";
  std::error_code error;
  if (std::filesystem::is_directory(keys, error) && !std::filesystem::is_empty(keys, error))
    return corruption(lost + "restore that file, or upload to a new repository");
  if (Status status = restic_.run({"init"}).status(); !status.ok()) return status;
  const Result<ResticOutput> listed = restic_.run({"list", "keys", "--no-lock"});
  if (!listed.ok()) return listed.status();
  if (std::ranges::count(listed->text, '\n') <= 1) return {};
  return corruption(lost +
                    "restic has now added a second key. Remove the newest file in the folder keys and "
                    "restore the old config, or upload to a new repository");
}

// restic uploads nothing that its index lists, so the lost files must leave the index first.
Result<std::string> Upload::replace_damaged(const BackupInfo& backup,
                                            const Result<std::string>& snapshot) const {
  if (Status status = restic_.run({"rebuild-index"}).status(); !status.ok()) return status;
  Result<std::string> replacement = add_snapshot(backup);
  if (!replacement.ok()) return replacement;
  if (Status status = snapshot.ok() ? restic_.run({"forget", *snapshot}).status() : Status(); !status.ok())
    return status;
  if (Status status = check_repository(); !status.ok()) return status;
  return replacement;
}

// Checks that the storage has every file that a snapshot needs, and reads one part of the data. The part
// advances only after a success, so damage that was found once fails every upload until it is repaired.
Status Upload::check_repository() const {
  if (!restic_.reads_back) return {};  // Even a check without data reads the trees, which lie among the data.
  const std::string mark = directory_ + '/' + kCheckMark + hex(token_of_key(restic_.repository)).substr(0, 8);
  int64_t part = 0;
  std::ifstream(mark) >> part;
  // A job that starts with an empty directory each day still rotates.
  if (part < 1 || part > kCheckParts) part = std::time(nullptr) / 86'400 % kCheckParts + 1;
  // The check's lock would be exclusive, so any other upload would make it fail.
  Status status = restic_
                      .run({"check", "--no-lock",
                            "--read-data-subset=" + std::to_string(part) + '/' + std::to_string(kCheckParts)})
                      .status();
  std::ofstream next = private_stream(mark);
  next << (status.ok() ? part % kCheckParts + 1 : part) << '\n' << std::flush;
  if (status.ok() && !next) return unavailable("can't write " + mark);
  return status;
}

// With --force, restic reads every file, and doesn't depend on an earlier snapshot, which may be damaged.
Result<std::string> Upload::add_snapshot(const BackupInfo& backup) const {
  const Result<ResticOutput> lines = restic_.run(
      {"backup", "--force", "--json", "--tag=ringkv", "--host=" + series_of(backup), "--exclude=lost+found",
       std::string("--exclude=") + kDownloadMark + '*', std::string("--exclude=") + kCheckMark + '*', "."},
      directory_);
  if (!lines.ok()) return lines.status();
  const std::string_view all = without_blanks(lines->text);
  auto summary = nlohmann::json::parse(all.substr(all.rfind('\n') + 1), nullptr, false);
  if (!summary.is_object() || !summary["snapshot_id"].is_string())
    return unavailable("restic has named no new snapshot");
  return summary["snapshot_id"].get<std::string>().substr(0, kSnapshotIdDigits);
}

// restic's --keep-last goes by the snapshots' times, so after a wrong clock it could remove the new one.
Status Upload::remove_old(const BackupInfo& backup, const std::string& snapshot, uint32_t keep) const {
  const Result<SnapshotList> snapshots = list_snapshots(restic_);
  if (!snapshots.ok()) return snapshots.status();
  std::vector<std::string> words;
  for (const ResticSnapshot& one : snapshots->readable) {
    if (one.series == series_of(backup) && one.directory == directory_ && !one.id.starts_with(snapshot))
      words.push_back(one.id);
  }
  if (words.size() < keep) return {};
  words.resize(words.size() - (keep - 1));
  words.insert(words.begin(), {"forget", "--prune"});
  return restic_.run(words).status();
}

Status download_snapshot(const Restic& restic, const std::string& wanted, const std::string& directory) {
  if (Status status = check_local_path(directory); !status.ok()) return status;
  if (Status status = restic.probe(); !status.ok())
    return status.code() == StatusCode::kNotFound
               ? invalid_argument("there is no such repository; " + status.message())
               : status;
  const Result<SnapshotList> snapshots = list_snapshots(restic);
  if (!snapshots.ok()) return snapshots.status();
  const Result<std::string> id = choose_snapshot(snapshots->readable, wanted);
  if (!snapshots->of_unreadable.empty() && (wanted.empty() || !id.ok())) {
    const std::string advice =
        id.ok() ? "give --snapshot " + id->substr(0, kSnapshotIdDigits) + " to take the newest readable one"
                : id.status().message();
    return corruption("restic can't read a snapshot, which may be the one that you want (" +
                      snapshots->of_unreadable + "); " + advice);
  }
  if (!id.ok()) return id.status();
  if (Status status = claim_for_download(directory, id->substr(0, kSnapshotIdDigits)); !status.ok())
    return status;
  // Without a lock, neither read-only credentials nor a lost machine's lock prevent a restore.
  return restic.run({"restore", "--no-lock", "--target=" + directory, *id}).status();
}

}  // namespace ringkv::tools
