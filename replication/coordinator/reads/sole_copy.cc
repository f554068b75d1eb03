#include "replication/coordinator/reads/sole_copy.h"

#include <utility>
#include <vector>

#include "replication/coordinator/admission.h"
#include "storage/typed/state_reads.h"

namespace ringkv {
namespace {

// These two bound the time and the memory of one call. Its last record may have any size.
constexpr size_t kSoleCopiesMax = 1024;
constexpr size_t kSoleCopiesBytesMax = size_t{1} << 20;

}  // namespace

// Until the ring is open, only the voters can confirm that no later ring has data.
bool keeps_one_copy(const RingView& view) {
  const Ring& ring = view.ring();
  return ring.read_list(0).size() == 1 && ring.description().open && !ring.description().change &&
         view.is_reachable(view.self());
}

std::optional<OwnCopy> read_sole_copy(RequestEnvironment& environment, const GetRequest::Question& question,
                                      Time now) {
  const auto* client = question.as<ForClient>();
  if (client == nullptr || !keeps_one_copy(environment.view)) return std::nullopt;
  if (client->r > 1 || client->is_for_watch || question.scope.is_local() || now >= question.deadline)
    return std::nullopt;
  std::optional<OwnCopy> copy =
      environment.settings.replica->read_at_once(question.place, /*is_part_of_step=*/true);
  if (copy && question.conflict == Conflict::kLastWriterWins) keep_winner(copy->record);
  return copy;
}

std::optional<UpdateOutcome> read_sole_copies(RequestEnvironment& environment, const KeyReads& reads,
                                              HotKeys& hot_keys, WallMicros wall_now) {
  const RingView& view = environment.view;
  const RingDescription& ring = view.ring().description();
  const BucketDescription* bucket = ring.find_bucket(reads.bucket);
  if (bucket == nullptr || bucket->is_consistent() || !keeps_one_copy(view) ||
      reads.reads.size() > kSoleCopiesMax)
    return std::nullopt;
  if (const Result<RequestScope> scope = scope_of(view, *bucket, {}); !scope.ok() || scope->is_local())
    return std::nullopt;

  const std::string stored_bucket = bucket->stored_name();
  std::vector<Place> places;
  places.reserve(reads.reads.size());
  for (const KeyOperation& read : reads.reads) {
    if (!check_target(ring, reads.bucket, read.key).ok()) return std::nullopt;
    places.push_back(view.place(stored_bucket, read.key));
  }
  OwnReplica& replica = *environment.settings.replica;
  replica.prefetch_for_reads(places);

  std::optional<UpdateOutcome> outcome({.now_ms = milliseconds(wall_now)});
  outcome->results.reserve(places.size());
  size_t bytes = 0;
  for (size_t i = 0; i < places.size(); ++i) {
    if (bytes > kSoleCopiesBytesMax) return std::nullopt;
    std::optional<OwnCopy> copy = replica.read_at_once(places[i], /*is_part_of_step=*/false);
    if (!copy) return std::nullopt;
    if (conflict_of(*bucket) == Conflict::kLastWriterWins) keep_winner(copy->record);
    Result<std::optional<TypedState>> state = joined_state(copy->record, outcome->now_ms);
    if (!state.ok()) return std::nullopt;
    outcome->results.push_back(read_state(*state, reads.reads[i].operation));
    bytes += copy->stored_bytes;
  }
  for (size_t i = 0; i < places.size(); ++i)
    hot_keys.count({reads.bucket, reads.reads[i].key}, places[i], wall_now);
  return outcome;
}

}  // namespace ringkv
