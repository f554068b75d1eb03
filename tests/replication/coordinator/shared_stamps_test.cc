#include "replication/coordinator/shared_stamps.h"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

namespace ringkv {
namespace {

using namespace std::chrono_literals;

TEST(Carrier, StopsWaitingForASlowOwnerInTimeForTheShortestTimeout) {
  SlotTable<PutRequest> puts;
  RequestNumber last = 0;
  std::vector<RequestNumber> riders;
  for (const Duration timeout : {Duration(300ms), Duration(5s)}) {
    riders.push_back(puts.add([&last] { return ++last; }, Requester(),
                              PutRequest::Asked{.deadline = Time() + timeout}, Time()));
    puts.at(riders.back()).stage() = PutRequest::Updating{.stamp = {.deadline = Time() + timeout}};
  }

  const PutRequest carrier = SharedStamps(puts).carrier_of(riders, Time());

  EXPECT_EQ(carrier.half_time(), Time() + 150ms);
  EXPECT_EQ(carrier.asked().deadline, Time() + 5s);
}

}  // namespace
}  // namespace ringkv
