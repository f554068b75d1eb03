// Holds, pins and exports on a lone node, which is its own keeper.
#include "node/data_plane/pins.h"

#include <gtest/gtest.h>

#include "base/requests/atomic_codec.h"
#include "base/requests/whole_key_codec.h"
#include "base/text.h"
#include "tests/node/support/node_fixture.h"
#include "tools/simulation/consistent/backups/pinned_state.h"

namespace ringkv {
namespace {

using namespace std::chrono_literals;

class PinsTest : public testing::Test, protected NodeFixture {
 protected:
  using Reply = std::shared_ptr<std::optional<ClientReply>>;

  PinsTest() { EXPECT_EQ(put("a", "1"), Status()); }

  const Pins& pins() const { return node->life()->pins(); }
  Reply send(ClientRequest::Body body) {
    auto reply = std::make_shared<std::optional<ClientReply>>();
    begin(std::move(body), reply);
    node->on_turn_end();
    return reply;
  }
  uint64_t take() { return get_body<CutReport>(ask(ClientCut()).body).id; }
  Status try_to_take() {
    const Reply reply = send(ClientCut());
    pass(10ms);
    return reply->value().status;
  }
  // Plays a keeper that the test can stop at any step.
  void tell(PinStep step, uint64_t pin = 0) {
    const_cast<Life*>(node->life())->on_peer_message(NodeId{1}, PinRequest{7, step, pin, 500ms});
    work();
  }
  ClientReply export_of(uint64_t cut, const std::string& bucket = "", bool values = true) {
    return ask(ClientScan{
        .bucket = bucket, .values = values, .exported = ExportRange{.last_token = ~0ULL, .cut = cut}});
  }
  // Returns "a=1 b=2 ", or the keys with their hashes.
  static std::string text_of(const ClientReply& reply, bool hashes = false) {
    if (!reply.status.ok()) return reply.status.to_string();
    const ExportPage page = *decode_export_page(std::get<EncodedExport>(reply.body).bytes);
    std::map<std::string, std::string> sorted;
    for (const ExportedKey& one : page.keys)
      sorted[one.whole.key] = hashes ? one.hash : one.whole.siblings.at(0).value;
    std::string text;
    for (const auto& [key, value] : sorted) text += cat(key, "=", value, " ");
    return text;
  }
};

TEST_F(PinsTest, AnExportShowsTheMomentWithTheBatchThatWasUnderWay) {
  send(ClientPut{.key = "b", .change = PutValue{"2"}, .ttl_ms = 1000});
  const Reply taken = send(ClientCut());
  send(ClientPut{.key = "a", .change = PutValue{"later"}});
  work();
  const uint64_t cut = get_body<CutReport>(taken->value().body).id;
  pass(5s);

  EXPECT_EQ(text_of(export_of(cut)), "a=1 b=2 ");
  EXPECT_EQ(std::get<EncodedExport>(export_of(cut).body).cut, cut);
  EXPECT_EQ(text_of(export_of(0)), "a=later ");
}

TEST_F(PinsTest, AnAtomicWriteIsWholeOrAbsentAfterEachOfItsCommits) {
  std::set<std::string> seen_with_intents;
  for (int turns = 0; turns < 10; ++turns) {
    const std::string bucket = cat("c", turns);
    send(ClientCreateBucket{{.name = bucket, .conflict = "consistent"}});
    work();
    ASSERT_EQ(ask(*atomic_put({AtomicEntry::put("x", "1"), AtomicEntry::put("y", "1")}, bucket)).status,
              Status());
    send(*atomic_put({AtomicEntry::remove("x"), AtomicEntry::put("y", "2"), AtomicEntry::put("z", "2")},
                     bucket));
    for (int i = 0; i < turns; ++i) turn();
    const uint64_t cut = take();

    const ClientReply page = export_of(cut, bucket);
    const bool is_applied = text_of(page) == "y=2 z=2 ";
    EXPECT_TRUE(is_applied || text_of(page) == "x=1 y=1 ") << text_of(page);
    EXPECT_EQ(text_of(export_of(cut, bucket, false), true), text_of(page, true));
    EXPECT_EQ(text_of(export_of(0, bucket), true) == text_of(page, true), is_applied);
    if (simulation::holds_intent(pins().opened(node->life()->ring_view().self(), cut)->engine))
      seen_with_intents.insert(text_of(page));
    send(ClientCut{ClientCut::Action::kDrop, "n1", cut});
    pass(1s);
  }
  EXPECT_EQ(seen_with_intents.size(), 2U);
}

TEST_F(PinsTest, AHoldDelaysEvenBufferedWritesUntilItLapses) {
  tell(PinStep::kHold);
  EXPECT_EQ(node->life()->tick_due_at(), Time::min());
  const Reply written =
      send(ClientPut{.key = "a", .change = PutValue{"2"}, .durability = Durability::kBuffered});
  pass(499ms);
  EXPECT_FALSE(written->has_value());
  EXPECT_EQ(get("a"), std::vector<std::string>{"1"});

  pass(1ms);

  EXPECT_TRUE(written->has_value());
  EXPECT_EQ(pins().size(), 0U);
}

TEST_F(PinsTest, AReleaseThatNamesNoPinOrAnotherDropsIt) {
  for (const uint64_t named : {0, 1}) {
    tell(PinStep::kHold);
    ASSERT_TRUE(pins().is_holding());
    tell(PinStep::kRelease, named);
    EXPECT_FALSE(pins().is_holding());
    EXPECT_EQ(pins().size(), 0U);
    pass(1s);
  }
}

TEST_F(PinsTest, APinLastsAMinuteAfterItsLastRenewal) {
  const ClientCut renewal{ClientCut::Action::kRenew, "n1", take()};
  pass(59s);
  ASSERT_EQ(ask(renewal).status, Status());
  pass(59s);
  EXPECT_EQ(text_of(export_of(renewal.id)), "a=1 ");

  pass(1s);

  EXPECT_EQ(pins().size(), 0U);
  EXPECT_EQ(ask(renewal).status.reason(), StatusReason::kCutLost);
}

TEST_F(PinsTest, RenewalsEndAfterADay) {
  const ClientCut renewal{ClientCut::Action::kRenew, "n1", take()};
  clock.time += 24h - 1s;
  ASSERT_EQ(ask(renewal).status, Status());
  pass(1s);
  EXPECT_EQ(pins().size() + node->life()->cuts().size(), 0U);
}

TEST_F(PinsTest, AllowsOneHoldASecondAndFourPins) {
  for (size_t i = 0; i < kPinsMax; ++i) {
    EXPECT_EQ(try_to_take(), Status());
    EXPECT_EQ(try_to_take().code(), StatusCode::kUnavailable);
    pass(1s);
  }
  tell(PinStep::kHold);
  EXPECT_EQ(pins().size(), kPinsMax);
}

TEST_F(PinsTest, ADroppedPinStaysUntilItsReadHasEnded) {
  const uint64_t cut = take();
  const Reply page =
      send(ClientScan{.values = true, .exported = ExportRange{.last_token = ~0ULL, .cut = cut}});
  send(ClientCut{ClientCut::Action::kDrop, "n1", cut});
  EXPECT_EQ(pins().size(), 1U);
  work();
  EXPECT_EQ(text_of(page->value()), "a=1 ");
  EXPECT_EQ(pins().size(), 0U);
}

TEST_F(PinsTest, APinDoesNotServeAPartitionWhoseRefillIsNotCommitted) {
  auto& wholeness = const_cast<Wholeness&>(node->life()->wholeness());
  wholeness.lose(0);
  wholeness.set_last_staged(UINT64_MAX);
  wholeness.make_whole(0);

  EXPECT_EQ(try_to_take().code(), StatusCode::kUnavailable);
}

TEST_F(PinsTest, AFullDiskDropsAndRefusesPins) {
  const uint64_t cut = take();
  disk.set_space({.free_bytes = 1});
  pass(1s);
  EXPECT_EQ(pins().size(), 0U);
  EXPECT_EQ(export_of(cut).status.reason(), StatusReason::kCutLost);
  EXPECT_TRUE(try_to_take().message().ends_with("n1: has a full disk"));
}

TEST_F(PinsTest, AStoreThatReopensLosesItsCuts) {
  const uint64_t cut = take();
  disk.fail(DiskCall::kSync, 1, DiskError::kInputOutput);
  send(ClientPut{.key = "b", .change = PutValue{"2"}});
  EXPECT_FALSE(export_of(cut).status.ok());
  pass(5s);
  ASSERT_TRUE(node->serving());
  EXPECT_EQ(export_of(cut).status.reason(), StatusReason::kCutLost);
}

TEST_F(PinsTest, AStopEndsAHoldAndWritesWhatHasWaited) {
  tell(PinStep::kHold);
  const Reply written = send(ClientPut{.key = "b", .change = PutValue{"2"}});
  std::optional<Status> stopped;
  node->stop(100ms, [&stopped](Status status) { stopped = std::move(status); });
  for (int ticks = 0; ticks < 20 && !stopped; ++ticks) pass(10ms);
  EXPECT_EQ(stopped, Status());
  EXPECT_EQ(written->value().status, Status());
}

}  // namespace
}  // namespace ringkv
