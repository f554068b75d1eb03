// Which owners count for a local request, and which sites may serve one.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/requests/update_codec.h"
#include "tests/simulation/sites/scripted_sites.h"

namespace ringkv::simulation {
namespace {

TEST(LocalPuts, DoNotCountTheOwnersOfAnotherSite) {
  ScriptedSites ring("123|456", "123|456");

  ring.try_to_put("4123");
  EXPECT_EQ(ring.get("56"), Status());

  EXPECT_EQ(ring.violation(), "");
}

TEST(LocalPuts, StillGoToAllSites) {
  ScriptedSites ring("123|456", "123|456");

  EXPECT_EQ(ring.put("456123"), Status());

  for (const char owner : ring.all()) EXPECT_TRUE(ring.holds_record(owner)) << owner;
}

// The new owners have pulled before the write, and only the agreement on the switch is late.
TEST(LocalPuts, NeedAQuorumOfTheSitesNextOwnersToo) {
  ScriptedSites ring("123|45678", "123|456");
  ring.begin_move("123|678");
  ring.take_over("78");

  ring.try_to_put("45123");
  ring.allow_switch();
  ring.await_end_of_move();
  EXPECT_EQ(ring.get("78"), Status());

  EXPECT_EQ(ring.violation(), "");
}

TEST(LocalPuts, CountOnlyTheFallbackNodesOfTheirSite) {
  const auto keep_hints = [](SimulatedNode::Settings& settings) { settings.hint_budget_bytes = 1 << 20; };
  ScriptedSites ring(
      {.members = "1237|4568", .owners = "123+7|456+8", .bucket = local_bucket(), .adjust = keep_hints});
  ring.isolate("56");
  EXPECT_EQ(ring.put("48"), Status());

  ring.isolate("568");

  EXPECT_EQ(ring.put("41237").code(), StatusCode::kUnavailable);
}

// The bucket is global, so each of these writes must pass its own scope on to its read.
TEST(LocalPuts, ReadInTheirOwnScope) {
  ScriptedSites ring("123|456", "123|456", global_bucket());
  ring.isolate("456");
  ClientPut put = ring.next_put(Scope::kLocal);
  put.operation = {7, 1};
  const ClientReply first_try = ring.ask_within("456", put);
  EXPECT_EQ(first_try.status, Status());

  put.first_tried = first_try.boot;
  EXPECT_EQ(ring.ask_within("546", put).status, Status());
  ClientPut update = ring.next_put(Scope::kLocal);
  update.change = EncodedUpdate{encode_update({ringkv::Operation::increment()}, false)};
  EXPECT_EQ(ring.ask_within("456", update).status, Status());
  ClientPut removal = ring.next_put(Scope::kLocal);
  removal.change = Delete();
  EXPECT_EQ(ring.ask_within("456", removal).status, Status());
}

// n3 has lost its disk, so it can't know which versions the delete must replace.
TEST(LocalPuts, AreNotBlindAtASitesOnlyOwnerWhileItCatchesUp) {
  ScriptedSites ring("1|2|3", "1|2|3");
  EXPECT_EQ(ring.put("312"), Status());
  ring.replace_disk('3');
  const ClientPut removal{.bucket = ring.bucket(), .key = ScriptedSites::kKey, .change = Delete()};
  ClientPut update = removal;
  update.change = EncodedUpdate{encode_update({ringkv::Operation::increment()}, false)};

  EXPECT_EQ(ring.ask_within("312", removal).status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(ring.ask_within("312", update).status.code(), StatusCode::kUnavailable);
  ring.catch_up('3', "12");
  EXPECT_EQ(ring.ask_within("312", update).status, Status());
  EXPECT_EQ(std::get<GetResult>(ring.ask_within("3", ring.get_of_key()).body).values.at(0), "2");
  EXPECT_EQ(ring.ask_within("312", removal).status, Status());
  EXPECT_FALSE(std::get<GetResult>(ring.ask_within("1", ring.get_of_key()).body).found());
}

// The put has failed, and only n4 and the other site have its value. The first get can't repair n5, and the
// second hears no other owner of its site.
TEST(LocalGets, AreNotConfirmedByCopiesInAnotherSite) {
  ScriptedSites ring("123|456", "123|456");
  EXPECT_EQ(ring.put("4123").code(), StatusCode::kUnknownOutcome);

  const auto repairs_n5 = [](const Letter& letter) {
    return letter.type == FrameType::kReplicaPut && letter.to == '5';
  };
  EXPECT_EQ(ring.get("45123", repairs_n5), Status());
  ring.try_to_get("4123");
  EXPECT_EQ(ring.get("56"), Status());

  EXPECT_EQ(ring.violation(), "");
}

// n5 and n6 have missed a global write. The global get arrives behind many local gets of the hot key.
TEST(LocalGets, ShareNoReadWithGlobalOnes) {
  constexpr size_t kLocalGets = 500;
  ScriptedSites ring("123|456", "123|456");
  EXPECT_EQ(ring.put("1234", Scope::kGlobal), Status());
  ring.isolate("4");
  ring.mail.open({.rounds = ring.all()});

  for (size_t i = 0; i < kLocalGets; ++i) ring.at('5').ask(ring.get_of_key(), "gets locally");
  const ClientReply reply = ring.ask_at('5', ring.get_of_key(Scope::kGlobal));
  EXPECT_EQ(reply.status, Status());
  ring.note_get("the global get", reply);
  ring.pass(ScriptedSites::kStep);

  EXPECT_GT(ring.at('5').figures().at("get.coalesced"), 0);
  EXPECT_EQ(ring.violation(), "");
}

// The other site has taken over before the write, so the write would leave with its site.
TEST(ChangingSites, TakeNoLocalWriteWhileTheyLeave) {
  ScriptedSites ring("123|456", "123|456");
  ring.begin_leave("456");
  ring.take_over("123");

  ring.try_to_put("456");
  ring.allow_switch();
  ring.await_end_of_move();
  EXPECT_EQ(ring.get("123"), Status());

  EXPECT_EQ(ring.violation(), "");
}

// Only n4 has the write when the other site takes over from n5 and n6. They get it afterwards.
TEST(ChangingSites, DoNotAcknowledgeALocalWriteThatBeganBeforeTheyLeave) {
  ScriptedSites ring("123|456", "123|456");
  const auto status = std::make_shared<std::optional<Status>>();
  ring.at('4').submit(
      ring.next_put(), "puts", [status](const ClientReply& reply) { *status = reply.status; },
      std::chrono::minutes(1));
  ring.begin_leave("456");
  ring.isolate("4");
  ring.take_over("123");
  ring.reconnect();

  ring.mail.open({.rounds = "456"});
  ring.await("the end of the put", [&status] { return status->has_value(); });

  EXPECT_EQ(status->value_or(Status()).code(), StatusCode::kUnknownOutcome);
}

TEST(ChangingSites, ServeLocalRequestsOnlyOnceTheyHaveJoined) {
  ScriptedSites ring({.members = "123", .owners = "123", .bucket = local_bucket(), .waiting = "456"});
  EXPECT_EQ(ring.put("12"), Status());
  ring.begin_join();

  EXPECT_EQ(ring.get("456123").code(), StatusCode::kUnavailable);
  EXPECT_EQ(ring.put("456123").code(), StatusCode::kUnavailable);
  EXPECT_EQ(ring.get("23"), Status());
  ring.finish_move();
  EXPECT_EQ(ring.get("45"), Status());
  EXPECT_EQ(ring.put("45"), Status());

  EXPECT_EQ(ring.violation(), "");
}

TEST(RenamedSites, KeepTheNumberThatTheirClientsUse) {
  ScriptedSites ring("123|456", "123|456");
  ring.mail.open({.rounds = ring.all()});
  const auto site_for = [&ring](const ClientRouting& asked) {
    const ClientReply reply = ring.ask_at('1', asked);
    return reply.status.ok() ? get_body<RoutingTable>(reply.body).site : kNoSite;
  };
  const SiteNumber number = site_for({.site_name = "site2"});
  ASSERT_NE(number, kNoSite);
  SimulatedClient client(ring.world(), ring.network(),
                         {.name = "client", .nodes = ring.at('1').client_addresses(), .site = "site2"});
  EXPECT_EQ(ring.ask(client, ring.next_put()).status, Status());

  // The other site takes the old name.
  EXPECT_EQ(ring.ask_at('1', ClientRenameSite{"site2", "us"}).status, Status());
  EXPECT_EQ(ring.ask_at('1', ClientRenameSite{"default", "site2"}).status, Status());
  ring.pass(std::chrono::seconds(5));

  EXPECT_EQ(site_for({.site = number, .site_name = "site2"}), number);
  EXPECT_EQ(site_for({.site_name = "us"}), number);
  ClientPut put = ring.next_put();
  put.scope.site = number;
  EXPECT_EQ(ring.ask_at('4', put).status, Status());
  EXPECT_EQ(ring.ask_at('1', put).status.reason(), StatusReason::kOtherSite);
  ring.mail.open({.rounds = "456"});
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(ring.ask(client, ring.next_put()).status, Status());
    ring.pass(std::chrono::seconds(5));
  }
}

}  // namespace
}  // namespace ringkv::simulation
