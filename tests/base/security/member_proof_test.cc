#include "base/security/member_proof.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>

namespace ringkv {
namespace {

// N1 and n2 are members. n3 waits to join.
RingDescription ring_with_keys(std::string domain) {
  RingDescription ring;
  ring.members = {{.node = {1}, .disk = {101}, .name = "N1"}, {.node = {2}, .disk = {102}, .name = "n2"}};
  ring.waiting = {{.node = {3}, .disk = {103}, .name = "n3"}};
  ring.security = {
      .mode = TlsMode::kRequired,
      .domain = std::move(domain),
      .keys = {{{101}, "N1", "f1", 1000, 2000}, {{102}, "n2", "f2", 1000, 1000}, {{103}, "n3", "f3"}}};
  return ring;
}

VerifiedIdentity key_proof(std::string fingerprint) {
  return {.name = std::move(fingerprint), .encrypted = true};
}

VerifiedIdentity certificate_proof(std::string dns_name, uint64_t starts_at_ms) {
  return {.name = "a new key",
          .encrypted = true,
          .dns_names = {"host.example", std::move(dns_name)},
          .starts_at_ms = starts_at_ms};
}

TEST(MemberProof, WithTheOwnCaOnlyTheListedKeyProvesAMember) {
  const RingDescription ring = ring_with_keys("");
  const Member& n1 = ring.members[0];
  EXPECT_EQ(check_member_proof(ring, n1, key_proof("f1")), Status());
  EXPECT_EQ(check_member_proof(ring, n1, {}), forbidden("it does not use TLS"));
  EXPECT_EQ(check_member_proof(ring, n1, key_proof("")), forbidden("it presented no certificate"));
  EXPECT_EQ(check_member_proof(ring, n1, key_proof("f9")), forbidden("its key f9 is not the key of N1"));
  EXPECT_EQ(check_member_proof(ring, n1, key_proof("f2")),
            forbidden("it proved the key of n2, not the key of N1"));
}

TEST(MemberProof, AKeyBelongsToADiskAndNotToAName) {
  RingDescription ring = ring_with_keys("");
  ring.members[0].disk = {999};
  EXPECT_EQ(check_member_proof(ring, ring.members[0], key_proof("f1")),
            forbidden("the ring lists no key for N1"));
  EXPECT_EQ(proven_member(ring, key_proof("f1")), nullptr);
}

TEST(MemberProof, TheKeyOfALostMemberProvesNothing) {
  RingDescription ring = ring_with_keys("");
  ring.members[0].lost = true;
  EXPECT_FALSE(check_member_proof(ring, ring.members[0], key_proof("f1")).ok());
  EXPECT_EQ(proven_member(ring, key_proof("f1")), nullptr);
}

TEST(MemberProof, ANodeThatWaitsProvesItselfButIsNotAMember) {
  const RingDescription ring = ring_with_keys("");
  EXPECT_EQ(check_member_proof(ring, ring.waiting[0], key_proof("f3")), Status());
  EXPECT_EQ(proven_member(ring, key_proof("f3")), nullptr);
  EXPECT_EQ(proven_member(ring, key_proof("f2")), &ring.members[1]);
}

TEST(MemberProof, WithThePkiTheNameCountsAndNotTheKey) {
  const RingDescription ring = ring_with_keys("ring.example");
  EXPECT_EQ(proven_member(ring, certificate_proof("n1.ring.example", 1000)), &ring.members[0]);
  EXPECT_EQ(proven_member(ring, certificate_proof("n2.ring.example", 1000)), &ring.members[1]);
  EXPECT_EQ(proven_member(ring, key_proof("f1")), nullptr);
  for (const char* name :
       {"*.ring.example", "n1", "n2.ring.example", "n1.ring.example.org", "xn1.ring.example"}) {
    EXPECT_EQ(check_member_proof(ring, ring.members[0], certificate_proof(name, 1000)),
              forbidden("its certificate does not have the DNS name n1.ring.example"))
        << name;
  }
}

TEST(MemberProof, WithThePkiACertificateMustBeValidAndNotOlderThanTheAdmittedOne) {
  const RingDescription ring = ring_with_keys("ring.example");
  EXPECT_EQ(check_member_proof(ring, ring.members[0], certificate_proof("n1.ring.example", 999)),
            forbidden("its certificate is older than the one that N1 was admitted with"));
  VerifiedIdentity expired = certificate_proof("n1.ring.example", 1000);
  expired.problem = "it has expired";
  EXPECT_EQ(check_member_proof(ring, ring.members[0], expired),
            forbidden("its certificate is not valid: it has expired"));
}

}  // namespace
}  // namespace ringkv
