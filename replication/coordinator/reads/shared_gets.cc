#include "replication/coordinator/reads/shared_gets.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "replication/coordinator/answers.h"

namespace ringkv {
namespace {

// If a shared read has run out of time, a get with this much time left tries again alone.
constexpr Duration kWorthReadingAgain = std::chrono::milliseconds(100);

size_t answered_bytes(const ClientReply& reply) {
  if (const auto* exists = std::get_if<ExistsAnswer>(&reply.body)) return exists->read_bytes;
  const auto* result = std::get_if<GetResult>(&reply.body);
  if (result == nullptr) return 0;
  size_t bytes = result->context.bytes().size();
  for (const std::string& value : result->values) bytes += value.size();
  for (const ValueEntry& entry : result->entries)
    bytes += sizeof entry + entry.name.size() + entry.value.size();
  return bytes;
}

}  // namespace

SharedGets::Topic SharedGets::topic_of(const GetRequest::Question& question) {
  const auto& client = std::get<ForClient>(question.purpose);
  RequestScope scope = question.scope;
  if (planted(Plant::kShareAcrossScopes)) scope = RequestScope();
  return {question.place.identity.bytes, client.shows, client.r, scope, client.reads};
}

void SharedGets::start(const Requester& requester, GetRequest::Question&& question, Moment moment,
                       MessageOutbox& outbox) {
  if (question.deadline - moment.now < kTimeLeftMin)
    return gets_.start(requester, std::move(question), moment, outbox);
  const Waiter waiter{requester, moment.now, question.deadline};
  const auto [found, is_first] = queues_.try_emplace(topic_of(question));
  Queue& queue = found->second;
  ++waiters_;
  if (planted(Plant::kJoinRunningRead) && !is_first)
    return reads_.at(queue.latest_read).waiters.push_back(waiter);
  queue.waiters.push_back(waiter);
  if (!is_first) return;
  queue.question = std::move(question);
  begin_read(queue, moment, outbox);
  advance(moment, outbox);
}

void SharedGets::begin_read(Queue& queue, Moment moment, MessageOutbox& outbox) {
  GetRequest::Question question = queue.question;
  question.deadline = Time::max();
  for (const Waiter& waiter : queue.waiters) question.deadline = std::min(question.deadline, waiter.deadline);
  queue.latest_read = ++last_read_;
  reads_.emplace(last_read_, Read{question, std::exchange(queue.waiters, {})});
  std::get<ForClient>(question.purpose).shared_read = last_read_;
  gets_.start({}, std::move(question), moment, outbox);
}

void SharedGets::on_read(uint64_t read, ClientReply&& reply) {
  reads_.at(read).reply = std::move(reply);
  ended_.push_back(read);
}

void SharedGets::advance(Moment moment, MessageOutbox& outbox) {
  while (!ended_.empty()) {
    const auto read = reads_.extract(ended_.back());
    ended_.pop_back();
    answer_waiters(read.mapped(), moment, outbox);
    const auto queue = queues_.find(topic_of(read.mapped().question));
    if (queue == queues_.end() || queue->second.latest_read != read.key()) continue;
    if (queue->second.waiters.empty()) {
      queues_.erase(queue);
    } else {
      begin_read(queue->second, moment, outbox);
    }
  }
}

void SharedGets::answer_waiters(const Read& read, Moment moment, MessageOutbox& outbox) {
  waiters_ -= read.waiters.size();
  const bool ran_out = moment.now >= read.question.deadline;
  const size_t copies_max = 1 + kCopiedBytesMax / (answered_bytes(read.reply) + 1);
  size_t copies = 0;
  for (const Waiter& waiter : read.waiters) {
    if (copies == copies_max || (ran_out && waiter.deadline - moment.now > kWorthReadingAgain)) {
      GetRequest::Question alone = read.question;
      alone.deadline = waiter.deadline;
      gets_.start(waiter.requester, std::move(alone), moment, outbox);
      continue;
    }
    if (++copies > 1) environment_.statistics.count_coalesced();
    environment_.statistics.count(request_kind_of(read.question), read.reply.status,
                                  moment.now - waiter.arrived);
    ClientReply reply = read.reply;
    reply.timing.read = moment.now - waiter.arrived;
    environment_.answer(waiter.requester, std::move(reply), outbox);
  }
}

void SharedGets::tick(Moment moment, MessageOutbox& outbox) {
  for (auto& [topic, queue] : queues_) {
    if (!queue.waiters.empty() && moment.now - queue.waiters.front().arrived >= kPatience)
      begin_read(queue, moment, outbox);
  }
  advance(moment, outbox);
}

void SharedGets::fail_all(const Status& why, MessageOutbox& outbox) {
  const auto fail = [&](const std::vector<Waiter>& waiters) {
    for (const Waiter& waiter : waiters)
      environment_.answer(waiter.requester, refusal(unavailable(why.message())), outbox);
  };
  for (const auto& [number, read] : reads_) fail(read.waiters);
  for (const auto& [topic, queue] : queues_) fail(queue.waiters);
  reads_.clear();
  queues_.clear();
  ended_.clear();
  waiters_ = 0;
}

}  // namespace ringkv
