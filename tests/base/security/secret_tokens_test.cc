#include "base/security/secret_tokens.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "base/text.h"

namespace ringkv {
namespace {

constexpr std::string_view kSecretDigits = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";

TokenSecret counting_token() {
  TokenSecret token{0xA1, ""};
  for (char byte = 0; token.secret.size() < kTokenSecretBytes; ++byte) token.secret += byte;
  return token;
}

std::string api_text() { return cat("rkt1.00000000000000a1.", kSecretDigits); }
std::string join_text() { return cat("rkj1.", std::string(64, 'c'), ".00000000000000a1.", kSecretDigits); }

TEST(SecretTokens, AreWrittenInLowerCaseHexOfAFixedLength) {
  EXPECT_EQ(api_token_text(counting_token()), api_text());
  EXPECT_EQ(join_token_text({std::string(64, 'c'), counting_token()}), join_text());
}

TEST(SecretTokens, AreReadWithWhiteSpaceAroundThem) {
  const Result<TokenSecret> api = api_token_from(cat(" \t", api_text(), "\r\n"));
  ASSERT_TRUE(api.ok());
  EXPECT_EQ(api->id, 0xA1U);
  EXPECT_EQ(api->secret, counting_token().secret);

  const Result<JoinSecret> join = join_token_from(join_text() + "\n");
  ASSERT_TRUE(join.ok());
  EXPECT_EQ(join_token_text(*join), join_text());
}

TEST(SecretTokens, EveryByteValueComesBack) {
  const TokenSecret token{~0ULL, std::string(kTokenSecretBytes, '\xFF')};
  EXPECT_EQ(api_token_from(api_token_text(token))->id, token.id);
  EXPECT_EQ(api_token_from(api_token_text(token))->secret, token.secret);
}

TEST(SecretTokens, ATokenThatIsCutOffAnywhereIsRefused) {
  for (size_t size = 0; size < api_text().size(); ++size)
    EXPECT_FALSE(api_token_from(api_text().substr(0, size)).ok()) << size;
  for (size_t size = 0; size < join_text().size(); ++size)
    EXPECT_FALSE(join_token_from(join_text().substr(0, size)).ok()) << size;
}

TEST(SecretTokens, ADamagedTokenIsRefusedWithoutBeingQuoted) {
  for (const std::string& text :
       {api_text() + "0", api_text() + ".", api_text() + ".a.b.c.d",
        cat("rkt1.00000000000000A1.", kSecretDigits), cat("rkt1.0000000000000000.", kSecretDigits)}) {
    EXPECT_EQ(api_token_from(text).status(), invalid_argument("the API token is cut off or damaged")) << text;
  }
  for (const std::string& text : {join_text() + "0", cat("rkj1.cc.00000000000000a1.", kSecretDigits),
                                  cat("rkj1.", std::string(64, 'g'), ".00000000000000a1.", kSecretDigits)}) {
    EXPECT_EQ(join_token_from(text).status(), invalid_argument("the join token is cut off or damaged"))
        << text;
  }
}

TEST(SecretTokens, ATokenOfTheOtherKindIsNamed) {
  EXPECT_TRUE(api_token_from(join_text()).status().message().starts_with("this is a join token"));
  EXPECT_TRUE(join_token_from(api_text()).status().message().starts_with("this is an API token"));
  EXPECT_TRUE(api_token_from(" \n").status().message().starts_with("this is not an API token"));
  EXPECT_TRUE(join_token_from("password").status().message().starts_with("this is not a join token"));
}

// The digest is the SHA-256 example of FIPS 180.
TEST(TokenSecret, ItsHashIsTheSha256OfTheSecret) {
  const std::string digest(
      "\xba\x78\x16\xbf\x8f\x01\xcf\xea\x41\x41\x40\xde\x5d\xae\x22\x23"
      "\xb0\x03\x61\xa3\x96\x17\x7a\x9c\xb4\x10\xff\x61\xf2\x00\x15\xad",
      32);
  EXPECT_EQ((TokenSecret{1, "abc"}.hash()), digest);
}

TEST(TokenSecret, MatchesOnlyItsWholeHash) {
  const TokenSecret token = counting_token();
  const std::string hash = token.hash();
  EXPECT_TRUE(token.matches(hash));
  EXPECT_FALSE(token.matches(""));
  EXPECT_FALSE(token.matches(hash.substr(0, hash.size() - 1)));
  EXPECT_FALSE((TokenSecret{token.id, hash}.matches(hash))) << "the hash in the ring is not a secret";
  for (size_t i = 0; i < hash.size(); ++i) {
    std::string other = hash;
    other[i] = static_cast<char>(other[i] ^ 1);
    EXPECT_FALSE(token.matches(other)) << i;
  }
}

}  // namespace
}  // namespace ringkv
