#include <gtest/gtest.h>

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "runtime/tls/tls_certificate.h"
#include "runtime/tls/tls_keyring.h"
#include "runtime/tls/tls_pem.h"
#include "tests/runtime/support/keyring_bench.h"

namespace ringkv {
namespace {

class OwnCaKeyringTest : public testing::Test {
 protected:
  static Certificate decoded(const std::string& pem) { return certificates_from_pem(pem, "")->front(); }
  static std::string hash_of(const std::string& pem) { return certificate_hash(decoded(pem)); }
  size_t stored_ca_keys() const { return read_keys(bench.path("tls/ca.key"))->size(); }

  KeyringBench bench;
  std::unique_ptr<TlsKeyring> keyring = bench.found();
  const std::string first = keyring->ca_bundle();
};

TEST_F(OwnCaKeyringTest, ARestartKeepsTheKeyAndIssuesFromTheStoredCaBeforeTheRingIsRead) {
  const OwnCertificate before = keyring->certificate();
  bench.now_ms += 1000;

  const OwnCertificate after = (*bench.open({"DB.example.com.", "0.0.0.0", "no name"}))->certificate();

  EXPECT_EQ(after.fingerprint, before.fingerprint);
  EXPECT_EQ(after.root, hash_of(first));
  EXPECT_EQ(after.starts_at_ms, bench.now_ms - kHourMs);
  EXPECT_EQ(after.expires_at_ms, bench.now_ms + 3 * kHourMs);
  EXPECT_EQ(dns_names_of(decoded(bench.read("tls/node.crt"))),
            (std::vector<std::string>{"db.example.com", "localhost"}));
  EXPECT_TRUE(bench.log.has(after.fingerprint));
}

TEST_F(OwnCaKeyringTest, RenewsAfterTwoThirdsOfTheLifetimeAndWhenTheClockIsSetBack) {
  bench.events.clear();
  bench.now_ms += 2 * kHourMs - 1000;
  keyring->on_tick(bench.now());
  EXPECT_TRUE(bench.events.empty());

  bench.now_ms += 1000;
  keyring->on_tick(bench.now());
  EXPECT_EQ(expiry_ms_of(decoded(bench.read("tls/node.crt"))), bench.now_ms + 3 * kHourMs);
  ASSERT_EQ(bench.events.size(), 1U);
  EXPECT_EQ(bench.events[0].action, "issue-certificate");

  bench.now_ms -= 2 * kHourMs;
  keyring->on_tick(bench.now());
  EXPECT_EQ(keyring->certificate().starts_at_ms, bench.now_ms - kHourMs);
}

TEST_F(OwnCaKeyringTest, AJoinerIsSelfSignedUntilItHasTheKeyOfAListedCa) {
  KeyringBench other;
  const std::unique_ptr<TlsKeyring> joiner = *other.open();
  ASSERT_TRUE(joiner->import_keys(keyring->export_keys()).ok());
  ASSERT_TRUE(joiner->use_authorities({first}).ok());
  EXPECT_FALSE(joiner->has_key_of(first));
  EXPECT_EQ(joiner->certificate().root, "");

  ASSERT_TRUE(joiner->import_keys(keyring->export_keys()).ok());
  EXPECT_TRUE(joiner->has_key_of(first));
  EXPECT_EQ(joiner->certificate().root, hash_of(first));
}

TEST_F(OwnCaKeyringTest, ARotationSwitchesAtItsEndAndErasesTheOldKey) {
  const std::string second = *keyring->make_authority(ClusterId{1}, bench.now_ms);
  EXPECT_NE(subject_of(decoded(first)), subject_of(decoded(second)));
  EXPECT_EQ(keys_from_pem(keyring->export_keys(), "")->size(), 1U);

  keyring = *bench.open();
  ASSERT_TRUE(keyring->use_authorities({first, second}).ok());
  EXPECT_EQ(keyring->ca_bundle(), first + second);
  EXPECT_EQ(keyring->certificate().root, hash_of(first));

  ASSERT_TRUE(keyring->use_authorities({second}).ok());
  EXPECT_EQ(keyring->certificate().root, hash_of(second));
  EXPECT_FALSE(keyring->has_key_of(first));
  EXPECT_EQ(stored_ca_keys(), 1U);
}

TEST_F(OwnCaKeyringTest, ACrashBetweenTheFilesOfARotationIsRepairedByTheRing) {
  const std::string second = *keyring->make_authority(ClusterId{1}, bench.now_ms);
  ASSERT_TRUE(keyring->use_authorities({first, second}).ok());
  const std::string old_certificate = bench.read("tls/node.crt");
  ASSERT_TRUE(keyring->use_authorities({second}).ok());

  for (const std::string& listed : {first + second, second}) {
    bench.write("tls/ca.crt", listed);
    bench.write("tls/node.crt", old_certificate);
    keyring = *bench.open();
    EXPECT_EQ(keyring->certificate().root, hash_of(listed));

    ASSERT_TRUE(keyring->use_authorities({second}).ok());
    EXPECT_EQ(keyring->certificate().root, hash_of(second));
    EXPECT_EQ(bench.read("tls/ca.crt"), second);
  }
}

TEST_F(OwnCaKeyringTest, KeepsOnlyTheLatestFourKeysThatNoRingHasListed) {
  std::vector<std::string> made;
  for (int i = 0; i < 6; ++i) made.push_back(*keyring->make_authority(ClusterId{1}, bench.now_ms));

  EXPECT_EQ(stored_ca_keys(), 5U);
  EXPECT_TRUE(keyring->has_key_of(first));
  EXPECT_FALSE(keyring->has_key_of(made[1]));
  EXPECT_TRUE(keyring->has_key_of(made[2]));
}

TEST_F(OwnCaKeyringTest, RefusesAKeyThatOthersCanRead) {
  for (const char* file : {"tls/node.key", "tls/ca.key"}) {
    EXPECT_EQ(std::filesystem::status(bench.path(file)).permissions(), std::filesystem::perms{0600});
    std::filesystem::permissions(bench.path(file), std::filesystem::perms{0644});
    const Status status = bench.open().status();
    EXPECT_EQ(status.code(), StatusCode::kInvalidArgument);
    EXPECT_TRUE(mentions(status, file) && mentions(status, "chmod 600")) << status.to_string();

    std::filesystem::permissions(bench.path(file), std::filesystem::perms{0640});
    EXPECT_TRUE(bench.open().ok());
  }
}

TEST_F(OwnCaKeyringTest, NothingIsWrittenAgainAfterItWasErased) {
  ASSERT_TRUE(keyring->keep_join_token("rkj1.x").ok());
  EXPECT_EQ(keyring->kept_join_token(), "rkj1.x");
  const std::string keys = keyring->export_keys();

  ASSERT_TRUE(keyring->erase().ok());
  bench.now_ms += 3 * kHourMs;
  keyring->on_tick(bench.now());

  EXPECT_FALSE(keyring->import_keys(keys).ok());
  EXPECT_TRUE(std::filesystem::is_empty(bench.path("tls")));
  EXPECT_EQ(keyring->kept_join_token(), "");
}

}  // namespace
}  // namespace ringkv
