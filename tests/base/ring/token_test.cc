#include "base/ring/token.h"

#include <gtest/gtest.h>

#include "base/text.h"
#include "ringkv/token.h"

namespace ringkv {
namespace {

// printf '' | sha1sum; printf a | sha1sum.
TEST(Token, IsTheFirstEightBytesOfSha1) {
  EXPECT_EQ(hex(token_of_key("")), "da39a3ee5e6b4b0d");
  EXPECT_EQ(hex(token_of_key("a")), "86f7e437faa5a7fc");
}

TEST(Token, OfAnotherBucketHashesItsNameAZeroByteAndTheKey) {
  EXPECT_EQ(digest_of("b", "k").sha1, sha1_of(std::string_view("b\0k", 3)).sha1);
  EXPECT_NE(digest_of("b", "k"), digest_of("", "bk"));
}

// printf 'mail\0ada' | sha1sum
TEST(Token, OfAnOrderedBucketHashesThePartBeforeTheFirstSeparator) {
  for (const char* key : {"ada", "ada/", "ada/2027", "ada/a/b"})
    EXPECT_EQ(hex(token_of_key(key, "mail", "/")), "6f08b89dc7274342") << key;
  EXPECT_EQ(token_of_key("/x", "mail", "/"), token_of_key("", "mail"));
  EXPECT_EQ(token_of_key("ada/2027", "mail", ""), token_of_key("ada/2027", "mail"));
  EXPECT_NE(token_of_key("ada/2027", "mail"), token_of_key("ada", "mail"));
}

// Released clients read the contexts that they remember with this token.
TEST(Token, AKeysTagIsItsTokenInAPlainBucket) {
  EXPECT_EQ(static_cast<uint64_t>(key_tag_of("mail#0/2f", "ada/1")), token_of_key("ada/1", "mail"));
}

TEST(StoredBucket, CarriesAnyByteAsItsSeparator) {
  EXPECT_EQ(stored_bucket("mail", 0, '/'), "mail#0/2f");
  const std::string longest(64, 'b');
  for (int byte = 0; byte < 256; ++byte) {
    const std::string stored = stored_bucket(longest, ~uint64_t{0}, static_cast<char>(byte));
    EXPECT_EQ(stored.size(), kStoredBucketBytesMax);
    EXPECT_EQ(stored.find('\0'), std::string::npos);
    EXPECT_EQ(plain_bucket(stored), longest);
    EXPECT_EQ(bucket_generation(stored), ~uint64_t{0});
    EXPECT_EQ(bucket_separator(stored), Separator(static_cast<char>(byte)));
  }
  for (const char* plain : {"", "2f", "mail", "mail#12"}) EXPECT_FALSE(bucket_separator(plain).has_value());
}

TEST(Token, PartitionIsItsTopBits) {
  EXPECT_EQ(partition_of(0xda39a3ee5e6b4b0dULL, 4096), 0xda3U);
  EXPECT_EQ(partition_of(~0ULL, 65536), 65535U);
  EXPECT_EQ(partition_of(~0ULL, 1), 0U);
  EXPECT_EQ(first_token_of(0xda3, 4096), 0xda30000000000000ULL);
  EXPECT_EQ(first_token_of(0, 1), 0U);
  for (const Partition p : {0U, 1U, 77U, 4095U}) EXPECT_EQ(partition_of(first_token_of(p, 4096), 4096), p);
}

}  // namespace
}  // namespace ringkv
