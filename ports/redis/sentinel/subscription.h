// The subscriptions of one connection to a sentinel's events, and the master that was last reported to its
// client.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "wire/resp/resp_writer.h"

namespace ringkv {

class SentinelSubscription {
 public:
  static constexpr size_t kNamesMax = 64;
  static constexpr size_t kNameBytesMax = 64;
  enum class Kind : uint8_t { kChannel, kPattern };

  // Both functions write the command's replies. Without names, unsubscribe() ends all subscriptions of that
  // kind.
  void subscribe(Kind kind, std::span<const std::string> names, RespWriter& out);
  void unsubscribe(Kind kind, std::span<const std::string> names, RespWriter& out);
  size_t count() const { return channels_.size() + patterns_.size(); }

  // Call this when the client has asked for the master. `candidates` are those from which the answer was
  // chosen.
  void on_asked(std::vector<std::string> candidates) {
    if (count() > 0) return;
    candidates_ = std::move(candidates);
    has_asked_ = true;
  }
  // Writes the messages that report a change of the master since the last call. The first call writes
  // nothing, unless on_asked() has recorded earlier candidates.
  void announce(const std::vector<std::string>& candidates, std::string_view client_address, RespWriter& out);

 private:
  std::set<std::string>& names_of(Kind kind) { return kind == Kind::kChannel ? channels_ : patterns_; }
  void confirm(Kind kind, std::string_view verb, const std::string* name, RespWriter& out) const;
  void publish(const std::string& channel, std::string_view text, RespWriter& out) const;

  std::set<std::string> channels_;
  std::set<std::string> patterns_;
  std::vector<std::string> candidates_;
  bool has_asked_ = false;
};

}  // namespace ringkv
