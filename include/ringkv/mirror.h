// A copy of the keys under a prefix, which Store::mirror keeps current in this process (docs/watch.md).
//
// Any number of threads may use one mirror. It may outlive its store, and is closed with it. A mirror is no
// snapshot, and shows the process's own writes late too. After a move, it can only be assigned or destroyed.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/store.h"

namespace ringkv {
class MirrorFeed;
}

#pragma GCC visibility push(default)
namespace ringkv {

struct MirrorOptions {
  std::string bucket = {};
  std::string prefix = {};                                     // It must contain the bucket's separator.
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;  // for the opening, and for each later request
};

class Mirror {
 public:
  using Entry = std::shared_ptr<const ScanEntry>;  // It never changes, and may outlive the mirror.
  using Keys = std::vector<std::string>;

  Mirror(Mirror&& other) noexcept = default;
  Mirror& operator=(Mirror&& other) noexcept;
  ~Mirror() { close(); }

  // These take no lock. After an error, after close() and in a child of fork(), they show the last keys, even
  // expired ones.
  Entry get(std::string_view key) const;  // The key includes the prefix. An absent key gives null.
  std::vector<Entry> entries() const;     // in the order of their keys
  size_t size() const;

  // Waits for the keys that have changed or gone since the last call, or since the opening. They come in
  // order, and only one caller gets them. The result is empty if the wait, of at most kWaitMax, has passed.
  // Once 20,000 keys are unreported, further ones that come and go again are left out. The call outlasts
  // error(), but fails once the mirror is closed.
  Result<Keys> changes(std::chrono::milliseconds wait = kWaitDefault);
  // The callback has the rules of a store's, but may run on any thread, and within this call.
  WaitHandle changes(std::chrono::milliseconds wait, Store::Callback<Keys> done);

  // The time since the last complete answer. It reaches about 10 s while no key changes.
  std::chrono::milliseconds age() const;
  // Says why the last request has failed, or that the mirror is closed. An open one retries every second.
  Status error() const;
  void close();  // Ends the updates, without waiting for the node.

 private:
  friend class Store;
  explicit Mirror(std::shared_ptr<MirrorFeed> feed);

  std::shared_ptr<MirrorFeed> feed_;  // The request under way shares it.
};

}  // namespace ringkv
#pragma GCC visibility pop
