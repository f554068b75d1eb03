#include "tools/kvctl/redis/options.h"

#include <cerrno>
#include <cstring>
#include <fstream>

#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/redis/fields.h"

namespace ringkv::tools {

bool looks_like_redis_url(std::string_view text) {
  const size_t end = text.find(":/");
  if (end == std::string_view::npos || text.find('/') < end) return false;
  const std::string scheme = lower_case(text.substr(0, end));
  return scheme.contains("redis") || scheme.contains("valkey");
}

Result<RedisUrl> parse_redis_url(std::string_view text) {
  constexpr uint16_t kRedisPort = 6379;
  const Status malformed =
      invalid_argument("it must have the form redis://[USER@]HOST[:PORT][/DB], with rediss:// for TLS");
  text = without_blanks(text);
  const std::string scheme = lower_case(take_field(text, "://"));
  RedisUrl url;
  url.tls = scheme == "rediss" || scheme == "valkeys";
  if (!url.tls && scheme != "redis" && scheme != "valkey") return malformed;
  if (const size_t at = text.rfind('@'); at != std::string_view::npos) {
    if (text.find(':') < at) {
      return invalid_argument(
          "it contains a password, which other users of this machine could see; use --source-password-file "
          "or REDISCLI_AUTH");
    }
    for (const char c : text.substr(0, at)) url.user += c == '%' ? "\\x" : std::string(1, c);
    url.user = unescaped(url.user);
  }
  if (text.find_first_of("?#,=") != std::string_view::npos) return malformed;
  text.remove_prefix(text.rfind('@') + 1);
  const Result<std::string> completed = complete_address(take_field(text, "/"), kRedisPort);
  const Result<HostPort> address = parse_address(completed.ok() ? *completed : "");
  const int64_t database = text.empty() ? 0 : whole_number(text).value_or(-1);
  if (!address.ok() || database < 0) return malformed;
  url.address = *address;
  url.database = static_cast<uint64_t>(database);
  return url;
}

// An error doesn't name the file, because the password itself may have been typed in its place.
Result<std::string> read_redis_password(const std::string& file) {
  constexpr size_t kFileBytesMax = 16384;
  std::string text(kFileBytesMax, '\0');
  std::ifstream in(file, std::ios::binary);
  in.read(text.data(), kFileBytesMax);
  if (!in.is_open() || in.bad())
    return invalid_argument(std::string("the file can't be read: ") + std::strerror(errno));
  text.resize(static_cast<size_t>(in.gcount()));
  if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
  text.erase(text.find_last_not_of("\r\n") + 1);
  if (!in.eof() || text.empty() || text.find_first_of(std::string_view("\n\0", 2)) != std::string::npos)
    return invalid_argument("the file must contain only the password, as one line of UTF-8");
  return text;
}

}  // namespace ringkv::tools
