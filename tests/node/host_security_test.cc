// The security options of an embedded peer.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string>

#include "ringkv/admin.h"
#include "ringkv/client.h"
#include "ringkv/db.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

class DbWithSecurity : public testing::Test {
 protected:
  DbWithSecurity() {
    options.client_address = "127.0.0.1:0";
    options.memory_bytes = uint64_t{32} << 20;
    options.tls = true;
    options.log = [this](LogSeverity, std::string_view, std::string_view message) { hear(message); };
  }

  void hear(std::string_view line) {
    const std::lock_guard lock(mutex);
    heard.append(line).push_back('\n');
  }
  bool has_heard(std::string_view words) {
    const std::lock_guard lock(mutex);
    return heard.find(words) != std::string::npos;
  }

  TempDirectory directory;
  Options options{.data_directory = directory.path().string(), .bootstrap = true, .replicas = 1};
  std::mutex mutex;
  std::string heard;
};

TEST_F(DbWithSecurity, TheAuditCallbackReplacesTheFileAndHasEveryLineAfterTheClose) {
  options.audit = [this](std::string_view line) { hear(line); };
  const std::unique_ptr<Db> db = *Db::open(options);
  ASSERT_TRUE(Admin(*db).create_token("shop", {"read"}).ok());
  EXPECT_TRUE(db->reload_tls().ok());

  ASSERT_TRUE(db->close().ok());

  EXPECT_TRUE(has_heard(R"("target":"shop)"));
  EXPECT_FALSE(std::filesystem::exists(directory.path() / "audit.log"));
  EXPECT_FALSE(db->reload_tls().ok());
}

TEST_F(DbWithSecurity, AJoinTokenIsReadOnlyAtTheFirstStart) {
  Options joiner = options;
  joiner.bootstrap = false;
  joiner.join = {"127.0.0.1:1"};
  joiner.join_token = "no token";
  const Status refused = Db::open(joiner).status();
  EXPECT_EQ(refused.code(), StatusCode::kInvalidArgument);
  EXPECT_NE(refused.message().find("join token"), std::string::npos) << refused.message();

  ASSERT_TRUE(Db::open(options).ok());
  options.join_token = "no token";
  EXPECT_TRUE(Db::open(options).ok());
}

TEST_F(DbWithSecurity, RequireTlsRefusesToFoundAPlainCluster) {
  options.tls = false;
  options.require_tls = true;
  EXPECT_EQ(Db::open(options).status().code(), StatusCode::kInvalidArgument);
  EXPECT_FALSE(std::filesystem::exists(directory.path() / "IDENTITY"));
}

TEST_F(DbWithSecurity, TlsOnAnExistingStoreOpensNoPortUntilTheStoreRequiresIt) {
  options.tls = false;
  ASSERT_TRUE(Db::open(options).ok());
  options.tls = true;
  Options migrating = options;
  migrating.insecure_network = true;

  const Status while_off = Db::open(options).status();
  EXPECT_EQ(while_off.code(), StatusCode::kInvalidArgument);
  EXPECT_NE(while_off.message().find("Options::insecure_network"), std::string::npos) << while_off.message();

  ASSERT_TRUE(Admin(**Db::open(migrating)).enable_tls().ok());
  EXPECT_EQ(Db::open(options).status().code(), StatusCode::kInvalidArgument);

  ASSERT_TRUE(Admin(**Db::open(migrating)).require_tls(true).ok());
  EXPECT_TRUE(Db::open(options).ok());
}

TEST_F(DbWithSecurity, RequireTlsAndInsecureNetworkContradictEachOther) {
  options.require_tls = true;
  options.insecure_network = true;
  EXPECT_EQ(Db::open(options).status().code(), StatusCode::kInvalidArgument);
}

TEST_F(DbWithSecurity, AnAuditLogThatWasAskedForIsWrittenWithoutTls) {
  options.tls = false;
  options.audit_data = true;
  options.audit = [this](std::string_view line) { hear(line); };
  const std::unique_ptr<Db> db = *Db::open(options);
  ASSERT_TRUE(db->put("card", "4111").ok());

  ASSERT_TRUE(db->close().ok());

  EXPECT_TRUE(has_heard(R"("action":"put")"));
}

TEST_F(DbWithSecurity, APlainPortBeyondLoopbackNeedsConsentAndEarnsAWarning) {
  options.tls = false;
  ASSERT_TRUE(Db::open(options).ok());
  EXPECT_FALSE(has_heard("while TLS is off"));

  options.client_address = "0.0.0.0:0";
  options.advertised_client_address = "127.0.0.1:1";
  EXPECT_EQ(Db::open(options).status().code(), StatusCode::kInvalidArgument);

  options.insecure_network = true;
  const std::unique_ptr<Db> db = *Db::open(options);
  EXPECT_TRUE(has_heard("while TLS is off"));
  EXPECT_TRUE(Client::connect({.data_directory = options.data_directory}).ok());
}

TEST_F(DbWithSecurity, AChildThatWasForkedDuringHandshakesCanConnectWithTls) {
#ifdef __SANITIZE_THREAD__
  GTEST_SKIP() << "ThreadSanitizer can't start threads after a fork of several";
#endif
  const std::unique_ptr<Db> db = *Db::open(options);
  ClientOptions local{.data_directory = options.data_directory};
  local.connect_timeout = std::chrono::seconds(20);
  local.connections = 8;

  for (int round = 0; round < 5; ++round) {
    // This returns when the first connection serves. The others are still in their handshakes.
    const std::unique_ptr<Client> busy = *Client::connect(local);
    std::fflush(nullptr);
    const pid_t child = ::fork();
    if (child == 0) {
      ::alarm(30);
      const bool is_refused = db->reload_tls().code() == StatusCode::kForbidden;
      ::_exit(is_refused && Client::connect(local).ok() ? 0 : 1);
    }
    int status = -1;
    ASSERT_EQ(::waitpid(child, &status, 0), child);
    ASSERT_EQ(status, 0);
  }
}

}  // namespace
}  // namespace ringkv
