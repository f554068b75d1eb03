#include "wire/peer/peer_message.h"

namespace ringkv {

template struct OneOf<PeerMessageKinds>;

}  // namespace ringkv
