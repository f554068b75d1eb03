#include "node/session.h"

#include <gtest/gtest.h>

#include "tests/node/support/node_fixture.h"

namespace ringkv {
namespace {

using std::chrono::seconds;
using Values = std::vector<std::string>;

class SessionTest : public testing::Test, private RequestService {
 protected:
  struct Call {
    ClientRequest request;
    Session::Done done;
  };

  void put(const std::string& key, const std::string& value, Duration timeout = seconds(5)) {
    client_.submit({ClientPut{.key = key, .change = PutValue{value}}, timeout},
                   [this, value](const ClientReply& reply) { codes_[value] = reply.status.code(); });
  }
  Values values_at_node() const {
    Values values;
    for (const Call& call : calls_)
      values.emplace_back(payload_of(std::get<ClientPut>(call.request.body).change));
    return values;
  }
  void answer_first() {
    const Call call = std::move(calls_.front());
    calls_.pop_front();
    call.done({.body = PutReceipt{}});
  }

  NodeFixture::StillClock clock_;
  std::deque<Call> calls_;
  bool refuses_ = false;
  std::map<std::string, StatusCode> codes_;  // by value
  Session client_{7, clock_, *this};

 private:
  void submit(const Caller& caller, ClientRequest request, Done done) override {
    EXPECT_EQ(caller.principal.name, this_process().principal.name);
    if (refuses_) return done({.status = unavailable("it is stopping")});
    calls_.push_back({std::move(request), std::move(done)});
  }
  void submit_numbered(const Caller&, ClientRequest, const Requester&) override { ADD_FAILURE(); }
};

TEST_F(SessionTest, WritesOfOneKeyGoOneAfterAnotherInTheTimeThatIsLeft) {
  put("k", "1");
  put("k", "2");
  put("other", "3");
  put("k", "4");
  EXPECT_EQ(values_at_node(), (Values{"1", "3"}));
  clock_.time += seconds(2);
  answer_first();
  EXPECT_EQ(values_at_node(), (Values{"3", "2"}));
  EXPECT_EQ(calls_.back().request.timeout, seconds(3));
}

TEST_F(SessionTest, OneThatWaitsIsGivenUpAtItsDeadlineAndNeverBegun) {
  put("k", "1");
  put("k", "2", seconds(1));
  put("k", "3");
  client_.on_tick(clock_.time += seconds(1));
  EXPECT_EQ(codes_, (decltype(codes_){{"2", StatusCode::kUnavailable}}));
  answer_first();
  EXPECT_EQ(values_at_node(), Values{"3"});
}

TEST_F(SessionTest, WhatWaitsIsBoundedAndAllAnsweredWhenTheNodeStops) {
  for (size_t i = 0; i <= Session::kWaitingMax; ++i) put("k", std::to_string(i));
  put("k", "too many");
  EXPECT_EQ(codes_, (decltype(codes_){{"too many", StatusCode::kOverloaded}}));
  refuses_ = true;
  answer_first();
  EXPECT_EQ(codes_.size(), Session::kWaitingMax + 2);
}

// The wire carries only the code and the message of the owner's answer to a forwarded put.
TEST_F(SessionTest, AnUnknownOutcomeGetsItsOperationIdWhateverItsMessageSays) {
  Status answer;
  client_.submit({ClientPut{.key = "k"}, seconds(5)},
                 [&](const ClientReply& reply) { answer = reply.status; });

  calls_.front().done({.status = unknown_outcome("timed out"), .boot = Boot{0xb}});

  EXPECT_EQ(answer.operation_id(), "0000000000000007.1@000000000000000b");
  EXPECT_EQ(operation_id_in(answer), answer.operation_id());
  EXPECT_EQ(answer.message(), "timed out");
}

}  // namespace
}  // namespace ringkv
