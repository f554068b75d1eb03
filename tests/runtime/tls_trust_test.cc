#include "runtime/tls/tls_trust.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "runtime/tls/tls_certificate.h"
#include "runtime/tls/tls_issuer.h"

namespace ringkv {
namespace {

class ProvedIdentity : public testing::Test {
 protected:
  static constexpr uint64_t kNowMs = 1'800'000'000'000;
  static constexpr uint64_t kLifetimeMs = 60'000;

  static Certificate leaf_of(const Issuer* issuer, const PrivateKey& key = make_key()) {
    return issue_certificate({key, "n1", {"n1.kv.test", "*.kv.test", "10.0.0.1"}, kNowMs, kLifetimeMs},
                             issuer);
  }

  const Issuer ours = make_cluster_authority(ClusterId{1}, kNowMs);
  const Issuer theirs = make_cluster_authority(ClusterId{1}, kNowMs);
  const Certificate leaf = leaf_of(&ours);
  const std::vector<std::string> our_root = {certificate_hash(ours.certificate)};
};

TEST_F(ProvedIdentity, IsOnlyEncryptionWithoutACertificate) {
  EXPECT_EQ(identity_proved_by({}, nullptr, kNowMs), (VerifiedIdentity{"", true}));
}

TEST_F(ProvedIdentity, HasTheKeyAndTheRootWhateverTheDatesSay) {
  EXPECT_EQ(identity_proved_by({leaf, ours.certificate}, nullptr, 0),
            (VerifiedIdentity{key_fingerprint(leaf), true, our_root}));
}

TEST_F(ProvedIdentity, HasNoRootThatDidNotSignIt) {
  const Certificate self_signed = leaf_of(nullptr);
  const Issuer impostor{theirs.key, ours.certificate};
  const PrivateKey member_key = make_key();
  const Issuer member{member_key, leaf_of(&ours, member_key)};

  for (const Certificates& chain :
       std::vector<Certificates>{{self_signed},
                                 {self_signed, self_signed},
                                 {self_signed, ours.certificate},
                                 {leaf_of(&theirs), ours.certificate},
                                 {leaf_of(&impostor), ours.certificate},
                                 {leaf_of(&member), member.certificate, ours.certificate}})
    EXPECT_TRUE(identity_proved_by(chain, nullptr, kNowMs).roots.empty());
}

TEST_F(ProvedIdentity, WithTheOperatorsPkiHasAllRootsAndTheNamesWithoutWildcards) {
  const TrustedRoots roots({theirs.certificate, ours.certificate});
  EXPECT_EQ(
      identity_proved_by({leaf}, &roots, kNowMs),
      (VerifiedIdentity{key_fingerprint(leaf), true, roots.hashes(), {"n1.kv.test"}, kNowMs - kBackdatedMs}));
}

TEST_F(ProvedIdentity, WithTheOperatorsPkiHasNoNamesOnceItHasExpired) {
  const TrustedRoots roots({ours.certificate});
  const VerifiedIdentity identity = identity_proved_by({leaf}, &roots, kNowMs + 2 * kLifetimeMs);
  EXPECT_EQ(identity.problem, "it expired on 2027-01-15 08:01:00 UTC");
  EXPECT_TRUE(identity.dns_names.empty());
  EXPECT_EQ(identity.roots, our_root);
}

TEST_F(ProvedIdentity, WithTheOperatorsPkiHasNoNamesFromAnotherCa) {
  const TrustedRoots roots({theirs.certificate});
  const VerifiedIdentity identity = identity_proved_by({leaf, ours.certificate}, &roots, kNowMs);
  EXPECT_TRUE(identity.problem.starts_with("it does not chain to a trusted CA")) << identity.problem;
  EXPECT_TRUE(identity.dns_names.empty());
  EXPECT_EQ(identity.roots, our_root);
}

TEST_F(ProvedIdentity, CoversOnlyItsHosts) {
  const TrustedRoots roots({ours.certificate});
  for (const char* host : {"n1.kv.test", "n2.kv.test", "10.0.0.1"})
    EXPECT_TRUE(roots.verify({leaf}, {.host = host}).ok()) << host;
  for (const char* host : {"n1", "kv.test", ".kv.test", "a.b.kv.test", "10.0.0.2"})
    EXPECT_FALSE(roots.verify({leaf}, {.host = host}).ok()) << host;
}

}  // namespace
}  // namespace ringkv
