// frames_0.8.0.txt holds the samples of wire_samples.h as the codec of that release has encoded them.
#include "wire/client/admin_codec.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "tests/wire/released_frames.h"
#include "tests/wire/support/wire_samples.h"
#include "wire/client/wire_codec.h"

namespace ringkv {
namespace {

TEST(ReleasedFrames, TheHandshakeIsReadAsBefore) {
  WireCodec codec;
  const std::string hello_bytes = released_frames("client/frames_0.8.0.txt", "hello").at(0);
  const std::string welcome_bytes = released_frames("client/frames_0.8.0.txt", "welcome").at(0);

  const Result<Hello> hello = codec.decode_hello(frame_at_start(hello_bytes));
  const Result<Welcome> welcome = codec.decode_welcome(frame_at_start(welcome_bytes));

  ASSERT_TRUE(hello.ok() && welcome.ok());
  EXPECT_EQ(hello->protocol, kProtocolVersion);
  EXPECT_EQ(hello->client, 0xC1U);
  EXPECT_EQ(hello->token, "token");
  EXPECT_EQ(hello->release, "0.8.0");
  EXPECT_EQ(welcome->name, "n1");
  EXPECT_TRUE(welcome->takes_runs);
  EXPECT_EQ(welcome->release, "");
}

// A request may be written in another form today, so each frame must be read as a sample of its own.
TEST(ReleasedFrames, RequestsAreReadAsBefore) {
  WireCodec codec;
  std::set<std::string> written;
  for (const ClientRequest& request : sample_requests()) {
    std::string bytes;
    ASSERT_TRUE(codec.encode(request, 7, 9, bytes).ok());
    written.insert(bytes);
  }
  const std::vector<std::string> released = released_frames("client/frames_0.8.0.txt", "request");
  ASSERT_EQ(released.size(), 77U);

  for (size_t i = 0; i < released.size(); ++i) {
    const Result<ClientRequest> read = codec.decode_client_request(frame_at_start(released[i]));
    ASSERT_TRUE(read.ok()) << i;
    std::string again;
    ASSERT_TRUE(codec.encode(*read, 7, 9, again).ok());
    EXPECT_EQ(written.erase(again), 1U) << i;
  }
}

TEST(ReleasedFrames, RepliesAreWrittenAndReadAsBefore) {
  WireCodec codec;
  std::set<std::string> written;
  for (const ClientReply& reply : sample_replies()) {
    std::string bytes;
    codec.encode(reply, 7, bytes);
    written.insert(bytes);
  }
  const std::vector<std::string> released = released_frames("client/frames_0.8.0.txt", "reply");
  ASSERT_EQ(released.size(), 46U);

  for (size_t i = 0; i < released.size(); ++i) {
    const Result<ClientReply> read = codec.decode_client_reply(frame_at_start(released[i]));
    ASSERT_TRUE(read.ok()) << i;
    std::string again;
    codec.encode(*read, 7, again);
    EXPECT_TRUE(written.contains(again)) << i;
    EXPECT_EQ(again, released[i]) << i;
  }
}

TEST(AdminCodec, TheFieldOfTheNodeIsNoRequestWhereverItStands) {
  const std::string hints = "\x7a\x04\x0a\x02n1";
  const std::string history = "\x80\x02\x01";
  for (const std::string& message : {hints + history, history + hints})
    EXPECT_EQ(get_body<ClientHistory>(*decode_admin_request(message)).node, "n1");
}

TEST(AdminCodec, RefusesARequestOfALaterRelease) {
  const std::string field_99 = "\x98\x06\x01";
  EXPECT_EQ(decode_admin_request(field_99).status(),
            invalid_argument("a request that this version doesn't know"));
}

TEST(AdminCodec, TakesNoFieldOfAnotherTypeOrAFalseFlagForARequest) {
  const std::string throttle_as_text("\xd2\x01\x00", 3);
  const std::string drop_as_number = "\xf0\x01\x01";
  const std::string purge_without_compact("\x92\x01\x00\xf8\x01\x00", 6);
  for (const std::string& message : {throttle_as_text, drop_as_number, purge_without_compact})
    EXPECT_EQ(decode_admin_request(message).status().code(), StatusCode::kInvalidArgument);
}

// The number 258 would be a known kind if it were cut to a byte first.
TEST(AdminCodec, RefusesKindsAndStepsThatItDoesNotKnow) {
  for (const char* message : {"\x72\x02\x08\x07", "\x72\x03\x08\x82\x02", "\xba\x03\x02\x08\x03",
                              "\x8a\x02\x02\x08\x0f", "\xb2\x01\x04\x0a\x02\x08\x08", "\x72\x01\x08"})
    EXPECT_EQ(decode_admin_request(message).status().code(), StatusCode::kInvalidArgument) << message;
}

}  // namespace
}  // namespace ringkv
