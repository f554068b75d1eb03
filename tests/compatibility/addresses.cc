// A program may take the address of a public function, as for std::async. That stops compiling once the
// function gets an overload, so this file names each public function that has none. Add those of each
// release.
#include "ringkv/admin.h"
#include "ringkv/admin_input.h"
#include "ringkv/admin_reports.h"
#include "ringkv/atomic.h"
#include "ringkv/backup.h"
#include "ringkv/backup_progress.h"
#include "ringkv/backup_steps.h"
#include "ringkv/bucket.h"
#include "ringkv/bulk_import.h"
#include "ringkv/bulk_job.h"
#include "ringkv/bulk_remove.h"
#include "ringkv/client.h"
#include "ringkv/cluster_reports.h"
#include "ringkv/cluster_secret.h"
#include "ringkv/credentials.h"
#include "ringkv/cut.h"
#include "ringkv/db.h"
#include "ringkv/group_watch.h"
#include "ringkv/hash_ring.h"
#include "ringkv/json.h"
#include "ringkv/latency_histogram.h"
#include "ringkv/lock.h"
#include "ringkv/log.h"
#include "ringkv/mirror.h"
#include "ringkv/options.h"
#include "ringkv/plan.h"
#include "ringkv/restore.h"
#include "ringkv/ring_outline.h"
#include "ringkv/security.h"
#include "ringkv/simulation.h"
#include "ringkv/slow_requests.h"
#include "ringkv/split_key.h"
#include "ringkv/status.h"
#include "ringkv/store.h"
#include "ringkv/text.h"
#include "ringkv/token.h"
#include "ringkv/units.h"
#include "ringkv/update.h"
#include "ringkv/version.h"
#include "ringkv/wait.h"
#include "ringkv/whole_key_types.h"
#include "ringkv/whole_keys.h"

