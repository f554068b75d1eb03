#include "wire/peer/peer_codec.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/text.h"
#include "wire/append_message.h"
#include "wire/peer/peer_codec_bodies.h"
#include "wire/peer/peer_codec_frames.h"
#include "wire/peer/peer_wire.pb.h"

namespace ringkv {
namespace {

uint64_t timeout_us_of(Duration left) {
  return static_cast<uint64_t>(std::clamp(left, Duration::zero(), kPeerTimeoutMax).count());
}

Duration timeout_from(uint64_t timeout_us) {
  return Duration(std::min<uint64_t>(timeout_us, kPeerTimeoutMax.count()));
}

template <class Message>
uint64_t request_number_of(const Message& message) {
  if constexpr (requires { message.request; }) return message.request;
  if constexpr (requires { message.round; }) return message.round;
  return 0;
}

template <class Message>
constexpr bool kFrequent =
    std::is_same_v<Message, Probe> || std::is_same_v<Message, ProbeAck> || std::is_same_v<Message, HintPut> ||
    std::is_same_v<Message, ReplicaPut> || std::is_same_v<Message, ReplicaPutAck> ||
    std::is_same_v<Message, ReplicaGet> || std::is_same_v<Message, RegisterPrepare> ||
    std::is_same_v<Message, RegisterAccept>;

// Calls `use` with an empty body. One of each frequent kind is kept, since making it costs more than
// filling it; others may be large.
template <class Message, class Use>
Status with_body(Use use) {
  using Body = typename PeerBody<Message>::Type;
  if constexpr (kFrequent<Message>) {
    thread_local Body body;
    body.Clear();
    return use(body);
  } else {
    Body body;
    return use(body);
  }
}

template <class Message>
Status read_as(const Frame& frame, PeerIncoming& in, Time now, ReceivedPeerMessage& received) {
  return with_body<Message>([&](auto& reusable) -> Status {
    PeerBodyParser parser;
    const auto parsed = parser.parse(frame, PeerBody<Message>::kFrameType, reusable);
    if (!parsed.ok()) return parsed.status();
    const auto& body = **parsed;
    auto& message = received.message.template emplace<Message>(from_body(body, in));
    if constexpr (requires { message.request; }) message.request = frame.request;
    if constexpr (requires { message.round; }) message.round = frame.request;
    if constexpr (requires { message.deadline; }) message.deadline = now + timeout_from(body.timeout_us());
    if constexpr (requires { message.timeout; }) message.timeout = timeout_from(body.timeout_us());
    if constexpr (std::is_same_v<Message, ForwardedRequest>)
      message.body.timeout = timeout_from(body.timeout_us());
    received.ring = {body.lineage(), frame.epoch};
    return in.result();
  });
}

// The alternative of the variant that the frame's type names.
template <class... Messages>
Status read_one_of(std::variant<Messages...>*, const Frame& frame, PeerIncoming& in, Time now,
                   ReceivedPeerMessage& received) {
  Status read;
  const bool known = ((frame.type == PeerBody<Messages>::kFrameType &&
                       (read = read_as<Messages>(frame, in, now, received), true)) ||
                      ...);
  if (known) return read;
  return invalid_argument(cat("a message of type ", static_cast<int>(frame.type), ", which is unknown here"));
}

}  // namespace

Status PeerCodec::encode(const PeerMessage& message, const SenderRing& ring, Time now, std::string& out) {
  return std::visit(
      [&]<class Message>(const Message& sent) {
        return with_body<Message>([&](auto& body) -> Status {
          fill(sent, body);
          if constexpr (requires { sent.deadline; }) body.set_timeout_us(timeout_us_of(sent.deadline - now));
          if constexpr (requires { sent.timeout; }) body.set_timeout_us(timeout_us_of(sent.timeout));
          body.set_lineage(ring.lineage);
          PeerFrameWriter frame(out, PeerBody<Message>::kFrameType, request_number_of(sent), ring.epoch);
          append_message(body, out);
          frame.begin_values();
          Status appended = append_values(sent, client_codec_, out);
          if (appended.ok()) return frame.finish();
          frame.undo();
          return appended;
        });
      },
      message);
}

Result<ReceivedPeerMessage> PeerCodec::decode(const Frame& frame, std::string earlier_values, Time now) {
  PeerIncoming in(frame.values, std::move(earlier_values), client_codec_);
  Result<ReceivedPeerMessage> received = ReceivedPeerMessage();
  Status read = read_one_of(&received->message, frame, in, now, *received);
  if (!read.ok()) received = std::move(read);
  return received;
}

}  // namespace ringkv
