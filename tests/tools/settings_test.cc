#include "tools/kvnode/settings.h"

#include <gtest/gtest.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace ringkv::tools {
namespace {

namespace fs = std::filesystem;

class SettingsTest : public testing::Test {
 protected:
  SettingsTest() {
    std::string pattern = testing::TempDir() + "ringkv-settings-XXXXXX";
    directory_ = ::mkdtemp(pattern.data());
  }
  ~SettingsTest() override { fs::remove_all(directory_); }

  std::string file(const std::string& text) const {
    const fs::path path = directory_ / "node.toml";
    std::ofstream(path) << text;
    return path.string();
  }

  fs::path directory_;
};

GivenSettings flag(const std::string& name, const std::string& text) { return {{name, {text, "--" + name}}}; }

TEST_F(SettingsTest, AFileSetsEverySettingThatPrintConfigPrints) {
  GivenSettings given;
  for (const auto& [name, text] : std::map<std::string, std::string>{{"data", "d \"x\""},
                                                                     {"name", "n1"},
                                                                     {"rack", "r"},
                                                                     {"site", "eu"},
                                                                     {"host", "m1"},
                                                                     {"keep-labels", "true"},
                                                                     {"weight", "2.5"},
                                                                     {"peer", "127.0.0.1:1"},
                                                                     {"client", "127.0.0.1:0"},
                                                                     {"http", "127.0.0.1"},
                                                                     {"http-host", "a.example, b"},
                                                                     {"http-idle-timeout", "11m"},
                                                                     {"advertise-peer", "h:2"},
                                                                     {"advertise-client", "[::1]:3"},
                                                                     {"bootstrap", "true"},
                                                                     {"bootstrap-expect", "3"},
                                                                     {"bootstrap-timeout", "5m"},
                                                                     {"bootstrap-wait", "1s"},
                                                                     {"join", "a:1,[::1]:2"},
                                                                     {"join-timeout", "1m"},
                                                                     {"plan-only", "true"},
                                                                     {"replicas", "2"},
                                                                     {"partitions", "64"},
                                                                     {"placer", "hashed"},
                                                                     {"durability", "buffered"},
                                                                     {"memory", "1GiB"},
                                                                     {"dev", "true"},
                                                                     {"in-memory", "true"},
                                                                     {"disk-reserve", "12345"},
                                                                     {"hint-budget", "64KiB"},
                                                                     {"anti-entropy-interval", "0s"},
                                                                     {"scrub-interval", "2h"},
                                                                     {"drop-grace", "3s"},
                                                                     {"queue-delay", "off"},
                                                                     {"slow-after", "2s"},
                                                                     {"auto-remove-after", "1h"},
                                                                     {"enable-faults", "true"},
                                                                     {"insecure-network", "true"},
                                                                     {"tls", "true"},
                                                                     {"cluster-secret-file", "s"},
                                                                     {"join-token-file", "t"},
                                                                     {"tls-san", "a.example,10.0.0.9"},
                                                                     {"tls-lifetime", "7d"},
                                                                     {"tls-cert", "c"},
                                                                     {"tls-key", "k"},
                                                                     {"tls-ca", "ca"},
                                                                     {"tls-domain", "kv.example"},
                                                                     {"resp", "127.0.0.1"},
                                                                     {"resp-cross-key", "true"},
                                                                     {"resp-strict-select", "false"},
                                                                     {"advertise-resp", "h"},
                                                                     {"audit-file", "a"},
                                                                     {"audit-data", "true"},
                                                                     {"hot-keys", "spread"},
                                                                     {"corruption-exit-code", "65"},
                                                                     {"log", "debug"},
                                                                     {"log-file", "f"}})
    given[name] = {text, name};
  ASSERT_EQ(given.size(), all_settings().size());
  const auto settings = settings_of(given);
  ASSERT_TRUE(settings.ok()) << settings.status().to_string();
  const std::string printed = to_toml(*settings);

  const auto read = settings_from_file(file(printed));
  ASSERT_TRUE(read.ok()) << read.status().to_string() << '\n' << printed;
  const auto again = settings_of(*read);
  ASSERT_TRUE(again.ok()) << again.status().to_string();

  EXPECT_EQ(to_toml(*again), printed);
  EXPECT_EQ(again->options.data_directory, "d \"x\"");
  EXPECT_EQ(again->options.http_address, "127.0.0.1:7403");
  EXPECT_EQ(again->options.http_hosts, (std::vector<std::string>{"a.example", "b"}));
  EXPECT_EQ(again->options.resp_address, "127.0.0.1:7402");
  EXPECT_TRUE(again->options.resp_cross_key);
  EXPECT_FALSE(again->options.resp_strict_select);
  EXPECT_EQ(again->options.advertised_resp_address, "h:7402");
  EXPECT_EQ(again->options.overload.queue_delay.count(), 0);
  EXPECT_EQ(again->options.overload.slow_after, std::chrono::seconds(2));
  EXPECT_EQ(again->options.cluster_secret_file, "s");
  EXPECT_TRUE(again->options.spread_gets);
  EXPECT_FALSE(again->options.coalesce_gets);
  EXPECT_EQ(again->options.weight, 2.5);
  EXPECT_EQ(again->options.memory_bytes, uint64_t{1} << 30);
  EXPECT_EQ(again->options.placer, Placer::kHashed);
  EXPECT_EQ(again->options.join, (std::vector<std::string>{"a:1", "[::1]:2"}));
  EXPECT_EQ(again->options.join_timeout, std::chrono::minutes(1));
  EXPECT_TRUE(again->options.plan_only);
  EXPECT_EQ(again->options.hint_budget_bytes, 65'536U);
  EXPECT_EQ(again->options.round_interval.count(), 0);
  EXPECT_EQ(again->options.scrub_interval, std::chrono::hours(2));
  EXPECT_EQ(again->options.auto_remove_after, std::chrono::hours(1));
  EXPECT_EQ(again->join_token_file, "t");
  EXPECT_EQ(again->options.tls_san, (std::vector<std::string>{"a.example", "10.0.0.9"}));
  EXPECT_EQ(again->options.tls_lifetime, std::chrono::hours(7 * 24));
}

// A joiner takes the ring's settings unless it was given some: a default is not something given.
TEST_F(SettingsTest, FoundingSettingsThatWereNotGivenStayOpen) {
  const auto settings = settings_of({});
  ASSERT_TRUE(settings.ok());
  EXPECT_FALSE(settings->options.replicas.has_value());
  EXPECT_FALSE(settings->options.partitions.has_value());
  EXPECT_FALSE(settings->options.placer.has_value());
  EXPECT_FALSE(settings->options.rack.has_value());
  EXPECT_FALSE(settings->options.weight.has_value());

  const auto read = settings_from_file(file(to_toml(*settings)));
  ASSERT_TRUE(read.ok()) << read.status().to_string();
  EXPECT_FALSE(read->contains("replicas"));
  EXPECT_FALSE(read->contains("rack"));
  EXPECT_FALSE(read->contains("weight"));
  EXPECT_FALSE(settings_of(*read)->options.placer.has_value());
}

TEST_F(SettingsTest, AnAddressToJoinMustBeOneThatCanBeDialed) {
  for (const char* wrong : {"7400", "h:0", "h:1,:2", "h:1,,h:2"}) {
    const Status status = settings_of(flag("join", wrong)).status();
    EXPECT_NE(status.message().find("--join"), std::string::npos) << wrong << ": " << status.message();
  }
}

TEST_F(SettingsTest, AnUnknownFieldIsNamedWithItsLineAndTheNearestRightOne) {
  const Status status = settings_from_file(file("name = \"n1\"\n\nreplica = 3\n")).status();

  EXPECT_EQ(status.code(), StatusCode::kInvalidArgument);
  EXPECT_NE(status.message().find("node.toml:3: replica"), std::string::npos) << status.message();
  EXPECT_NE(status.message().find("replicas?"), std::string::npos) << status.message();
}

TEST_F(SettingsTest, AWrongValueIsNamedWithItsPlace) {
  const auto read = settings_from_file(file("rack = \"a\"\nmemory = \"much\"\n"));
  ASSERT_TRUE(read.ok());
  const Status status = settings_of(*read).status();

  EXPECT_NE(status.message().find("node.toml:2: memory"), std::string::npos) << status.message();
  EXPECT_NE(settings_of(flag("replicas", "-1")).status().message().find("--replicas"), std::string::npos);
}

TEST_F(SettingsTest, ABrokenOrMissingFileIsRefusedByName) {
  EXPECT_NE(settings_from_file(file("a = \n")).status().message().find("node.toml:1"), std::string::npos);
  EXPECT_FALSE(settings_from_file((directory_ / "absent.toml").string()).ok());
  EXPECT_FALSE(settings_from_file(file("[log]\nlevel = 1\n")).ok());
}

TEST_F(SettingsTest, AFileMayBeWrittenAsPeopleTypeIt) {
  const auto read = settings_from_file(file(
      "\xef\xbb\xbfjoin = [\"n1\", \"n2:7410\"]\r\nMemory = \"512Mi\"\r\ndrop_grace = \"1h30m\"\r\nlog = "
      "\"WARN\"\r\n"
      "plan-only = 1\r\nenable-faults = \"True\"\r\npeer = \"a\"\r\nclient = \"b\"\r\nreplicas = \" 5 \"\r\n"
      "advertise-peer = \"c\"\r\nadvertise-client = \"d\""));
  ASSERT_TRUE(read.ok()) << read.status().to_string();
  const auto settings = settings_of(*read);
  ASSERT_TRUE(settings.ok()) << settings.status().to_string();

  const Options& options = settings->options;
  EXPECT_EQ(options.join, (std::vector<std::string>{"n1:7400", "n2:7410"}));
  EXPECT_EQ(options.memory_bytes, uint64_t{512} << 20);
  EXPECT_EQ(options.drop_grace, std::chrono::minutes(90));
  EXPECT_EQ(options.log_severity, LogSeverity::kWarning);
  EXPECT_TRUE(options.plan_only);
  EXPECT_TRUE(options.enable_faults);
  EXPECT_EQ(options.replicas, 5U);
  EXPECT_EQ(options.peer_address, "a:7400");
  EXPECT_EQ(options.client_address, "b:7401");
  EXPECT_EQ(options.advertised_peer_address, "c:7400");
  EXPECT_EQ(options.advertised_client_address, "d:7401");
}

TEST_F(SettingsTest, AFileThatCannotBeUsedIsRefusedWithItsCause) {
  const std::map<std::string, std::string> causes = {{"memory = 512Mi\n", "quotes"},
                                                     {"name: \"n1\"\n", "name = \"value\""},
                                                     {"data = \"C:\\data\"\n", "single quotes"},
                                                     {"name = [\"a\"]\n", "must be a string"},
                                                     {"join = [7400]\n", "list of strings"},
                                                     {"[node]\nname = \"n1\"\n", "no [sections]"},
                                                     {"log-file = \"a\"\nlog_file = \"b\"\n", "also at"},
                                                     {"# caf\xe9\nname = \"n1\"\n", "as UTF-8"},
                                                     {std::string("\xff\xfen\0", 4), "as UTF-8"},
                                                     {std::string((1 << 20) + 1, '#'), "at most 1 MiB"}};
  for (const auto& [text, cause] : causes) {
    const std::string message = settings_from_file(file(text)).status().message();
    EXPECT_NE(message.find(cause), std::string::npos) << cause << ": " << message;
  }
  EXPECT_NE(settings_from_file(directory_.string()).status().message().find("directory"), std::string::npos);
}

TEST_F(SettingsTest, TheEnvironmentIsReadByTheFlagsNames) {
  ::setenv("RINGKV_DISK_RESERVE", "1MiB", 1);
  const GivenSettings given = settings_from_environment();
  ::unsetenv("RINGKV_DISK_RESERVE");

  ASSERT_TRUE(given.contains("disk-reserve"));
  EXPECT_EQ(given.at("disk-reserve").place, "RINGKV_DISK_RESERVE");
}

TEST_F(SettingsTest, DevIsASingleNodeAndGivesWayToWhatIsGiven) {
  GivenSettings given = flag("dev", "true");
  const auto alone = settings_of(given);
  ASSERT_TRUE(alone.ok());
  EXPECT_EQ(alone->options.replicas, 1U);
  EXPECT_TRUE(alone->options.bootstrap);
  EXPECT_EQ(alone->options.data_directory, "./ringkv-data");
  EXPECT_EQ(alone->options.client_address, "127.0.0.1:7401");
  EXPECT_EQ(alone->options.peer_address, "");

  given["data"] = {"elsewhere", "--data"};
  given["peer"] = {"127.0.0.1:7", "--peer"};
  EXPECT_EQ(settings_of(given)->options.data_directory, "elsewhere");
  EXPECT_EQ(settings_of(given)->options.peer_address, "127.0.0.1:7");
  EXPECT_EQ(settings_of({})->options.peer_address, "127.0.0.1:7400");
}

TEST_F(SettingsTest, OnlyDevWithoutAClientAddressOpensHttpUnasked) {
  const auto dev_with = [](GivenSettings given) {
    given["dev"] = {"true", "--dev"};
    return *settings_of(given);
  };
  EXPECT_EQ(settings_of({})->options.http_address, "");
  EXPECT_EQ(dev_with({}).options.http_address, "127.0.0.1:7403");
  EXPECT_TRUE(dev_with({}).http_is_optional);
  EXPECT_EQ(dev_with(flag("client", "127.0.0.1:0")).options.http_address, "");
  EXPECT_EQ(dev_with(flag("http", "")).options.http_address, "");
  EXPECT_FALSE(dev_with(flag("http", "127.0.0.1:7403")).http_is_optional);
}

TEST_F(SettingsTest, OnlyDevWithoutAClientAddressOpensTheRedisPortUnasked) {
  const auto dev_with = [](GivenSettings given) {
    given["dev"] = {"true", "--dev"};
    return *settings_of(given);
  };
  EXPECT_EQ(settings_of({})->options.resp_address, "");
  EXPECT_EQ(dev_with({}).options.resp_address, "127.0.0.1:7402");
  EXPECT_TRUE(dev_with({}).resp_is_optional);
  EXPECT_FALSE(dev_with({}).options.resp_cross_key);
  EXPECT_EQ(dev_with(flag("client", "127.0.0.1:0")).options.resp_address, "");
  EXPECT_EQ(dev_with(flag("resp", "")).options.resp_address, "");
  EXPECT_FALSE(dev_with(flag("resp", "127.0.0.1:7402")).resp_is_optional);
}

TEST_F(SettingsTest, WithoutDataAStartNamesTheWaysToGetSome) {
  Settings settings;
  settings.options.data_directory = (directory_ / "data").string();

  const Status status = check_start(settings);
  EXPECT_EQ(status.code(), StatusCode::kInvalidArgument);
  for (const char* way : {"--bootstrap", "--join", "--dev"})
    EXPECT_NE(status.message().find(way), std::string::npos) << status.message();

  settings.options.bootstrap = true;
  EXPECT_TRUE(check_start(settings).ok());
}

TEST_F(SettingsTest, AJoinerFoundsNothingAndCanBeReached) {
  Settings settings;
  settings.options.data_directory = (directory_ / "data").string();
  settings.options.join = {"127.0.0.1:7400"};
  EXPECT_NE(check_start(settings).message().find("--peer"), std::string::npos);

  settings.options.peer_address = "127.0.0.1:0";
  EXPECT_TRUE(check_start(settings).ok()) << check_start(settings).message();

  settings.options.bootstrap = true;
  EXPECT_NE(check_start(settings).message().find("--join"), std::string::npos);
  settings.dev = true;
  EXPECT_NE(check_start(settings).message().find("--dev"), std::string::npos);
}

class DoorSettingsTest : public SettingsTest {
 protected:
  struct Door {
    const char* advertise_flag;
    std::string Options::* address;
    std::string Options::* advertised;
  };
  static constexpr std::array<Door, 2> kDoors = {
      {{"--advertise-peer", &Options::peer_address, &Options::advertised_peer_address},
       {"--advertise-client", &Options::client_address, &Options::advertised_client_address}}};

  Settings bootstrapping() const {
    Settings settings;
    settings.options.bootstrap = true;
    settings.options.data_directory = directory_.string();
    return settings;
  }
};

TEST_F(DoorSettingsTest, OthersMustBeAbleToConnectToAnAdvertisedAddress) {
  for (const Door& door : kDoors) {
    Settings settings = bootstrapping();
    settings.options.*door.address = "0.0.0.0:7401";
    for (const char* nowhere : {"0.0.0.0:7401", "[::]:7401", "10.0.0.1:0", "10.0.0.1"}) {
      settings.options.*door.advertised = nowhere;
      EXPECT_NE(check_start(settings).message().find(door.advertise_flag), std::string::npos) << nowhere;
    }
    settings.options.*door.advertised = "n1.example.org:7401";
    EXPECT_TRUE(check_start(settings).ok()) << check_start(settings).message();
  }
}

}  // namespace
}  // namespace ringkv::tools
