#include "wire/status_reason.h"

#include <gtest/gtest.h>

#include "wire/client/wire_codec.h"
#include "wire/peer/peer_codec.h"

namespace ringkv {
namespace {

using Reasons = std::vector<StatusReason>;

Frame frame_in(const std::string& bytes) { return read_frame(bytes, kFrameBytesMax)->value_or(Frame()); }

// The reasons that arrive in a client's reply and refusal, and in a peer's refusal and answer.
Reasons reasons_received(const Status& sent) {
  WireCodec client;
  PeerCodec peer;
  std::string reply, refusal, peer_refusal, answer;
  client.encode(ClientReply{.status = sent}, 1, reply);
  client.encode_refusal(sent, refusal);
  peer.encode_refusal(sent, peer_refusal);
  peer.encode(JoinAnswer{sent, {}, {}}, answer);
  return {client.decode_client_reply(frame_in(reply), {})->status.reason(),
          client.decode_welcome(frame_in(refusal)).status().reason(),
          peer.decode_welcome(frame_in(peer_refusal)).status().reason(),
          peer.decode_join_answer(frame_in(answer), {})->status.reason()};
}

// A refusal with a code and a message, followed by `more`.
std::string refusal_frame(FrameType type, const Status& why, std::string_view more) {
  std::string bytes;
  FrameWriter frame(bytes, type, 0, 0);
  bytes += {'\x08', static_cast<char>(why.code()), '\x12', static_cast<char>(why.message().size())};
  bytes += why.message();
  bytes += more;
  frame.finish();
  return bytes;
}

Reasons reasons_of_refusals(const Status& why, std::string_view more) {
  const std::string to_client = refusal_frame(FrameType::kRefused, why, more);
  const std::string to_peer = refusal_frame(FrameType::kPeerRefused, why, more);
  return {WireCodec().decode_welcome(frame_in(to_client)).status().reason(),
          PeerCodec().decode_welcome(frame_in(to_peer)).status().reason()};
}

TEST(StatusReason, TravelsWhateverTheMessageSays) {
  for (const StatusReason reason : {StatusReason::kNone, StatusReason::kWrongType, StatusReason::kJoinToken,
                                    StatusReason::kCannotPropose}) {
    EXPECT_EQ(reasons_received(invalid_argument("there is no bucket 'b'").with_reason(reason)),
              Reasons(4, reason));
  }
}

TEST(StatusReason, OneAboutTheSenderItselfDoesNotTravel) {
  EXPECT_EQ(reasons_received(unavailable("n1 is closed").with_reason(StatusReason::kStoreClosed)),
            Reasons(4, StatusReason::kNone));
}

TEST(StatusReason, OnlyAKnownNumberCounts) {
  const Status why = forbidden("the join token 00000000000000ab has expired");

  EXPECT_EQ(reasons_of_refusals(why, ""), Reasons(2, StatusReason::kNone));
  EXPECT_EQ(reasons_of_refusals(why, "\x18\x04"), Reasons(2, StatusReason::kMemberNotProved));
  // 257 is unknown, and must not be cut down to the one byte of kWrongType.
  EXPECT_EQ(reasons_of_refusals(why, "\x18\x81\x02"), Reasons(2, StatusReason::kNone));
}

}  // namespace
}  // namespace ringkv
