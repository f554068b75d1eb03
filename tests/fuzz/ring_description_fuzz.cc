// libFuzzer: any bytes as a ring description. A ring that can be read must also be readable as clients get
// it, and its keys must be safe to look up.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "base/ring/ring_description.h"
#include "base/security/member_proof.h"

namespace ringkv {
namespace {

void read_as_ring(std::string_view bytes) {
  const Result<RingDescription> ring = decode_ring_description(bytes);
  if (!ring.ok()) return;
  const Result<RingDescription> of_clients =
      decode_ring_description(encode_ring_description(ring_for_clients(*ring)));
  CHECK(of_clients.ok() && !of_clients->security.is_on());
  for (const NodeKey& key : ring->security.keys) {
    const Member* member = proven_member(*ring, {.name = key.fingerprint, .encrypted = true});
    CHECK(member == nullptr || !member->lost);
  }
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  ringkv::read_as_ring({reinterpret_cast<const char*>(data), size});
  return 0;
}
