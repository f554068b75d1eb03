// How long the bytes of one connection have waited in its socket because the process stood still.
//
// The kernel doesn't say when each byte came. It only says how many are unread, and when the last one came.
// So every other byte is taken to have waited for the whole stall. This errs towards refusing a write, which
// is safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/time.h"

namespace ringkv {

class InputWaits {
 public:
  struct Stall {
    Duration length;
    size_t unread_bytes = 0;  // in the socket when the stall ended; an upper bound will do
    Duration last_byte_wait;
  };

  void on_stall(const Stall& stall);
  void on_read(size_t bytes) { read_ += bytes; }
  // Whether bytes that were in the socket during a stall may still be there.
  bool expects_more() const { return !marks_.empty() && marks_.back().end > read_; }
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

  uint64_t read_ = 0;
  std::vector<Mark> marks_;  // in the order of the stream
};

}  // namespace ringkv
