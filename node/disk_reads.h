// Reads of the store that must not hold up the loop: few at a time are handed over to workers, so that one
// whose time has run out before its turn costs nothing, and those for clients never wait for those in the
// background. Where many wait a worker takes several: to wake it costs as much as to read a record.
//
// Loop thread.
#pragma once

#include <deque>
#include <functional>
#include <utility>
#include <vector>

#include "base/time.h"
#include "storage/engine.h"

namespace ringkv {

class DiskReads {
 public:
  // Workers that it keeps busy; so many requests a disk has in its queue.
  static constexpr unsigned kForClients = 8;
  static constexpr unsigned kInBackground = 2;

  // Runs the first on a worker, then the second on the loop.
  using Run = std::function<void(std::function<void(Engine&)>, std::function<void()>)>;

  // Workers ask the clock for now() too.
  DiskReads(const Clock& clock, Run run) : clock_(clock), run_(std::move(run)) {}

  // After much a worker comes back, whatever else it has taken: what it holds stays bounded.
  enum class Amount { kLittle, kMuch };
  struct Read {
    std::function<Amount(Engine&)> work;
    std::function<void(bool in_time)> then;  // in_time: the work was done
  };
  void add(Time deadline, Read read);
  void add_in_background(Read read);

  // Nothing is begun or answered any more.
  void clear();

 private:
  struct Waiting {
    Time deadline;
    Read read;
  };
  struct Queue {
    const unsigned workers_max;
    unsigned workers = 0;
    std::deque<Waiting> waiting = {};
  };
  // Of one worker.
  struct Errand {
    std::vector<Waiting> reads;
    size_t done = 0;  // the first so many

    void work(Engine& engine, const Clock& clock);
  };

  void start(Queue& queue);
  void hand_over(Queue& queue);
  void on_back(Queue& queue, Errand& errand);

  const Clock& clock_;
  const Run run_;
  Queue clients_{kForClients};
  Queue background_{kInBackground};
  bool closed_ = false;
};

}  // namespace ringkv
