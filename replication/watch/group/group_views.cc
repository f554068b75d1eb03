#include "replication/watch/group/group_views.h"

#include <algorithm>

#include "base/text.h"
#include "storage/record/storage_key.h"

namespace ringkv {

Status GroupViews::no_room() const {
  return overloaded(cat(ring_.name_of(ring_.self()), " has reached its limit of ", kViewsMax,
                        " watched groups with ", human_bytes(kBytesMax), "; ask another node"));
}

Result<GroupViews::Number> GroupViews::add(const WatchQuery& query, Number reader, Time now,
                                           MessageOutbox& outbox) {
  if (Status status = decode_group_cursor(query.scan().after).status(); !status.ok()) return status;
  if (query.scan().prefix.size() > kOrderedKeyBytesMax)
    return too_large(cat("the prefix of a watch has at most ", kOrderedKeyBytesMax, " bytes"));
  WatchQuery listing = query.listing();
  const KeyIdentity identity = listing.identity();
  if (!by_identity_.contains(identity)) {
    if (views_.size() >= kViewsMax) forget_unused(now, outbox);
    if (views_.size() >= kViewsMax) return no_room();
    const Number number = by_identity_[identity] = ++last_number_;
    follow_ring(views_.emplace(number, Entry{number, {std::move(listing), ids_.next()}}).first->second, now,
                outbox);
  }
  Entry& entry = views_.at(by_identity_.at(identity));
  entry.readers.insert(reader);
  entry.ends_at = Time::max();
  set_alarm(entry);
  return entry.number;
}

void GroupViews::remove(Number number, Number reader, Time now, MessageOutbox& outbox) {
  Entry& entry = views_.at(number);
  entry.readers.erase(reader);
  if (!entry.readers.empty()) return;
  if (!entry.stored_bucket || entry.view.failure().code() == StatusCode::kInvalidArgument)
    return forget(number, now, outbox);
  entry.ends_at = now + kLingerFor;
  set_alarm(entry);
}

void GroupViews::forget_unused(Time now, MessageOutbox& outbox) {
  for (auto at = views_.begin(); at != views_.end();) {
    if (const Entry& entry = (at++)->second; entry.readers.empty()) forget(entry.number, now, outbox);
  }
}

void GroupViews::forget(Number number, Time now, MessageOutbox& outbox) {
  const auto taken = views_.extract(number);
  const Entry& entry = taken.mapped();
  if (entry.topic) subscriptions_.remove(*entry.topic, number, now, outbox);
  alarms_.erase({entry.alarm, number});
  by_identity_.erase(entry.view.listing().identity());
  bytes_ -= entry.view.state().bytes();
}

void GroupViews::reset(Entry& entry, const Status& why, Time now) {
  bytes_ -= entry.view.state().bytes();
  entry.view.reset(ids_.next(), why, now);
  set_alarm(entry);
}

// The first round waits for the subscription.
void GroupViews::set_alarm(Entry& entry) {
  const bool may_read = !entry.topic || subscriptions_.is_settled(*entry.topic);
  alarms_.erase({entry.alarm, entry.number});
  entry.alarm = std::min(entry.ends_at, may_read ? entry.view.due_at() : Time::max());
  alarms_.emplace(entry.alarm, entry.number);
}

std::optional<GroupAnswer> GroupViews::answer(Number number, const std::string& cursor,
                                              GroupView::Arrivals arrived) {
  Entry& entry = views_.at(number);
  std::optional<GroupAnswer> answer = entry.view.answer(*decode_group_cursor(cursor), arrived);
  set_alarm(entry);
  return answer;
}

// If the ring lacks the bucket, the listing fetches a newer ring or brings the error.
void GroupViews::follow_ring(Entry& entry, Time now, MessageOutbox& outbox) {
  const std::optional<std::string> stored = entry.view.listing().stored_bucket_in(ring_);
  if (std::exchange(entry.stored_bucket, stored) != stored) {
    if (entry.topic)
      subscriptions_.remove(*std::exchange(entry.topic, std::nullopt), entry.number, now, outbox);
    reset(entry, {}, now);
  }
  if (!stored || entry.topic) return;
  const Result<WatchTopic> topic = entry.view.listing().topic(*stored, ring_);
  if (!topic.ok()) return reset(entry, topic.status(), now);
  entry.topic = *topic;
  subscriptions_.add(*topic, *stored, entry.number, now, outbox);
  on_subscribed(entry.number);
}

void GroupViews::on_ring(Time now, MessageOutbox& outbox) {
  for (auto& [number, entry] : views_) follow_ring(entry, now, outbox);
}

void GroupViews::on_subscribed(Number number) {
  const auto found = views_.find(number);
  if (found == views_.end()) return;
  found->second.view.compare();
  set_alarm(found->second);
}

void GroupViews::on_changed(Number number, const Changed& changed) {
  Entry& entry = views_.at(number);
  for (const std::string& storage_key : changed.group_keys) {
    const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
    if (parts && parts->bucket == entry.stored_bucket) entry.view.on_named(parts->key);
  }
  if (!changed.names_all_keys) entry.view.compare();
  set_alarm(entry);
}

// Returns true if the round has ended.
bool GroupViews::read_on(Entry& entry, Moment moment, MessageOutbox& outbox) {
  GroupView& view = entry.view;
  while (view.reads() == 0 || reads_.size() < kReadsMax) {
    std::optional<ClientRequest::Body> read = view.next_read();
    if (!read) break;
    const auto* get = std::get_if<ClientGet>(&*read);
    reads_.emplace(++last_number_, Read{entry.number, view.state().id(), get == nullptr ? "" : get->key});
    outbox.send(ring_.self(), WatchRead{last_number_, {*std::move(read), kRequestTimeoutDefault}});
  }
  if (view.reads() == 0) view.end_round(moment);
  set_alarm(entry);
  return view.reads() == 0;
}

GroupViews::Readers GroupViews::on_read(Number read, ClientReply&& reply, Moment moment,
                                        MessageOutbox& outbox) {
  const Read asked = std::move(reads_.extract(read).mapped());
  const auto found = views_.find(asked.view);
  if (found == views_.end() || found->second.view.state().id() != asked.state_id) return {};
  Entry& entry = found->second;
  const size_t bytes_before = entry.view.state().bytes();
  entry.view.on_read(asked.key, std::move(reply));
  bytes_ += entry.view.state().bytes() - bytes_before;
  if (bytes_ > kBytesMax && !entry.readers.empty()) forget_unused(moment.now, outbox);
  if (const Status size = bytes_ > kBytesMax ? no_room() : entry.view.check_size(); !size.ok()) {
    reset(entry, size, moment.now);
  } else if (!read_on(entry, moment, outbox)) {
    return {};
  }
  return {entry.readers.begin(), entry.readers.end()};
}

GroupViews::Readers GroupViews::tick(Moment moment, MessageOutbox& outbox) {
  Readers readers;
  while (tick_due_at() <= moment.now) {
    Entry& entry = views_.at(alarms_.begin()->second);
    if (entry.ends_at <= moment.now) {
      forget(entry.number, moment.now, outbox);
      continue;
    }
    if (entry.view.begin_round(moment)) ++comparisons_;
    if (read_on(entry, moment, outbox))
      readers.insert(readers.end(), entry.readers.begin(), entry.readers.end());
  }
  return readers;
}

void GroupViews::add_to(Metrics& metrics) const {
  metrics.gauge("watch.views", views_.size(), "Groups whose keys this node holds for watches and mirrors.");
  metrics.gauge("watch.view_bytes", bytes_, "The size of those keys and their values.");
  metrics.counter("watch.comparisons", comparisons_, "Listings of watched groups that this node has begun.");
}

}  // namespace ringkv
