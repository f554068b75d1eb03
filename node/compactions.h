// Serves operators' requests to compact the store. One rewrite runs at a time. Requests that arrive during a
// rewrite share the next one, because the running rewrite may already have passed the data that they want
// removed.
//
// All calls happen on the loop thread.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/requests/requester.h"
#include "base/time.h"
#include "node/data_plane/life.h"
#include "node/replies.h"

namespace ringkv {

class Compactions {
 public:
  Compactions(Life& life, Replies replies, std::string name)
      : life_(life), replies_(replies), name_(std::move(name)) {}

  void add(const Requester& requester, Time deadline);
  void on_tick(Time now);
  bool is_idle() const { return requests_.empty(); }

 private:
  struct Request {
    Requester requester;
    Time deadline;
    bool begun = false;
  };

  void begin(const Life::DiskSpace& space);
  void finish(const Result<CompactReport>& report);

  Life& life_;
  const Replies replies_;
  const std::string name_;

  std::vector<Request> requests_;
  bool under_way_ = false;
};

}  // namespace ringkv
