#include "tools/kvctl/files/key_reader.h"

#include <gtest/gtest.h>

#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "ringkv/store.h"
#include "ringkv/text.h"

namespace ringkv::tools {
namespace {

using KeysRead = std::vector<std::string>;

// An error ends the list with its text.
KeysRead keys_in(const std::string& input, bool raw = false) {
  std::istringstream in(input);
  KeyReader reader(in, raw);
  KeysRead keys;
  while (true) {
    const Result<std::optional<std::string>> key = reader.next();
    if (!key.ok()) keys.push_back(key.status().to_string());
    const std::string read = key.ok() ? key->value_or("") : "";
    if (read.empty()) return keys;
    keys.push_back(read);
  }
}

TEST(KeyReader, UnescapesLinesAndSkipsEmptyOnes) {
  EXPECT_EQ(keys_in("caf\\xc3\\xa9\n\ncafé\r\na\\b\\x4\nlast\n"),
            (KeysRead{"café", "café", "a\\b\\x4", "last"}));
  EXPECT_EQ(keys_in(""), KeysRead());
}

TEST(KeyReader, TakesKeysThatEndWithAZeroByteAsTheyAre) {
  EXPECT_EQ(keys_in(std::string("a\nb") + '\0' + "\\x41\r" + '\0'), (KeysRead{"a\nb", "\\x41\r"}));
  EXPECT_EQ(keys_in(std::string("a\nb") + '\0', /*raw=*/true), KeysRead{"a\nb"});
}

TEST(KeyReader, ReadsTheLongestKeysInBothForms) {
  const std::string key(kKeyBytesMax, '\n');
  EXPECT_EQ(keys_in(key + '\0' + key + '\0'), (KeysRead{key, key}));
  EXPECT_EQ(keys_in(escaped(key) + '\n' + escaped(key) + '\n'), (KeysRead{key, key}));
}

TEST(KeyReader, ReadsBackEveryByteThatScanEscapes) {
  std::string key = "\\x41";
  for (int byte = 0; byte < 256; ++byte) key.push_back(static_cast<char>(byte));
  EXPECT_EQ(keys_in(escaped(key) + '\n'), KeysRead{key});
}

TEST(KeyReader, RefusesALastKeyThatMayBeCutOff) {
  EXPECT_EQ(keys_in("user:11\nuser:1"),
            (KeysRead{"user:11",
                      "INVALID_ARGUMENT: line 2 of the input: 'user:1' doesn't end with a newline, so it may "
                      "be cut off and is not deleted"}));
  EXPECT_EQ(keys_in("user:1", /*raw=*/true),
            KeysRead{"INVALID_ARGUMENT: key 1 of the input: 'user:1' doesn't end with a zero byte, so it may "
                     "be cut off and is not deleted"});
}

TEST(KeyReader, NamesALineThatIsTooLong) {
  EXPECT_EQ(keys_in("a\n" + std::string(size_t{1} << 20, 'x')),
            (KeysRead{"a", "TOO_LARGE: line 2 of the input: a key has at most 65535 bytes"}));
}

}  // namespace
}  // namespace ringkv::tools
