// Parses a Protobuf message from outside within a limit on memory. Both protocols parse only through this
// class.
//
// Two bytes of input can stand for an empty list element of hundreds of bytes, so a limit on the input is no
// useful limit on the result. A larger message is therefore parsed into an arena, piece by piece, and parsing
// stops once the arena has passed the limit. This needs no knowledge of the message's fields.
//
// The limit counts objects and lists. The contents of byte strings come on top, and are no larger than the
// input.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>

#include "ringkv/status.h"

namespace google::protobuf {
class Arena;
class MessageLite;
}  // namespace google::protobuf

namespace ringkv {

// The largest request is a plan of 1,000 steps, which takes about 175 KiB.
inline constexpr size_t kParsedRequestBytesMax = size_t{1} << 20;
// The largest message between nodes holds the states of 2,000 members, which take about 2 MiB.
inline constexpr size_t kParsedPeerBodyBytesMax = size_t{8} << 20;
// The largest reply is a page with a million one-byte siblings, which takes up to 32 MiB.
inline constexpr size_t kParsedReplyBytesMax = size_t{48} << 20;

class BoundedParser {
 public:
  explicit BoundedParser(size_t parsed_bytes_max);
  ~BoundedParser();
  BoundedParser(const BoundedParser&) = delete;
  BoundedParser& operator=(const BoundedParser&) = delete;

  // Returns the message, which is valid as long as this parser and `reusable` are. A small message is parsed
  // into `reusable`, which saves allocations. A large one is not, so `reusable` never keeps much memory.
  // TOO_LARGE: it passes the limit. INVALID_ARGUMENT: it is malformed. Both errors name `what`.
  template <class Message>
  Result<const Message*> parse(std::string_view bytes, std::string_view what, Message& reusable) {
    const Result<const google::protobuf::MessageLite*> parsed = parse_any(bytes, what, reusable);
    if (!parsed.ok()) return parsed.status();
    return static_cast<const Message*>(*parsed);
  }

 private:
  Result<const google::protobuf::MessageLite*> parse_any(std::string_view bytes, std::string_view what,
                                                         google::protobuf::MessageLite& reusable);

  const size_t parsed_bytes_max_;
  std::unique_ptr<google::protobuf::Arena> arena_;  // only for a large message
};

}  // namespace ringkv
