// The size of a reply to a read.
#pragma once

#include <cstddef>
#include <string>
#include <variant>

#include "base/requests/client_message.h"

namespace ringkv {

// Counts the values, which can be large, and which a client can ask for again.
inline size_t value_bytes_of(const ClientReply& reply) {
  size_t bytes = 0;
  if (const auto* got = std::get_if<GetResult>(&reply.body)) {
    for (const std::string& value : got->values) bytes += value.size();
  } else if (const auto* watched = std::get_if<WatchResult>(&reply.body)) {
    for (const std::string& value : watched->state.values) bytes += value.size();
  } else if (const auto* page = std::get_if<ScanPage>(&reply.body)) {
    for (const ScanEntry& entry : page->entries) {
      for (const std::string& value : entry.values) bytes += value.size();
    }
  }
  return bytes;
}

}  // namespace ringkv
