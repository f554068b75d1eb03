// Tests the fields that ordered buckets add to the client protocol.
#include <gtest/gtest.h>

#include <string>

#include "base/requests/admin_requests.h"
#include "wire/client/wire_codec.h"

namespace ringkv {
namespace {

class OrderedWire : public testing::Test {
 protected:
  Frame frame() const { return **read_frame(bytes_, kFrameBytesMax); }

  template <class Body>
  Body as_request(const Body& body) {
    bytes_.clear();
    EXPECT_TRUE(codec_.encode(ClientRequest{body}, 1, 1, bytes_).ok());
    return get_body<Body>(codec_.decode_client_request(frame())->body);
  }
  template <class Body>
  Body as_reply(const Body& body) {
    bytes_.clear();
    codec_.encode(ClientReply{.body = body}, 1, bytes_);
    return get_body<Body>(codec_.decode_client_reply(frame())->body);
  }

  WireCodec codec_;
  std::string bytes_;
};

TEST_F(OrderedWire, AScanKeepsItsRangeOptions) {
  EXPECT_EQ(as_request(ClientScan{.from = "g/1"}).from, "g/1");
  EXPECT_EQ(as_request(ClientScan{.until = "g/2"}).until, "g/2");
  EXPECT_TRUE(as_request(ClientScan{.reverse = true}).reverse);
  EXPECT_EQ(as_request(ClientScan{.prefix = "g/"}).prefix, "g/");
}

TEST_F(OrderedWire, ANewBucketKeepsItsSeparator) {
  const std::string zero(1, '\0');
  EXPECT_EQ(as_request(ClientCreateBucket{{.name = "b", .separator = zero}}).bucket.separator, zero);
  EXPECT_EQ(as_request(ClientCreateBucket{{.name = "b"}}).bucket.separator, "");
}

TEST_F(OrderedWire, AnExportKeepsItsFirstKey) {
  const ExportRange range =
      as_request(ClientScan{.exported = ExportRange{1, 2, false, "g/7"}}).exported.value_or(ExportRange());
  EXPECT_EQ(range.first_key, "g/7");
}

TEST_F(OrderedWire, RepliesKeepContextsTokensAndSeparators) {
  EXPECT_EQ(as_reply(ScanPage{{{.key = "g/1", .context = Context("c")}}, ""}).entries.at(0).context.bytes(),
            "c");
  EXPECT_EQ(as_reply(GetResult{.group_token = 0}).group_token, std::optional<uint64_t>(0));
  EXPECT_FALSE(as_reply(GetResult{}).group_token.has_value());
  const RoutingTable table{.separators = {{"a", '\0'}, {"b", '\xff'}}};
  EXPECT_EQ(as_reply(table).separators, table.separators);
}

}  // namespace
}  // namespace ringkv