namespace ringkv {

template <class... Functions>
void take_addresses(Functions... /*functions*/) {}

void take_public_addresses() {
  take_addresses(&Admin::buckets, &Admin::cancel_plan, &Admin::change_bucket, &Admin::checked_status,
                 &Admin::commit_plan, &Admin::compact, &Admin::create_bucket,
                 &Admin::create_bucket_if_missing, &Admin::create_join_token, &Admin::create_token,
                 &Admin::delay_traffic, &Admin::drop_bucket, &Admin::drop_outgoing_traffic,
                 &Admin::drop_progress, &Admin::drop_traffic, &Admin::enable_tls, &Admin::explain,
                 &Admin::finish_ca_rotation, &Admin::force_ring, &Admin::heal_traffic, &Admin::health,
                 &Admin::hints, &Admin::hot_keys, &Admin::http_addresses, &Admin::join_tokens, &Admin::lag,
                 &Admin::local_get, &Admin::partition_sizes, &Admin::pause_tasks, &Admin::plan, &Admin::purge,
                 &Admin::rename_site, &Admin::repair, &Admin::require_tls, &Admin::resume_tasks,
                 &Admin::revoke_join_token, &Admin::revoke_token, &Admin::ring, &Admin::rotate_ca,
                 &Admin::show_plan, &Admin::simulate_full_disk, &Admin::skew_clock, &Admin::slow_requests,
                 &Admin::statistics, &Admin::status, &Admin::tasks, &Admin::throttle, &Admin::tls_ca,
                 &Admin::tls_status, &Admin::tokens, &Admin::transfers, &Admin::whoami);
  take_addresses(&AtomicEntry::check, &AtomicEntry::get, &AtomicEntry::put, &AtomicEntry::remove,
                 &AtomicEntry::update);
  take_addresses(&Bucket::atomic, &Bucket::count, &Bucket::exists, &Bucket::get, &Bucket::get_many,
                 &Bucket::increment, &Bucket::lock, &Bucket::mirror, &Bucket::modify, &Bucket::name,
                 &Bucket::put, &Bucket::put_many, &Bucket::remove, &Bucket::scan, &Bucket::scan_all,
                 &Bucket::store, &Bucket::transact, &Bucket::update, &Bucket::watch, &Bucket::watch_group);
  take_addresses(&BulkJob::await_hints, &BulkJob::begin, &BulkJob::bucket, &BulkJob::check_bucket,
                 &BulkJob::check_bucket_once, &BulkJob::export_options, &BulkJob::gaps_of,
                 &BulkJob::is_consistent, &BulkJob::note_page, &BulkJob::remove_exported, &BulkJob::survey);
  take_addresses(&Client::connect, &Client::node, &Client::owners_of);
  take_addresses(&ComparisonReport::matches);
  take_addresses(&Context::bytes, &Context::empty);
  take_addresses(&Cut::id, &Cut::survey, &Cut::take);
  take_addresses(&Db::client_address, &Db::close, &Db::epoch, &Db::http_address, &Db::leave, &Db::name,
                 &Db::open, &Db::peer_address, &Db::reload_tls, &Db::resp_address);
  take_addresses(&GetResult::found);
  take_addresses(&GroupChange::deleted);
  take_addresses(&HashRing::add_node, &HashRing::node_for, &HashRing::nodes_for, &HashRing::remove_node,
                 &HashRing::snapshot);
  take_addresses(&LatencyHistogram::add, &LatencyHistogram::count, &LatencyHistogram::max_us,
                 &LatencyHistogram::mean_us, &LatencyHistogram::merge, &LatencyHistogram::quantile_us,
                 &LatencyHistogram::reset);
  take_addresses(&Lock::acquire, &Lock::check, &Lock::held, &Lock::release, &Lock::remaining, &Lock::token,
                 &Lock::wait_lost);
  take_addresses(&LogFile::open, &LogFile::reopen, &LogFile::write);
  take_addresses(&Mirror::age, &Mirror::close, &Mirror::entries, &Mirror::error, &Mirror::get, &Mirror::size);
  take_addresses(&Modification::keep, &Modification::kind, &Modification::remove, &Modification::value);
  take_addresses(&Operation::append, &Operation::expire, &Operation::hash_delete, &Operation::hash_increment,
                 &Operation::hash_set, &Operation::increment, &Operation::persist, &Operation::read,
                 &Operation::remove, &Operation::set, &Operation::set_add, &Operation::set_remove);
  take_addresses(&ScanRange::begin, &ScanRange::end);
  take_addresses(&SplitKey::add_member, &SplitKey::all_parts, &SplitKey::increment, &SplitKey::members,
                 &SplitKey::newest, &SplitKey::next_part, &SplitKey::put, &SplitKey::remove,
                 &SplitKey::remove_member, &SplitKey::sum);
  take_addresses(&Status::code, &Status::index, &Status::message, &Status::ok, &Status::operation_id,
                 &Status::reason, &Status::revision, &Status::to_string, &Status::with_index,
                 &Status::with_message, &Status::with_operation_id, &Status::with_reason,
                 &Status::with_revision);
  take_addresses(&Store::bucket, &Store::exists, &Store::get_many, &Store::increment, &Store::modify,
                 &Store::put_many, &Store::scan_all, &Store::transact);
  take_addresses(&SurveyedClock::now_ms);
  take_addresses(&Transaction::get, &Transaction::put, &Transaction::remove, &Transaction::update);
  take_addresses(&VerifyReport::status);
  take_addresses(&WaitHandle::cancel);
  take_addresses(&WholeKeys::note_backup, &WholeKeys::survey);
  take_addresses(
      &abort_on_failed_result, &append_to_cluster_secret, &atomic_entries_from_json, &base64, &bucket_json,
      &cancel_json, &check_import, &commit, &commit_json, &compare_backup, &condition_failed, &corruption,
      &create_backup, &create_cluster_secret, &create_unnoted_backup, &cursor_json, &display_key, &dump_line,
      &duration_text, &entry_json, &error_json, &escaped, &forbidden, &from_base64, &from_hex, &hex,
      &human_bytes, &import_in_bulk, &invalid_argument, &key_json, &list_backups, &lower_case, &message_of,
      &missing_for_hints_drained, &nearest, &not_found, &note_backup, &note_backup_attempt, &operation_id_in,
      &out_of_space, &overloaded, &parse_duration, &parse_plan_steps, &parse_rate, &parse_size, &parse_token,
      &pause_json, &prune_backups, &prune_cluster_secret, &read_ca_file, &read_credentials_file,
      &read_token_file, &reason_of, &remove_keys, &remove_prefix, &restore_backup, &restore_changes,
      &ring_outline, &short_list, &size_text, &throttle_json, &too_large, &too_many_siblings, &typed_key_json,
      &unavailable, &unescaped, &unknown_outcome, &utc_text, &verify_backup, &version, &wait_until_converged,
      &wait_until_hints_drained, &wait_until_joined, &without_blanks);
  take_addresses(&simulation::Cluster::after, &simulation::Cluster::client, &simulation::Cluster::clients,
                 &simulation::Cluster::now, &simulation::Cluster::random);
  take_addresses(&simulation::UserWorkload::check, &simulation::UserWorkload::on_quiet,
                 &simulation::UserWorkload::start, &simulation::UserWorkload::stop);
  take_addresses(&simulation::run_seeds);
}

}  // namespace ringkv
