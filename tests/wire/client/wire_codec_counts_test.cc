// Tests the fields that counts and the gets of entries add to the client protocol.
#include <gtest/gtest.h>

#include <string>

#include "wire/client/wire_codec.h"

namespace ringkv {
namespace {

template <class Body>
Body after_the_wire(const Body& body) {
  WireCodec codec;
  std::string bytes;
  EXPECT_EQ(codec.encode(ClientRequest{body}, 1, 1, bytes), Status());
  return std::get<Body>(codec.decode_client_request(**read_frame(bytes, kFrameBytesMax))->body);
}

TEST(CountsOnTheWire, OnlyAScanThatDoesNotWaitCounts) {
  EXPECT_TRUE(after_the_wire(ClientScan{.counts = true}).counts);
  EXPECT_FALSE(after_the_wire(ClientWaitingScan{{.counts = true}, 1}).scan.counts);
}

TEST(CountsOnTheWire, APageKeepsItsCountAndItsCursor) {
  WireCodec codec;
  std::string bytes;
  codec.encode(ClientReply{.body = ScanPage{.after = "next"}, .counted_keys = ~0ULL}, 1, bytes);

  const Result<ClientReply> reply = codec.decode_client_reply(**read_frame(bytes, kFrameBytesMax));

  EXPECT_EQ(reply->counted_keys, ~0ULL);
  EXPECT_EQ(std::get<ScanPage>(reply->body).after, "next");
}

TEST(EntriesOnTheWire, AGetKeepsTheLongestListOfNames) {
  ClientGet get{.key = "k"};
  get.entries.assign(kGetEntriesMax, std::string(kGetEntriesBytesMax / kGetEntriesMax, '\xff'));
  get.entries.front().clear();

  EXPECT_EQ(after_the_wire(get).entries, get.entries);
}

}  // namespace
}  // namespace ringkv
