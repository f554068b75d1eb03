// Records of format 3, which hold a proposal of a consistent bucket.
#include <gtest/gtest.h>

#include <string>

#include "base/requests/revision_context.h"
#include "storage/record/record_codec.h"
#include "tests/storage/support/sample_records.h"

namespace ringkv {
namespace {

Record proposed_record(Source source = Source::kPut) {
  Version version = sample::value({sample::kA, 2}, "ada", 300);
  version.source = source;
  version.revision = 200;
  version.owner_mark = 0x0102;
  return sample::record_of(version);
}

std::string bytes_of_proposal(const Record& record) {
  std::string bytes;
  encode_record(record, {}, 0, bytes);
  return bytes;
}

TEST(ProposalCodec, HasTheOwnerMarkAndTheRevisionBeforeTheValue) {
  const std::string bytes = bytes_of_proposal(proposed_record());
  EXPECT_EQ(bytes.front(), 3);
  EXPECT_TRUE(bytes.ends_with(std::string("\x02\x01\0\0\0\0\0\0\xC8\x01\x03", 11) + "ada"));
  EXPECT_EQ(*decode_record(bytes), proposed_record());
  for (size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(decode_record(bytes.substr(0, size)).ok()) << size;
}

TEST(ProposalCodec, TheHeadTellsAVoteFromACopy) {
  for (const Source source : {Source::kPut, Source::kAntiEntropy}) {
    const Record record = proposed_record(source);
    const bool is_vote = source == Source::kPut;
    EXPECT_EQ(head_of(record, {}, 0).voted, is_vote);
    EXPECT_EQ(decode_record_head(bytes_of_proposal(record))->voted, is_vote);
    EXPECT_EQ(decode_record_outline(bytes_of_proposal(record))->head.voted, is_vote);
  }
  EXPECT_FALSE(
      decode_record_head(bytes_of_proposal(sample::record_of(sample::value({sample::kA, 1}, "plain"))))
          ->voted);
}

TEST(ProposalCodec, TheHeadTellsWhetherItIsTyped) {
  Record record = proposed_record();
  EXPECT_FALSE(decode_record_head(bytes_of_proposal(record))->typed);
  record.versions.front().kind = VersionKind::kHash;
  EXPECT_TRUE(decode_record_head(bytes_of_proposal(record))->typed);
}

TEST(ProposalCodec, AClientsContextHoldsTheRevisionThatItSees) {
  Record record = proposed_record();
  const KeyTag key{7};
  EXPECT_EQ(*decode_revision_context(encode_client_context(record, Mark(), key), key), 200U);
  EXPECT_FALSE(decode_revision_context(encode_client_context(record, Mark(), key), KeyTag{8}).ok());
  EXPECT_FALSE(decode_revision_context(encode_client_context(record.context, key), key).ok());
  record.versions.front().expires_at_ms = kMarkerExpiryMs;
  EXPECT_EQ(revision_in(encode_client_context(record, Mark(), key)), 0U);
}

}  // namespace
}  // namespace ringkv
