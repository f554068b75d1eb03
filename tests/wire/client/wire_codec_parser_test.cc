// The limits on parsing, through the codecs of both protocols.
#include "wire/client/wire_codec_parser.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/requests/admin_requests.h"
#include "base/ring/ring_description.h"
#include "ringkv/whole_key_types.h"
#include "wire/client/wire.pb.h"
#include "wire/client/wire_codec.h"
#include "wire/peer/peer_codec.h"

namespace ringkv {
namespace {

// A field of bytes, or a nested message.
std::string proto_field(uint32_t number, std::string_view content) {
  std::string bytes;
  ByteWriter(bytes).varint(number << 3 | 2);
  ByteWriter(bytes).string(content);
  return bytes;
}

std::string repeated_text(const std::string& element, size_t count) {
  std::string bytes;
  for (size_t i = 0; i < count; ++i) bytes += element;
  return bytes;
}

std::string empty_elements(uint32_t number, size_t count) {
  return repeated_text(proto_field(number, ""), count);
}

bool has_too_many_elements(const Status& status) {
  return status.message().find("too many elements") != std::string::npos;
}

Frame frame_in(const std::string& bytes) { return **read_frame(bytes, kFrameBytesMax); }

TEST(BoundedParser, ALargeMessageLeavesTheReusableOneAlone) {
  wire::Status reusable;
  BoundedParser parser(kParsedRequestBytesMax);

  EXPECT_EQ(*parser.parse(proto_field(2, "small"), "status", reusable), &reusable);
  const auto large = parser.parse(proto_field(2, std::string(8 << 20, 'x')), "status", reusable);

  ASSERT_TRUE(large.ok()) << large.status().to_string();
  EXPECT_EQ((*large)->message().size(), size_t{8} << 20);
  EXPECT_EQ(reusable.message(), "small");
}

TEST(BoundedParser, ALargeMessageThatIsCutOffIsMalformed) {
  wire::Status reusable;
  const std::string bytes = proto_field(2, std::string(10'000, 'x')).substr(0, 9000);
  EXPECT_EQ(BoundedParser(kParsedRequestBytesMax).parse(bytes, "status", reusable).status(),
            invalid_argument("a malformed status"));
}

// A tag of 0, or one that ends a group, stops Protobuf before the end of its input. It may have read ahead
// into the next piece by then.
TEST(BoundedParser, ALargeMessageThatStopsEarlyIsMalformedWhereverItStops) {
  wire::Status reusable;
  for (const char stop : {'\x00', '\x0c'}) {
    for (size_t before = 4050; before < 4130; ++before) {
      for (const size_t after : {0, 1, 15, 16, 17, 100, 5000}) {
        const std::string bytes = proto_field(2, std::string(before, 'x')) + std::string(1 + after, stop);
        ASSERT_EQ(BoundedParser(kParsedRequestBytesMax).parse(bytes, "status", reusable).status(),
                  invalid_argument("a malformed status"))
            << before << " " << after;
      }
    }
  }
}

TEST(BoundedParser, RequestsWithTooManyElementsAreRefused) {
  for (const uint32_t body : {22, 40}) {  // a plan's steps, and the lost members of a forced ring
    const std::string message = proto_field(body, empty_elements(1, 400'000));
    const Status status =
        WireCodec().decode_client_request({.type = FrameType::kClientRequest, .message = message}).status();
    EXPECT_EQ(status.code(), StatusCode::kTooLarge) << body;
    EXPECT_TRUE(has_too_many_elements(status)) << status.message();
  }
}

TEST(BoundedParser, AReplyWithTooManyElementsIsRefusedAlsoWhenANodeForwardsIt) {
  std::string reply;
  FrameWriter writer(reply, FrameType::kClientReply, 0, 0);
  reply += proto_field(6, empty_elements(1, 1'000'000));  // a page
  writer.finish();

  EXPECT_TRUE(has_too_many_elements(WireCodec().decode_client_reply(frame_in(reply)).status()));
  EXPECT_TRUE(has_too_many_elements(
      PeerCodec().decode({.type = FrameType::kForwardedReply, .values = reply}, {}, {}).status()));
}

TEST(BoundedParser, TheValuesOfAllEntriesOfAPageAreLimitedTogether) {
  const std::string entry = proto_field(1, proto_field(2, std::string(1000, '\0')));
  const auto decodes = [&](size_t entries) {
    const std::string message = proto_field(6, repeated_text(entry, entries));
    return WireCodec().decode_client_reply({.type = FrameType::kClientReply, .message = message}).ok();
  };
  EXPECT_TRUE(decodes(kImportEntriesMax / 1000));
  EXPECT_FALSE(decodes(kImportEntriesMax / 1000 + 21));
}

TEST(BoundedParser, PeerMessagesWithTooManyElementsAreRefused) {
  const std::string first_field = empty_elements(1, 500'000);
  const std::string second_field = empty_elements(2, 500'000);
  PeerCodec codec;

  EXPECT_TRUE(has_too_many_elements(
      codec.decode({.type = FrameType::kStateDeltas, .message = first_field}, {}, {}).status()));
  EXPECT_TRUE(has_too_many_elements(
      codec.decode({.type = FrameType::kProbe, .message = second_field}, {}, {}).status()));
  EXPECT_TRUE(has_too_many_elements(
      codec.decode_join_answer({.type = FrameType::kJoinAnswer, .message = second_field}, {}).status()));
}

TEST(BoundedParser, AReplicasAnswerToAScanHasALimitedNumberOfEntries) {
  const auto decodes = [](size_t entries) {
    const std::string lengths(entries, '\0');
    const std::string message = proto_field(3, lengths) + proto_field(4, lengths);
    return PeerCodec().decode({.type = FrameType::kReplicaScanReply, .message = message}, {}, {}).ok();
  };
  EXPECT_TRUE(decodes(10'000));
  EXPECT_FALSE(decodes(100'000));
}

TEST(BoundedParser, TheLargestRequestsAreAccepted) {
  const std::string name(64, 'n');
  const std::string context(110'000, '\n');
  const ClientPut put{
      .bucket = name, .key = empty_elements(1, kKeyBytesMax / 2), .context = context, .seen = context};
  const ClientPlan plan{std::vector<PlanStep>(kPlanStepsMax, PlanReplace{name, name, true})};
  const ClientForceRing force{std::vector<std::string>(kMembersMax, name), true};
  WireCodec codec;

  for (const ClientRequest& request :
       {ClientRequest{put, {}}, ClientRequest{plan, {}}, ClientRequest{force, {}}}) {
    std::string bytes;
    ASSERT_TRUE(codec.encode(request, 1, 1, bytes).ok());
    const Result<ClientRequest> decoded = codec.decode_client_request(frame_in(bytes));
    ASSERT_TRUE(decoded.ok()) << decoded.status().to_string();
    std::string again;
    ASSERT_TRUE(codec.encode(*decoded, 1, 1, again).ok());
    EXPECT_TRUE(again == bytes);
  }
}

// A list doubles when it grows, and 256 siblings waste the most. A key has no more one-byte values.
TEST(BoundedParser, TheLargestPagesAreAccepted) {
  const size_t siblings = 256;
  const size_t entries = (size_t{1} << 20) / (siblings + 1) + 1;
  const ScanEntry entry{"ab", std::vector<std::string>(siblings, "v")};
  WireCodec codec;
  std::string bytes;
  codec.encode(ClientReply{.body = ScanPage{std::vector<ScanEntry>(entries, entry), ""}}, 1, bytes);

  const Result<ClientReply> decoded = codec.decode_client_reply(frame_in(bytes));

  ASSERT_TRUE(decoded.ok()) << decoded.status().to_string();
  EXPECT_EQ(std::get<ScanPage>(decoded->body).entries.size(), entries);
}

TEST(BoundedParser, TheLargestPeerMessagesAreAccepted) {
  PeerState state{.node = {1}, .peer_address = "host:1", .client_address = "host:2"};
  state.given_up.resize(55, NodeId{1});
  StateDeltas deltas;
  deltas.states.resize(size_t{2} * kMembersMax, state);
  RoundDigests digests{.level = DigestLevel::kPartitions};
  for (uint32_t partition = 0; partition < kPartitionsMax; ++partition) digests.ids.push_back(partition);
  digests.incomplete = digests.ids;
  digests.digests.resize(kPartitionsMax);
  PeerCodec codec;

  for (const PeerMessage& message : {PeerMessage(deltas), PeerMessage(digests)}) {
    std::string bytes;
    ASSERT_TRUE(codec.encode(message, {}, {}, bytes).ok());
    const Result<ReceivedPeerMessage> decoded = codec.decode(frame_in(bytes), {}, {});
    ASSERT_TRUE(decoded.ok()) << decoded.status().to_string();
    std::string again;
    ASSERT_TRUE(codec.encode(decoded->message, {}, {}, again).ok());
    EXPECT_TRUE(again == bytes);
  }
}

}  // namespace
}  // namespace ringkv
