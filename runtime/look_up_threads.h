// Looks up each host name on a thread of its own, so that a look-up that hangs delays no other.
//
// The C library can't cancel a look-up. The destructor therefore leaves unfinished threads behind, and their
// answers are dropped.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "ringkv/status.h"
#include "runtime/host_names.h"

namespace ringkv {

class LookUpThreads {
 public:
  using LookUp = std::function<Result<HostNames::Addresses>(const std::string& host)>;
  using Post = std::function<void(std::function<void()>)>;

  // A further look-up fails at once.
  static constexpr size_t kThreadsMax = 256;

  // `look_up` blocks, and may outlast this object. `post` hands a task from any thread to the loop. The loop
  // must stop before this object is destroyed.
  LookUpThreads(LookUp look_up, Post post);
  ~LookUpThreads();
  LookUpThreads(const LookUpThreads&) = delete;
  LookUpThreads& operator=(const LookUpThreads&) = delete;

  // Call this on the loop. It calls `found` once, later, on the loop.
  void start(const std::string& host, const HostNames::Found& found);

 private:
  struct Shared {
    std::mutex mutex;
    Post post;  // The destructor clears it.
  };

  Status start_look_up(const std::string& host, const HostNames::Found& found);

  const LookUp look_up_;
  const std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
  std::map<uint64_t, std::thread> threads_;
  uint64_t started_ = 0;
};

}  // namespace ringkv
