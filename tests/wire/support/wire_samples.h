// One of each message, with every field set.
#pragma once

#include <string>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/client_message.h"
#include "base/requests/security_requests.h"
#include "base/requests/update_codec.h"

namespace ringkv {

inline std::vector<ClientRequest> sample_requests() {
  const std::string binary("\0k\xFF\n", 4);
  ClientPut put{.bucket = "bucket",
                .key = binary,
                .change = PutValue{"value\0bytes"},
                .context = "context",
                .w = 2,
                .durability = Durability::kBuffered,
                .primary = true,
                .ttl_ms = 60'000,
                .read_first = true,
                .seen = binary,
                .operation = {0xDA39A3EE5E6B4B0D, 17},
                .first_tried = {0x4A1B},
                .token = 0x70CE};
  ClientPut blind;
  blind.key = "k";
  blind.operation = {1, 1};
  ClientPut remove = blind;
  remove.change = Delete();
  remove.context = "";
  ClientPut update = blind;
  update.change =
      EncodedUpdate{encode_update({Operation::increment(-7), Operation::hash_set(binary, "v")}, true)};
  const Duration timeout = std::chrono::seconds(5);
  return {
      {put, timeout},
      {blind, timeout},
      {remove, Duration(0)},
      {ClientGet{"bucket", binary, 3, true}, timeout},
      {ClientGet{"", "k", 0, false}, timeout},
      {ClientScan{"bucket", "prefix", "after", 100, true}, timeout},
      {ClientScan{"bucket", "", "", 0, false, ExportRange{1, ~0ULL, true}}, timeout},
      {ClientPut{.key = "k", .change = EncodedImport{"encoded"}}, timeout},
      {ClientPut{.key = "k", .change = EncodedRun{"encoded"}}, timeout},
      {ClientPut{.key = "k", .change = PutValue{"v"}, .if_revision = ~0ULL}, timeout},
      {ClientPut{.key = "k", .change = Delete(), .if_revision = 0}, timeout},
      {ClientSurvey{.node = "n1", .all_buckets = false}, timeout},
      {ClientCut{ClientCut::Action::kRenew, "n1", ~0ULL}, timeout},
      {ClientScan{.from = "1", .reverse = true, .index = {"i", {"", binary}}}, timeout},
      {ClientCreateBucket{{.name = "b", .indexes = {{"i", {"a", "n:number"}}}}}, timeout},
      {ClientChangeBucket{"b", {.indexes = {{"i", {"a"}}, {"old", {}}}}}, timeout},
      {ClientScan{.exported = ExportRange{.cut = ~0ULL, .keeper = "n1"}}, timeout},
      {ClientHotKeys{"n1", false, {"", "b"}}, timeout},
      {ClientSlowRequests{"n1", 0, false, {"", "b"}}, timeout},
      {ClientWatch{"bucket", binary, "cursor", 30'000}, timeout},
      {ClientWaitingScan{{.bucket = "b", .prefix = "g/", .from = binary, .reverse = true}, 1}, timeout},
      {ClientCancelWait{~0ULL}, timeout},
      {ClientLocalGet{"n1", "bucket", "k"}, timeout},
      {ClientExplain{"bucket", "k"}, timeout},
      {ClientStatus{}, timeout},
      {ClientStatus{.check_health = true}, timeout},
      {ClientRing{true}, timeout},
      {ClientStatistics{"n1", true}, timeout},
      {ClientBuckets{}, timeout},
      {ClientCreateBucket{{"b", "lww", 1, 2, 3}}, timeout},
      {ClientCreateBucket{{.name = "b", .separator = "\xFF"}}, timeout},
      {ClientScan{.bucket = "b", .prefix = "g/", .from = "g/1", .until = binary, .reverse = true}, timeout},
      {ClientScan{.bucket = "b", .exported = ExportRange{1, 1, false, binary}}, timeout},
      {ClientChangeBucket{"b", {1, 0, 7}}, timeout},
      {ClientChangeBucket{"b", {}}, timeout},
      {ClientChangeBucket{"b", {.scope = Scope::kGlobal, .max_bytes = 0}}, timeout},
      {ClientChangeBucket{"b", {.scope = Scope::kLocal, .max_bytes = 9}}, timeout},
      {ClientCreateBucket{{.name = "b", .conflict = "consistent"}}, timeout},
      {ClientCreateBucket{{.name = "b", .scope = Scope::kLocal}}, timeout},
      {ClientCreateBucket{{.name = "b", .separator = "/", .max_bytes = 9}}, timeout},
      {ClientSurvey{"n1", "b", true, 9, true, false, true}, timeout},
      {ClientSurvey{.missed_moment = true}, timeout},
      {ClientRouting{}, timeout},
      {ClientFault{ClientFault::Kind::kDelay, "n2", 150}, timeout},
      {ClientFault{ClientFault::Kind::kClock, "n2", 0, -864'000'000}, timeout},
      {ClientFault{}, timeout},
      {ClientHints{"n1"}, timeout},
      {ClientHints{}, timeout},
      {ClientLag{"n1"}, timeout},
      {ClientTransfers{"n1"}, timeout},
      {ClientThrottle{20'000'000}, timeout},
      {ClientThrottle{}, timeout},
      {ClientRepair{"n1", 0, false}, std::chrono::minutes(10)},
      {ClientRepair{"", std::nullopt, true}, timeout},
      {ClientPurge{"n1"}, timeout},
      {ClientCompact{"n1"}, timeout},
      {ClientHistory{"n1"}, timeout},
      {ClientDropBucket{"b"}, timeout},
      {ClientScrub{"n1"}, timeout},
      {ClientScrub{"n1", 7, true}, timeout},
      {ClientPauseTasks{true}, timeout},
      {ClientPauseTasks{false}, timeout},
      {ClientPartitionSizes{"n1"}, timeout},
      {ClientPlanShow{}, timeout},
      {ClientLeave{}, timeout},
      {ClientPlan{{PlanJoin{"n4"}, PlanLeave{"n3"}, PlanReplace{"n2", "n5", true}, PlanWeight{"n1", 0.5},
                   PlanRack{"n1", "b"}, PlanReplicas{5}, PlanMove{4095, "n1"}}},
       timeout},
      {ClientPlan{}, timeout},
      {ClientCommitPlan{9, ~0ULL}, timeout},
      {ClientCancelPlan{9}, timeout},
      {ClientRenameSite{"default", "eu"}, timeout},
      {ClientRouting{7, "us"}, timeout},
      {ClientPlan{{PlanReplicas{3, "us"}, PlanHost{"n1", "big"}}}, timeout},
      {ClientChangeBucket{"b", {.scope = Scope::kLocal}}, timeout},
      {ClientGet{.key = "k", .scope = {Scope::kLocal, 7}}, timeout},
      {ClientForceRing{{"n2", "n3"}, true}, timeout},
      {ClientSecurity{SecurityAction::kCreateToken, "shop", {"write:*", "monitor"}, 0, ~0ULL, true, "n2"},
       timeout},
      {update, timeout}};
}

inline SecurityReport sample_security_report() {
  const TokenInfo token{"shop", ~0ULL, {"write:*", "monitor"}, 1'700'000'000'000, 1'800'000'000'000};
  const MemberTls member{"n1", "slow", "f1", 1, 2, "ring.example", true, 3, 4, 0.0, 9};
  return {.caller = CallerInfo{"shop", {"read"}, 5, true, "required"},
          .new_token = NewToken{token, "rkt1.text", "ca", {"n1:7401", "n2:7401"}},
          .tokens = {token, {}},
          .join_tokens = {{6, 7, "rkj1.text"}},
          .revocation = Revocation{{"n3"}},
          .status = TlsStatus{"optional", "ring.example", true, {member, {}}, {"a warning"}},
          .member = member,
          .pem = "pem"};
}

inline std::vector<ClientReply> sample_replies() {
  using Kind = Acknowledgement::Kind;
  const VersionInfo value{"v1", "da39.4b0d:7", false, 1'700'000'000'000'000, 1'800'000'000'000, "put"};
  const VersionInfo cell{"6", "da39.4b0d:9", false, 1, std::nullopt, "put", "cell", {"base '5'", "share 1"}};
  const std::vector<ValueEntry> fields = {{"", "v"}, {std::string("f\0\xFF", 3), ""}};
  const VersionInfo tombstone{"", "da39.4b0d:8", true, 1'700'000'000'000'001, std::nullopt, "hint"};
  MemberInfo full{"n1", 7, "a", 1.5, "normal", "up", 0.25, "n1:7400", "n1:7401", 9,
                  1,    2, 3,   4,   0.5,      -2.5, 6,    12,        5};
  MemberInfo down{"n2", 8, "b", 1, "leaving", "down", 0, "", "", {}, {}, {}, {}, {}, {}};
  const std::vector<ClientReply::Body> bodies = {
      std::monostate(),
      PutReceipt{9, Context("c"), {{"n1", Kind::kSynced, ""}, {"n2", Kind::kHint, "n3"}}, "1.2@3"},
      GetResult{{"", std::string("a\0b", 3), "c"}, Context("seen"), 9, true},
      GetResult{},
      ExistsAnswer{true},
      WatchResult{true, {{"", "v"}, Context("seen"), 9}, "cursor"},
      WatchResult{},
      ScanPage{{{"a", {}}, {"b", {"1", ""}}, {"c", {"2"}, 1'800'000'000'000}}, "cursor"},
      LocalRecord{true, {value, tombstone}, Context("c")},
      Explanation{~0ULL,
                  4095,
                  9,
                  {{"n1", "a", true, {value}, "n3"},
                   {"n2", "b", false, {}, ""},
                   {"n3", "c", true, {tombstone}, "", false, {"n1's life 4a1b: 17", ""}}},
                  {"found", "not found"}},
      ClusterStatus{9, true, {full, down}, 2, ~0ULL},
      RingInfo{9,
               "digest",
               3,
               4,
               "balanced",
               {full, down},
               {"n1", "n2", "n1", "n2"},
               "begun",
               {"n4 joins"},
               {"n5"},
               ~0ULL},
      ForceReport{true, ~0ULL, 9, {"n1"}, {"n2", "n3"}, 4096, {0, 4095}, 17, "weight n1 2"},
      ForceReport{},
      Statistics{{"puts", 12}, {"put_p99_us", 1.5}},
      std::vector<BucketInfo>{{"", "siblings", 0, 0, 0}, {"b", "lww", 1, 2, 3}},
      RoutingTable{"description\xFF", {{NodeId{7}, "n1:7401"}, {NodeId{8}, ""}}},
      std::vector<HintInfo>{{"n3", "n1", 412, ~0ULL}, {"n4", "n1", 0, 0}},
      std::vector<HintInfo>{},
      std::vector<LagInfo>{{"n1", "n2", 1.5, 3, ~0ULL, "timed out\xFF"},
                           {"n3", "n2", std::nullopt, 0, 0, ""}},
      RepairReport{1, 2, 3, 4, true, {"n3 can't be reached", ""}, {0, 17, 65535}},
      RepairReport{},
      PurgeReport{1, 2, {"n3's life 4a1b"}},
      EncodedExport{"page"},
      EncodedExport{"page", ~0ULL},
      ScanPage{{{.key = "k", .revision = ~0ULL, .cursor = "at"}}, "after"},
      TransferReport{.indexes = {{"b", "i", true, 1, 3, 2, "why"}}},
      TransferReport{.cluster_is_idle = true},
      CutReport{~0ULL, "n1", {.now_ms = 9}, 1},
      Survey{~0ULL, 2, true, 3, 64, {{{"b", "lww", 1, 2, 3}, 7}}, {{"n1", true, 5}}, 9},
      HotKeyReport{12.5, 9, {{"\xFF", "b", true, ~0ULL, 5, 2, {"n1", "n2"}}}, {"n1", "n2"}},
      SlowReport{{{.id = 1, .key = "\xFF", .failed = true}}, {{"app", 1, 2}}, {{"", 3, 0}}, {"n1"}},
      CompactReport{~0ULL, 1},
      HistoryReport{{{}, {9, 1, 5, 3, {0, 8, 1}}}, 4999, ~0ULL, 1, {{7, true, "node", "\xff", 2}}},
      ScrubReport{1, 2, 3, {"key '\xFF'"}},
      std::vector<PartitionSize>{{0, 1, 2}, {65535, ~0ULL, ~0ULL}},
      PlanOutline{{9, "planned", {"join n4"}, {}, 0, 12, 7, {"partition 3"}, {"two voters"}, {"n4"}, {"n5"}},
                  {{"n1", "n4", "n2", {0, 4095}}, {"n1", "n4", "", {}}}},
      TransferReport{"n4", 1, 2, true, 3, "full", 4, 5, 6, 7, {{"n1", "n4", 8, 9, 10, ~0ULL, 1.5}}},
      sample_security_report(),
      SecurityReport{},
      GetResult{.values = {"{}"}, .type = ValueType::kHash, .entries = fields},
      ScanPage{{{"s", {"[]"}, 0, ValueType::kSet, {{"m"}}}, {"h", {}, 0, ValueType::kHash}}, ""},
      LocalRecord{true, {cell}, Context("c")}};
  std::vector<ClientReply> replies;
  for (const ClientReply::Body& body : bodies) replies.push_back({{}, body, 9, {0x4A1B}, ""});
  replies.push_back({{}, PutReceipt{}, 9, {0x4A1B}, "seen\xFE"});
  const UpdateOutcome outcome{
      {{OperationFault::kOverflow}, {.number = -1, .value = Value{ValueType::kHash, "", fields, 9}}},
      true,
      7};
  replies.push_back({{}, PutReceipt{}, 9, {0x4A1B}, "", encode_outcome(outcome)});
  replies.push_back({unknown_outcome("key '\xFF': it may have been written"), {}, 9, {0x4A1B}, ""});
  return replies;
}

}  // namespace ringkv
