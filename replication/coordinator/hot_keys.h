// Counts the requests that clients send to this coordinator by key, in bounded memory.
//
// It counts in windows of ten seconds, and keeps the current and the previous one. The windows follow the
// cluster's time, so that the counts of all members cover the same time and can be added.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/requests/admin_kinds.h"
#include "base/statistics/frequent_keys.h"
#include "base/time.h"
#include "replication/protocol/ring_view.h"
#include "storage/place.h"

namespace ringkv {

class HotKeys {
 public:
  static constexpr size_t kKeyBytesKept = 1024;
  static constexpr size_t kKeysReported = 64;

  struct Request {
    std::string_view bucket;
    std::string_view key;
    bool is_write = false;
  };

  // Returns whether the key is hot.
  bool count(const Request& request, const Place& place, WallMicros wall_now);

  HotKeyReport report(const ClientHotKeys& question, const RingView& view, WallMicros wall_now) const;

 private:
  struct Details {
    std::string bucket;
    std::string key;
    bool truncated = false;
    Token token = 0;
    uint64_t writes = 0;
  };
  struct Window {
    uint64_t number = 0;  // the number of windows since 1970
    FrequentKeys<Details> keys;
  };

  std::array<Window, 2> windows_;  // indexed by the window's number modulo 2
};

}  // namespace ringkv
