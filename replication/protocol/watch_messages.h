// The messages of watches (docs/internals/watches.md).
#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <vector>

#include "base/requests/client_message.h"
#include "base/ring/token.h"
#include "base/time.h"

namespace ringkv {

// Names the key or the group that a subscription is for. Two keys with the same topic have the same owners,
// so a collision only causes a needless read.
struct WatchTopic {
  Token token = 0;
  uint64_t key = 0;  // Zero stands for all keys that have the token.

  static WatchTopic of_group(Token token) { return {token, 0}; }
  static WatchTopic of_key(Token token, const KeyIdentity& identity) {
    uint64_t bits = 0;
    std::memcpy(&bits, identity.bytes.data(), sizeof bits);
    return {token, bits | 1};
  }

  struct Hash {
    size_t operator()(const WatchTopic& topic) const noexcept { return topic.token ^ topic.key; }
  };
  friend auto operator<=>(const WatchTopic&, const WatchTopic&) = default;
};

// A coordinator asks an owner to send Changed after each commit that touches the topic.
struct Subscribe {
  // The owner forgets a subscription that has not been renewed for this long.
  static constexpr Duration kLease = std::chrono::seconds(30);

  uint64_t request = 0;
  WatchTopic topic;
  bool ends = false;  // The subscription is no longer needed. This is not acknowledged.
};

struct SubscribeAck {
  uint64_t request = 0;
  WatchTopic topic;
  bool is_full = false;  // The owner has no room for the subscription.
};

struct Changed {
  static constexpr size_t kTopicsMax = 1024;
  static constexpr size_t kGroupKeysMax = 256;

  std::vector<WatchTopic> topics;
  // These are the storage keys that have changed in the topics' groups.
  std::vector<std::string> group_keys = {};
  bool names_all_keys = false;
};

// Asks the local node for a get or a scan. The reply must be given to Watches::on_read exactly once.
struct WatchRead {
  uint64_t query = 0;
  ClientRequest read;
};

// This message goes to the local node's ports. All of the listed waits get the same reply, so its values are
// held once.
struct WatchAnswer {
  std::vector<Requester> requesters;
  ClientReply reply;
};

}  // namespace ringkv
