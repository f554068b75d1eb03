#include "replication/replica/replica_runs.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/limits.h"
#include "base/plants.h"
#include "base/text.h"
#include "replication/protocol/run_records.h"

namespace ringkv {

void ReplicaRuns::on(TransferPut slice, Moment moment, MessageOutbox& outbox) {
  const uint64_t ticket =
      open_.open({OpenRun::Kind::kSlice, parts_.self, slice.request, slice.entries.size()});
  RunRead read;
  for (TransferPut::Entry& entry : slice.entries) {
    if (planted(Plant::kSliceIgnoresFloor)) entry.floor = nullptr;
    ReplicaPut put{.place = std::move(entry.place),
                   .key = std::move(entry.key),
                   .record = std::move(entry.record),
                   .conflict = entry.conflict,
                   .source = Source::kAntiEntropy,
                   .sync = false,
                   .deadline = slice.deadline,
                   .floor = std::move(entry.floor)};
    if (planted(Plant::kSliceKeepsVotes)) put.source = Source::kPut;
    merge(ticket, read, std::move(put), moment, outbox);
  }
  start_read(std::move(read), slice.deadline, outbox);
}

// An incomplete owner's stamps would replace only what it holds, and its copy would count as a read.
Status ReplicaRuns::check_stamps(Partition partition) const {
  bool is_complete = parts_.wholeness.is_whole(partition);
  if (planted(Plant::kRunCountsIncomplete)) is_complete = true;
  return is_complete ? Status() : parts_.keys.not_whole().with_reason(StatusReason::kCannotPropose);
}

void ReplicaRuns::on(StampRun&& run, Moment moment, MessageOutbox& outbox) {
  CHECK(!run.stamps.empty());
  const StampPut& first = run.stamps.front();
  Status status = parts_.keys.check_owned(first.place, first.key);
  if (status.ok()) status = check_room();
  if (status.ok()) status = check_stamps(first.place.partition);
  if (!status.ok()) return outbox.send(parts_.self, StampPutAck{run.request, parts_.self, status});

  const Time deadline = first.deadline;
  const uint64_t ticket = open_.open({OpenRun::Kind::kStamps, parts_.self, run.request, run.stamps.size()});
  parts_.statistics.keys += run.stamps.size();
  RunRead read;
  for (const StampPut& stamp : run.stamps) parts_.store.prefetch(stamp.place);
  for (StampPut& stamp : run.stamps) {
    stamp.run = ticket;
    take(ticket, read, std::move(stamp), moment, outbox);
  }
  start_read(std::move(read), deadline, outbox);
}

void ReplicaRuns::on(NodeId from, const RunPut& put, Moment moment, MessageOutbox& outbox) {
  const std::vector<RunRecord> records = read_run_records(*put.records);
  const Status status =
      records.empty() ? corruption("another node sent a malformed bulk import") : check_room();
  if (!status.ok()) return outbox.send(from, ReplicaPutAck{put.request, parts_.self, status, {}});

  const uint64_t ticket = open_.open({OpenRun::Kind::kCopies, from, put.request, records.size()});
  parts_.statistics.keys += records.size();
  RunRead read;
  for (const RunRecord& one : records) {
    merge(ticket, read,
          {.place = place_of(parts_.placement, put.bucket, one.key),
           .key = std::string(one.key),
           .record = std::make_shared<const std::string>(one.record),
           .conflict = put.conflict,
           .source = Source::kPut,
           .sync = false,
           .deadline = put.deadline},
          moment, outbox);
  }
  start_read(std::move(read), put.deadline, outbox);
}

// A run doesn't wait long for a slow owner, so that owner must bound its own backlog.
Status ReplicaRuns::check_room() const {
  const size_t keys = parts_.store.staged_keys() + parts_.keys.latched_keys();
  if (keys >= parts_.waiting_keys_max) return overloaded(cat(keys, " keys wait for the disk"));
  return parts_.keys.check_room_for(kRunBytesMax);
}

void ReplicaRuns::merge(uint64_t ticket, RunRead& read, ReplicaPut&& put, Moment moment,
                        MessageOutbox& outbox) {
  parts_.store.prefetch(put.place);
  ReplicaChange change(std::in_place_type<ReplicaMerge>, open_.at(ticket).asker, std::move(put));
  auto& arriving = std::get<ReplicaMerge>(change);
  arriving.run = ticket;
  if (Status status = parts_.keys.check_arriving(arriving); !status.ok())
    return parts_.keys.refuse_change(change, status, outbox);
  take(ticket, read, std::move(change), moment, outbox);
}

void ReplicaRuns::take(uint64_t ticket, RunRead& read, ReplicaChange&& change, Moment moment,
                       MessageOutbox& outbox) {
  const Place& place = place_of_change(change);
  const bool is_absent = read.was_leaf_empty(place, parts_.store);
  bool is_pending = parts_.store.pending(place) != 0;
  if (planted(Plant::kRunPassesPending)) is_pending = false;
  const bool is_behind_change = is_pending || parts_.keys.is_latched(place.identity);
  if (open_.at(ticket).kind != OpenRun::Kind::kSlice) {
    RunStatistics& keys = parts_.statistics;
    ++(is_behind_change ? keys.behind_change : is_absent ? keys.in_empty_leaf : keys.for_job);
  }
  if (is_behind_change) return parts_.keys.take(std::move(change), moment.now, moment.wall_now, outbox);
  if (is_absent) return parts_.keys.take_first(std::move(change), moment, outbox);
  read.add(place);
  parts_.keys.latch(std::move(change));
}

// A key that the job has not read goes on as a single change. The job must not wait for the commit of the
// changes that the run has staged at once.
void ReplicaRuns::start_read(RunRead&& gathered, Time deadline, MessageOutbox& outbox) {
  if (gathered.keys().empty()) return;
  const auto read = std::make_shared<RunRead>(std::move(gathered));
  const auto go_on = [this, read](const Status&, Moment moment, MessageOutbox& answers) {
    for (size_t i = 0; i < read->keys().size(); ++i)
      parts_.keys.run_latch(read->keys()[i], read->record_at(i), moment.now, moment.wall_now, answers);
  };
  outbox.send_ahead_of_records(
      parts_.self, DiskJob{deadline, [read](Engine& engine) { return read->read(engine); }, go_on});
}

// A run is stamped without a read of other owners. So a copy counts only if such a read would have found
// nothing here that the stamp has missed.
Status ReplicaRuns::check_replaces_all(const ReplicaMerge& merge, const RecordHead& newest) const {
  bool is_complete = parts_.wholeness.is_whole(merge.put.place.partition);
  if (planted(Plant::kRunCountsIncomplete)) is_complete = true;
  if (!is_complete) return parts_.keys.not_whole();
  const RecordHead& arriving = merge.arriving.head;
  const auto is_known = [&arriving](const Dot& dot) {
    return arriving.context.covers(dot) ||
           std::binary_search(arriving.dots.begin(), arriving.dots.end(), dot);
  };
  if (planted(Plant::kRunCountsAnyCopy)) return {};
  if (std::all_of(newest.dots.begin(), newest.dots.end(), is_known)) return {};
  return condition_failed(
      cat("holds a version of key ", display_key(merge.put.key), " that the import has not replaced"), 0);
}

void ReplicaRuns::before_merge(const ReplicaMerge& merge, const RecordHead& newest) {
  if (open_.at(merge.run).kind == OpenRun::Kind::kCopies)
    open_.note_failure(merge.run, check_replaces_all(merge, newest));
}

void ReplicaRuns::on_stamped(const StampPut& put, std::string_view record) {
  append_run_record({put.key, record}, open_.at(put.run).stamped);
}

// The run's records may not be on the disk yet, even those that were here already.
void ReplicaRuns::end_change(uint64_t ticket, Status status, MessageOutbox& outbox) {
  std::optional<OpenRun> run = open_.end_change(ticket, std::move(status));
  if (!run) return;
  if (run->kind == OpenRun::Kind::kStamps) return answer_stamps(*std::move(run), outbox);
  ReplicaPutAck ack{run->request, parts_.self, std::move(run->status), {}};
  if (run->kind == OpenRun::Kind::kSlice)
    return parts_.keys.answer_after_staged(run->asker, std::move(ack), outbox);
  parts_.store.require_sync();
  outbox.staged();
  outbox.send(run->asker, std::move(ack));
}

// As with a single stamp, the other owners write while this disk does.
void ReplicaRuns::answer_stamps(OpenRun run, MessageOutbox& outbox) {
  if (!run.status.ok()) {
    bool has_stamped = !run.stamped.empty();
    if (planted(Plant::kRunRefusedAfterStamp)) has_stamped = false;
    const Status why =
        has_stamped
            ? unknown_outcome(cat("only a part of the bulk import was written: ", run.status.message()))
            : run.status;
    return outbox.send(parts_.self, StampPutAck{run.request, parts_.self, why});
  }
  outbox.send_ahead_of_records(
      parts_.self, PutStamped{.request = run.request,
                              .record = std::make_shared<const std::string>(std::move(run.stamped))});
  parts_.store.require_sync();
  outbox.staged();
  outbox.send(parts_.self, StampPutAck{run.request, parts_.self, {}});
}

}  // namespace ringkv
