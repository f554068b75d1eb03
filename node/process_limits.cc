#include "node/process_limits.h"

#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#include "base/text.h"
#include "node/db_options.h"
#include "runtime/address_space.h"
#include "runtime/system_random.h"

namespace ringkv {
namespace {

constexpr uint64_t kBytesBesideCaches = uint64_t{128} << 20;  // mostly for the stacks of threads
// glibc reserves a heap of 64 MiB for each thread, until nothing is left for the allocations themselves.
constexpr uint64_t kBytesOfThreadHeap = uint64_t{64} << 20;
constexpr uint64_t kNodeThreadsMax = 80;
// Once a process has more heaps than this, glibc fixes their limit for good, at so many for each core.
constexpr uint64_t kHeapsBeforeLimit = 8;

uint64_t count_heaps() {
  char* text = nullptr;
  size_t size = 0;
  FILE* const report = ::open_memstream(&text, &size);
  if (report == nullptr) return 0;
  ::malloc_info(0, report);
  std::fclose(report);
  const std::string_view xml(text, size);
  uint64_t heaps = 0;
  for (size_t at = xml.find("<heap "); at != std::string_view::npos; at = xml.find("<heap ", at + 1)) ++heaps;
  std::free(text);
  return heaps;
}

// Returns how much address space the node's threads may still reserve for heaps of their own.
uint64_t limit_thread_heaps() {
  ::mallopt(M_ARENA_MAX, 1);
  const uint64_t heaps = count_heaps();
  const uint64_t limit = kHeapsBeforeLimit * static_cast<uint64_t>(::sysconf(_SC_NPROCESSORS_ONLN));
  if (heaps <= kHeapsBeforeLimit || heaps >= limit) return 0;
  return std::min(limit - heaps, kNodeThreadsMax) * kBytesOfThreadHeap;
}

}  // namespace

// The cache of records is the largest single allocation.
Status check_process_limits(const Options& options) {
  const uint64_t bytes = std::min(options.memory_bytes, UINT64_MAX / 2);
  if (!can_allocate(MemoryShares(bytes).records) || !has_address_space(bytes + kBytesBesideCaches)) {
    return unavailable(cat("this process can't get ", human_bytes(options.memory_bytes),
                           " of memory for the node, and ", human_bytes(kBytesBesideCaches),
                           " for its threads. Lower --memory, or raise the limits ",
                           "that `ulimit -v` and `ulimit -d` show"));
  }
  if (!has_address_space(bytes + kBytesBesideCaches + kNodeThreadsMax * kBytesOfThreadHeap)) {
    const uint64_t heap_bytes = limit_thread_heaps();
    if (!has_address_space(bytes + kBytesBesideCaches + heap_bytes)) {
      return unavailable(
          cat("this process can't get ", human_bytes(heap_bytes), " of address space for the heaps ",
              "of the node's threads, in addition to its memory. Start the program with ",
              "MALLOC_ARENA_MAX=2, open the store before its threads start, or raise the limit ",
              "that `ulimit -v` shows"));
    }
  }
  return check_system_random();
}

}  // namespace ringkv
