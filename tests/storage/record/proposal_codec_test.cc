// Records of formats 3 and 4, which hold a proposal of a consistent bucket.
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

TEST(ProposalCodec, AnIntentAndAValueRevisionFollowTheRevision) {
  Record record = proposed_record();
  record.versions.front().value_revision = 100;
  record.versions.front().intent = "next";
  const std::string bytes = bytes_of_proposal(record);
  EXPECT_EQ(bytes.front(), 4);
  EXPECT_TRUE(bytes.ends_with(std::string("\xC8\x01\x64\x04next\x03") + "ada"));
  EXPECT_EQ(*decode_record(bytes), record);
  EXPECT_EQ(decode_record_outline(bytes)->versions.front().intent, "n");
  EXPECT_EQ(revision_in(encode_client_context(record, Mark(), KeyTag{7})), 100U);
  for (size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(decode_record(bytes.substr(0, size)).ok()) << size;
}

TEST(ProposalCodec, TheSweeperAndScansFindExactlyTheRecordsWithIntents) {
  for (const bool is_locked : {false, true}) {
    Record record = proposed_record();
    record.versions.front().value_revision = 100;
    record.versions.front().intent = is_locked ? "next" : "";
    const std::string bytes = bytes_of_proposal(record);
    EXPECT_EQ(encodes_intent(bytes), is_locked);
    EXPECT_EQ(head_of(record, {}, 0).transient, is_locked);
    EXPECT_EQ(decode_record_head(bytes)->transient, is_locked);
    EXPECT_EQ(decode_record_outline(bytes)->head.transient, is_locked);
  }
}

TEST(ProposalCodec, TheHashCoversTheIntentAndTheValueRevision) {
  const RecordHasher hasher("secret");
  Record record = proposed_record();
  const Hash128 plain = hasher.hash({}, record);
  record.versions.front().value_revision = 100;
  const Hash128 settled = hasher.hash({}, record);
  record.versions.front().intent = "next";
  EXPECT_NE(settled, plain);
  EXPECT_NE(hasher.hash({}, record), settled);
}

}  // namespace
}  // namespace ringkv
