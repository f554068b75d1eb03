#include "replication/cuts/cut_keeper.h"

#include <gtest/gtest.h>

#include "tests/replication/support/ring_samples.h"

namespace ringkv {
namespace {

using namespace std::chrono_literals;

constexpr NodeId kA{1}, kB{11}, kC{12};

RingDescription ring_that_reads_all_three() {
  RingDescription ring = ring_of({"n3", "n4"});
  ring.buckets.front().read_quorum = 3;
  return ring;
}

class CutKeeperTest : public testing::Test {
 protected:
  using PinsNamed = std::map<NodeId, uint64_t>;

  CutKeeperTest() {
    keeper_.on({.deadline = Time(5s)}, CutKeeper::Take{{kA, kB, kC}}, outbox_);
    cut_ = std::get<PinRequest>(outbox_.envelopes().front().message).cut;
  }
  void pass(Duration time) {
    moment_ = {moment_.now + time, moment_.wall_now + static_cast<WallMicros>(time.count())};
    keeper_.tick(moment_, outbox_);
  }
  void hold(std::initializer_list<NodeId> members) {
    for (const NodeId member : members)
      keeper_.on(member, {cut_, PinStep::kHold, member.value}, moment_, outbox_);
  }
  PinReply confirmation() const {
    PinReply reply{.cut = cut_, .step = PinStep::kRelease, .ring_digest = ring_.digest()};
    for (Partition partition = 0; partition < ring_.partitions(); ++partition)
      reply.digests[partition] = {1, 2};
    return reply;
  }
  void confirm(std::initializer_list<NodeId> members, const PinReply& reply) {
    for (const NodeId member : members) keeper_.on(member, reply, moment_, outbox_);
  }
  PinsNamed sent(PinStep step) {
    PinsNamed pins;
    for (const auto& envelope : outbox_.envelopes()) {
      const auto* request = std::get_if<PinRequest>(&envelope.message);
      if (request != nullptr && request->step == step) pins[envelope.to] = request->pin;
    }
    return pins;
  }
  ClientReply answer() { return std::get<ClientAnswer>(outbox_.envelopes().back().message).reply; }

  const Ring ring_{ring_that_reads_all_three()};
  Coordinator coordinator_{{.self = kA, .boot = {7}}, ring_};
  CutKeeper keeper_{coordinator_};
  MessageOutbox outbox_;
  Moment moment_{};
  uint64_t cut_ = 0;
};

TEST_F(CutKeeperTest, ReportsTheTimeOfItsReleaseWithAllHintsAndTheAgreedDigests) {
  hold({kA, kB});
  pass(30ms);
  EXPECT_TRUE(sent(PinStep::kRelease).empty());
  hold({kC});
  pass(40ms);
  PinReply reply = confirmation();
  reply.hints[kC] = 2;
  confirm({kA, kB}, reply);
  confirm({kC}, confirmation());

  const Survey survey = get_body<CutReport>(answer().body).survey;
  EXPECT_EQ(survey.now_ms, 30U);
  EXPECT_EQ(survey.members.at(2).hints_for, 4U);
}

// Clients learn of these hints only by adding up those of all members.
TEST_F(CutKeeperTest, AMemberThatIsUpCarriesTheHintsForFormerMembers) {
  const NodeId former{99};
  hold({kB, kC});
  pass(200ms);
  PinReply reply = confirmation();
  reply.hints[former] = 2;
  confirm({kB, kC}, reply);

  const Survey survey = get_body<CutReport>(answer().body).survey;
  EXPECT_EQ(survey.members.at(0).hints_for, 0U);
  EXPECT_EQ(survey.members.at(1).hints_for, 4U);
}

TEST_F(CutKeeperTest, LeavesOutAMemberThatAnswersAfterTheMoment) {
  hold({kA, kB});
  pass(200ms);
  EXPECT_EQ(sent(PinStep::kRelease), (PinsNamed{{kA, 1}, {kB, 11}, {kC, 0}}));
  hold({kC});
  confirm({kC, kA, kB}, confirmation());

  const CutReport report = get_body<CutReport>(answer().body);
  EXPECT_EQ(report.late_members, 1U);
  EXPECT_FALSE(report.survey.members.at(2).up);
}

TEST_F(CutKeeperTest, AMemberWithAFullDiskIsNotLateAndNoExportNeedsIt) {
  coordinator_.set_view({.unfit = {kC}}, moment_, outbox_);
  hold({kA, kB});
  keeper_.on(kC, {.cut = cut_, .status = unavailable("has a full disk")}, moment_, outbox_);
  confirm({kA, kB}, confirmation());
  EXPECT_EQ(get_body<CutReport>(answer().body).late_members, 0U);
  outbox_.clear();

  keeper_.on({.deadline = Time(5s)}, ClientScan{.exported = ExportRange{.cut = cut_}}, outbox_);

  ASSERT_EQ(outbox_.envelopes().size(), 2U);
  for (const auto& envelope : outbox_.envelopes())
    EXPECT_EQ(std::get<ReplicaScan>(envelope.message).cut, cut_);
}

TEST_F(CutKeeperTest, GoesOnWithoutAMemberThatNeverConfirms) {
  hold({kA, kB, kC});
  confirm({kA, kB}, confirmation());
  pass(2500ms);
  EXPECT_EQ(answer().status, Status());
  EXPECT_EQ(sent(PinStep::kDrop), (PinsNamed{{kC, 0}}));
}

TEST_F(CutKeeperTest, DropsAllPinsIfAPartitionHasNoCompleteMajority) {
  hold({kA, kB, kC});
  confirm({kA}, confirmation());
  PinReply incomplete = confirmation();
  incomplete.digests.erase(5);
  confirm({kB, kC}, incomplete);
  EXPECT_EQ(answer().status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(sent(PinStep::kDrop).size(), 3U);
}

TEST_F(CutKeeperTest, DropsAllPinsIfOneHasAnotherRing) {
  hold({kA, kB, kC});
  confirm({kA, kB}, confirmation());
  PinReply other = confirmation();
  other.ring_digest = "other";
  confirm({kC}, other);
  EXPECT_EQ(answer().status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(sent(PinStep::kDrop).size(), 3U);
}

}  // namespace
}  // namespace ringkv
