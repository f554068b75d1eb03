#include "replication/coordinator/request_environment.h"

#include <utility>

#include "base/check.h"
#include "base/text.h"

namespace ringkv {

void RequestEnvironment::answer(const Requester& requester, ClientReply reply, MessageOutbox& outbox) {
  if (reply.status.code() == StatusCode::kOverloaded) statistics.count_overloaded();
  reply.epoch = view.ring().epoch();
  reply.boot = settings.boot;
  if (requester.forwarded_by) {
    outbox.send(requester.forwarded_by, ForwardedReply{requester.request, std::move(reply)});
  } else {
    outbox.send(settings.self, ClientAnswer{requester, std::move(reply)});
  }
}

void RequestEnvironment::answer_at_once(const Requester& requester, RequestKind kind, ClientReply&& reply,
                                        MessageOutbox& outbox) {
  statistics.count(kind, reply.status, Duration());
  if (reply.status.ok()) reply.timing.last_owner = settings.self;
  answer(requester, std::move(reply), outbox);
}

void RequestEnvironment::refuse(const Arrival& arrival, const ClientPut& put, KeyTag tag, Status why,
                                MessageOutbox& outbox) {
  CHECK(!why.ok());
  if (put.operation && put.first_tried) {
    operations.begin(
        scoped_operation(put),
        {.request = numbers.next(), .key = tag, .outcome = OperationTable::Outcome::kRefused, .seen = {}},
        arrival.deadline);
  }
  answer(arrival.requester, refusal(std::move(why)), outbox);
}

// It begins anew like its client's retry of what was refused; a first try that comes late does not.
// (Its entry may have been dropped meanwhile.)
void RequestEnvironment::let_begin_anew(ClientPut& put, Time deadline) {
  if (!put.operation) return;
  operations.begin(scoped_operation(put),
                   {.request = numbers.next(),
                    .key = key_tag_of(put.bucket, put.key),
                    .outcome = OperationTable::Outcome::kRefused},
                   deadline);
  put.first_tried = settings.boot;
}

OperationTable::Outcome outcome_of(const Status& status) {
  if (status.ok()) return OperationTable::Outcome::kApplied;
  return status.code() == StatusCode::kUnknownOutcome ? OperationTable::Outcome::kUnknown
                                                      : OperationTable::Outcome::kRefused;
}

Status unknown_outcome_of(std::string_view key, const OperationName& operation, std::string_view reason) {
  std::string message = cat("key ", display_key(key), ": ", reason, "; it may have been written");
  if (!operation.operation) return unknown_outcome(std::move(message));
  const std::string name = to_text(operation);
  return unknown_outcome(cat(message, kRepetitionAdvice, name)).with_operation_id(name);
}

Status unknown_outcome_of(const ClientPut& put, Boot boot, std::string_view reason) {
  if (put.step) return unknown_outcome(cat("key ", display_key(put.key), ": ", reason));
  return unknown_outcome_of(put.key, {put.operation, boot}, reason);
}

}  // namespace ringkv
