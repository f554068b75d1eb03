#include "node/reads_at_once.h"

#include <string>

#include "ports/slow/request_note.h"
#include "storage/typed/state_reads.h"

namespace ringkv {
namespace {

// The entry names the first key.
void log_slow_reads(SlowLog& slow_log, const Caller& caller, const KeyReads& reads,
                    const UpdateOutcome& outcome, Duration took) {
  RequestNote note;
  note.set(caller, "get", reads.bucket, reads.reads.front().key);
  FinishedRequest finished = note.finished_with({});
  for (const KeyOperation& read : reads.reads) finished.bytes += reads.bucket.size() + read.key.size();
  for (const OperationResult& result : outcome.results) finished.bytes += result_bytes(result);
  finished.total = finished.timing.read = took;
  slow_log.add(finished);
}

}  // namespace

std::optional<UpdateOutcome> read_at_once(const PartsOfRead& parts, const Caller& caller,
                                          const KeyReads& reads) {
  const ClientRequest any_get{ClientGet{.bucket = std::string(reads.bucket)}};
  if (!parts.access.admits_without_audit(caller, any_get)) return std::nullopt;
  const Moment began = parts.life.moment();
  std::optional<UpdateOutcome> outcome = parts.life.read_at_once(reads, began);
  if (!outcome) return outcome;

  const Duration took = parts.life.moment().now - began.now;
  const RequestTicket ticket = parts.counts.ticket_for(any_get, began.now);
  const RequestKind kind = reads.counts_as_exists ? RequestKind::kExists : RequestKind::kGet;
  for (size_t i = 0; i < reads.reads.size(); ++i) {
    parts.access.count_use(caller, any_get, began.now);
    parts.counts.count(ticket, caller.door, {}, began.now + took);
    parts.life.coordinator().statistics().count(kind, {}, took);
  }
  if (parts.slow_log.wants(StatusCode::kOk, took))
    log_slow_reads(parts.slow_log, caller, reads, *outcome, took);
  return outcome;
}

}  // namespace ringkv
