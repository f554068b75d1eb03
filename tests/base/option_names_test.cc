#include "base/option_names.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(OptionSpelling, FollowsTheCallersLanguage) {
  constexpr std::string_view kMessage = "--tls-san needs --tls (or --queue-delay): see --http-host.";

  EXPECT_EQ(with_option_names(kMessage, OptionNames::kFlags), kMessage);
  EXPECT_EQ(
      with_option_names(kMessage, OptionNames::kCpp),
      "Options::tls_san needs Options::tls (or Options::overload.queue_delay): see Options::http_hosts.");
  EXPECT_EQ(
      with_option_names(kMessage, OptionNames::kC),
      "ringkv_options_add_tls_san needs ringkv_options_set_tls (or ringkv_options_set_queue_delay): see "
      "ringkv_options_add_http_host.");
}

TEST(OptionSpelling, LeavesCommandsAndUsersTextAlone) {
  for (const char* message :
       {"run `kvctl plan replicas 3 --site b`", "start kvnode --join a", "key 'a --tls b'",
        "key \"a --tls b\"", "/data/--tls", "--unknown", "an open `quote --tls", "--"})
    EXPECT_EQ(with_option_names(message, OptionNames::kCpp), message);
}

TEST(OptionSpelling, TakesNoApostropheForAQuote) {
  EXPECT_EQ(with_option_names("can't use --peer", OptionNames::kCpp), "can't use Options::peer_address");
}

TEST(OptionSpelling, NamesTheKeywordsAndCallsOfPython) {
  EXPECT_EQ(with_python_names("set ringkv_options_set_slow_after (ringkv_options_add_http_host), or "
                              "ringkv_options_set_insecure_network, or ringkv_backup_options_set_full"),
            "set `slow_after` (`http_hosts`), or insecure_network=True, or full=True");
  EXPECT_EQ(with_python_names("run `kvctl bucket set carts --max-size SIZE` or `kvctl plan show`"),
            R"(run `change_bucket("carts", max_bytes=SIZE)` or `kvctl plan show`)");
  const std::string users_text = "key 'a `kvctl put` ringkv_options_set_tls'";
  EXPECT_EQ(with_python_names(users_text), users_text);
}

}  // namespace
}  // namespace ringkv
