#include "ports/door_budget.h"

#include <algorithm>
#include <utility>

#include "base/text.h"

namespace ringkv {

void DoorBudget::add(ConnectionId connection, std::string client, std::function<void()> end) {
  readers_.emplace(connection, Reader{std::move(client), std::move(end)});
}

void DoorBudget::remove(ConnectionId connection) {
  const auto reader = readers_.extract(connection);
  if (!reader.empty()) unsent_bytes_ -= reader.mapped().unsent_bytes;
}

bool DoorBudget::has_room_for_answer(size_t bytes) {
  if (bytes <= kSmallBytesMax || unsent_bytes_ + bytes <= kAllUnreadBytesMax) return true;
  count_unsent();
  const bool has_room = unsent_bytes_ + bytes <= kAllUnreadBytesMax;
  short_of_room_ = short_of_room_ || !has_room;
  return has_room;
}

Status DoorBudget::no_room_for_answer() const {
  return overloaded(
      cat(human_bytes(unsent_bytes_), " of replies are waiting for clients to read them: try again"));
}

void DoorBudget::on_answered(ConnectionId connection) {
  if (reads_too_slowly(connection, readers_.at(connection))) end_slow_reader(connection);
}

// When all clients together are over their bound, only one that holds much of it is ended.
bool DoorBudget::reads_too_slowly(ConnectionId connection, Reader& reader) {
  const size_t unsent = transport_.unsent_bytes(connection);
  unsent_bytes_ += unsent - std::exchange(reader.unsent_bytes, unsent);
  if (unsent > kUnreadBytesMax) return true;
  if (unsent <= kUnsentBytesMax || unsent_bytes_ <= kAllUnreadBytesMax) return false;
  count_unsent();
  return unsent_bytes_ > kAllUnreadBytesMax;
}

bool DoorBudget::reserve_upload(size_t bytes) {
  if (upload_bytes_ + bytes > kAllUploadBytesMax) return false;
  upload_bytes_ += bytes;
  return true;
}

// Ends one connection at a time, because the transport keeps its bytes for some seconds more.
void DoorBudget::on_tick() {
  if (!std::exchange(short_of_room_, false)) return;
  count_unsent();
  std::pair<size_t, ConnectionId> most{};
  for (const auto& [connection, reader] : readers_) most = std::max(most, {reader.unsent_bytes, connection});
  if (most.first > kUnsentBytesMax) end_slow_reader(most.second);
}

void DoorBudget::count_unsent() {
  unsent_bytes_ = 0;
  for (auto& [connection, reader] : readers_) {
    reader.unsent_bytes = transport_.unsent_bytes(connection);
    unsent_bytes_ += reader.unsent_bytes;
  }
}

void DoorBudget::end_slow_reader(ConnectionId connection) {
  const Reader reader = readers_.at(connection);  // A copy, because `end` removes the reader.
  log_.warning("node", cat(reader.client, " doesn't read its answers and was disconnected with ",
                           human_bytes(transport_.unsent_bytes(connection)), " unsent"));
  reader.end();
}

}  // namespace ringkv
