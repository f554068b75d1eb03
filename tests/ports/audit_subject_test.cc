#include "ports/audit_subject.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/whole_key_codec.h"
#include "base/text.h"

namespace ringkv {
namespace {

std::string audited_as(ClientRequest::Body body) {
  const AuditSubject subject = audit_subject({std::move(body), kRequestTimeoutDefault}, /*with_keys=*/false);
  return cat(subject.action, " | ", subject.target, " | ", subject.detail);
}

TEST(AuditSubject, ARenameHasBothNamesOfTheSite) {
  EXPECT_EQ(audited_as(ClientRenameSite{"default", "eu"}), "site-rename | default | new name eu");
}

TEST(AuditSubject, AChangeOfABucketHasItsScope) {
  EXPECT_EQ(audited_as(ClientCreateBucket{{.name = "b", .scope = Scope::kLocal}}),
            "bucket-create | b | conflict siblings, r 0, w 0, ttl_ms 0, scope local");
  EXPECT_EQ(audited_as(ClientChangeBucket{"b", {.w = 2, .scope = Scope::kGlobal}}),
            "bucket-set | b | w 2, scope global");
}

TEST(AuditSubject, ABulkImportHasTheNumberOfItsKeysAndNoneOfThem) {
  const std::string key = encode_run_key({.key = "k", .siblings = {{"v"}}});
  const ClientPut run{
      .bucket = "b", .key = "k", .change = EncodedRun{encode_run(std::vector<std::string_view>(3, key))}};
  const AuditSubject subject = audit_subject({run, kRequestTimeoutDefault}, /*with_keys=*/true);
  EXPECT_EQ(cat(subject.action, " | ", subject.target, " | ", subject.detail), "bulk-import | b | keys 3");
}

TEST(AuditSubject, APlanHasItsHostsAndSites) {
  EXPECT_EQ(audited_as(ClientPlan{{PlanHost{"n1", "big"}, PlanReplicas{2, "us"}}}),
            "plan | host n1 big, replicas 2 --site us | ");
}

}  // namespace
}  // namespace ringkv
