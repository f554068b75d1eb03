#include "util/gzip.h"

#include <gtest/gtest.h>

#include <random>

namespace ringkv {
namespace {

std::string gzip_member_of(std::string_view bytes) {
  std::string member;
  const auto append = [&member](std::string_view made) {
    member += made;
    return Status();
  };
  GzipCompressor compressor(GzipCompressor::Level::kFastest);
  EXPECT_TRUE(compressor.write(bytes, append).ok());
  EXPECT_TRUE(compressor.finish(append).ok());
  return member;
}

// Returns the contents of each complete member.
Result<std::vector<std::string>> gzip_members_in(std::string_view input) {
  GzipDecompressor decompressor;
  std::vector<std::string> members;
  std::string contents;
  std::string space(1000, '\0');
  while (!input.empty()) {
    const auto progress = decompressor.decompress(input, space);
    if (!progress.ok()) return progress.status();
    input.remove_prefix(progress->input_bytes);
    contents.append(space, 0, progress->output_bytes);
    if (progress->member_ended) members.push_back(std::exchange(contents, ""));
  }
  return members;
}

TEST(Gzip, MembersComeBackOneAfterAnother) {
  std::minstd_rand random(1);
  std::string noise(200'000, '\0');  // It is larger than the compressor's buffer, and does not shrink.
  for (char& byte : noise) byte = static_cast<char>(random() >> 8);

  EXPECT_EQ(*gzip_members_in(gzip_member_of(noise) + gzip_member_of("") + gzip_member_of("end")),
            (std::vector<std::string>{noise, "", "end"}));
}

TEST(Gzip, AWrongChecksumIsCorruption) {
  std::string member = gzip_member_of("some text");
  member[member.size() - 5] ^= 1;

  EXPECT_EQ(gzip_members_in(member).status(), corruption("incorrect data check"));
}

TEST(Gzip, AFailureOfTheOutputIsReturned) {
  GzipCompressor compressor(GzipCompressor::Level::kDefault);

  EXPECT_EQ(compressor.finish([](std::string_view) { return out_of_space("full"); }), out_of_space("full"));
}

}  // namespace
}  // namespace ringkv
