#include "base/requests/write_kinds.h"

#include <gtest/gtest.h>

#include <string>

#include "base/limits.h"
#include "base/requests/update_codec.h"

namespace ringkv {
namespace {

TEST(WriteKinds, AWriteKeepsItsKindWithoutItsPayload) {
  for (const WriteChange& change :
       {WriteChange(PutValue{"v"}), WriteChange(EncodedUpdate{"v"}), WriteChange(EncodedImport{"v"})}) {
    EXPECT_EQ(payload_of(change), "v");
    EXPECT_EQ(payload_of(without_payload(change)), "");
    EXPECT_EQ(traits_of(without_payload(change)).name, traits_of(change).name);
  }
  EXPECT_EQ(payload_of(Delete()), "");
}

TEST(WriteKinds, AnEncodedWriteMayBeLargerThanAValue) {
  const std::string beyond_a_value(kValueBytesMax + 1, 'v');

  EXPECT_EQ(check_payload("k", PutValue{beyond_a_value}).code(), StatusCode::kTooLarge);
  EXPECT_TRUE(check_payload("k", EncodedUpdate{beyond_a_value}).ok());
  EXPECT_EQ(check_payload("k", EncodedImport{std::string(kUpdateBytesMax + 1, 'v')}).code(),
            StatusCode::kTooLarge);
}

}  // namespace
}  // namespace ringkv
