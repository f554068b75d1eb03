// Makes and restores backups.
#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "base/option_names.h"
#include "c_api/errors.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "ringkv/backup.h"
#include "ringkv/c.h"

using ringkv::c_api::bytes_from;
using ringkv::c_api::clear_output;
using ringkv::c_api::create_options;
using ringkv::c_api::enum_from;
using ringkv::c_api::free_options;
using ringkv::c_api::guarded;
using ringkv::c_api::set;
using ringkv::c_api::text_from;

struct ringkv_backup_options_t : ringkv::c_api::Settings<ringkv::BackupOptions> {
  std::atomic<bool> cancelled = false;
};
struct ringkv_restore_options_t : ringkv::c_api::Settings<ringkv::RestoreOptions> {
  std::atomic<bool> cancelled = false;
};
struct ringkv_report_t {
  std::string id;
  std::string json;
  std::vector<std::string> warnings;
};

namespace ringkv::c_api {
namespace {

// A backup or a restore, which ends early if it is cancelled or its store is closed.
class LongCall {
 public:
  LongCall(const ringkv_store_t* store, const std::atomic<bool>* cancelled)
      : closable_(*required(store, "store").closable), store_(closable_.borrow()), cancelled_(cancelled) {}

  Store& store() const { return *store_; }
  BackupProgressCallback goes_on() const {
    return [this](const BackupProgress&) { return !is_cancelled() && !closable_.closing().is_cancelled(); };
  }

  void require_ok(const Status& status) const {
    if (status.ok()) return;
    if (status.code() == StatusCode::kUnavailable) closable_.require_open();
    if (status.code() == StatusCode::kUnavailable && is_cancelled())
      refuse(RINGKV_CANCELLED, status.message());
    throw error_from(status.with_message(with_c_backup_options(status.message())));
  }

 private:
  bool is_cancelled() const { return cancelled_ != nullptr && *cancelled_; }

  ClosableStore& closable_;
  const std::shared_ptr<Store> store_;
  const std::atomic<bool>* const cancelled_;
};

std::vector<std::string> warnings_of_backup(const BackupReport& made) {
  std::vector<std::string> warnings = made.backup.warnings;
  if (!made.pruned) return warnings;
  const Result<PruneReport>& pruned = *made.pruned;
  if (pruned.ok()) warnings.insert(warnings.end(), pruned->warnings.begin(), pruned->warnings.end());
  if (!pruned.ok()) warnings.push_back("older backups were not pruned: " + pruned.status().message());
  return warnings;
}

}  // namespace
}  // namespace ringkv::c_api

ringkv_backup_options_t* ringkv_backup_options_create() { return create_options<ringkv_backup_options_t>(); }
void ringkv_backup_options_free(ringkv_backup_options_t* options) { free_options(options); }

void ringkv_backup_options_cancel(ringkv_backup_options_t* options) {
  if (options != nullptr) options->cancelled = true;
}

ringkv_code_t ringkv_backup_options_set_bucket(ringkv_backup_options_t* options, const char* bucket) {
  return set(options, __func__, [&](auto& to) { to.bucket = text_from(bucket, "bucket"); });
}

ringkv_code_t ringkv_backup_options_exclude_bucket(ringkv_backup_options_t* options, const char* bucket) {
  return set(options, __func__,
             [&](auto& to) { to.excluded_buckets.emplace_back(text_from(bucket, "bucket")); });
}

ringkv_code_t ringkv_backup_options_set_full(ringkv_backup_options_t* options, int full) {
  return set(options, __func__, [&](auto& to) { to.full = full != 0; });
}

ringkv_code_t ringkv_backup_options_set_strict(ringkv_backup_options_t* options, int strict) {
  return set(options, __func__, [&](auto& to) { to.strict = strict != 0; });
}

ringkv_code_t ringkv_backup_options_set_moment(ringkv_backup_options_t* options, int moment) {
  return set(options, __func__, [&](auto& to) { to.moment = enum_from(moment, ringkv::BackupMoment::kOff); });
}

ringkv_code_t ringkv_backup_options_set_keep(ringkv_backup_options_t* options, uint32_t backups) {
  return set(options, __func__, [&](auto& to) { to.keep = backups; });
}

ringkv_code_t ringkv_backup_options_set_bytes_per_second(ringkv_backup_options_t* options, uint64_t bytes) {
  return set(options, __func__, [&](auto& to) { to.bytes_per_second = bytes; });
}

ringkv_restore_options_t* ringkv_restore_options_create() {
  return create_options<ringkv_restore_options_t>();
}
void ringkv_restore_options_free(ringkv_restore_options_t* options) { free_options(options); }

