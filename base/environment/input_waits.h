// How long the bytes of one connection have waited in its socket because the process stood still.
//
// The kernel doesn't say when each byte came. It only says how many are unread, and when the last one came.
// So every other byte is taken to have waited for the whole stall. This errs towards refusing a write, which
// is safe.
//
// If the socket's buffer was full, more bytes have waited at the sender. They are taken to be all that arrive
// until the sender shows that it has caught up, by sending a segment that isn't full.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/time.h"

namespace ringkv {

class InputWaits {
 public:
  // Bytes that arrive later than this after a stall are never taken to have waited at the sender.
  static constexpr Duration kBacklogArrivesWithin = std::chrono::seconds(3);

  struct Stall {
    Duration length;
    size_t unread_bytes = 0;  // in the socket when the stall ended; an upper bound will do
    Duration last_byte_wait;
    bool may_be_full = false;  // the socket's buffer
    Time ended_at = {};
  };

  void on_stall(const Stall& stall);
  void on_read(size_t bytes, Time now = {});
  // Whether bytes that have waited may still come. on_socket_empty() need only be called while this is true.
  bool expects_more() const { return backlog_ || marked_end() > read_; }
  // Corrects an `unread_bytes` that was too high. TLS delivers fewer bytes than the socket holds.
  void on_socket_empty();
  // Forgets the bytes that were read, except for the last `bytes`.
  void keep_last(size_t bytes);

  // Returns the wait of the byte after which `bytes_behind` more have been read.
  Duration wait_of(size_t bytes_behind) const;

 private:
  static constexpr size_t kMarksMax = 8;

  // Describes the bytes after `start`, up to and including `end`. The first byte of the stream is number 1.
  struct Mark {
    uint64_t start = 0;
    uint64_t end = 0;
    Duration wait;
    Duration last_byte_wait;
  };

  // The bytes that may have waited at the sender.
  struct Backlog {
    Duration wait;
    Time until;
    Time last_read_at;
    bool socket_was_empty = false;  // after that read
  };

  uint64_t marked_end() const { return marks_.empty() ? 0 : marks_.back().end; }
  void mark_up_to(uint64_t end, Duration wait, Duration last_byte_wait);
  void read_backlog(size_t bytes, Time now);

  uint64_t read_ = 0;
  std::optional<Backlog> backlog_;
  std::vector<Mark> marks_;  // in the order of the stream
};

}  // namespace ringkv
