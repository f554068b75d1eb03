// One message written as one frame, or, where it is larger, as several. For wire/peer/peer_codec*.cc.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "wire/client/wire_codec_parser.h"
#include "wire/frame.h"

namespace ringkv {

// Of the Protobuf part alone: room for all members' states, and for a list of all partitions.
inline constexpr size_t kPeerBodyBytesMax = size_t{1} << 20;

// As FrameWriter: the body is appended, begin_values() called, the values appended.
class PeerFrameWriter {
 public:
  PeerFrameWriter(std::string& out, FrameType type, uint64_t request, uint64_t epoch);
  void begin_values();
  // TOO_LARGE: `out` is again as it was.
  Status finish();
  void undo();

 private:
  void split();

  std::string& out_;
  const size_t start_;
  const FrameType type_;
  const uint64_t request_;
  const uint64_t epoch_;
  FrameWriter frame_;
  size_t values_start_ = 0;
};

// OK, or why the frame isn't one whose body may be parsed.
Status check_peer_body(const Frame& frame, FrameType type);

// Names the frame's type in an error of the parser.
Status peer_body_error(FrameType type, const Status& why);

// Parses the bodies of frames, which stay valid as long as this object and `reusable` do.
class PeerBodyParser {
 public:
  template <class Body>
  Result<const Body*> parse(const Frame& frame, FrameType type, Body& reusable) {
    if (Status checked = check_peer_body(frame, type); !checked.ok()) return checked;
    Result<const Body*> body = parser_.parse(frame.message, "message", reusable);
    if (!body.ok()) return peer_body_error(type, body.status());
    return body;
  }

 private:
  BoundedParser parser_{kParsedPeerBodyBytesMax};
};

// Like PeerBodyParser, but the result always ends up in `body`. That costs a copy of a large one.
template <class Body>
Status parse_peer_body(const Frame& frame, FrameType type, Body& body) {
  PeerBodyParser parser;
  const Result<const Body*> parsed = parser.parse(frame, type, body);
  if (parsed.ok() && *parsed != &body) body = **parsed;
  return parsed.status();
}

}  // namespace ringkv
