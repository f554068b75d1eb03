// These tests only decide about addresses. They bind none.
#include "node/open_ports.h"

#include <gtest/gtest.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <string>

#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

constexpr std::array kPortOptions = {&Options::peer_address, &Options::client_address, &Options::http_address,
                                     &Options::resp_address};

class OpenPorts : public testing::Test {
 protected:
  Options with_port(std::string Options::* port, const char* address) const {
    Options options{.data_directory = directory.path().string()};
    options.*port = address;
    return options;
  }

  TempDirectory directory;
};

TEST_F(OpenPorts, AnAddressThatOthersReachNeedsTlsOrConsent) {
  for (const auto port : kPortOptions) {
    for (const char* address : {"0.0.0.0:7401", "[::]:7401", "10.0.0.1:7401", "[2001:db8::1]:1"}) {
      Options options = with_port(port, address);
      const Status refusal = must_require_tls(options).status();
      EXPECT_EQ(refusal.code(), StatusCode::kInvalidArgument) << address;
      EXPECT_NE(refusal.message().find("--insecure-network"), std::string::npos) << address;

      options.insecure_network = true;
      EXPECT_FALSE(*must_require_tls(options)) << address;
    }
  }
}

TEST_F(OpenPorts, LoopbackNeedsNeither) {
  for (const auto port : kPortOptions) {
    for (const char* address :
         {"127.0.0.1:7401", "127.1.2.3:0", "[::1]:7401", "[::ffff:127.0.0.1]:1", "localhost:7401"})
      EXPECT_FALSE(*must_require_tls(with_port(port, address))) << address;
  }
}

TEST_F(OpenPorts, EachOptionThatAsksForTlsRequiresItOnEveryPort) {
  for (const auto port : kPortOptions) {
    for (const char* address : {"127.0.0.1:1", "10.0.0.1:1"}) {
      const Options plain = with_port(port, address);
      std::array asking = {plain, plain, plain, plain};
      asking[0].tls = true;
      asking[1].join_token = "token";
      asking[2].tls_cert = "node.crt";
      asking[3].cluster_secret_file = "cluster.secret";
      for (Options& options : asking) {
        EXPECT_TRUE(*must_require_tls(options)) << address;
        options.insecure_network = true;
        EXPECT_FALSE(*must_require_tls(options)) << address;
      }
    }
  }
}

TEST_F(OpenPorts, AStoreWithoutPortsMayGetItsKeyBeforeItRequiresTls) {
  Options options{.data_directory = directory.path().string(), .tls = true};
  EXPECT_FALSE(*must_require_tls(options));

  options.require_tls = true;
  EXPECT_TRUE(*must_require_tls(options));
}

TEST_F(OpenPorts, ARememberedKeyRequiresTlsOnlyBeyondLoopback) {
  std::filesystem::create_directory(directory.path() / "tls");
  std::ofstream(directory.path() / "tls/node.key") << "key";

  EXPECT_FALSE(*must_require_tls(with_port(&Options::client_address, "127.0.0.1:1")));
  EXPECT_TRUE(*must_require_tls(with_port(&Options::client_address, "10.0.0.1:1")));
}

}  // namespace
}  // namespace ringkv