void ringkv_restore_options_cancel(ringkv_restore_options_t* options) {
  if (options != nullptr) options->cancelled = true;
}

ringkv_code_t ringkv_restore_options_set_id(ringkv_restore_options_t* options, const char* id) {
  return set(options, __func__, [&](auto& to) { to.id = text_from(id, "id"); });
}

ringkv_code_t ringkv_restore_options_set_mode(ringkv_restore_options_t* options, int mode) {
  return set(options, __func__, [&](auto& to) { to.mode = enum_from(mode, ringkv::RestoreMode::kExact); });
}

ringkv_code_t ringkv_restore_options_set_bucket(ringkv_restore_options_t* options, const char* bucket) {
  return set(options, __func__, [&](auto& to) { to.bucket = text_from(bucket, "bucket"); });
}

ringkv_code_t ringkv_restore_options_exclude_bucket(ringkv_restore_options_t* options, const char* bucket) {
  return set(options, __func__,
             [&](auto& to) { to.excluded_buckets.emplace_back(text_from(bucket, "bucket")); });
}

ringkv_code_t ringkv_restore_options_set_into(ringkv_restore_options_t* options, const char* bucket) {
  return set(options, __func__, [&](auto& to) { to.into = text_from(bucket, "bucket"); });
}

ringkv_code_t ringkv_restore_options_set_prefix(ringkv_restore_options_t* options, const char* prefix,
                                                size_t size) {
  return set(options, __func__, [&](auto& to) { to.prefix = bytes_from(prefix, size, "prefix"); });
}

ringkv_code_t ringkv_restore_options_set_shift_expiry(ringkv_restore_options_t* options, int shift) {
  return set(options, __func__, [&](auto& to) { to.shift_expiry = shift != 0; });
}

ringkv_code_t ringkv_restore_options_set_dry_run(ringkv_restore_options_t* options, int dry_run) {
  return set(options, __func__, [&](auto& to) { to.dry_run = dry_run != 0; });
}

ringkv_code_t ringkv_restore_options_set_bytes_per_second(ringkv_restore_options_t* options, uint64_t bytes) {
  return set(options, __func__, [&](auto& to) {
    to.bytes_per_second = bytes;
    to.limit_idle_cluster = true;
  });
}

ringkv_code_t ringkv_create_backup(ringkv_store_t* store, const ringkv_backup_options_t* options,
                                   const char* directory, ringkv_report_t** report, ringkv_error_t** error) {
  clear_output(report);
  return guarded(error, [&] {
    const ringkv::c_api::LongCall call(store, options == nullptr ? nullptr : &options->cancelled);
    ringkv::BackupOptions watched = ringkv::c_api::or_defaults(options);
    watched.on_progress = call.goes_on();
    const ringkv::Result<ringkv::BackupReport> made =
        ringkv::create_backup(call.store(), std::string(text_from(directory, "directory")), watched);
    call.require_ok(made.status());
    if (report != nullptr)
      *report =
          new ringkv_report_t{made->backup.id, to_json(*made), ringkv::c_api::warnings_of_backup(*made)};
  });
}

ringkv_code_t ringkv_restore_backup(ringkv_store_t* store, const ringkv_restore_options_t* options,
                                    const char* directory, ringkv_report_t** report, ringkv_error_t** error) {
  clear_output(report);
  const auto restore = [&] {
    const ringkv::c_api::LongCall call(store, options == nullptr ? nullptr : &options->cancelled);
    ringkv::RestoreOptions watched = ringkv::c_api::or_defaults(options);
    watched.on_progress = call.goes_on();
    const ringkv::RestoreReport done =
        ringkv::restore_backup(call.store(), std::string(text_from(directory, "directory")), watched);
    call.require_ok(done.status);
    if (report != nullptr) *report = new ringkv_report_t{done.id, to_json(done), done.warnings};
  };
  return guarded(error, restore, RINGKV_UNKNOWN_OUTCOME);
}

const char* ringkv_report_id(const ringkv_report_t* report) { return report ? report->id.c_str() : nullptr; }

const char* ringkv_report_json(const ringkv_report_t* report) {
  return report ? report->json.c_str() : nullptr;
}

size_t ringkv_report_warning_count(const ringkv_report_t* report) {
  return report ? report->warnings.size() : 0;
}

const char* ringkv_report_warning(const ringkv_report_t* report, size_t index) {
  return index < ringkv_report_warning_count(report) ? report->warnings[index].c_str() : nullptr;
}

void ringkv_report_free(ringkv_report_t* report) { delete report; }
