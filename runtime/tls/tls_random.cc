#include "runtime/tls/tls_random.h"

#include <openssl/rand.h>

#include "base/check.h"
#include "runtime/tls/tls_openssl.h"

namespace ringkv {

std::string secret_random_bytes(size_t count) {
  const OpenSslScope scope;
  std::string bytes(count, '\0');
  CHECK(RAND_priv_bytes(reinterpret_cast<unsigned char*>(bytes.data()), static_cast<int>(count)) == 1);
  return bytes;
}

}  // namespace ringkv
