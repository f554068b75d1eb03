#include "runtime/tls/tls_cluster_secret.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <memory>
#include <string>

#include "base/security/secret_proof.h"
#include "base/security/secret_tokens.h"
#include "ringkv/cluster_secret.h"
#include "tests/runtime/support/keyring_bench.h"

namespace ringkv {
namespace {

class ClusterSecretTest : public testing::Test {
 protected:
  // A keyring with a data directory of its own.
  struct Holder {
    explicit Holder(const std::filesystem::path& secret)
        : keyring(*open_own_ca_keyring(bench.host(), {{}, std::chrono::hours(3), secret})) {}
    VerifiedIdentity identity() const { return {keyring->certificate().fingerprint, true}; }

    KeyringBench bench;
    std::unique_ptr<TlsKeyring> keyring;
  };

  void SetUp() override { ASSERT_EQ(create_cluster_secret(folder), Status()); }

  KeyringBench files;
  const std::string folder = files.path("secret").string();
  const std::filesystem::path file = files.path("secret/cluster.secret");
};

TEST_F(ClusterSecretTest, HasOnlyTheHashesOfItsTokensAndIsNeverOverwritten) {
  const std::string text = files.read("secret/cluster.secret");
  const ClusterSecret secret = *read_cluster_secret(file);
  ASSERT_EQ(secret.tokens.size(), 3U);
  for (const FoundingToken& token : secret.tokens) {
    const std::string written = files.read("secret/" + token.name + ".token");
    EXPECT_TRUE(api_token_from(written)->matches(token.secret_hash));
    EXPECT_EQ(text.find(written.substr(written.rfind('.') + 1)), std::string::npos);
  }
  EXPECT_EQ(create_cluster_secret(folder).code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(files.read("secret/cluster.secret"), text);
}

TEST_F(ClusterSecretTest, IsRefusedIfItIsCutShortOrHasALaterFormat) {
  std::string text = files.read("secret/cluster.secret");
  for (size_t size = 0; size < text.rfind("-----END"); size += 7)
    EXPECT_FALSE(cluster_secret_from(text.substr(0, size), "it").ok()) << size;
  EXPECT_TRUE(
      mentions(cluster_secret_from(files.read("secret/ca.crt"), "it").status(), "is not the cluster.secret"));
  text.insert(text.find('\n'), "0");
  EXPECT_TRUE(mentions(cluster_secret_from(text, "it").status(), "it reads format 1"));
}

TEST_F(ClusterSecretTest, AProofCountsOnlyForItsRoleItsTwoKeysAndItsSecret) {
  const Holder asker(file);
  const Holder member(file);
  const Holder third(file);
  const SecretProof proof = make_secret_proof(*asker.keyring, ProofRole::kAsker, member.identity());
  const auto counts = [&proof](const Holder& receiver, ProofRole role, const VerifiedIdentity& sender) {
    return !proven_authority(*receiver.keyring, receiver.keyring->secret_authorities(), role, sender, proof)
                .empty();
  };
  EXPECT_TRUE(counts(member, ProofRole::kAsker, asker.identity()));
  EXPECT_FALSE(counts(member, ProofRole::kAnswerer, asker.identity()));
  EXPECT_FALSE(counts(member, ProofRole::kAsker, third.identity()));
  EXPECT_FALSE(counts(third, ProofRole::kAsker, asker.identity()));
  EXPECT_FALSE(counts(member, ProofRole::kAsker, {asker.identity().name, false}));

  ASSERT_EQ(create_cluster_secret(files.path("other").string()), Status());
  const Holder stranger(files.path("other/cluster.secret"));
  EXPECT_EQ(proven_authority(*member.keyring, member.keyring->secret_authorities(), ProofRole::kAsker,
                             stranger.identity(),
                             make_secret_proof(*stranger.keyring, ProofRole::kAsker, member.identity())),
            "");
}

TEST_F(ClusterSecretTest, AKeyringIssuesFromItWithoutStoringOrExportingItsKey) {
  const Holder holder(file);
  EXPECT_NE(holder.keyring->certificate().root, "") << "even before it has a ring";
  ASSERT_EQ(holder.keyring->use_authorities(holder.keyring->secret_authorities()), Status());
  EXPECT_NE(holder.keyring->certificate().root, "");
  EXPECT_EQ(holder.keyring->export_keys(), "");
  EXPECT_FALSE(std::filesystem::exists(holder.bench.path("tls/ca.key")));
}

TEST_F(ClusterSecretTest, AKeyringKeepsItsCertificateIfTheIssuingCaIsPrunedEarly) {
  Holder holder(file);
  ASSERT_EQ(holder.keyring->use_authorities(holder.keyring->secret_authorities()), Status());
  const std::string root = holder.keyring->certificate().root;
  ASSERT_EQ(append_to_cluster_secret(folder), Status());
  ASSERT_EQ(prune_cluster_secret(folder), Status());

  holder.bench.now_ms += 2 * kHourMs + 1000;
  holder.keyring->on_tick(holder.bench.now());

  EXPECT_EQ(holder.keyring->certificate().root, root);
}

TEST_F(ClusterSecretTest, AKeyringRereadsItAndKeepsTheFormerOneIfItIsDamaged) {
  Holder holder(file);
  const auto authorities_a_little_later = [&holder] {
    holder.bench.now_ms += 2000;
    holder.keyring->on_tick(holder.bench.now());
    return holder.keyring->secret_authorities();
  };
  for (size_t count = 2; count <= kSecretAuthoritiesMax; ++count) {
    ASSERT_EQ(append_to_cluster_secret(folder), Status());
    EXPECT_EQ(authorities_a_little_later().size(), count);
  }
  EXPECT_EQ(append_to_cluster_secret(folder).code(), StatusCode::kInvalidArgument);
  const std::vector<std::string> newest = {holder.keyring->secret_authorities().back()};
  ASSERT_EQ(prune_cluster_secret(folder), Status());
  EXPECT_EQ(authorities_a_little_later(), newest);
  EXPECT_EQ(files.read("secret/ca.crt"), newest.front());

  files.write("secret/cluster.secret", "damaged");
  EXPECT_EQ(authorities_a_little_later(), newest);
  EXPECT_EQ(holder.keyring->figures().reload_failures, 1U);
}

}  // namespace
}  // namespace ringkv
