// The base of what Engine::pin() returns. A pin discards all writes, so that recovery can run on it.
#pragma once

#include "storage/engine/engine.h"

namespace ringkv {

class PinnedEngine : public Engine {
 public:
  Status write(Batch&, bool) override { return {}; }
  Result<Lookup> get_cached(Family, std::string_view, std::string&) override { return Lookup::kWouldBlock; }
  std::unique_ptr<Engine> pin() override { return nullptr; }  // A pin can't be pinned again.
  Status flush() override { return {}; }
  Status reclaim(Family, std::string_view, std::string_view) override { return {}; }
  void stop_reclaiming() override {}
  uint64_t disk_free_bytes() const override { return 0; }
  uint64_t disk_size_bytes() const override { return 0; }
  std::map<std::string, uint64_t> statistics() const override { return {}; }
};

}  // namespace ringkv
