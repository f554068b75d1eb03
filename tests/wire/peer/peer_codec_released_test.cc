// frames_0.8.0.txt holds the samples of peer_samples.h as the codec of release 0.8.0 has encoded them.
//
// Each frame is decoded and encoded again, and no field may be lost or changed on that way. Today's encoder
// may add fields.
#include <google/protobuf/io/coded_stream.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/wire/released_frames.h"
#include "wire/peer/peer_codec.h"

namespace ringkv {
namespace {

constexpr const char* kFrames = "peer/frames_0.8.0.txt";
constexpr Time kNow{std::chrono::hours(5)};

// Protobuf's wire types. They are the low three bits of a field's tag.
enum WireType : uint32_t { kVarint = 0, kFixed64 = 1, kBytes = 2, kFixed32 = 5 };
using ValuesByTag = std::map<uint32_t, std::vector<std::string>>;

std::optional<std::string> read_value(google::protobuf::io::CodedInputStream& in, uint32_t tag) {
  const uint32_t type = tag & 7;
  uint64_t number = type == kFixed64 ? 8 : 4;
  if (type == kVarint || type == kBytes) {
    if (!in.ReadVarint64(&number)) return std::nullopt;
  } else if (type != kFixed64 && type != kFixed32) {
    return std::nullopt;
  }
  if (type == kVarint) return std::to_string(number);
  std::string bytes;
  if (number > kFrameBytesMax || !in.ReadString(&bytes, static_cast<int>(number))) return std::nullopt;
  return bytes;
}

// Returns nothing if the bytes are not a protobuf message.
std::optional<ValuesByTag> fields_in(std::string_view message) {
  const int size = static_cast<int>(message.size());
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const uint8_t*>(message.data()), size);
  ValuesByTag fields;
  while (in.CurrentPosition() < size) {
    const uint32_t tag = in.ReadTag();
    const std::optional<std::string> value = tag == 0 ? std::nullopt : read_value(in, tag);
    if (!value) return std::nullopt;
    fields[tag].push_back(*value);
  }
  return fields;
}

bool keeps_all_fields(std::string_view released, std::string_view today) {
  if (released == today) return true;
  const std::optional<ValuesByTag> before = fields_in(released);
  std::optional<ValuesByTag> after = fields_in(today);
  if (!before || !after) return false;
  for (const auto& [tag, values] : *before) {
    const std::vector<std::string>& kept = (*after)[tag];
    const bool may_be_nested = (tag & 7) == kBytes;
    if (may_be_nested ? !std::ranges::equal(values, kept, keeps_all_fields) : values != kept) return false;
  }
  return true;
}

void expect_nothing_lost(const std::string& released, const std::string& again) {
  const Frame before = frame_at_start(released);
  const Frame after = frame_at_start(again);
  EXPECT_EQ(after.type, before.type);
  EXPECT_EQ(after.epoch, before.epoch);
  EXPECT_EQ(after.values, before.values);
  EXPECT_PRED2(keeps_all_fields, before.message, after.message);
}

class ReleasedPeerFrames : public testing::Test {
 protected:
  template <class Message>
  void expect_kept(const std::string& released, const Message& read) {
    std::string again;
    codec_.encode(read, again);
    expect_nothing_lost(released, again);
  }

  PeerCodec codec_;
};

TEST_F(ReleasedPeerFrames, MayGainAFieldButNotLoseOrChangeOne) {
  const std::string nested = "\x08\x01\x12\x02\x08\x05";  // {1: 1, 2: {1: 5}}
  EXPECT_TRUE(keeps_all_fields(nested, "\x08\x01\x12\x04\x08\x05\x10\x07\x18\x01"));
  EXPECT_FALSE(keeps_all_fields(nested, "\x08\x01\x12\x02\x08\x06"));
  EXPECT_FALSE(keeps_all_fields(nested, "\x12\x02\x08\x05"));
}

TEST_F(ReleasedPeerFrames, GreetingsAreReadAsBefore) {
  const std::string hello_bytes = released_frames(kFrames, "hello").at(0);
  const std::string welcome_bytes = released_frames(kFrames, "welcome").at(0);

  const Result<PeerHello> hello = codec_.decode_hello(frame_at_start(hello_bytes));
  const Result<PeerWelcome> welcome = codec_.decode_welcome(frame_at_start(welcome_bytes));

  ASSERT_TRUE(hello.ok() && welcome.ok());
  EXPECT_EQ(hello->node, NodeId{0xA1});
  EXPECT_EQ(hello->to, NodeId{0xA2});
  EXPECT_EQ(welcome->name, "n2");
  expect_kept(hello_bytes, *hello);
  expect_kept(welcome_bytes, *welcome);
}

// Members of 0.8.0 look for the other names in our greetings, or a ring may list them.
TEST_F(ReleasedPeerFrames, NameNoUsedFeatureThatThisBuildHasStoppedListing) {
  const std::string bytes = released_frames(kFrames, "hello").at(0);
  const Features released = codec_.decode_hello(frame_at_start(bytes))->features;

  EXPECT_EQ(released.size(), 17U);
  EXPECT_EQ(missing_features(released, supported_features()), "cuts, fingerprints, vote-batches");
  EXPECT_FALSE(released.contains(kThisReleaseFeature));
}

TEST_F(ReleasedPeerFrames, AJoinAndItsAnswerAreReadAsBefore) {
  const std::string request_bytes = released_frames(kFrames, "join").at(0);
  const std::string answer_bytes = released_frames(kFrames, "join-answer").at(0);

  const Result<JoinRequest> request = codec_.decode_join(frame_at_start(request_bytes));
  const Result<JoinAnswer> answer = codec_.decode_join_answer(frame_at_start(answer_bytes), {});

  ASSERT_TRUE(request.ok() && answer.ok());
  EXPECT_EQ(request->rack, "rack-b");
  EXPECT_EQ(request->site, "eu");
  EXPECT_EQ(answer->description, "ring");
  expect_kept(request_bytes, *request);
  expect_kept(answer_bytes, *answer);
}

TEST_F(ReleasedPeerFrames, MessagesAreReadAsBefore) {
  const std::vector<std::string> released = released_frames(kFrames, "message");
  ASSERT_EQ(released.size(), 191U);

  for (size_t i = 0; i < released.size(); ++i) {
    SCOPED_TRACE(i);
    const Result<ReceivedPeerMessage> read = codec_.decode(frame_at_start(released[i]), {}, kNow);
    ASSERT_EQ(read.status(), Status());
    EXPECT_EQ(read->ring, (SenderRing{3, 17}));
    std::string again;
    ASSERT_EQ(codec_.encode(read->message, read->ring, kNow, again), Status());
    // The raw bytes of these two are a frame of the client protocol, which admin_codec_test.cc compares.
    if (std::holds_alternative<ForwardedRequest>(read->message) ||
        std::holds_alternative<ForwardedReply>(read->message)) {
      EXPECT_PRED2(keeps_all_fields, frame_at_start(released[i]).message, frame_at_start(again).message);
    } else {
      expect_nothing_lost(released[i], again);
    }
  }
}

}  // namespace
}  // namespace ringkv
