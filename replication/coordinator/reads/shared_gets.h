// Lets concurrent gets of a hot key share one quorum read.
//
// A get never joins a read that has begun, because that read may miss a write which was acknowledged before
// the get arrived. It waits instead, and all gets that have waited share the next read.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "replication/coordinator/reads/gets.h"
#include "replication/coordinator/request_environment.h"

namespace ringkv {

class SharedGets {
 public:
  // If a read takes longer than this, the next read begins without waiting for it.
  static constexpr Duration kPatience = std::chrono::milliseconds(2);
  // A shared read ends at the first deadline of its gets, so a get with less time left reads alone.
  static constexpr Duration kTimeLeftMin = std::chrono::seconds(1);
  // One answer is copied only up to this size in total. The remaining gets read alone.
  static constexpr size_t kCopiedBytesMax = size_t{4} << 20;

  SharedGets(RequestEnvironment& environment, Gets& gets) : environment_(environment), gets_(gets) {}

  void start(const Requester& requester, GetRequest::Question&& question, Moment moment,
             MessageOutbox& outbox);
  // Gets calls this with the answer of a shared read. The waiters get it in the next advance().
  void on_read(uint64_t read, ClientReply&& reply);
  // Answers the gets whose read has ended, and begins the next reads. Call it after each call to Gets.
  void advance(Moment moment, MessageOutbox& outbox);
  void tick(Moment moment, MessageOutbox& outbox);
  // Call it after Gets::fail_all().
  void fail_all(const Status& why, MessageOutbox& outbox);

  // Returns the number of gets that wait here, minus the shared reads that Gets already counts.
  size_t size() const { return waiters_ - (reads_.size() - ended_.size()); }

 private:
  // Gets can share a read if they have the same key, purpose, r, scope and reads.
  using Topic =
      std::tuple<decltype(KeyIdentity::bytes), ForClient::Shows, uint32_t, RequestScope, std::string>;
  struct Waiter {
    Requester requester;
    Time arrived;
    Time deadline;
  };
  // A queue exists while a read of its topic is under way.
  struct Queue {
    GetRequest::Question question;
    uint64_t latest_read = 0;
    std::vector<Waiter> waiters = {};
  };
  struct Read {
    GetRequest::Question question;
    std::vector<Waiter> waiters;
    ClientReply reply = {};
  };

  static Topic topic_of(const GetRequest::Question& question);
  void begin_read(Queue& queue, Moment moment, MessageOutbox& outbox);
  void answer_waiters(const Read& read, Moment moment, MessageOutbox& outbox);

  RequestEnvironment& environment_;
  Gets& gets_;
  std::map<Topic, Queue> queues_;
  std::map<uint64_t, Read> reads_;
  std::vector<uint64_t> ended_;
  uint64_t last_read_ = 0;
  size_t waiters_ = 0;
};

}  // namespace ringkv
