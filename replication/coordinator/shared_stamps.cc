#include "replication/coordinator/shared_stamps.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/check.h"
#include "base/plants.h"

namespace ringkv {
namespace {

const PutRequest::Updating& updating_of(const PutRequest& put) {
  return std::get<PutRequest::Updating>(put.stage());
}

// Updates can ride together if these are equal.
auto terms_of_ride(const PutRequest& put) {
  const PutRequest::Asked& asked = put.asked();
  const Update& update = updating_of(put).update.update;
  return std::tie(asked.w, asked.primary, asked.sync, asked.scope, asked.is_of_restore, update.keep_going,
                  update.joins_siblings);
}

}  // namespace

bool SharedStamps::may_share(const StampUpdate& update) {
  const std::vector<Operation>& operations = update.update.operations;
  const auto is_program = [](const Operation& operation) { return operation.kind == kProgramOperation; };
  return update.bytes <= kCarriedBytesMax && operations.size() <= kCarriedOperationsMax &&
         std::none_of(operations.begin(), operations.end(), is_program);
}

bool SharedStamps::wait(const KeyIdentity& key, RequestNumber update) {
  const auto queue = queues_.find(key);
  if (queue == queues_.end()) return false;
  queue->second.waiting.push_back(update);
  return true;
}

void SharedStamps::on_ended(const KeyIdentity& key) {
  const auto queue = queues_.find(key);
  CHECK(queue != queues_.end() && queue->second.under_way > 0 && queue->second.waiting.empty());
  if (--queue->second.under_way == 0) queues_.erase(queue);
}

std::vector<std::vector<RequestNumber>> SharedStamps::take_waiting(const KeyIdentity& key) {
  std::vector<std::vector<RequestNumber>> lists;
  size_t bytes = 0;
  size_t operations = 0;
  for (const RequestNumber request : std::exchange(queues_.at(key).waiting, {})) {
    const PutRequest& put = puts_.at(request);
    const StampUpdate& update = updating_of(put).update;
    bytes += update.bytes;
    operations += update.update.operations.size();
    const bool has_room = !lists.empty() && lists.back().size() < kRidersMax && bytes <= kCarriedBytesMax &&
                          operations <= kCarriedOperationsMax;
    if (!has_room || terms_of_ride(put) != terms_of_ride(puts_.at(lists.back().front()))) {
      lists.emplace_back();
      bytes = update.bytes;
      operations = update.update.operations.size();
    }
    lists.back().push_back(request);
  }
  return lists;
}

void SharedStamps::forget_waiting() {
  for (auto& [key, queue] : queues_) queue.waiting.clear();
}

// A version names one operation, which is that of the last rider.
PutRequest SharedStamps::carrier_of(std::span<const RequestNumber> riders, Time now) const {
  CHECK(riders.size() > 1);
  const PutRequest& last = puts_.at(riders.back());
  PutRequest::Asked asked = last.asked();
  asked.operation = {};
  asked.held_bytes = 0;
  PutRequest::Updating updating = updating_of(last);
  std::vector<Operation>& operations = updating.update.update.operations;
  operations.clear();
  updating.update.bytes = 0;
  Time half_time = Time::max();
  for (const RequestNumber request : riders) {
    const PutRequest::Updating& rider = updating_of(puts_.at(request));
    const std::vector<Operation>& own = rider.update.update.operations;
    operations.insert(operations.end(), own.begin(), own.end());
    updating.update.parts.push_back(own.size());
    updating.update.bytes += rider.update.bytes;
    updating.stamp.deadline = std::min(updating.stamp.deadline, rider.stamp.deadline);
    half_time = std::min(half_time, puts_.at(request).half_time());
    asked.deadline = std::max(asked.deadline, rider.stamp.deadline);
  }
  if (planted(Plant::kCarrierOutlivesRider)) updating.stamp.deadline = asked.deadline;
  PutRequest carrier({riders.begin(), riders.end()}, std::move(asked), now, half_time);
  carrier.stage() = std::move(updating);
  return carrier;
}

}  // namespace ringkv
