#include "wire/status_reason.h"

#include <gtest/gtest.h>

#include "base/text.h"
#include "ringkv/update.h"

namespace ringkv {
namespace {

StatusReason reason_from_old_node(const Status& sent) { return with_reason_from_message(sent).reason(); }

TEST(StatusReason, TheMessagesOfReleasedNodesAreRecognized) {
  const std::pair<Status, StatusReason> messages[] = {
      {invalid_argument("key 'k': operation 2: the key holds a value of another type; nothing was written"),
       StatusReason::kWrongType},
      {invalid_argument("there is no bucket 'b'; `kvctl bucket create` creates one"),
       StatusReason::kNoSuchBucket},
      {invalid_argument("a request with values that isn't a put"), StatusReason::kUpdatesUnsupported},
      {unavailable("the cluster uses TLS, and the node that greets as n2"), StatusReason::kMemberNotProved},
      {forbidden("the cluster uses TLS, and the node that greets as n2"), StatusReason::kMemberNotProved},
      {forbidden("the join token 00000000000000ab has expired"), StatusReason::kJoinToken},
      {forbidden("this cluster uses TLS, so n4 needs a join token"), StatusReason::kJoinToken}};
  for (const auto& [sent, reason] : messages) {
    EXPECT_EQ(reason_from_old_node(sent), reason) << sent.message();
    EXPECT_EQ(with_reason_from_message(sent), sent);
  }
}

TEST(StatusReason, AKeyCannotImitateAReason) {
  for (const char* key : {"the key holds a value of another type; nothing was written", "there is no bucket ",
                          "the cluster uses TLS", "the join token "}) {
    const std::string message = cat("key '", key, "': it is refused");
    EXPECT_EQ(reason_from_old_node(invalid_argument(message)), StatusReason::kNone) << key;
    EXPECT_EQ(reason_from_old_node(forbidden(message)), StatusReason::kNone) << key;
  }
}

// A node of release 0.2.0 answers 409 over HTTP only if our message ends with these words.
TEST(StatusReason, TheWordsForAWrongTypeStay) {
  EXPECT_EQ(message_of(OperationFault::kWrongType), "the key holds a value of another type");
}

}  // namespace
}  // namespace ringkv
