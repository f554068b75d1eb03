// Tests the fields that consistent buckets add to the client protocol.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/requests/admin_requests.h"
#include "wire/client/wire.pb.h"
#include "wire/client/wire_codec.h"

namespace ringkv {
namespace {

class ConditionalWire : public testing::Test {
 protected:
  Frame frame() const { return read_frame(bytes_, kFrameBytesMax)->value_or(Frame()); }

  // Returns the Protobuf message of the last frame.
  template <class Message>
  Message parsed() const {
    Message message;
    EXPECT_TRUE(message.ParseFromString(std::string(frame().message)));
    return message;
  }
  template <class Body>
  Body sent(const Body& body) {
    bytes_.clear();
    EXPECT_TRUE(codec_.encode(ClientRequest{body}, 1, 1, bytes_).ok());
    return get_body<Body>(codec_.decode_client_request(frame())->body);
  }
  ClientReply answered(const ClientReply& reply) {
    bytes_.clear();
    codec_.encode(reply, 1, bytes_);
    return *codec_.decode_client_reply(frame());
  }
  template <class Message>
  Frame frame_of(FrameType type, const Message& message) {
    bytes_ = message.SerializeAsString();
    return {.type = type, .message = bytes_};
  }

  WireCodec codec_;
  std::string bytes_;
};

TEST_F(ConditionalWire, EveryKindOfWriteKeepsItsCondition) {
  const std::vector<WriteChange> changes = {PutValue{"v"}, Delete(), EncodedUpdate{"u"}, EncodedImport{"i"}};
  for (const WriteChange& change : changes) {
    for (const uint64_t revision : {0, 7}) {
      const ClientPut got = sent(ClientPut{.key = "k", .change = change, .if_revision = revision});

      EXPECT_EQ(got.if_revision, revision);
      EXPECT_EQ(got.change.index(), change.index());
      EXPECT_EQ(payload_of(got.change), payload_of(change));
      const auto request = parsed<wire::ClientRequest>();
      EXPECT_FALSE(request.has_put() || request.has_update() || request.has_import_put());
    }
    EXPECT_FALSE(sent(ClientPut{.key = "k", .change = change}).if_revision.has_value());
  }
}

TEST_F(ConditionalWire, AConditionWithoutAWriteIsRefused) {
  wire::ClientRequest request;
  request.mutable_conditional_write()->set_if_revision(7);

  EXPECT_EQ(codec_.decode_client_request(frame_of(FrameType::kClientRequest, request)).status().code(),
            StatusCode::kInvalidArgument);
}

TEST_F(ConditionalWire, TheWelcomeHasTheFlagThatClientsOfRelease080Demand) {
  codec_.encode(Welcome{}, 1, bytes_);
  EXPECT_TRUE(parsed<wire::Welcome>().takes_runs());
}

TEST_F(ConditionalWire, AFalseConditionIsAnInvalidArgumentToRelease080) {
  const Status got = answered({.status = condition_failed("it has another revision", 12)}).status;

  EXPECT_EQ(got.to_string(), "CONDITION_FAILED: it has another revision");
  EXPECT_EQ(got.revision(), 12U);
  EXPECT_EQ(parsed<wire::ClientReply>().status().code(), static_cast<uint32_t>(StatusCode::kInvalidArgument));
  EXPECT_EQ(answered({.status = invalid_argument("bad")}).status.code(), StatusCode::kInvalidArgument);
}

TEST_F(ConditionalWire, AnExactCodeOfALaterReleaseLeavesThePlainOne) {
  wire::ClientReply reply;
  reply.mutable_status()->set_code(static_cast<uint32_t>(StatusCode::kInvalidArgument));
  reply.mutable_status()->set_exact_code(256 + static_cast<uint32_t>(StatusCode::kConditionFailed));

  EXPECT_EQ(codec_.decode_client_reply(frame_of(FrameType::kClientReply, reply))->status.code(),
            StatusCode::kInvalidArgument);
}

TEST_F(ConditionalWire, RepliesKeepTheirRevisions) {
  EXPECT_EQ(std::get<PutReceipt>(answered({.body = PutReceipt{.revision = 5}}).body).revision, 5U);
  EXPECT_EQ(std::get<GetResult>(answered({.body = GetResult{.revision = 6}}).body).revision, 6U);
  EXPECT_EQ(
      std::get<WatchResult>(answered({.body = WatchResult{.state = {.revision = 7}}}).body).state.revision,
      7U);
}

}  // namespace
}  // namespace ringkv
