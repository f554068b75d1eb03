#include "ports/redis/resp_random.h"

#include <utility>

namespace ringkv {
namespace {

thread_local Random* resp_unused_seed_source = nullptr;

}  // namespace

uint64_t resp_random_below(uint64_t bound) {
  thread_local SeededRandom numbers(0);
  if (Random* source = std::exchange(resp_unused_seed_source, nullptr))
    numbers = SeededRandom(source->next());
  return numbers.below(bound);
}

RespRandomScope::RespRandomScope(Random& source) { resp_unused_seed_source = &source; }

RespRandomScope::~RespRandomScope() { resp_unused_seed_source = nullptr; }

}  // namespace ringkv
