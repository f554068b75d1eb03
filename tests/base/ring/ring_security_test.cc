#include "base/ring/ring_security.h"

#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/ring/ring_description.h"
#include "ringkv/text.h"

namespace ringkv {
namespace {

RingDescription secured_ring() {
  RingDescription ring;
  ring.epoch = 9;
  ring.cluster = {0xC1};
  ring.members = {{.node = {1}, .disk = {101}, .name = "n1", .rack = "a"}};
  ring.owners = {0};
  ring.buckets = {{.name = ""}};
  ring.secret = std::string(32, 's');
  ring.features = {"tls"};
  const std::vector<Grant> grants = {
      {Role::kWrite, "carts"}, {Role::kRead}, {Role::kRead, ""}, {Role::kMonitor}};
  ring.security = {.mode = TlsMode::kRequired,
                   .authorities = {{"first CA", {"n0"}}, {"second CA"}},
                   .keys = {{{101}, "n1", "f1", 1000, 2000}},
                   .retired = {{"n0", 500}},
                   .tokens = {{7, "shop", grants, std::string(32, 't'), 3000, 4000}},
                   .join_tokens = {{8, std::string(32, 'j'), 5000}}};
  return ring;
}

using SecurityEdit = std::function<void(RingSecurity&)>;

// Also checks that a ring that can be read is the one that was written.
bool is_readable_after(const SecurityEdit& edit) {
  RingDescription ring = secured_ring();
  edit(ring.security);
  const Result<RingDescription> decoded = decode_ring_description(encode_ring_description(ring));
  EXPECT_TRUE(decoded.ok() ? *decoded == ring : decoded.status().code() == StatusCode::kCorruption);
  return decoded.ok();
}

// Stored rings must stay readable. A script wrote these bytes from the drawings of the format.
TEST(RingSecurity, IsStoredAsFormat6) {
  const std::string bytes = *from_base64(
      "BgEAAAAAAAAACQAAAAAAAADBAAAAAAAAAAAEc2hhMQADAQEAAAAAAAAAZQAAAAAAAAACbjEBYQAAAAAAAPA/AAEBAAAAAAAB"
      "A3RscwEAAAAAAAAAAAIAAghmaXJzdCBDQQECbjAJc2Vjb25kIENBAAFlAAAAAAAAAAJuMQJmMegH0A8BAm4w9AMBBwAAAAAA"
      "AAAEc2hvcAQLd3JpdGU6Y2FydHMGcmVhZDoqBHJlYWQHbW9uaXRvciB0dHR0dHR0dHR0dHR0dHR0dHR0dHR0dHR0dHR0dHR0"
      "dLgXoB8BCAAAAAAAAAAgampqampqampqampqampqampqampqampqampqampqamqIJyBzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nz"
      "c3Nzc3Nzc3Nzcw==");

  EXPECT_EQ(encode_ring_description(secured_ring()), bytes);
  EXPECT_EQ(*decode_ring_description(bytes), secured_ring());
}

TEST(RingSecurity, IsKeptBesideAnOrderedBucketInFormat7) {
  RingDescription ring = secured_ring();
  ring.buckets.push_back({.name = "mail", .separator = '/'});
  const std::string bytes = encode_ring_description(ring);
  EXPECT_EQ(bytes[0], 7);
  EXPECT_EQ(*decode_ring_description(bytes), ring);
}

TEST(RingSecurity, IsNotStoredWhileTheModeIsOff) {
  RingDescription ring = secured_ring();
  ring.security = {};
  EXPECT_EQ(encode_ring_description(ring)[0], 4);
}

TEST(RingSecurity, HasEitherADomainOrItsOwnCas) {
  EXPECT_TRUE(is_readable_after([](RingSecurity& security) {
    security.domain = "ring.example";
    security.authorities.clear();
  }));
  EXPECT_FALSE(is_readable_after([](RingSecurity& security) { security.domain = "ring.example"; }));
  EXPECT_FALSE(is_readable_after([](RingSecurity& security) { security.authorities.clear(); }));
}

TEST(RingSecurity, EachListAndTextMayReachItsLimitButNotExceedIt) {
  const auto repeat = [](auto& list, size_t count) {
    list.resize(count, std::decay_t<decltype(list[0])>(list[0]));
  };
  const std::vector<std::pair<size_t, std::function<void(RingSecurity&, size_t)>>> limits = {
      {2, [&](RingSecurity& security, size_t count) { repeat(security.authorities, count); }},
      {kFormerHoldersMax,
       [&](RingSecurity& security, size_t count) { repeat(security.authorities[0].former_holders, count); }},
      {size_t{2} * kMembersMax, [&](RingSecurity& security, size_t count) { repeat(security.keys, count); }},
      {kRetiredNamesMax, [&](RingSecurity& security, size_t count) { repeat(security.retired, count); }},
      {kApiTokensMax, [&](RingSecurity& security, size_t count) { repeat(security.tokens, count); }},
      {kGrantsMax, [&](RingSecurity& security, size_t count) { repeat(security.tokens[0].grants, count); }},
      {kJoinTokensMax, [&](RingSecurity& security, size_t count) { repeat(security.join_tokens, count); }},
      {8192,
       [](RingSecurity& security, size_t bytes) { security.authorities[0].certificate.assign(bytes, 'c'); }},
      {64, [](RingSecurity& security, size_t bytes) { security.keys[0].fingerprint.assign(bytes, 'f'); }},
      {64, [](RingSecurity& security, size_t bytes) { security.tokens[0].name.assign(bytes, 'n'); }},
      {64, [](RingSecurity& security,
              size_t bytes) { security.tokens[0].grants[0].bucket = std::string(bytes, 'b'); }},
      {253,
       [](RingSecurity& security, size_t bytes) {
         security.authorities.clear();
         security.domain.assign(bytes, 'd');
       }},
  };
  for (size_t row = 0; row < limits.size(); ++row) {
    const auto& limit = limits[row];
    EXPECT_TRUE(is_readable_after([&](RingSecurity& security) { limit.second(security, limit.first); }))
        << row;
    EXPECT_FALSE(is_readable_after([&](RingSecurity& security) { limit.second(security, limit.first + 1); }))
        << row;
  }
}

TEST(RingSecurity, RefusesFieldsThatCannotBe) {
  const std::vector<SecurityEdit> edits = {
      [](RingSecurity& security) { security.mode = static_cast<TlsMode>(3); },
      [](RingSecurity& security) { security.keys[0].name = "a b"; },
      [](RingSecurity& security) { security.tokens[0].name = ""; },
      [](RingSecurity& security) { security.tokens[0].grants[0] = {Role::kNone}; },
      [](RingSecurity& security) { security.tokens[0].secret_hash.pop_back(); },
      [](RingSecurity& security) { security.join_tokens[0].secret_hash += 'j'; },
  };
  for (size_t row = 0; row < edits.size(); ++row) EXPECT_FALSE(is_readable_after(edits[row])) << row;
}

TEST(RingSecurity, TruncatedOrExtendedBytesAreCorrupt) {
  const std::string bytes = encode_ring_description(secured_ring());
  for (size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(decode_ring_description(bytes.substr(0, size)).ok()) << size << " bytes";
  EXPECT_FALSE(decode_ring_description(bytes + '\0').ok());
}

TEST(RingSecurity, AFlippedBitIsRefusedOrGivesAnotherRing) {
  const std::string bytes = encode_ring_description(secured_ring());
  for (size_t bit = 0; bit < bytes.size() * 8; ++bit) {
    std::string flipped = bytes;
    flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ (1 << bit % 8));
    const Result<RingDescription> decoded = decode_ring_description(flipped);
    EXPECT_TRUE(!decoded.ok() || *decoded != secured_ring()) << "bit " << bit;
  }
}

TEST(RingSecurity, ATokenHasExpiredFromItsExpiryOn) {
  const RingSecurity security = secured_ring().security;
  EXPECT_FALSE(security.find_token(7)->has_expired(3999));
  EXPECT_TRUE(security.find_token(7)->has_expired(4000));
  EXPECT_FALSE(security.find_join_token(8)->has_expired(4999));
  EXPECT_TRUE(security.find_join_token(8)->has_expired(5000));
  EXPECT_FALSE(ApiToken().has_expired(~0ULL)) << "it has no expiry";
}

TEST(RingSecurity, AnIdOfOneKindOfTokenDoesNotFindTheOtherKind) {
  const RingSecurity security = secured_ring().security;
  EXPECT_EQ(security.find_token(8), nullptr);
  EXPECT_EQ(security.find_join_token(7), nullptr);
}

TEST(RingForClients, HoldsNoSecretAndNoHash) {
  const std::string bytes = encode_ring_description(ring_for_clients(secured_ring()));
  for (const char* hidden : {"ssss", "tttt", "jjjj", "shop", "f1"})
    EXPECT_EQ(bytes.find(hidden), std::string::npos) << hidden;
}

// The first release reads formats 1 to 3, and insists on a secret of 32 bytes.
TEST(RingForClients, IsReadableByTheFirstReleaseAndPlacesKeysAlike) {
  const std::string bytes = encode_ring_description(ring_for_clients(secured_ring()));
  EXPECT_EQ(bytes[0], 1);

  RingDescription expected = secured_ring();
  expected.secret.assign(32, '\0');
  expected.features.clear();
  expected.security = {};
  EXPECT_EQ(*decode_ring_description(bytes), expected);
}

}  // namespace
}  // namespace ringkv
