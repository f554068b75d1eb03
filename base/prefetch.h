// Begins to load a line of memory into the processor's cache.
#pragma once

namespace ringkv {

// GCC takes a function that only prefetches for one without effects, and drops the calls to it. The empty
// assembler statement prevents that.
inline void prefetch_line(const void* address) {
  __builtin_prefetch(address);
  asm volatile("");
}

}  // namespace ringkv
