#include "ports/redis/joined_writes.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <variant>

#include "base/requests/update_codec.h"

namespace ringkv {

void JoinedWrites::join_outbox() {
  if (outbox_.size() < 2) return;
  Sequence sequence{.unsent = std::exchange(outbox_, {})};
  std::optional<RespRequest> joint = joint_update_of(sequence);
  if (!joint) return send_next(std::move(sequence));
  sequences_.emplace(joint->number, std::move(sequence));
  outbox_.push_back(*std::move(joint));
}

// Two keys can have one hash. The update has the number of the first request, and
// ends by the earliest deadline.
std::optional<RespRequest> JoinedWrites::joint_update_of(Sequence& sequence) const {
  RespRequest joint = sequence.unsent.front();
  auto& first = std::get<ClientPut>(joint.request.body);
  std::vector<Operation> operations;
  for (const RespRequest& one : sequence.unsent) {
    const auto& put = std::get<ClientPut>(one.request.body);
    if (put.key != first.key || put.bucket != first.bucket) return std::nullopt;
    Result<Update> update = decode_update(payload_of(put.change));
    if (!update.ok()) return std::nullopt;
    sequence.operations.push_back(update->operations.size());
    std::move(update->operations.begin(), update->operations.end(), std::back_inserter(operations));
    joint.request.arrived_at = std::min(joint.request.arrived_at, one.request.arrived_at);
  }
  std::get<EncodedUpdate>(first.change).bytes = encode_update(operations, /*keep_going=*/true);
  first.operation = session_.port.operation_ids.next();
  return joint;
}

void JoinedWrites::send_next(Sequence sequence) {
  sequence.operations.clear();
  outbox_.push_back(std::move(sequence.unsent.front()));
  sequence.unsent.pop_front();
  if (!sequence.unsent.empty()) sequences_.emplace(outbox_.back().number, std::move(sequence));
}

std::optional<JoinedWrites::Replies> JoinedWrites::on_reply(uint64_t request, const ClientReply& reply) {
  if (sequences_.empty()) return std::nullopt;
  auto found = sequences_.extract(request);
  if (found.empty()) return std::nullopt;
  Sequence& sequence = found.mapped();
  const bool is_joint = !sequence.operations.empty();
  const bool is_refused = !reply.status.ok() && reply.status.code() != StatusCode::kUnknownOutcome;
  if (!is_joint || is_refused) {
    send_next(std::move(sequence));
    return is_joint ? std::optional(Replies()) : std::nullopt;
  }
  Result<UpdateOutcome> outcome = reply.status.ok() ? decode_outcome(reply.outcome) : reply.status;
  const size_t operations =
      std::accumulate(sequence.operations.begin(), sequence.operations.end(), size_t{0});
  if (outcome.ok() && outcome->results.size() != operations)
    outcome = unknown_outcome("the node sent a wrong number of results");
  Replies replies;
  for (size_t i = 0, next = 0; i < sequence.unsent.size(); ++i) {
    ClientReply& own = replies.emplace_back(sequence.unsent[i].number, ClientReply()).second;
    if (!outcome.ok()) {
      own.status = unknown_outcome(outcome.status().message());
      continue;
    }
    UpdateOutcome part{.written = outcome->written, .now_ms = outcome->now_ms};
    while (part.results.size() < sequence.operations[i])
      part.results.push_back(std::move(outcome->results[next++]));
    own.outcome = encode_outcome(part);
  }
  return replies;
}

void JoinedWrites::forget_before(uint64_t run) {
  while (!sequences_.empty() && RespRun::number_of_run(sequences_.begin()->second.unsent.back().number) < run)
    sequences_.erase(sequences_.begin());
}

}  // namespace ringkv
