#include "ports/redis/resp_run.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/requests/atomic_codec.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "ports/local_calls.h"
#include "ports/redis/resp_counts.h"
#include "ports/redis/resp_errors.h"

namespace ringkv {

Status resp_reply_too_large() {
  return too_large(cat("the reply would exceed ", human_bytes(kRespReplyBytesMax), ": ask for less at once"));
}

RespRun::RespRun(Shared& shared, uint64_t number, std::unique_ptr<RespJob> job, std::string reply,
                 size_t argument_bytes)
    : shared_(shared), number_(number), job_(std::move(job)), reply_(std::move(reply)) {
  shared_.memory.set(held_bytes_, job_ == nullptr ? reply_.size() : argument_bytes);
}

void RespRun::set_arrival(Time arrived_at, Time now) {
  arrived_at_ = arrived_at;
  socket_wait_ = now - arrived_at;
}

void RespRun::start() {
  failure_ = job_->start(*this);
  end_if_answered();
}

void RespRun::on_reply(uint64_t request, const ClientReply& reply) {
  const bool is_write = (request & 1) != 0;
  const StatusCode code = reply.status.code();
  --unanswered_;
  if (is_write) {
    --unanswered_writes_;
    may_have_written_ = may_have_written_ || code == StatusCode::kOk || code == StatusCode::kUnknownOutcome;
  }
  if (failure_.ok()) failure_ = job_->on_reply(*this, tag_of(request), reply);
  end_if_answered();
}

void RespRun::repeat(uint64_t request) {
  --unanswered_;
  job_->repeat(*this, tag_of(request));
}

void RespRun::restart_timeout(Time from) {
  deadline_ = std::max<Time>(deadline_, from + kRequestTimeoutDefault);
}

void RespRun::give_up_if_overdue(Time now) {
  if (is_done() || unanswered_ == 0 || now < deadline_ + LocalCalls::kGrace) return;
  may_have_written_ = may_have_written_ || unanswered_writes_ > 0;
  if (failure_.ok()) failure_ = unavailable("timed out without an answer");
  unanswered_ = 0;
  end_if_answered();
}

void RespRun::end_if_answered() {
  if (unanswered_ > 0) return;
  if (!failure_.ok()) job_->on_failed(session());
  job_.reset();
  if (failure_.ok()) failure_ = check_reply_bytes();
  if (failure_.ok()) {
    result_bytes_ = 0;
    shared_.memory.set(held_bytes_, 0);
    failure_ = hold(reply_.size());
  }
  if (!failure_.ok()) fail(failure_);
}

void RespRun::fail(const Status& why) {
  reply_.clear();
  reply_.shrink_to_fit();
  resp_warn_if_refusal(session(), why.message(), "");
  if (may_have_written_ && why.code() != StatusCode::kUnknownOutcome) {
    out().error(resp_error(unknown_outcome(cat("the command may have been done in part: ", why.message()))));
  } else {
    out().error(resp_error(why));
  }
  shared_.memory.set(held_bytes_, reply_.size());
}

void RespRun::submit(size_t tag, ClientRequest request) {
  const auto* put = std::get_if<ClientPut>(&request.body);
  const bool is_write = put != nullptr && !(put->is_atomic() && only_reads(atomic_entries(*put)));
  ++unanswered_;
  if (is_write) ++unanswered_writes_;
  const Time now = session().port.node.clock.now();
  if (is_write) request.arrived_at = arrived_at_.value_or(now - socket_wait_);
  deadline_ = std::max(deadline_, now + request.timeout);
  shared_.outbox.push_back({number_ << kRunShift | tag << 1 | (is_write ? 1U : 0U), std::move(request)});
}

void RespRun::read(size_t tag, std::string_view key, const std::vector<Operation>& reads) {
  const bool is_one_whole_read = reads.size() == 1 && reads.front().kind == Operation::Kind::kRead;
  submit(tag, {ClientGet{.bucket = session().selection.bucket(),
                         .key = std::string(key),
                         .joined = true,
                         .reads = is_one_whole_read ? "" : encode_update(reads, false)},
               kRequestTimeoutDefault});
}

void RespRun::update(size_t tag, std::string_view bucket, std::string_view key,
                     const std::vector<Operation>& operations, bool keep_going,
                     std::optional<uint64_t> if_revision) {
  submit(tag,
         {ClientPut{.bucket = std::string(bucket),
                    .key = std::string(key),
                    .change = EncodedUpdate{encode_update(operations, keep_going), /*joins_siblings=*/true},
                    .operation = session().port.operation_ids.next(),
                    .if_revision = if_revision,
                    .is_sent_once = true},
          kRequestTimeoutDefault});
}

Status RespRun::hold(size_t bytes) {
  result_bytes_ += bytes;
  if (result_bytes_ > kRespReplyBytesMax) return resp_reply_too_large();
  if (shared_.memory.set(held_bytes_, held_bytes_ + bytes) || result_bytes_ <= DoorBudget::kSmallBytesMax)
    return {};
  return overloaded(cat(human_bytes(session().port.node.budget.upload_bytes()),
                        " of commands and replies are buffered: try again"));
}

Status RespRun::check_reply_bytes() const {
  return reply_.size() > kRespReplyBytesMax ? resp_reply_too_large() : Status();
}

}  // namespace ringkv
