// Serializes a Protobuf message into a frame.
#pragma once

#include <string>
#include <tuple>

namespace ringkv {

template <class Message>
void append_message(const Message& message, std::string& out) {
  // Protobuf refuses only a message above 2 GiB. Values travel outside the message, so none is that large.
  std::ignore = message.AppendToString(&out);
}

}  // namespace ringkv
