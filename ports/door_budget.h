// Bounds the memory that clients can tie up, across all protocols: answers that they haven't read yet, and
// the bytes that have arrived of unfinished large requests (I13).
//
// All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <unordered_map>

#include "base/environment/log.h"
#include "base/environment/transport.h"
#include "ringkv/status.h"

namespace ringkv {

class DoorBudget {
 public:
  // Requests and answers up to this size are always accepted.
  static constexpr size_t kSmallBytesMax = size_t{16} << 10;
  // The limit for one connection. It fits the largest answer plus the answers to the requests that were
  // accepted before it.
  static constexpr size_t kUnreadBytesMax = size_t{128} << 20;
  static constexpr size_t kAllUnreadBytesMax = size_t{256} << 20;
  static constexpr size_t kAllUploadBytesMax = size_t{256} << 20;
  // The transport sends the output of a closed connection for only a few seconds. More output than this might
  // not be sent in time.
  static constexpr size_t kClosingBytesMax = size_t{64} << 10;

  DoorBudget(const Transport& transport, Log& log) : transport_(transport), log_(log) {}

  // `client` is the client's name in the log. `end` is called if the client reads too slowly. It must close
  // the connection and call remove().
  void add(ConnectionId connection, std::string client, std::function<void()> end);
  void remove(ConnectionId connection);

  // Call this before writing an answer that the client could request again. If it returns false, the next
  // tick closes the connection with the most unread bytes.
  bool has_room_for_answer(size_t bytes);
  // The error that replaces an answer for which there is no room.
  Status no_room_for_answer() const;
  // Call after writing an answer. It may end the connection.
  void on_answered(ConnectionId connection);
  // Logs a warning that names the client, and closes its connection.
  void end_slow_reader(ConnectionId connection);
  size_t unsent_bytes() const { return unsent_bytes_; }

  // Counts bytes of an unfinished request that have arrived. A length that was only announced is not counted.
  // If this returns false, the port must refuse the request and release its bytes, so that other uploads can
  // finish.
  bool reserve_upload(size_t bytes);
  void release_upload(size_t bytes) { upload_bytes_ -= bytes; }
  size_t upload_bytes() const { return upload_bytes_; }

  void on_tick();

 private:
  struct Reader {
    std::string client;
    std::function<void()> end;
    size_t unsent_bytes = 0;  // when it was last counted
  };

  bool reads_too_slowly(ConnectionId connection, Reader& reader);
  void count_unsent();

  const Transport& transport_;
  Log& log_;
  std::unordered_map<ConnectionId, Reader> readers_;
  size_t unsent_bytes_ = 0;  // the sum over readers_
  size_t upload_bytes_ = 0;
  bool short_of_room_ = false;  // an answer was refused since the last tick
};

}  // namespace ringkv
