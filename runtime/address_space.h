// Asks Linux whether this process could get more memory now. Nothing stays allocated.
#pragma once

#include <sys/mman.h>

#include <cstdint>

namespace ringkv {

// Without flags, Linux also compares the size with the machine's memory. Under mlockall(), Linux would fill a
// writable mapping at once, so this one becomes writable only after it has been unlocked.
inline bool can_allocate(uint64_t bytes, int flags = 0) {
  void* const memory = ::mmap(nullptr, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | flags, -1, 0);
  if (memory == MAP_FAILED) return false;
  ::munlock(memory, bytes);
  const bool is_writable = ::mprotect(memory, bytes, PROT_READ | PROT_WRITE) == 0;
  return ::munmap(memory, bytes) == 0 && is_writable;
}

// Only the limits of the process count, such as that of `ulimit -v`.
inline bool has_address_space(uint64_t bytes) { return can_allocate(bytes, MAP_NORESERVE); }

}  // namespace ringkv
