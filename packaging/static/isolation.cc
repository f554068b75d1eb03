// Keeps a static program from loading the machine's shared libraries.
//
// Those were built for the machine's own C library. They would crash in a process that contains another one.
#include <nss.h>
#include <openssl/crypto.h>

#include <array>
#include <cstdio>
#include <cstdlib>

namespace {

void require(bool succeeded, const char* what) {
  if (succeeded) return;
  std::fprintf(stderr, "could not %s\n", what);
  std::abort();
}

// The priority makes this run before the constructors of global objects.
[[gnu::constructor(101)]] void isolate_from_machine() {
  // glibc contains "files" and "dns". It would load any other service that /etc/nsswitch.conf names.
  require(__nss_configure_lookup("hosts", "files dns") == 0, "configure the lookup of host names");
  for (const char* database : std::array{"passwd", "group", "services", "protocols"})
    require(__nss_configure_lookup(database, "files") == 0, "configure the lookup of names");

  // The machine's openssl.cnf is written for its own OpenSSL, and may name providers and engines to load.
  // Only the first call can turn off the exit handler; see OpenSslScope.
  require(OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, nullptr) == 1,
          "initialise OpenSSL");
}

}  // namespace

// The linker's option --wrap sends all calls of dlopen, mallopt and malloc_info here.
// NOLINTBEGIN(bugprone-reserved-identifier)

// OpenSSL, RocksDB and ICU can load plugins. ringkv uses none.
extern "C" void* __wrap_dlopen(const char* /*file*/, int /*mode*/) { return nullptr; }

// These two would bring glibc's malloc with them, whose names clash with jemalloc's.
extern "C" int __wrap_mallopt(int /*parameter*/, int /*value*/) { return 0; }
extern "C" int __wrap_malloc_info(int /*options*/, FILE* /*report*/) { return 0; }

// NOLINTEND(bugprone-reserved-identifier)
