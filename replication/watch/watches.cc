#include "replication/watch/watches.h"

#include <algorithm>
#include <variant>

#include "base/plants.h"
#include "base/requests/wait_rules.h"
#include "base/text.h"
#include "replication/watch/group/group_views.h"

namespace ringkv {

Watches::Watches(const RingView& view, Boot boot)
    : view_(view), subscriptions_(view), groups_(std::make_unique<GroupViews>(view, subscriptions_, boot)) {}
Watches::~Watches() = default;

// ---- waits

void Watches::add(const Requester& requester, const ClientRequest& request, Time now, MessageOutbox& outbox) {
  const Result<Number> found = query_for(request, now, outbox);
  if (!found.ok()) {
    ++counts_.refused;
    return outbox.send(view_.self(),
                       WatchAnswer{{requester}, {.status = found.status(), .epoch = view_.ring().epoch()}});
  }
  const Number number = ++last_number_;
  const auto* watch = std::get_if<ClientWatch>(&request.body);
  const Time until = now + wait_of(request);
  const Time deadline = until + request.timeout;
  Wait wait{.requester = requester,
            .name = request.wait_name,
            .query = *found,
            .after = watch == nullptr ? std::string() : watch->after,
            .alarm = until == now ? deadline : until,
            .deadline = deadline,
            .arrived = now};
  Query& query = queries_.at(*found);
  // Other waits share the reads, so one caller's long timeout must not hold them up.
  query.read_timeout =
      std::max(query.read_timeout, std::min<Duration>(request.timeout, 2 * kRequestTimeoutDefault));
  query.waits[wait.after].insert(number);
  ++query.size;
  if (until == now) query.overdue.insert(number);
  names_.emplace(wait.name, number);
  wait_alarms_.emplace(wait.alarm, number);
  waits_.emplace(number, std::move(wait));
  read_again({*found}, now, outbox);
}

Result<Watches::Number> Watches::query_for(const ClientRequest& request, Time now, MessageOutbox& outbox) {
  if (Status status = check_wait(request); !status.ok()) return status;
  if (waits_.size() >= kWaitsMax) {
    return overloaded(cat(view_.name_of(view_.self()), " holds ", waits_.size(),
                          " watches and waiting scans, which is its limit; ask another node"));
  }
  WatchQuery asked(request);
  const KeyIdentity identity = asked.identity();
  if (const auto known = by_identity_.find(identity); known != by_identity_.end()) return known->second;
  if (query_bytes_ + asked.bytes() > kQueryBytesMax) {
    return overloaded(cat("the watches and waiting scans at ", view_.name_of(view_.self()), " hold ",
                          human_bytes(query_bytes_), " of keys, which is their limit; ask another node"));
  }
  const Result<Number> group_view =
      asked.watches_group() ? groups_->add(asked, last_number_ + 1, now, outbox) : Number{0};
  if (!group_view.ok()) return group_view.status();
  query_bytes_ += asked.bytes();
  by_identity_.emplace(identity, ++last_number_);
  queries_.emplace(last_number_,
                   Query{.asked = std::move(asked), .identity = identity, .group_view = *group_view});
  return last_number_;
}

void Watches::on_wait_due(Number number, Time now, MessageOutbox& outbox) {
  Wait& wait = waits_.at(number);
  if (wait.query == 0) {
    return end({number},
               overloaded(cat("timed out while ", view_.name_of(view_.self()),
                              " answered other watches; ask another node")),
               now, outbox);
  }
  Query& query = queries_.at(wait.query);
  if (!query.overdue.insert(number).second) {
    const Status why =
        query.failure.ok() ? unavailable("timed out while the owners were read") : query.failure;
    return end({number}, why, now, outbox);
  }
  wait_alarms_.erase({std::exchange(wait.alarm, wait.deadline), number});
  wait_alarms_.emplace(wait.alarm, number);
  query.is_stale = true;
  advance(wait.query, now, outbox);
}

Watches::Numbers Watches::waits_up_to(const Query& query, Number last, const std::string* except_cursor) {
  Numbers numbers;
  for (const auto& [cursor, waits] : query.waits) {
    if (except_cursor == nullptr || cursor != *except_cursor)
      numbers.insert(numbers.end(), waits.begin(), waits.upper_bound(last));
  }
  return numbers;
}

void Watches::queue_reply(const Numbers& waits, const ClientReply& reply, bool has_news) {
  if (waits.empty()) return;
  for (const Number number : waits) {
    Wait& wait = waits_.at(number);
    leave_query(number, wait);
    wait_alarms_.erase({std::exchange(wait.alarm, wait.deadline), number});
    wait_alarms_.emplace(wait.alarm, number);
  }
  replies_.push_back({reply, WatchQuery::cost_of(reply), has_news, Numbers(waits.rbegin(), waits.rend())});
  queued_reply_bytes_ += replies_.back().bytes;
}

// The replies take turns, so that a key with many watchers doesn't hold up the other keys.
void Watches::send_replies(MessageOutbox& outbox) {
  while (!replies_.empty() && sent_bytes_ < kReplyBytesPerTick) {
    QueuedReply next = std::move(replies_.front());
    replies_.pop_front();
    Numbers waits;
    for (; !next.waits.empty() && sent_bytes_ < kReplyBytesPerTick; next.waits.pop_back()) {
      if (!waits_.contains(next.waits.back())) continue;
      waits.push_back(next.waits.back());
      sent_bytes_ += next.bytes;
    }
    uint64_t& count = next.has_news ? counts_.changed : counts_.unchanged;
    if (next.waits.empty()) {
      queued_reply_bytes_ -= next.bytes;
      answer(waits, std::move(next.reply), count, outbox);
    } else {
      answer(waits, next.reply, count, outbox);
      replies_.push_back(std::move(next));
    }
  }
}

void Watches::answer(const Numbers& waits, ClientReply reply, uint64_t& count, MessageOutbox& outbox) {
  if (waits.empty()) return;
  count += waits.size();
  WatchAnswer message{{}, std::move(reply)};
  message.reply.epoch = view_.ring().epoch();
  for (const Number number : waits) message.requesters.push_back(remove(number));
  outbox.send(view_.self(), std::move(message));
}

Requester Watches::remove(Number number) {
  Wait wait = std::move(waits_.extract(number).mapped());
  names_.erase({wait.name, number});
  wait_alarms_.erase({wait.alarm, number});
  if (wait.query != 0) leave_query(number, wait);
  return wait.requester;
}

void Watches::leave_query(Number number, Wait& wait) {
  Query& query = queries_.at(std::exchange(wait.query, 0));
  const auto same_cursor = query.waits.find(wait.after);
  same_cursor->second.erase(number);
  if (same_cursor->second.empty()) query.waits.erase(same_cursor);
  query.overdue.erase(number);
  --query.size;
}

// ---- ending waits early

void Watches::end(const Numbers& waits, const Status& why, Time now, MessageOutbox& outbox) {
  std::set<Number> queries;
  for (const Number number : waits) queries.insert(waits_.at(number).query);
  answer(waits, {.status = why}, counts_.ended, outbox);
  for (const Number number : queries) {
    if (number != 0 && queries_.at(number).size == 0) forget(number, now, outbox);
  }
}

void Watches::end_named(const WaitName& first, const WaitName& last, const Status& why, Time now,
                        MessageOutbox& outbox) {
  Numbers waits;
  for (auto at = names_.lower_bound({first, 0}); at != names_.end() && at->first <= last; ++at)
    waits.push_back(at->second);
  end(waits, why, now, outbox);
}

void Watches::end_all(const Status& why, Time now, MessageOutbox& outbox) {
  Numbers waits;
  for (const auto& [number, wait] : waits_) waits.push_back(number);
  queued_.clear();
  end(waits, why, now, outbox);
  groups_->forget_unused(now, outbox);
}

// ---- queries

// Subscribes, and queues a read, as far as the query needs that now.
void Watches::advance(Number number, Time now, MessageOutbox& outbox) {
  const auto found = queries_.find(number);
  if (found == queries_.end()) return;
  Query& query = found->second;
  if (query.size == 0) return forget(number, now, outbox);
  if (const Status status = subscribe(number, query, now, outbox); !status.ok())
    return end(waits_up_to(query, last_number_), status, now, outbox);
  if (query.state != Query::State::kIdle || (!query.is_stale && query.position.empty())) return;
  if (query.topic && query.overdue.empty() && !subscriptions_.is_settled(*query.topic)) return;
  query.state = Query::State::kQueued;
  queued_.push_back(number);
}

// Without the bucket, the query reads first. That read fetches a newer ring or finds the client's mistake.
Status Watches::subscribe(Number number, Query& query, Time now, MessageOutbox& outbox) {
  if (query.topic || query.group_view != 0) return {};
  std::optional<std::string> stored = query.asked.stored_bucket_in(view_);
  if (!stored) return {};
  const Result<WatchTopic> topic = query.asked.topic(*stored, view_);
  if (!topic.ok()) return topic.status();
  if (query.size == query.overdue.size()) return {};
  if (planted(Plant::kReadBeforeSubscribe) && !query.has_read) return {};
  query.topic = *topic;
  query.stored_bucket = *std::move(stored);
  query.is_stale = true;
  if (planted(Plant::kReadBeforeSubscribe)) query.is_stale = false;
  subscriptions_.add(*topic, query.stored_bucket, number, now, outbox);
  return {};
}

void Watches::unsubscribe(Number number, Query& query, Time now, MessageOutbox& outbox) {
  if (query.topic) subscriptions_.remove(*query.topic, number, now, outbox);
  query.topic.reset();
}

void Watches::forget(Number number, Time now, MessageOutbox& outbox) {
  Query& query = queries_.at(number);
  unsubscribe(number, query, now, outbox);
  set_alarm(number, query, Time::max());
  if (query.state == Query::State::kQueued) std::erase(queued_, number);
  if (query.group_view != 0) groups_->remove(query.group_view, number, now, outbox);
  by_identity_.erase(query.identity);
  query_bytes_ -= query.asked.bytes();
  queries_.erase(number);
}

void Watches::set_alarm(Number number, Query& query, Time at) {
  query_alarms_.erase({std::exchange(query.alarm, at), number});
  if (at != Time::max()) query_alarms_.emplace(at, number);
}

// ---- reads

void Watches::read_again(const Numbers& queries, Time now, MessageOutbox& outbox) {
  for (const Number number : queries) {
    if (GroupViews::owns(number)) {
      groups_->on_subscribed(number);
      continue;
    }
    queries_.at(number).is_stale = true;
    advance(number, now, outbox);
  }
  start_reads(now, outbox);
}

void Watches::start_reads(Time now, MessageOutbox& outbox) {
  while (reads_ < kReadsMax && !queued_.empty() && queued_reply_bytes_ < kQueuedReplyBytesMax) {
    const Number number = queued_.front();
    queued_.pop_front();
    Query& query = queries_.at(number);
    if (query.group_view != 0) {
      read_view(number, query, now, outbox);
      continue;
    }
    query.state = Query::State::kReading;
    query.read_began = now;
    if (query.position.empty()) {
      query.is_stale = false;
      query.last_covered = last_number_;
    }
    ++reads_;
    ++counts_.reads;
    outbox.send(view_.self(), WatchRead{number, {query.asked.read(query.position), query.read_timeout}});
  }
}

// A view that can't answer yet names the query again after its next round.
void Watches::read_view(Number number, Query& query, Time now, MessageOutbox& outbox) {
  query.state = Query::State::kIdle;
  const std::set<Number>& waits = query.waits.begin()->second;  // They have the query's cursor.
  const auto arrival_of = [this](Number wait) { return waits_.at(wait).arrived; };
  const std::optional<GroupAnswer> answer = groups_->answer(
      query.group_view, query.asked.scan().after, {arrival_of(*waits.begin()), arrival_of(*waits.rbegin())});
  if (!answer) return;
  query.is_stale = false;
  query.read_began = now;
  query.last_covered = last_number_;
  if (answer->reply.status.ok()) {
    query.has_read = true;
    query.failure = {};
    const std::set<Number>& due = answer->has_news ? waits : query.overdue;
    const auto is_too_new = [&](Number wait) { return arrival_of(wait) >= answer->is_for_arrivals_before; };
    queue_reply(Numbers(due.begin(), std::find_if(due.begin(), due.end(), is_too_new)), answer->reply,
                answer->has_news);
    send_replies(outbox);
  } else {
    take_failure(number, query, answer->reply.status, now, outbox);
  }
  if (query.size == 0) forget(number, now, outbox);
}

void Watches::on_read(uint64_t number, ClientReply reply, Moment moment, MessageOutbox& outbox) {
  if (GroupViews::owns(number))
    return read_again(groups_->on_read(number, std::move(reply), moment, outbox), moment.now, outbox);
  --reads_;
  if (const auto found = queries_.find(number); found != queries_.end()) {
    Query& query = found->second;
    query.state = Query::State::kIdle;
    query.position.clear();
    reply.status = status_of_watch_read(reply);
    if (reply.status.ok()) {
      take_result(number, query, reply, moment, outbox);
    } else {
      take_failure(number, query, reply.status, moment.now, outbox);
    }
    advance(number, moment.now, outbox);
  }
  start_reads(moment.now, outbox);
}

void Watches::take_result(Number number, Query& query, ClientReply& reply, Moment moment,
                          MessageOutbox& outbox) {
  query.has_read = true;
  query.failure = {};
  Time again_at = Time::max();
  if (auto* result = std::get_if<WatchResult>(&reply.body)) {
    again_at = time_of_expiry(result->state.expires_at_ms, moment);
    result->changed = true;
    queue_reply(waits_up_to(query, query.last_covered, &result->after), reply, /*has_news=*/true);
    result->changed = false;
  } else if (const auto& page = std::get<ScanPage>(reply.body); page.entries.empty()) {
    query.position = page.after;  // The range may still have keys behind a run of tombstones.
  } else {
    queue_reply(waits_up_to(query, query.last_covered), reply, /*has_news=*/true);
  }
  queue_reply(Numbers(query.overdue.begin(), query.overdue.upper_bound(query.last_covered)), reply,
              /*has_news=*/false);
  send_replies(outbox);
  set_alarm(number, query, again_at);
}

void Watches::take_failure(Number number, Query& query, const Status& why, Time now, MessageOutbox& outbox) {
  query.is_stale = true;
  if (query.failure.ok()) query.failing_since = query.read_began;
  query.failure = why.code() == StatusCode::kStaleEpoch ? unavailable(why.message()) : why;
  if (is_passing_failure(why) && now < query.failing_since + kFailurePatience) {
    query.state = Query::State::kPausing;
    return set_alarm(number, query, now + kFailurePause);
  }
  answer(waits_up_to(query, query.last_covered), {.status = std::exchange(query.failure, {})}, counts_.ended,
         outbox);
}

// ---- events

void Watches::on(NodeId from, const SubscribeAck& ack, Moment moment, MessageOutbox& outbox) {
  read_again(subscriptions_.on_ack(from, ack, moment.now), moment.now, outbox);
}

void Watches::on(const Changed& changed, Moment moment, MessageOutbox& outbox) {
  counts_.notices += changed.topics.size();
  Numbers queries;
  for (const Number reader : subscriptions_.on_changed(changed)) {
    if (GroupViews::owns(reader)) {
      groups_->on_changed(reader, changed);
    } else {
      queries.push_back(reader);
    }
  }
  read_again(queries, moment.now, outbox);
}

// A bucket that was dropped and created again has other topics.
void Watches::set_ring(const Ring&, Moment moment, MessageOutbox& outbox) {
  const Time now = moment.now;
  for (auto& [number, query] : queries_) {
    if (query.topic && query.asked.stored_bucket_in(view_) != query.stored_bucket)
      unsubscribe(number, query, now, outbox);
    if (query.topic) continue;
    query.is_stale = true;  // A read that is under way would clear the alarm.
    set_alarm(number, query, now);
  }
  groups_->on_ring(now, outbox);
  subscriptions_.renew_all(now);
}

void Watches::tick(Moment moment, MessageOutbox& outbox) {
  const Time now = moment.now;
  sent_bytes_ = 0;
  send_replies(outbox);
  while (!wait_alarms_.empty() && wait_alarms_.begin()->first <= now)
    on_wait_due(wait_alarms_.begin()->second, now, outbox);
  while (!query_alarms_.empty() && query_alarms_.begin()->first <= now) {
    const Number number = query_alarms_.begin()->second;
    Query& query = queries_.at(number);
    set_alarm(number, query, Time::max());
    if (query.state == Query::State::kPausing) query.state = Query::State::kIdle;
    query.is_stale = true;
    advance(number, now, outbox);
  }
  read_again(subscriptions_.tick(now, outbox), now, outbox);
  read_again(groups_->tick(moment, outbox), now, outbox);
}

Time Watches::tick_due_at() const {
  if (!replies_.empty()) return Time::min();
  const auto first_of = [](const Alarms& alarms) {
    return alarms.empty() ? Time::max() : alarms.begin()->first;
  };
  return std::min({first_of(wait_alarms_), first_of(query_alarms_), subscriptions_.tick_due_at(),
                   groups_->tick_due_at()});
}

void Watches::add_to(Metrics& metrics) const {
  metrics.gauge("watch.waiting", waits_.size(), "Watches and waiting scans that this node holds now.");
  metrics.counter("watch.changed", counts_.changed,
                  "Waits that were answered with a new state or with keys.");
  metrics.counter("watch.unchanged", counts_.unchanged, "Waits whose time ran out without news.");
  metrics.counter("watch.ended", counts_.ended, "Waits that were cancelled, lost their client or failed.");
  metrics.counter("watch.refused", counts_.refused, "Waits that were malformed or exceeded a limit.");
  metrics.counter("watch.reads", counts_.reads, "Gets and scans that this node made for its waits.");
  metrics.counter("watch.notices", counts_.notices, "Changes that owners reported to this node.");
  groups_->add_to(metrics);
}

}  // namespace ringkv
