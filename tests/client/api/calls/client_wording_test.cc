#include "client/api/calls/client_wording.h"

#include <gtest/gtest.h>

#include <string>

namespace ringkv {
namespace {

// Returns the message up to the advice to repeat the write.
std::string cause_of_unknown_update(const std::string& why) {
  const ClientPut update{.key = "k", .change = EncodedUpdate{}};
  const std::string message = unknown_put({update}, why).message();
  return message.substr(0, message.find("; repeat it with operation id "));
}

TEST(UnknownPut, NamesTheKeyAndTheDoubtOnce) {
  EXPECT_EQ(cause_of_unknown_update("n1 didn't answer"),
            "key 'k': the update may have been applied: n1 didn't answer");

  const std::string of_node = "key 'k': the update may have been applied, but its results are lost";
  EXPECT_EQ(cause_of_unknown_update(of_node), of_node);
}

}  // namespace
}  // namespace ringkv
