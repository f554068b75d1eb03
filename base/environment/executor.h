// Blocking work elsewhere, its continuation back on the loop.
#pragma once

#include <functional>
#include <utility>

namespace ringkv {

// A lane runs its work in order of arrival; lanes run beside each other.
enum class Lane {
  kCommit,  // one thread: writes to the store, one batch at a time
  kRead,    // a few threads: reads that missed the cache; order isn't kept
};

// A sync takes much longer than a write, so stricter rules say when the loop may wait for one.
enum class BriefWork { kWrite, kSync };

class Executor {
 public:
  virtual ~Executor() = default;

  // `work` runs off the loop and touches nothing of the loop's; `then` runs on the loop afterwards. Called on
  // the loop. Neither may throw.
  virtual void run(Lane lane, std::function<void()> work, std::function<void()> then) = 0;

  // Like run() on Lane::kCommit, for work that usually takes little more time than waking a thread does.
  virtual void run_brief(BriefWork /*kind*/, std::function<void()> work, std::function<void()> then) {
    run(Lane::kCommit, std::move(work), std::move(then));
  }
};

}  // namespace ringkv
