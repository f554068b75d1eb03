#include "wire/status_reason.h"

#include <gtest/gtest.h>

#include "base/text.h"
#include "ringkv/update.h"
#include "wire/client/wire_codec.h"
#include "wire/peer/peer_codec.h"

namespace ringkv {
namespace {

StatusReason reason_from_old_node(const Status& sent) { return with_reason_from_message(sent).reason(); }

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

// A refusal with the two fields that released nodes write, followed by `more`.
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

TEST(StatusReason, TheMessageCountsOnlyWithoutTheField) {
  const Status why = forbidden("the join token 00000000000000ab has expired");

  EXPECT_EQ(reasons_of_refusals(why, ""), Reasons(2, StatusReason::kJoinToken));
  EXPECT_EQ(reasons_of_refusals(why, "\x18\x04"), Reasons(2, StatusReason::kMemberNotProved));
  // 257 is unknown, and must not be cut down to the one byte of kWrongType.
  EXPECT_EQ(reasons_of_refusals(why, "\x18\x81\x02"), Reasons(2, StatusReason::kNone));
}

TEST(StatusReason, TheMessagesOfReleasedNodesAreRecognized) {
  const std::pair<Status, StatusReason> messages[] = {
      {invalid_argument("key 'k': operation 2: the key holds a value of another type; nothing was written"),
       StatusReason::kWrongType},
      {invalid_argument("there is no bucket 'b'; `kvctl bucket create` creates one"),
       StatusReason::kNoSuchBucket},
      {invalid_argument("a request with values that isn't a put"), StatusReason::kUpdatesUnsupported},
      {unavailable("the cluster uses TLS, and the node that greets as n2"), StatusReason::kMemberNotProved},
      {forbidden("the cluster uses TLS, and the node that greets as n2"), StatusReason::kMemberNotProved},
      {forbidden("the join token 00000000000000ab has expired"), StatusReason::kJoinToken},
      {forbidden("this cluster uses TLS, so n4 needs a join token"), StatusReason::kJoinToken}};
  for (const auto& [sent, reason] : messages) {
    EXPECT_EQ(reason_from_old_node(sent), reason) << sent.message();
    EXPECT_EQ(with_reason_from_message(sent), sent);
  }
}

TEST(StatusReason, AKeyCannotImitateAReason) {
  for (const char* key : {"the key holds a value of another type; nothing was written", "there is no bucket ",
                          "the cluster uses TLS", "the join token "}) {
    const std::string message = cat("key '", key, "': it is refused");
    EXPECT_EQ(reason_from_old_node(invalid_argument(message)), StatusReason::kNone) << key;
    EXPECT_EQ(reason_from_old_node(forbidden(message)), StatusReason::kNone) << key;
  }
}

// A node of release 0.2.0 answers 409 over HTTP only if our message ends with these words.
TEST(StatusReason, TheWordsForAWrongTypeStay) {
  EXPECT_EQ(message_of(OperationFault::kWrongType), "the key holds a value of another type");
}

}  // namespace
}  // namespace ringkv
