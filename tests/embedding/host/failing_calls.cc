#include "failing_calls.h"

#include <dlfcn.h>

#include <atomic>
#include <cerrno>

namespace {

using Clock = std::chrono::steady_clock;

std::atomic<bool> is_armed = false;
std::atomic<long> left = 0;
std::atomic<Clock::time_point> fails_until;
Resource chosen;
std::chrono::milliseconds outage;

bool fails(Resource resource) {
  if (!is_armed || resource != chosen) return false;
  if (--left != 0) return Clock::now() < fails_until.load();
  fails_until = Clock::now() + outage;
  return true;
}

// All of these functions take at most four integers or pointers.
long call_unless_failing(const char* name, long failure, long a, long b, long c, long d) {
  if (!fails(Resource::kDescriptor))
    return reinterpret_cast<long (*)(long, long, long, long)>(::dlsym(RTLD_NEXT, name))(a, b, c, d);
  errno = EMFILE;
  return failure;
}

}  // namespace

void fail_creation(Resource resource, long n, std::chrono::milliseconds lasting) {
  chosen = resource;
  outage = lasting;
  left = n;
  is_armed = true;
}

bool stop_failing() {
  is_armed = false;
  return left <= 0;
}

// The labels keep these definitions apart from the declarations of the system's headers.
#pragma GCC visibility push(default)
#define FAILING(name, failure)                                \
  long failing_##name(long, long, long, long) __asm__(#name); \
  long failing_##name(long a, long b, long c, long d) {       \
    return call_unless_failing(#name, failure, a, b, c, d);   \
  }

FAILING(open, -1)
FAILING(open64, -1)
FAILING(__open_2, -1)
FAILING(__open64_2, -1)
FAILING(openat, -1)
FAILING(openat64, -1)
FAILING(fopen, 0)
FAILING(fopen64, 0)
FAILING(opendir, 0)
FAILING(socket, -1)
FAILING(epoll_create1, -1)
FAILING(eventfd, -1)
FAILING(timerfd_create, -1)

int failing_pthread_create(void*, void*, void*, void*) __asm__("pthread_create");
int failing_pthread_create(void* thread, void* attributes, void* body, void* argument) {
  if (fails(Resource::kThread)) return EAGAIN;
  const auto real = reinterpret_cast<decltype(&failing_pthread_create)>(::dlsym(RTLD_NEXT, "pthread_create"));
  return real(thread, attributes, body, argument);
}
#pragma GCC visibility pop
