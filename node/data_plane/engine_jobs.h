// Runs work on a storage engine off the loop, and counts the unfinished jobs. The engine must stay open until
// all jobs have ended. A continuation is dropped if this object is gone when its work ends.
//
// All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <utility>

#include "base/environment/executor.h"
#include "storage/engine/engine.h"

namespace ringkv {

class EngineJobs {
 public:
  EngineJobs(Executor& executor, Engine& engine) : executor_(executor), engine_(&engine) {}
  ~EngineJobs() { *alive_ = false; }
  EngineJobs(const EngineJobs&) = delete;
  EngineJobs& operator=(const EngineJobs&) = delete;

  // These two functions behave like those of Executor, but `work` gets the engine.
  template <class Work, class Then>
  void run(Lane lane, Work work, Then then) {
    executor_.run(
        lane, [engine = engine_, work = std::move(work)] { work(*engine); }, counted(std::move(then)));
  }
  template <class Work, class Then>
  void run_brief(BriefWork kind, Work work, Then then) {
    executor_.run_brief(
        kind, [engine = engine_, work = std::move(work)] { work(*engine); }, counted(std::move(then)));
  }

  size_t running() const { return running_; }

 private:
  template <class Then>
  std::function<void()> counted(Then then) {
    ++running_;
    return [this, alive = alive_, then = std::move(then)] {
      if (!*alive) return;
      --running_;
      then();
    };
  }

  Executor& executor_;
  Engine* const engine_;
  size_t running_ = 0;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace ringkv
